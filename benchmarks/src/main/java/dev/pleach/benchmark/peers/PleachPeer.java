package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.CpuClock;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Pleach as one of the programs that are measured. Each of them is a process that takes the name of
 * a {@link Task} and the file of a {@link History}, says that it is ready, and does its task once
 * for each line it gets:
 *
 * <pre>
 * {}
 * {"ms": 41.5, "all": 63.2, "bytes": 129062, "text": "..."}
 * </pre>
 *
 * <p>{@code ms} is the processor time of the working threads, {@code all} that of the process,
 * {@code bytes} the size of the whole history as the program stores it; it may be 0 unless the line
 * is {@link #SIZE}.
 */
public final class PleachPeer {
  /** The line that asks for a run which is not timed, and for the size. */
  static final String SIZE = "size";

  private PleachPeer() {}

  /** One task, prepared. */
  interface Work extends AutoCloseable {
    /** Does what is not timed; the next call of {@link #run} begins there. */
    default void prepare() {}

    /** Does the task, and returns what the document shows. */
    String run();

    /** Bytes of the whole history as it is stored, signatures included; asked after a run. */
    long storedBytes();

    @Override
    default void close() {}
  }

  /** Takes the task and the file. */
  public static void main(String[] arguments) throws IOException {
    PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    Task task = Task.valueOf(arguments[0].toUpperCase(Locale.ROOT));
    History history = History.read(Path.of(arguments[1]));
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (Work work = work(task, history)) {
      say(out, Document.EMPTY);
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        work.prepare();
        CpuClock.start();
        String text = work.run();
        CpuClock.Reading time = CpuClock.stop();
        long bytes = line.equals(SIZE) ? work.storedBytes() : 0;
        say(
            out,
            Document.of("ms", time.threadNanos() / 1e6)
                .with("all", time.processNanos() / 1e6)
                .with("bytes", bytes)
                .with("text", text));
      }
    }
  }

  static Work work(Task task, History history) {
    return switch (task) {
      case EDIT, STREAM, MERGE -> new MergedBlocks(history, task != Task.MERGE);
      case UPDATE -> MergedBlocks.made(history);
      case FIELDS -> new SetFields(history);
      case OPEN -> new OpenedStore(history);
      case FILL, FOLLOW -> new TwoNodes(task, history);
    };
  }

  private static void say(PrintStream out, Document line) {
    out.println(Json.write(line.toValue()));
    out.flush();
  }
}
