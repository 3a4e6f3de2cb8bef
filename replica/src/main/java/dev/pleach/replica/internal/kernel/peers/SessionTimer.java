package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.port.Scheduler;
import dev.pleach.replica.ReplicaPorts;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tick of a session at the requested time, but after the frames that are already queued.
 * Must be used only on the engine thread.
 */
final class SessionTimer {
  private final ReplicaPorts ports;
  private final Consumer<Runnable> runAfterQueuedFrames;
  private final Runnable tick;
  private Scheduler.@Nullable Cancellation timer;
  private boolean isTickQueued;
  private boolean isClosed;

  SessionTimer(ReplicaPorts ports, Consumer<Runnable> runAfterQueuedFrames, Runnable tick) {
    this.ports = ports;
    this.runAfterQueuedFrames = runAfterQueuedFrames;
    this.tick = tick;
  }

  /** Replaces the previously requested time. */
  void wakeAt(long nanos) {
    cancel();
    Duration delay = Duration.ofNanos(Math.max(0, nanos - ports.ticker().nanos()));
    timer = ports.scheduler().runAfter(delay, this::queueTick);
  }

  void close() {
    isClosed = true;
    cancel();
  }

  private void cancel() {
    if (timer != null) {
      timer.cancel();
    }
  }

  private void queueTick() {
    timer = null;
    if (!isClosed && !isTickQueued) {
      isTickQueued = true;
      runAfterQueuedFrames.accept(this::runTick);
    }
  }

  private void runTick() {
    isTickQueued = false;
    if (!isClosed) {
      tick.run();
    }
  }
}
