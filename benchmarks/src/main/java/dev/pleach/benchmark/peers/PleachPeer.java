package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.support.CpuClock;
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
 * Runs Pleach as one of the measured libraries. Each library runs in a process whose arguments are
 * the name of the library, the name of a {@link Task} and the file of a {@link History}. The
 * process prints an empty object when it is ready. It then runs the task once per input line and
 * prints the result:
 *
 * <pre>
 * {}
 * {"ms": 41.5, "all": 63.2, "bytes": 129062, "text": "..."}
 * </pre>
 *
 * <p>{@code ms} is the processor time of the working threads, and {@code all} is the processor time
 * of the process. {@code bytes} is the size of the complete history as the library stores it, and
 * may be 0 unless the input line is {@link #SIZE}.
 */
public final class PleachPeer {
  /** The input line that requests an untimed run and the stored size. */
  static final String SIZE = "size";

  private PleachPeer() {}

  /** A task that is ready to run. */
  interface Work extends AutoCloseable {
    /** Performs the untimed setup for the next call of {@link #run}. */
    default void prepare() {}

    /** Runs the task and returns the resulting content of the document. */
    String run();

    /**
     * Returns the stored size of the complete history in bytes, including signatures. Called after
     * a run.
     */
    long storedBytes();

    @Override
    default void close() {}
  }

  /** Runs the process. The arguments are the library, the task and the history file. */
  public static void main(String[] arguments) throws IOException {
    PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    PeerLibrary library = PeerLibrary.valueOf(arguments[0]);
    Task task = Task.valueOf(arguments[1].toUpperCase(Locale.ROOT));
    History history = History.read(Path.of(arguments[2]));
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (Work work = work(library, task, history)) {
      printLine(out, Document.EMPTY);
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        work.prepare();
        CpuClock.start();
        String text = work.run();
        CpuClock.Reading time = CpuClock.stop();
        long bytes = line.equals(SIZE) ? work.storedBytes() : 0;
        printLine(
            out,
            Document.of("ms", time.threadNanos() / 1e6)
                .with("all", time.processNanos() / 1e6)
                .with("bytes", bytes)
                .with("text", text));
      }
    }
  }

  private static Work work(PeerLibrary library, Task task, History history) {
    return switch (library) {
      case HASHING -> new HashWork(history);
      case PLEACH_FROM_BYTES -> MergeWork.decodingBlocks(history);
      default -> work(task, history);
    };
  }

  static Work work(Task task, History history) {
    return switch (task) {
      case EDIT, STREAM, MERGE -> new MergeWork(history, task != Task.MERGE);
      case UPDATE -> MergeWork.creatingBlocks(history);
      case FIELDS -> new SetFieldsWork(history);
      case OPEN -> new OpenStoreWork(history);
      case FILL, FOLLOW -> new TwoNodeWork(task, history);
    };
  }

  private static void printLine(PrintStream out, Document line) {
    out.println(Json.write(line.toValue()));
    out.flush();
  }
}
