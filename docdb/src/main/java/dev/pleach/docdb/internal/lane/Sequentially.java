package dev.pleach.docdb.internal.lane;

import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs an asynchronous operation on any number of items, one item at a time, and stops at the first
 * failure.
 */
public final class Sequentially<T> {
  private final Iterator<T> things;
  private final Function<T, CompletionStage<Void>> work;
  private final CompletableFuture<Void> result = new CompletableFuture<>();

  private Sequentially(Iterator<T> things, Function<T, CompletionStage<Void>> work) {
    this.things = things;
    this.work = work;
  }

  public static <T> CompletionStage<Void> run(
      Iterable<T> things, Function<T, CompletionStage<Void>> work) {
    Sequentially<T> turns = new Sequentially<>(things.iterator(), work);
    turns.goOn();
    return turns.result;
  }

  /**
   * Processes the remaining items. A step that completes immediately is followed in a loop instead
   * of in a callback, so that the stack does not grow.
   */
  private void goOn() {
    try {
      while (things.hasNext()) {
        CompletableFuture<Void> step = work.apply(things.next()).toCompletableFuture();
        if (!step.isDone()) {
          CompletableFuture<Void> unused = step.whenComplete((nothing, e) -> ended(e));
          return;
        }
        step.join();
      }
      result.complete(null);
    } catch (RuntimeException e) {
      result.completeExceptionally(Tasks.unwrapped(e));
    }
  }

  private void ended(@Nullable Throwable failure) {
    if (failure == null) {
      goOn();
    } else {
      result.completeExceptionally(failure);
    }
  }
}
