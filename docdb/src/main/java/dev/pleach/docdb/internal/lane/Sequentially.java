package dev.pleach.docdb.internal.lane;

import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Work on one thing after the other, however many there are; the first failure ends it. */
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

  /** What is done at once is followed here and not from within, so that the stack does not grow. */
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
