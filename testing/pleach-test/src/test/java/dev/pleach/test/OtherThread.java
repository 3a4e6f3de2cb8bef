package dev.pleach.test;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Starts writes on the engine thread, so that they are concurrent with the writes of the test. */
public final class OtherThread {
  private OtherThread() {}

  public static <T> CompletableFuture<T> start(
      TestDevice device, Supplier<CompletionStage<T>> write) {
    return CompletableFuture.supplyAsync(write, device.pleach().replica().scheduler()::run)
        .thenCompose(stage -> stage);
  }
}
