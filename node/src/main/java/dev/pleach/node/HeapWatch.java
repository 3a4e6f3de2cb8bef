package dev.pleach.node;

import dev.pleach.node.internal.log.Log;
import dev.pleach.node.internal.text.Failures;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;

/**
 * Ends the process when its memory is full, with one line that says how to give it more. Whoever
 * met the {@link OutOfMemoryError} may have swallowed it: such a process answers nobody and does
 * not end.
 *
 * <p>The JVM promises to clear all soft references before it throws that error. So one that nobody
 * needs tells of it, whatever thread it hits. (ZGC clears them already when threads must wait for
 * memory.) HotSpot also clears one after a long time without a collection, a second for each free
 * MiB, if two collections follow each other before it is used again. That is no want of memory.
 */
final class HeapWatch {
  private static final long MIB = 1 << 20;

  private static final long USED_EACH_MILLIS = 1_000;

  /** Uses without a collection between them, after which the reference may go for its age. */
  private static final long QUIET_USES = 5;

  /** Made beforehand, when there is memory. */
  private static final String LAST_WORDS = lastWords(Runtime.getRuntime().maxMemory() / MIB);

  private static final byte[] LAST_LINE = bytes("pleach: " + LAST_WORDS + "\n");

  /** Without the time, which could not be written without memory. */
  private static final byte[] LAST_EVENT =
      bytes("{\"level\":\"ERROR\",\"logger\":\"pleach\",\"message\":\"" + LAST_WORDS + "\"}\n");

  private static final FileOutputStream MESSAGES = new FileOutputStream(FileDescriptor.err);

  private HeapWatch() {}

  private static String lastWords(long heapMib) {
    String more = "-Xmx" + 2 * heapMib + "m";
    return ("out of memory: %s MiB are not enough. Start it again with more:"
            + " PLEACH_OPTS=%s pleach ..., or java %s -jar ...; what was acknowledged is safe")
        .formatted(heapMib, more, more);
  }

  private static byte[] bytes(String line) {
    return line.getBytes(StandardCharsets.UTF_8);
  }

  /** Begins to watch, for as long as the process lives. */
  static void start() {
    boolean unused = Log.isJson(); // loads its classes while there is memory
    Thread.setDefaultUncaughtExceptionHandler(HeapWatch::uncaught);
    Thread thread = new Thread(HeapWatch::watch, "pleach-heap-watch");
    thread.setDaemon(true);
    thread.start();
  }

  private static void uncaught(Thread thread, Throwable failure) {
    if (failure instanceof OutOfMemoryError) {
      end();
    }
    Log.uncaught(thread, failure);
  }

  private static void watch() {
    Runtime runtime = Runtime.getRuntime();
    try {
      long quiet;
      do {
        quiet = awaitClearing();
      } while (!isWant(quiet, runtime.totalMemory() - runtime.freeMemory(), runtime.maxMemory()));
    } catch (InterruptedException | OutOfMemoryError e) {
      // Nobody interrupts this thread; so it is the same.
    }
    end();
  }

  /** Returns how often a soft reference was used since the last collection, when it is cleared. */
  private static long awaitClearing() throws InterruptedException {
    ReferenceQueue<Object> cleared = new ReferenceQueue<>();
    SoftReference<Object> canary = new SoftReference<>(new Object(), cleared);
    WeakReference<Object> uncollected = new WeakReference<>(new Object());
    long quiet = 0;
    while (cleared.remove(USED_EACH_MILLIS) == null) {
      boolean isCollected = uncollected.get() == null;
      if (canary.get() == null) {
        break;
      }
      quiet = isCollected ? 0 : quiet + 1;
      uncollected = isCollected ? new WeakReference<>(new Object()) : uncollected;
    }
    return quiet;
  }

  /** Returns true if a soft reference was cleared for want of memory. */
  static boolean isWant(long quietUses, long usedBytes, long maxBytes) {
    return quietUses < QUIET_USES || usedBytes > maxBytes / 4 * 3;
  }

  /** Ends the process without a chance to tidy up, for which there may be no memory. */
  static synchronized void end() {
    try {
      MESSAGES.write(Log.isJson() ? LAST_EVENT : LAST_LINE);
    } catch (IOException e) {
      // Nobody listens any more.
    }
    Runtime.getRuntime().halt(Failures.OUT_OF_MEMORY);
  }
}
