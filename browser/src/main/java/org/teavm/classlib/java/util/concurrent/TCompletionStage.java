package org.teavm.classlib.java.util.concurrent;

import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** Declares the part of {@code CompletionStage} that Pleach uses. */
public interface TCompletionStage<T> {
  <U> TCompletionStage<U> thenApply(Function<? super T, ? extends U> fn);

  TCompletionStage<Void> thenAccept(Consumer<? super T> action);

  TCompletionStage<Void> thenAcceptAsync(Consumer<? super T> action, Executor executor);

  TCompletionStage<Void> thenRun(Runnable action);

  <U, V> TCompletionStage<V> thenCombine(
      TCompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> fn);

  <U> TCompletionStage<U> thenCompose(Function<? super T, ? extends TCompletionStage<U>> fn);

  <U> TCompletionStage<U> handle(BiFunction<? super T, Throwable, ? extends U> fn);

  TCompletionStage<T> whenComplete(BiConsumer<? super T, ? super Throwable> action);

  TCompletionStage<T> exceptionally(Function<Throwable, ? extends T> fn);

  TCompletionStage<T> exceptionallyCompose(Function<Throwable, ? extends TCompletionStage<T>> fn);

  <U> TCompletionStage<U> applyToEither(
      TCompletionStage<? extends T> other, Function<? super T, U> fn);

  TCompletableFuture<T> toCompletableFuture();
}
