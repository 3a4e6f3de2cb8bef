package dev.pleach.adapter.libp2p.internal.stream;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** What the futures of Android 13 lack. */
public final class Futures {
  private Futures() {}

  /** As {@code first.exceptionallyCompose(second)}. */
  public static <T> CompletableFuture<T> orElse(
      CompletableFuture<T> first, Function<Throwable, CompletableFuture<T>> second) {
    return first
        .handle((value, failure) -> Optional.ofNullable(failure))
        .thenCompose(failure -> failure.isEmpty() ? first : second.apply(failure.get()));
  }
}
