package org.teavm.classlib.java.util.concurrent;

import dev.pleach.browser.page.EventLoop;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Implements {@code CompletableFuture} for a single thread, without locks and without suspending.
 * Dependent actions run on completion, in the reverse order of their registration, as in the JDK.
 */
public class TCompletableFuture<T> implements TFuture<T>, TCompletionStage<T> {
  private static final class Dependent<T> {
    final BiConsumer<? super T, Throwable> action;
    final Dependent<T> next;

    Dependent(BiConsumer<? super T, Throwable> action, Dependent<T> next) {
      this.action = action;
      this.next = next;
    }
  }

  private boolean done;
  private T value;
  private Throwable failure;
  private Dependent<T> dependents;

  public TCompletableFuture() {}

  private boolean completeWith(T result, Throwable error) {
    if (done) return false;
    done = true;
    value = result;
    failure = error;
    while (dependents != null) {
      Dependent<T> dependent = dependents;
      dependents = dependent.next;
      dependent.action.accept(result, error);
    }
    return true;
  }

  private void addDependent(BiConsumer<? super T, Throwable> action) {
    if (done) action.accept(value, failure);
    else dependents = new Dependent<>(action, dependents);
  }

  private static Throwable wrapped(Throwable t) {
    return t instanceof TCompletionException ? t : new TCompletionException(t);
  }

  public boolean complete(T result) {
    return completeWith(result, null);
  }

  public boolean completeExceptionally(Throwable error) {
    return completeWith(null, error);
  }

  @Override
  public boolean cancel(boolean now) {
    completeWith(null, new CancellationException());
    return isCancelled();
  }

  @Override
  public boolean isCancelled() {
    return failure instanceof CancellationException;
  }

  @Override
  public boolean isDone() {
    return done;
  }

  public boolean isCompletedExceptionally() {
    return done && failure != null;
  }

  private <U> TCompletableFuture<U> then(BiConsumer<TCompletableFuture<U>, T> fn) {
    TCompletableFuture<U> next = new TCompletableFuture<>();
    addDependent(
        (v, e) -> {
          if (e != null) {
            next.completeWith(null, wrapped(e));
            return;
          }
          try {
            fn.accept(next, v);
          } catch (Throwable t) {
            next.completeWith(null, wrapped(t));
          }
        });
    return next;
  }

  private static <U> void forwardResult(
      TCompletionStage<? extends U> inner, TCompletableFuture<U> next) {
    inner
        .toCompletableFuture()
        .addDependent((v, e) -> next.completeWith(v, e == null ? null : wrapped(e)));
  }

  @Override
  public <U> TCompletableFuture<U> thenApply(Function<? super T, ? extends U> fn) {
    return then((next, v) -> next.completeWith(fn.apply(v), null));
  }

  @Override
  public TCompletableFuture<Void> thenAccept(Consumer<? super T> action) {
    return then(
        (next, v) -> {
          action.accept(v);
          next.completeWith(null, null);
        });
  }

  @Override
  public TCompletableFuture<Void> thenAcceptAsync(Consumer<? super T> action, Executor executor) {
    return then(
        (next, v) ->
            executor.execute(
                () -> {
                  try {
                    action.accept(v);
                    next.completeWith(null, null);
                  } catch (Throwable t) {
                    next.completeWith(null, wrapped(t));
                  }
                }));
  }

  @Override
  public TCompletableFuture<Void> thenRun(Runnable action) {
    return then(
        (next, _) -> {
          action.run();
          next.completeWith(null, null);
        });
  }

  @Override
  public <U, V> TCompletableFuture<V> thenCombine(
      TCompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> fn) {
    return then(
        (next, v) ->
            forwardResult(other.toCompletableFuture().thenApply(u -> (V) fn.apply(v, u)), next));
  }

  @Override
  public <U> TCompletableFuture<U> thenCompose(
      Function<? super T, ? extends TCompletionStage<U>> fn) {
    return then((next, v) -> forwardResult(fn.apply(v), next));
  }

