package dev.pleach.docdb.internal.limit;

import dev.pleach.docdb.QueryMemoryException;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the heap that all running calls have reserved. Thread-safe. */
public final class MemoryBudget {
  /** All instances of Pleach in a process share the heap, and therefore share this budget. */
  public static final MemoryBudget PROCESS = new MemoryBudget(Runtime.getRuntime().maxMemory() / 2);

  private final long capacity;
  private long used;
  private final AtomicLong snapshotBytes = new AtomicLong();

  public MemoryBudget(long capacity) {
    this.capacity = capacity;
  }

  /** Returns the counter for the undo logs of snapshots, which have their own limits. */
  AtomicLong snapshotBytes() {
    return snapshotBytes;
  }

  /** Returns the size up to which a buffer keeps its documents decoded, which is faster. */
  long decodedBytesMax() {
    return capacity / 8;
  }

  public synchronized long used() {
    return used;
  }

  /** Large calls leave a fifth of the budget, so that a large call cannot make small calls fail. */
  private long limitFor(long callBytes) {
    return callBytes <= capacity / 64 ? capacity : capacity / 5 * 4;
  }

  /** Raises the share of one call, and returns false if the budget is too small. */
  synchronized boolean tryGrow(long from, long to) {
    boolean fits = used - from + to <= limitFor(to);
    if (fits) {
      used += to - from;
    }
    return fits;
  }

  /** Changes the used bytes regardless of the limit. */
  synchronized void adjust(long bytes) {
    used += bytes;
  }

  QueryMemoryException exceeded(MemoryUse use, long callBytes) {
    long limit = limitFor(callBytes);
    boolean isRetryable = callBytes < limit - limit / 16;
    return new QueryMemoryException(
        use.subject()
            + " exceeds the memory budget of "
            + (limit >> 20)
            + " MiB"
            + (isRetryable ? ", which other calls are using; try again, " : "; ")
            + use.remedy()
            + ", or give the process a larger heap (-Xmx)",
        isRetryable);
  }
}
