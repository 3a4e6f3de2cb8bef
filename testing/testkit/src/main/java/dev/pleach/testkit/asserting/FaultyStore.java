package dev.pleach.testkit.asserting;

import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Wraps a store and makes a chosen commit fail, to simulate a full disk or a killed process. All
 * later commits also throw, as the store contract requires. Reads continue to work.
 *
 * <p>A test covers all crash points if it runs its script once for every commit number and for both
 * moments. After each failure, the test reopens the underlying store and checks the contents.
 *
 * <pre>{@code
 * for (long n = 1; n <= commitsOfTheScript; n++) {
 *   Store store = InMemStore.create();
 *   runUntilItThrows(FaultyStore.failingAt(n, Moment.AFTER_WRITING, store));
 *   checkWhatIsThere(store);
 * }
 * }</pre>
 *
 * <p>Thread-safe. {@link #close} does not close the underlying store.
 */
public final class FaultyStore implements ForwardingStore {
  /** The point at which a commit fails. */
  public enum Moment {
    /** No part of the batch is written. */
    BEFORE_WRITING,
    /** The entire batch is written, but the commit still throws. */
    AFTER_WRITING
  }

  private final Store store;
  private final long failingCommit;
  private final Moment moment;
  private final AtomicLong attemptedCommits = new AtomicLong();

  private FaultyStore(Store store, long failingCommit, Moment moment) {
    this.store = store;
    this.failingCommit = failingCommit;
    this.moment = moment;
  }

  /**
   * Returns a store that fails the commit with the given number, counted from 1, and all later
   * commits.
   */
  public static FaultyStore failingAt(long number, Moment moment, Store store) {
    return new FaultyStore(store, number, moment);
  }

  /** Returns a store that never fails and only counts the commits of a script. */
  public static FaultyStore counting(Store store) {
    return new FaultyStore(store, Long.MAX_VALUE, Moment.BEFORE_WRITING);
  }

  /** Returns the number of commits that have been attempted. */
  public long commits() {
    return attemptedCommits.get();
  }

  /** Returns true once a commit has failed. */
  public boolean hasFailed() {
    return attemptedCommits.get() >= failingCommit;
  }

  @Override
  public Store inner() {
    return store;
  }

  @Override
  public CommitResult commit(Batch batch) {
    long number = attemptedCommits.incrementAndGet();
    if (number < failingCommit) {
      return store.commit(batch);
    }
    if (number == failingCommit && moment == Moment.AFTER_WRITING) {
      store.commit(batch);
    }
    throw new StoreException("injected failure at commit " + failingCommit + ", " + moment);
  }

  @Override
  public void close() {}
}
