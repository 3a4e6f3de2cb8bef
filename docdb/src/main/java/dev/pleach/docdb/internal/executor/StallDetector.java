package dev.pleach.docdb.internal.executor;

import java.time.Duration;

/**
 * Detects a scheduler that runs no tasks while one blocking call waits. The detector counts checks
 * instead of reading a clock, so a pause of the entire process is not reported as a stall. Not
 * thread-safe.
 */
final class StallDetector {
  /** The time that the caller waits between two checks. */
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private static final int IDLE_CHECKS_MAX = 30;

  private final TrackingScheduler scheduler;
  private int tasksSeen;
  private int idleChecks;

  StallDetector(TrackingScheduler scheduler) {
    this.scheduler = scheduler;
    this.tasksSeen = scheduler.tasksStarted();
  }

  /** Returns true if no task has run between the last two checks. */
  boolean isIdle() {
    return idleChecks > 0;
  }

  /** Throws {@link IllegalStateException} if no task has run during too many checks in a row. */
  void check() {
    if (scheduler.isRunningTask() || scheduler.tasksStarted() != tasksSeen) {
      tasksSeen = scheduler.tasksStarted();
      idleChecks = 0;
    } else if (++idleChecks >= IDLE_CHECKS_MAX) {
      throw new IllegalStateException(
          "a blocking call cannot finish, because the scheduler in PleachOptions has run no task"
              + " for "
              + IDLE_CHECKS_MAX
              + " seconds; the call may still take effect if the scheduler resumes. If the"
              + " waiting thread runs the scheduler's tasks, override Scheduler.await, make the"
              + " call on another thread, or use TestNetwork from pleach-test");
    }
  }
}
