package dev.pleach.docdb.internal.limit;

import java.util.Comparator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stops long computations cooperatively. A caller installs a check for the current thread, and
 * scans, filters and expressions run the check between units of work. Compiled filters are shared
 * between calls, so the check belongs to the thread and not to the filter. Thread-safe.
 */
public final class QueryCancellation {
  private static final int COMPARISONS_PER_CHECK = 64;
  private static final ThreadLocal<@Nullable Runnable> CHECK = new ThreadLocal<>();

  private QueryCancellation() {}

  /** Throws if the work of the current thread must stop. Does nothing outside {@link #run}. */
  public static void check() {
    Runnable check = CHECK.get();
    if (check != null) {
      check.run();
    }
  }

  /** Runs work with a check that throws to stop the work. Checks of enclosing calls also apply. */
  public static <T> T run(Runnable check, Supplier<T> work) {
    Runnable outer = CHECK.get();
    return runWith(
        outer == null
            ? check
            : () -> {
              outer.run();
              check.run();
            },
        work);
  }

  static <T> T runWith(@Nullable Runnable check, Supplier<T> work) {
    Runnable outer = CHECK.get();
    CHECK.set(check);
    try {
      return work.get();
    } finally {
      CHECK.set(outer);
    }
  }

  /** Returns an order for one sort, which checks for cancellation. The order is not thread-safe. */
  public static <T> Comparator<T> checking(Comparator<T> order) {
    int[] comparisons = {0};
    return (left, right) -> {
      if (++comparisons[0] % COMPARISONS_PER_CHECK == 0) {
        check();
      }
      return order.compare(left, right);
    };
  }
}
