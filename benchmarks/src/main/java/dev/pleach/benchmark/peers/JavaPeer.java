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
 * Runs one of the measured Java libraries. Each library runs in a process whose arguments are the
 * name of the library, the name of a {@link Task} and the file of a {@link History}. The process
 * prints an empty object when it is ready. It then runs the task once per input line and prints the
 * result:
 *
 * <pre>
 * {}
 * {"ms": 41.5, "all": 63.2, "bytes": 129062, "text": "..."}
 * </pre>
 *
 * <p>{@code ms} is the processor time of the working threads, and {@code all} is the processor time
 * of the process. {@code bytes} and {@code text} are {@link Work#bytes} and {@link Work#result}.
 * For {@link Task#MEMORY}, {@code ms} is the retained memory of one document in KB.
 */
public final class JavaPeer {
  private JavaPeer() {}

  /** Runs the process. The arguments are the library, the task and the history file. */
  public static void main(String[] arguments) throws IOException {
    PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    PeerLibrary library = PeerLibrary.valueOf(arguments[0]);
    Task task = Task.valueOf(arguments[1].toUpperCase(Locale.ROOT));
    History history = History.read(Path.of(arguments[2]));
    Path savedFile =
        Path.of(arguments[2] + (task.isStreamed() ? ".streamed." : ".") + library.id());
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (Work work = work(library, task, history, savedFile)) {
      printLine(out, Document.EMPTY);
      while (in.readLine() != null) {
        work.prepare();
        long before = task == Task.MEMORY ? liveBytes() : 0;
        CpuClock.start();
        work.run();
        CpuClock.Reading time = CpuClock.stop();
        double figure =
            task == Task.MEMORY
                ? (liveBytes() - before) / 1e3 / Task.MEMORY_COPIES
                : time.threadNanos() / 1e6;
        printLine(
            out,
            Document.of("ms", figure)
                .with("all", time.processNanos() / 1e6)
                .with("bytes", work.bytes())
                .with("text", work.result()));
      }
    }
  }

  static Work work(PeerLibrary library, Task task, History history, Path savedFile) {
    if (task.usesNodes()) {
      return new TwoNodeWork(task, history);
    }
    MeasuredDocument empty =
        library == PeerLibrary.PLEACH ? PleachDocument.create() : AutomergeDocument.create();
    return new DocumentWork(empty, task, history, savedFile);
  }

  private static void printLine(PrintStream out, Document line) {
    out.println(Json.write(line.toValue()));
    out.flush();
  }

  private static long liveBytes() {
    // The serial collector compacts completely only in every fourth collection.
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 4; i++) {
      System.gc();
      least =
          Math.min(least, Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
    }
    return least;
  }
}
