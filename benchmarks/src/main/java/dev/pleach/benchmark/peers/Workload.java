package dev.pleach.benchmark.peers;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** A row of the comparison table: an edit history and the task that is timed on it. */
enum Workload {
  TYPED(Task.EDIT, "one person types, edit by edit", Workload::singleWriter),
  TOLD(Task.UPDATE, "typed, each edit in a form for others", Workload::singleWriter),
  OPENED(Task.OPEN, "typed, from its stored form to the text", Workload::singleWriter),
  LIVE(Task.STREAM, "two people type at once, edit by edit", Workload::liveCollaboration),
  WHOLE(Task.MERGE, "live, in one piece", Workload::liveCollaboration),
  REPEATED(Task.MERGE, "live, 25 times over, in one piece", () -> liveCollaboration().repeated(25)),
  APART(
      Task.MERGE,
      "two people meet after 25,000 edits each",
      () -> TypingHistoryGenerator.offlineBranches(Workload.OFFLINE_EDITS)),
  CROWD(
      Task.STREAM,
      "1,540 people write a word at one place",
      () -> TypingHistoryGenerator.crowd(1_540)),
  FIELDS(
      Task.FIELDS,
      "100,000 fields are set, one by one",
      () -> TypingHistoryGenerator.fields(100_000)),
  FILLED(Task.FILL, "an empty node fetches 500 documents", () -> TwoNodeWork.notes(500)),
  FOLLOWED(Task.FOLLOW, "100 updates reach another node, one by one", () -> TwoNodeWork.notes(100));

  private static final int OFFLINE_EDITS = 50_000;

  private final Task task;
  private final String title;
  private final Supplier<History> generator;

  Workload(Task task, String title, Supplier<History> generator) {
    this.task = task;
    this.title = title;
    this.generator = generator;
  }

  private static History singleWriter() {
    return TypingHistoryGenerator.singleWriter(260_000);
  }

  private static History liveCollaboration() {
    return TypingHistoryGenerator.liveCollaboration(26_000);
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
    Optional<History> recorded = traces.stream().filter(this::accepts).findFirst();
    return recorded.map(this::adapt).orElseGet(generator);
  }

  private History adapt(History trace) {
    return switch (this) {
      case REPEATED -> trace.repeated(25);
      case APART -> RecordedBranches.of(trace, OFFLINE_EDITS);
      default -> trace;
    };
  }

  /** Returns true if this workload can use the recorded history. */
  boolean accepts(History trace) {
    return trace.isConcurrent()
        ? this == LIVE || this == WHOLE || this == REPEATED
        : this == TYPED || this == TOLD || this == OPENED || this == APART;
  }
}
