package dev.pleach.replica.internal.kernel.scheduling;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Long work that a {@link JobRunner} runs in short steps on the engine thread. */
@FunctionalInterface
public interface BackgroundJob {
  /** Does the next part of the work, and returns true if more work remains. */
  boolean step();

  /** Returns a job that runs the given jobs one after the other. The list must not be empty. */
  static BackgroundJob inOrder(List<BackgroundJob> jobs) {
    Deque<BackgroundJob> remaining = new ArrayDeque<>(jobs);
    return () -> {
      if (!remaining.element().step()) {
        remaining.removeFirst();
      }
      return !remaining.isEmpty();
    };
  }

  /**
   * Returns a job that scans a table page by page, from the empty key on.
   *
   * @param page processes the page that starts at a key, and returns the first key of the next
   *     page, or empty after the last page
   */
  static BackgroundJob scanning(Function<byte[], Optional<byte[]>> page) {
    byte[][] from = {{}};
    return () -> {
      Optional<byte[]> next = page.apply(from[0]);
      next.ifPresent(key -> from[0] = key);
      return next.isPresent();
    };
  }
}
