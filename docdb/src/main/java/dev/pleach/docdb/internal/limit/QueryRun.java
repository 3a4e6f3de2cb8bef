package dev.pleach.docdb.internal.limit;

import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.QueryTimeoutException;
import dev.pleach.port.Ticker;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Applies interrupts, the time limit and the memory budget to one run of a query. */
public final class QueryRun {
  private static final MemoryUse RESULT = new MemoryUse("a result", "compute smaller values");

  private final Ticker ticker;
  private final Duration maxTime;
  private final long maxNanos;
  private final long startNanos;
  private final BooleanSupplier isInterruptible;
  private volatile boolean hasCallerReturned;

  /**
   * Starts the time limit.
   *
   * @param maxTime the time limit, or zero for no limit
   * @param isInterruptible returns false if the current thread must complete its work
   */
  public QueryRun(Ticker ticker, Duration maxTime, BooleanSupplier isInterruptible) {
    this.ticker = ticker;
    this.maxTime = maxTime;
    this.maxNanos = maxTime.getSeconds() > Integer.MAX_VALUE ? 0 : maxTime.toNanos();
    this.startNanos = maxNanos == 0 ? 0 : ticker.nanos();
    this.isInterruptible = isInterruptible;
  }

  /** Validates a time limit, and returns the limit. */
  public static Duration requireMaxTime(Duration maxTime) {
    if (maxTime.isNegative()) {
      throw new InvalidQueryException("a time limit must not be negative; 0 means no limit");
    }
    return maxTime;
  }

  private void check() {
    if (hasCallerReturned
        || (Thread.currentThread().isInterrupted() && isInterruptible.getAsBoolean())) {
      throw new IllegalStateException("the query was interrupted", new InterruptedException());
    }
    if (maxNanos != 0 && ticker.nanos() - startNanos > maxNanos) {
      throw new QueryTimeoutException(maxTime);
    }
  }

  /**
   * Computes a complete result.
   *
   * @param attempts runs the query once or repeatedly, possibly on the engine thread
   */
  public <T> T collect(Function<Supplier<T>, T> attempts, Supplier<T> query) {
    try {
      return attempts.apply(
          () -> {
            Reservation memory = Reservation.open();
            long before = memory.rowsInProgress().bytes();
            try (memory) {
              return step(memory, query);
            } finally {
              memory.rowsInProgress().shrinkTo(before);
            }
          });
    } finally {
      hasCallerReturned = true; // Stops an attempt on the engine thread after an interrupt.
    }
  }

  /**
   * Starts a lazy query. A stream outside an enclosing reservation uses the budget only while the
   * stream computes an element, so an abandoned stream leaks nothing.
   */
  public <T> Stream<T> stream(Supplier<Stream<T>> query) {
    Reservation memory = Reservation.open();
    Iterator<T> results = new Results<>(memory, step(memory, () -> query.get().iterator()));
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(results, Spliterator.ORDERED), false);
  }

  private <T> T step(Reservation memory, Supplier<T> work) {
    check();
    memory.resume();
    try {
      return memory.run(() -> QueryCancellation.run(this::check, work));
    } finally {
      memory.suspend();
    }
  }

  /** Runs an engine task without the limits of a query that waits on the same thread. */
  public static void runWithoutLimits(Runnable task) {
    var unused =
        Reservation.runWith(
            null,
            () ->
                QueryCancellation.runWith(
                    null,
                    () -> {
                      task.run();
                      return true;
                    }));
  }

  private final class Results<T> implements Iterator<T> {
    private final Reservation memory;
    private final Reservation lastResult;
    private Iterator<T> source;
    private Optional<T> next = Optional.empty();

    Results(Reservation memory, Iterator<T> source) {
      this.memory = memory;
      this.lastResult = memory.child();
      this.source = source;
    }

    @Override
    public boolean hasNext() {
      if (next.isEmpty() && !memory.isClosed()) {
        next = step(memory, this::advance);
      }
      return next.isPresent();
    }

    private Optional<T> advance() {
      lastResult.shrinkTo(0);
      Reservation rows = memory.rowsInProgress();
      long before = rows.bytes();
      if (!source.hasNext()) {
        source = Collections.emptyIterator();
        memory.close();
        return Optional.empty();
      }
      T result = source.next();
      long computed = rows.bytes() - before;
      rows.shrinkTo(before);
      lastResult.add(computed, RESULT);
      return Optional.of(result);
    }

    @Override
    public T next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      T result = next.orElseThrow();
      next = Optional.empty();
      return result;
    }
  }
}
