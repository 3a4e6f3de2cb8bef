package dev.pleach.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Collects the numbered steps that a failure prints. Not thread-safe. */
final class StepLog {
  private final List<String> lines = new ArrayList<>();
  private int count;
  private int depth;

  /** Adds a step, unless the step is a part of another step that is running. */
  void add(String step) {
    if (depth == 0) {
      lines.add(String.format(Locale.ROOT, "%4d. %s", ++count, step));
    }
  }

  /** Adds a step and runs its action. The calls that the action makes add no further steps. */
  void add(String step, Runnable action) {
    add(step);
    depth++;
    try {
      action.run();
    } finally {
      depth--;
    }
  }

  /** Adds an unnumbered line about an event during the current step. */
  void addEvent(String event) {
    lines.add("      (" + event + ")");
  }

  /** Formats a duration such as {@code 1h30m}. */
  static String format(Duration duration) {
    return duration.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
  }

  List<String> lines() {
    return List.copyOf(lines);
  }
}
