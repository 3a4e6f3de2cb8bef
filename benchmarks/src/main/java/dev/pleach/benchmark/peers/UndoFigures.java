package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.LocalDocument;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.UndoHistory;
import dev.pleach.dag.Value;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/** Prints the CPU time of undoing a small step in a large {@code LocalDocument}. */
public final class UndoFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("UndoFigures", "Measures the undo of small steps in a large LocalDocument.")
          .positional("FACTOR", "1", "multiplies the numbers of keystrokes, rows and undos")
          .build(UndoFigures::execute);

  private static final Path TEXT = Path.of("text");
  private static final Path ROWS = Path.of("rows");
  private static final int REPETITIONS = 101;

  private UndoFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) {
    double factor = arguments.decimal("FACTOR");
    int keystrokes = Math.max(10, (int) (260_000 * factor));
    int rows = Math.max(10, (int) (20_000 * factor));
    int undos = Math.max(10, (int) (5_000 * factor));
    measure(
        "backspace after " + keystrokes + " keystrokes",
        typed(keystrokes, 100),
        editor -> editor.deleteText(TEXT, keystrokes / 4, 1),
        editor -> editor.insertText(TEXT, 0, "y"));
    measure(
        "cell among " + rows + " rows",
        table(rows),
        editor -> editor.set(ROWS.index(rows / 2).key("x"), Value.of(2)),
        editor -> editor.increment(ROWS.index(0).key("x"), Value.of(1)));
    time(undos + " undos in a row", typed(keystrokes, undos).enableUndo(undos), undos, () -> {});
  }

  /** Types a text. Every fourth key is a backspace, and the cursor moves after 100 keys. */
  private static LocalDocument typed(int keystrokes, int stepsMax) {
    Random random = new Random(1);
    LocalDocument document = LocalDocument.create("text", random::nextBytes);
    document.enableUndo(stepsMax);
    int cursor = 0;
    for (int i = 0; i < keystrokes; i++) {
      int at = i % 100 == 0 ? random.nextInt(i / 2 + 1) : cursor;
      if (i % 4 == 3) {
        document.edit(editor -> editor.deleteText(TEXT, at - 1, 1));
        cursor = at - 1;
      } else {
        document.edit(editor -> editor.insertText(TEXT, at, "x"));
        cursor = at + 1;
      }
    }
    return document;
  }

  private static LocalDocument table(int rows) {
    LocalDocument document = LocalDocument.create("table", new Random(1)::nextBytes);
    for (int i = 0; i < rows; i++) {
      document.edit(editor -> editor.push(ROWS, List.of(Value.of(Map.of("x", Value.of(1))))));
    }
    return document;
  }

  private static void measure(
      String name,
      LocalDocument document,
      Consumer<DocumentEditor> step,
      Consumer<DocumentEditor> peerEdit) {
    UndoHistory history = document.enableUndo(100);
    time(name, history, REPETITIONS, () -> document.edit(step));
    LocalDocument peer = document.fork();
    time(
        name + ", with a peer's edit",
        history,
        REPETITIONS,
        () -> {
          peer.apply(document.updatesSince(peer.version()));
          document.edit(step);
          peer.edit(peerEdit);
          document.apply(peer.updatesSince(document.version()));
        });
  }

  private static void time(String name, UndoHistory history, int count, Runnable prepare) {
    double[] millis = new double[count];
    for (int i = 0; i < count; i++) {
      prepare.run();
      long start = cpuNanos();
      if (!history.undo()) {
        throw new IllegalStateException("nothing was undone: " + name);
      }
      millis[i] = (cpuNanos() - start) / 1e6;
    }
    double first = millis[0];
    Arrays.sort(millis);
    System.out.printf(
        Locale.ROOT,
        "%s: first %.3f ms, median %.3f ms, maximum %.3f ms%n",
        name,
        first,
        millis[count / 2],
        millis[count - 1]);
  }

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
