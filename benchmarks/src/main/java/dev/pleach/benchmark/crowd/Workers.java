package dev.pleach.benchmark.crowd;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Creates the daemon threads for blocking calls. */
final class Workers {
  private Workers() {}

  static ThreadFactory named(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  /**
   * Runs a task for each number in a range on a fixed number of threads. Rethrows the failure of
   * the first failed task.
   */
  static void forEach(int threads, int from, int to, IntConsumer task) {
    ExecutorService pool = Executors.newFixedThreadPool(threads, named("crowd-worker"));
    try {
      IntStream.range(from, to)
          .mapToObj(number -> CompletableFuture.runAsync(() -> task.accept(number), pool))
          .toList()
          .forEach(CompletableFuture::join);
    } finally {
      pool.shutdownNow();
    }
  }
}
