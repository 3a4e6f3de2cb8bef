package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * Prints the live heap of a loaded and edited {@code LocalDocument}, whose keystrokes were joined
 * or were exported one by one.
 */
public final class DocumentHeapFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("DocumentHeapFigures", "Measures the heap of a loaded LocalDocument.")
          .positional(
              "TRACE", "", "a recording of one writer (default: the history of the row typed)")
          .build(DocumentHeapFigures::execute);

  private DocumentHeapFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws IOException {
    History history =
        arguments.has("TRACE")
            ? History.read(Path.of(arguments.text("TRACE")))
            : Workload.TYPED.history(List.of());
    for (boolean isStreamed : new boolean[] {false, true}) {
      measure(isStreamed ? "streamed" : "joined", type(history, isStreamed));
    }
  }

  private static byte[] type(History history, boolean isStreamed) {
    MeasuredDocument document = PleachDocument.create();
    for (History.Transaction transaction : history.transactions()) {
      document.edit(transaction.patches());
      if (isStreamed) {
        document.endBlock();
      }
    }
    return document.save();
  }

  private static void measure(String name, byte[] saved) {
    long before = liveBytes();
    MeasuredDocument loaded = PleachDocument.create().load(saved);
    Supplier<byte[]> update = loaded.trackUpdates();
    loaded.edit(List.of(new History.Patch(0, 0, "x")));
    loaded.apply(update.get());
    System.out.printf(
        Locale.ROOT,
        "%s: %d bytes saved, %.1f MB of heap%n",
        name,
        saved.length,
        (liveBytes() - before) / 1e6);
    Reference.reachabilityFence(loaded);
  }

  static long liveBytes() {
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