  @Override
  public <U> TCompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> fn) {
    TCompletableFuture<U> next = new TCompletableFuture<>();
    addDependent(
        (v, e) -> {
          try {
            next.completeWith(fn.apply(v, e), null);
          } catch (Throwable t) {
            next.completeWith(null, wrapped(t));
          }
        });
    return next;
  }

  @Override
  public TCompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
    TCompletableFuture<T> next = new TCompletableFuture<>();
    addDependent(
        (v, e) -> {
          Throwable error = e;
          try {
            action.accept(v, e);
          } catch (Throwable t) {
            if (error == null) error = t;
          }
          next.completeWith(error == null ? v : null, error == null ? null : wrapped(error));
        });
    return next;
  }

  @Override
  public TCompletableFuture<T> exceptionally(Function<Throwable, ? extends T> fn) {
    TCompletableFuture<T> next = new TCompletableFuture<>();
    addDependent(
        (v, e) -> {
          if (e == null) {
            next.completeWith(v, null);
            return;
          }
          try {
            next.completeWith(fn.apply(e), null);
          } catch (Throwable t) {
            next.completeWith(null, wrapped(t));
          }
        });
    return next;
  }

  @Override
  public TCompletableFuture<T> exceptionallyCompose(
      Function<Throwable, ? extends TCompletionStage<T>> fn) {
    TCompletableFuture<T> next = new TCompletableFuture<>();
    addDependent(
        (v, e) -> {
          if (e == null) {
            next.completeWith(v, null);
            return;
          }
          try {
            forwardResult(fn.apply(e), next);
          } catch (Throwable t) {
            next.completeWith(null, wrapped(t));
          }
        });
    return next;
  }

  @Override
  public TCompletableFuture<T> toCompletableFuture() {
    return this;
  }

  @Override
  public <U> TCompletableFuture<U> applyToEither(
      TCompletionStage<? extends T> other, Function<? super T, U> fn) {
    TCompletableFuture<T> first = new TCompletableFuture<>();
    forwardResult(this, first);
    forwardResult(other, first);
    return first.thenApply(fn);
  }

  public TCompletableFuture<T> copy() {
    return thenApply(v -> v);
  }

  public TCompletionStage<T> minimalCompletionStage() {
    return copy();
  }

  /**
   * The time limit for waiting. Without a limit, the recurring timers of connections would keep a
   * caller waiting forever.
   */
  private static final long AWAIT_NANOS_MAX = 60_000_000_000L;

  /**
   * Runs queued tasks until this future completes. That completes any work which needs no external
   * response.
   */
  private void await() {
    long end = System.nanoTime() + AWAIT_NANOS_MAX;
    while (!done) {
      if (!EventLoop.runNext() && (System.nanoTime() > end || !EventLoop.runTimer())) {
        throw new IllegalStateException(
            "this call waits for the network, which is not possible in a web page; use its"
                + " Async variant");
      }
    }
  }

  public T getNow(T absent) {
    return done ? join() : absent;
  }

  public T join() {
    await();
    if (failure != null) {
      if (failure instanceof CancellationException) throw (CancellationException) failure;
      if (failure instanceof TCompletionException) throw (TCompletionException) failure;
      throw new TCompletionException(failure);
    }
    return value;
  }

  @Override
  public T get() throws ExecutionException {
    await();
    if (failure != null) {
      Throwable cause =
          failure instanceof TCompletionException && failure.getCause() != null
              ? failure.getCause()
              : failure;
      throw new ExecutionException(cause);
    }
    return value;
  }

  @Override
  public T get(long timeout, TimeUnit unit) throws ExecutionException {
    return get();
  }

  private static final TEventLoop TIMER = new TEventLoop();

  public TCompletableFuture<T> completeOnTimeout(T fallback, long time, TimeUnit unit) {
    TScheduledFuture<?> timer = TIMER.schedule(() -> complete(fallback), time, unit);
    addDependent((_, _) -> timer.cancel(false));
    return this;
  }

  public TCompletableFuture<T> orTimeout(long time, TimeUnit unit) {
    TScheduledFuture<?> timer =
        TIMER.schedule(() -> completeExceptionally(new TTimeoutException()), time, unit);
    addDependent((_, _) -> timer.cancel(false));
    return this;
  }

  public static <U> TCompletableFuture<U> completedFuture(U value) {
    TCompletableFuture<U> f = new TCompletableFuture<>();
    f.completeWith(value, null);
    return f;
  }

  public static <U> TCompletableFuture<U> failedFuture(Throwable error) {
    TCompletableFuture<U> f = new TCompletableFuture<>();
    f.completeWith(null, error);
    return f;
  }

  public static <U> TCompletableFuture<U> supplyAsync(Supplier<U> supplier, Executor executor) {
    TCompletableFuture<U> f = new TCompletableFuture<>();
    executor.execute(
        () -> {
          try {
            f.completeWith(supplier.get(), null);
          } catch (Throwable t) {
            f.completeWith(null, wrapped(t));
          }
        });
    return f;
  }

  public static TCompletableFuture<Void> allOf(TCompletableFuture<?>... all) {
    TCompletableFuture<Void> result = new TCompletableFuture<>();
    int[] left = {all.length};
    Throwable[] error = {null};
    if (all.length == 0) result.completeWith(null, null);
    for (TCompletableFuture<?> dependent : all) {
      dependent.addDependent(
          (_, e) -> {
            if (e != null) error[0] = wrapped(e);
            if (--left[0] == 0) result.completeWith(null, error[0]);
          });
    }
    return result;
  }
}
