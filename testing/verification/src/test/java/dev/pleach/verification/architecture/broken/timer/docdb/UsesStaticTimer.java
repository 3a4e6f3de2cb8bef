package dev.pleach.verification.architecture.broken.timer.docdb;

import dev.pleach.port.support.internal.FutureBackports;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A wait that violates the rules by taking its deadline from a static timer. */
public final class UsesStaticTimer {
  public CompletableFuture<Boolean> await(Duration timeout) {
    return FutureBackports.completeOnTimeout(new CompletableFuture<>(), false, timeout);
  }
}
