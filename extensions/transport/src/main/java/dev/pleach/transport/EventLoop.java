package dev.pleach.transport;

import dev.pleach.port.Scheduler;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the tasks that access the protocol state of one transport. Thread-safe. */
final class EventLoop implements Scheduler {
  private static final Logger LOG = LoggerFactory.getLogger(MessageTransport.class);

  private final Scheduler worker;
  private volatile @Nullable Thread runningThread;

  EventLoop(Scheduler parent, String name) {
    worker = parent.newWorker(name, EventLoop::logFailure);
  }

  static void logFailure(Throwable failure) {
    LOG.error("a task of the transport failed", failure);
  }

  @Override
  public void run(Runnable task) {
    worker.run(() -> execute(task));
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    return worker.runAfter(delay, () -> execute(task));
  }

  /** Returns true if the caller is a task of this event loop. */
  boolean isCurrent() {
    return Thread.currentThread().equals(runningThread);
  }

  private void execute(Runnable task) {
    runningThread = Thread.currentThread();
    try {
      task.run();
    } finally {
      runningThread = null;
    }
  }
}
