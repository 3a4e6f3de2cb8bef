package dev.pleach.adapter.rocksdb;

import dev.pleach.port.StoreException;
import java.util.concurrent.Semaphore;

/**
 * Prevents the native database from being closed while a thread uses it, which would crash the
 * process. Threads call {@link #enter} and {@link #leave}. Closing rejects new threads and waits
 * until all others have left.
 *
 * <p>Entering never blocks, even while another thread is closing, so a reentrant call cannot
 * deadlock.
 */
final class CloseGuard {
  private static final int USERS_MAX = Integer.MAX_VALUE;

  private final String description;
  private final Semaphore users = new Semaphore(USERS_MAX);
  private volatile boolean closed;

  CloseGuard(String description) {
    this.description = description;
  }

  /**
   * Starts using the database, or throws if the database is closed. After a successful call, the
   * caller must call {@link #leave}.
   */
  void enter() {
    if (closed || !users.tryAcquire()) {
      throw new StoreException(description + " is closed");
    }
  }

  void leave() {
    users.release();
  }

  /**
   * Closes the guard and waits for all threads to leave. Returns true on the first call and false
   * on later calls.
   */
  boolean close() {
    synchronized (this) {
      if (closed) {
        return false;
      }
      closed = true;
    }
    users.acquireUninterruptibly(USERS_MAX);
    return true;
  }
}
