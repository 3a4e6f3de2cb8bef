package dev.pleach.benchmark.peers;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** A row of the comparison table: an edit history and the task that is timed on it. */
enum Workload {
  TYPED(Task.EDIT, "one person types, edit by edit", Workload::alone),
  TOLD(Task.UPDATE, "typed, each edit in a form for others", Workload::alone),
  OPENED(Task.OPEN, "typed, from its stored form to the text", Workload::alone),
  LIVE(Task.STREAM, "two people type at once, edit by edit", Workload::together),
  WHOLE(Task.MERGE, "live, in one piece", Workload::together),
  REPEATED(Task.MERGE, "live, 25 times over, in one piece", () -> together().repeated(25)),
  APART(Task.MERGE, "two people meet after 25,000 edits each", () -> Typing.apart(50_000)),
  CROWD(Task.STREAM, "1,540 people write a word at one place", () -> Typing.crowd(1_540)),
  FIELDS(Task.FIELDS, "100,000 fields are set, one by one", () -> Typing.fields(100_000)),
  FILLED(Task.FILL, "an empty node fetches 500 documents", () -> TwoNodes.notes(500)),
  FOLLOWED(Task.FOLLOW, "100 updates reach another node, one by one", () -> TwoNodes.notes(100));

  private final Task task;
  private final String title;
  private final Supplier<History> made;

  Workload(Task task, String title, Supplier<History> made) {
    this.task = task;
    this.title = title;
    this.made = made;
  }

  private static History alone() {
    return Typing.alone(260_000);
  }

  private static History together() {
    return Typing.together(26_000);
  }

  Task task() {
    return task;
  }

  String title() {
    return title;
  }

  /** Returns the name that is used on the command line. */
  String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the history of this workload.
   *
   * @param traces recorded histories; a matching one replaces the generated history
   */
  History history(List<History> traces) {
    Optional<History> recorded = traces.stream().filter(this::takes).findFirst();
    return recorded.map(trace -> this == REPEATED ? trace.repeated(25) : trace).orElseGet(made);
  }

  /** Returns true if this workload can use the recorded history. */
  boolean takes(History trace) {
    return trace.isConcurrent()
        ? this == LIVE || this == WHOLE || this == REPEATED
        : this == TYPED || this == TOLD || this == OPENED;
  }
}
