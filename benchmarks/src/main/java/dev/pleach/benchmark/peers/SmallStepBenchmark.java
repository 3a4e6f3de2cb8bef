package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.jmh.SteadyBenchmark;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.crdt.LocalDocument;
import dev.pleach.crdt.Path;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures steps of a {@link LocalDocument} whose time should not depend on the size of the
 * document.
 */
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@State(Scope.Benchmark)
public class SmallStepBenchmark extends SteadyBenchmark {
  private static final Path TEXT = Path.of("text");
  private static final Path ROWS = Path.of("rows");

  /** The step, and the number of keystrokes, former authors or rows. */
  @Param({"diff-260000", "send-1", "send-15400", "cells-200", "cells-20000"})
  public String step;

  private final Random random = new Random(1);
  private final LocalDocument document = LocalDocument.create("measured", random::nextBytes);
  private Supplier<Supplier<?>> setup;
  private Supplier<?> timedWork;

  /** Creates the document. */
  @Setup(Level.Trial)
  public void createInput() {
    CpuClock.pause();
    int size = Integer.parseInt(step.substring(step.indexOf('-') + 1));
    setup =
        switch (step.substring(0, step.indexOf('-'))) {
          case "diff" -> diffLastKeystroke(size);
          case "send" -> sendKeystroke(size);
          case "cells" -> applyFiveCells(size);
          default ->
              throw new IllegalArgumentException(
                  "unknown step " + step + ": use diff, send or cells");
        };
    CpuClock.resume();
  }

  /** Returns the version before the keystroke. */
  private byte[] type(int index) {
    byte[] before = document.heads();
    document.edit(editor -> editor.insertText(TEXT, index, "x"));
    return before;
  }

  private Supplier<Supplier<?>> diffLastKeystroke(int keystrokes) {
    for (History.Transaction transaction :
        TypingHistoryGenerator.singleWriter(keystrokes).transactions()) {
      new PleachDocument(document).edit(transaction.patches());
      byte[] unused = document.heads();
    }
    int length = document.read().string(TEXT).orElseThrow().length();
    return () -> {
      byte[] before = type(random.nextInt(length));
      byte[] after = document.heads();
      return () -> document.diff(before, after);
    };
  }

  private Supplier<Supplier<?>> sendKeystroke(int authors) {
    byte[] seed = new byte[32];
    for (int i = 0; i < authors; i++) {
      random.nextBytes(seed);
      document.signWith(SigningKey.ofSeed(seed)).edit(editor -> editor.insertText(TEXT, 0, "x"));
    }
    return () -> () -> document.updatesSince(type(0));
  }

  private Supplier<Supplier<?>> applyFiveCells(int rows) {
    for (int i = 0; i < rows; i++) {
      document.edit(editor -> editor.push(ROWS, List.of(Value.of(Map.of("cell", Value.of(0))))));
    }
    LocalDocument sender = document.fork();
    Runnable unused = document.observe(patches -> {});
    return () -> {
      byte[] sent = sender.heads();
      sender.edit(
          editor ->
              random
                  .ints(5, 0, rows)
                  .forEach(
                      row -> editor.set(ROWS.index(row).key("cell"), Value.of(random.nextInt()))));
      byte[] updates = sender.updatesSince(sent);
      return () -> document.apply(updates);
    };
  }

  /** Makes the edit that the step reads. */
  @Setup(Level.Invocation)
  public void prepare() {
    CpuClock.pause();
    timedWork = setup.get();
    CpuClock.resume();
  }

  /** Runs the step once. */
  @Benchmark
  public Object run() {
    return timedWork.get();
  }
}
