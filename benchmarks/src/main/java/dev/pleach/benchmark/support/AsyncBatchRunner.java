package dev.pleach.benchmark.support;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/** Runs asynchronous calls in batches. */
public final class AsyncBatchRunner {
  private AsyncBatchRunner() {}

  /**
   * Makes the calls and waits for all of them.
   *
   * @param batchSize the number of calls that are started before waiting
   * @param call starts the call with the given index, counted from 0
   */
  public static void run(int batchSize, int count, IntFunction<? extends CompletionStage<?>> call) {
    List<CompletableFuture<?>> running = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      running.add(call.apply(i).toCompletableFuture());
      if (running.size() == batchSize || i == count - 1) {
        running.forEach(CompletableFuture::join);
        running.clear();
      }
    }
  }
}
