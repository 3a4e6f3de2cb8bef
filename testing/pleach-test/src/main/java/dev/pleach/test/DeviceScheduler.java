package dev.pleach.test;

import dev.pleach.port.ForwardingScheduler;
import dev.pleach.port.Scheduler;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Fails a blocking call that has waited for more than a virtual day. Not thread-safe. */
final class DeviceScheduler implements ForwardingScheduler {
  private final Scheduler inner;
  private final Environment environment;
  private final String device;

  /** The time waited so far for each future. Pleach waits in repeated short intervals. */
  private final Map<CompletableFuture<?>, Duration> waited = new IdentityHashMap<>();

  DeviceScheduler(Scheduler inner, Environment environment, String device) {
    this.inner = inner;
    this.environment = environment;
    this.device = device;
  }

  @Override
  public Scheduler inner() {
    return inner;
  }

  @Override
  public boolean await(CompletableFuture<?> future, Duration timeout) throws InterruptedException {
    if (environment.advance(timeout, () -> inner.await(future, timeout))) {
      waited.remove(future);
      return true;
    }
    if (waited.merge(future, timeout, Duration::plus).compareTo(Environment.WAIT_MAX) > 0) {
      throw environment.failure(
          "a blocking call on " + device + " has not returned after one virtual day");
    }
    return false;
  }
}
