package dev.pleach.docdb.internal.watch;

import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.internal.ApplicationWarnings;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** Notifies one listener that conflicts have changed, and queues at most one call. Thread-safe. */
final class ConflictWatcher {
  private static final ApplicationWarnings WARNINGS = ApplicationWarnings.of(ConflictWatcher.class);

  private final Runnable listener;
  private final Executor events;
  private final AtomicBoolean isQueued = new AtomicBoolean();
  private volatile boolean isClosed;

  ConflictWatcher(Runnable listener, Executor events) {
    this.listener = listener;
    this.events = events;
  }

  /** Returns false if the document is known to have the same conflicts as before the change. */
  static boolean mayAffectConflicts(DocumentChange change) {
    return change.cause() != ChangeCause.COMMITTED
        || !change.before().conflicts().equals(change.after().conflicts());
  }

  void queueNotification() {
    if (isQueued.compareAndSet(false, true)) {
      events.execute(this::notifyListener);
    }
  }

  void close() {
    isClosed = true;
  }

  private void notifyListener() {
    isQueued.set(false);
    try {
      if (!isClosed) {
        listener.run();
      }
    } catch (RuntimeException e) {
      WARNINGS.error("a conflict listener failed", e);
    }
  }
}
