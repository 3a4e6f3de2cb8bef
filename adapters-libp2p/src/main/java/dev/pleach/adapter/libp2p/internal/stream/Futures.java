package dev.pleach.adapter.libp2p.internal.stream;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Provides {@link CompletableFuture} methods that are missing on Android 13. */
public final class Futures {
  private Futures() {}

  /** Returns the equivalent of {@code first.exceptionallyCompose(second)}. */
  public static <T> CompletableFuture<T> orElse(
      CompletableFuture<T> first, Function<Throwable, CompletableFuture<T>> second) {
    return first
        .handle((_, failure) -> Optional.ofNullable(failure))
        .thenCompose(failure -> failure.isEmpty() ? first : second.apply(failure.get()));
  }
}
