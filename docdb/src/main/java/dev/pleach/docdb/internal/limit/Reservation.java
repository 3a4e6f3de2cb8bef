package dev.pleach.docdb.internal.limit;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A part of a {@link MemoryBudget}. The reservations of one call form a tree, and closing a
 * reservation also releases its descendants. Not thread-safe.
 */
public final class Reservation implements AutoCloseable {
  /** A call reserves whole multiples of this size, so a small call never locks the budget. */
  public static final long UNIT_BYTES = 64 << 10;

  private static final ThreadLocal<@Nullable Reservation> CURRENT = new ThreadLocal<>();

  private final MemoryBudget budget;
  private final @Nullable Reservation parent;
  private @Nullable Reservation rowsInProgress;

  /** Includes the bytes of the descendants. */
  private long bytes;

  /** The bytes that a root has taken from the budget. */
  private long granted;

  private boolean isClosed;

  private Reservation(MemoryBudget budget, @Nullable Reservation parent) {
    this.budget = budget;
    this.parent = parent;
  }

  /** Creates the root of a call. The caller must close or suspend the root. */
  public static Reservation root(MemoryBudget budget) {
    return new Reservation(budget, null);
  }

  /** Creates a child of the thread's reservation, or a root if the thread runs no query. */
  public static Reservation open() {
    Reservation current = CURRENT.get();
    return current == null ? root(MemoryBudget.PROCESS) : current.child();
  }

  /** Returns the thread's reservation, or a closed reservation if the thread runs no query. */
  public static Reservation current() {
    Reservation current = CURRENT.get();
    if (current == null) {
      current = root(MemoryBudget.PROCESS);
      current.close();
    }
    return current;
  }

  static <T> T runWith(@Nullable Reservation reservation, Supplier<T> work) {
    Reservation outer = CURRENT.get();
    CURRENT.set(reservation);
    try {
      return work.get();
    } finally {
      CURRENT.set(outer);
    }
  }

  /** Runs work with this reservation as the thread's reservation. */
  public <T> T run(Supplier<T> work) {
    return runWith(this, work);
  }

  public Reservation child() {
    Reservation child = new Reservation(budget, this);
    child.isClosed = isClosed;
    return child;
  }

  /**
   * Returns the call's reservation for the computed and joined values of the rows that are passing
   * through stages. The code that passes a row on restores the previous size afterwards.
   */
  public Reservation rowsInProgress() {
    if (rowsInProgress == null) {
      rowsInProgress = parent == null ? child() : parent.rowsInProgress();
    }
    return rowsInProgress;
  }

  public long bytes() {
    return bytes;
  }

  /** Returns true if this reservation ignores all further requests. */
  public boolean isClosed() {
    return isClosed;
  }

  /** Reserves further bytes, or throws a {@link QueryMemoryException}. */
  public void add(long count, MemoryUse use) {
    if (!tryAdd(count)) {
      throw budget.exceeded(use, callBytes() + count);
    }
  }

  private long callBytes() {
    return parent == null ? bytes : parent.callBytes();
  }

  boolean tryAdd(long count) {
    if (isClosed || count == 0) {
      return true;
    }
    boolean fits = parent == null ? tryGrant(wholeUnits(bytes + count)) : parent.tryAdd(count);
    if (fits) {
      bytes += count;
    }
    return fits;
  }

  private boolean tryGrant(long needed) {
    if (needed <= granted) {
      grant(needed);
    } else if (budget.tryGrow(granted, needed)) {
      granted = needed;
    }
    return granted == needed;
  }

  private void grant(long needed) {
    if (parent == null && needed != granted) {
      budget.adjust(needed - granted);
      granted = needed;
    }
  }

  private static long wholeUnits(long count) {
    return count & -UNIT_BYTES;
  }

  /** Releases the bytes beyond a size. */
  public void shrinkTo(long size) {
    boolean unused = tryAdd(Math.min(0, size - bytes));
  }

  /** Returns the bytes of a root to the budget until {@link #resume}. Does nothing for a child. */
  void suspend() {
    grant(0);
  }

  /** Never fails, because the memory is already allocated. */
  void resume() {
    grant(wholeUnits(bytes));
  }

  @Override
  public void close() {
    shrinkTo(0);
    isClosed = true;
  }
}
