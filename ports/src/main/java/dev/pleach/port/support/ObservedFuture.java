package dev.pleach.port.support;

import dev.pleach.dag.InternalApi;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A future that reports each failure that a caller or a handler receives, from this future or from
 * a dependent stage. Thread-safe.
 *
 * @hidden
 */
@InternalApi
public final class ObservedFuture<T> extends CompletableFuture<T> {
  private final Consumer<Throwable> onObserved;

  public ObservedFuture(Consumer<Throwable> onObserved) {
    this.onObserved = onObserved;
  }

  private void observe() {
    var unused =
        super.handle(
            (value, failure) -> {
              if (failure != null) {
                onObserved.accept(failure);
              }
              return true;
            });
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new ObservedFuture<>(onObserved);
  }

  /**
   * Wraps a dependent stage on older Android and in TeaVM, which lack {@link #newIncompleteFuture}.
   */
  private <U> CompletableFuture<U> derive(CompletableFuture<U> stage) {
    if (stage instanceof ObservedFuture) {
      return stage;
    }
    CompletableFuture<U> copy = new ObservedFuture<>(onObserved);
    var unused =
        stage.handle(
            (value, failure) ->
                failure == null ? copy.complete(value) : copy.completeExceptionally(failure));
    return copy;
  }

  @Override
  public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> action) {
    return derive(super.thenApply(action));
  }

  @Override
  public <U> CompletableFuture<U> thenCompose(
      Function<? super T, ? extends CompletionStage<U>> action) {
    return derive(super.thenCompose(action));
  }

  @Override
  public CompletableFuture<Void> thenAccept(Consumer<? super T> action) {
    return derive(super.thenAccept(action));
  }

  @Override
  public CompletableFuture<Void> thenRun(Runnable action) {
    return derive(super.thenRun(action));
  }

  @Override
  public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> action) {
    observe();
    return derive(super.handle(action));
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> action) {
    observe();
    return derive(super.handleAsync(action));
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> action, Executor executor) {
    observe();
    return derive(super.handleAsync(action, executor));
  }

  @Override
  public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
    observe();
    return derive(super.whenComplete(action));
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action) {
    observe();
    return derive(super.whenCompleteAsync(action));
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(
      BiConsumer<? super T, ? super Throwable> action, Executor executor) {
    observe();
    return derive(super.whenCompleteAsync(action, executor));
  }

  @Override
  public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> action) {
    observe();
    return derive(super.exceptionally(action));
  }

  /** Does not call the overridden method, which Android lacks at API level 26. */
  @Override
  public CompletableFuture<T> exceptionallyCompose(
      Function<Throwable, ? extends CompletionStage<T>> action) {
    return this.<CompletionStage<T>>handle(
            (value, failure) -> failure == null ? this : action.apply(failure))
        .thenCompose(next -> next);
  }

  @Override
  public T join() {
    try {
      return super.join();
    } finally {
      observe();
    }
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    try {
      return super.get();
    } finally {
      observe();
    }
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      return super.get(timeout, unit);
    } finally {
      observe();
    }
  }
}
