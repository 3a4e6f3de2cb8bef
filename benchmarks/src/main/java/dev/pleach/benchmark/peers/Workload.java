package dev.pleach.benchmark.peers;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** A row of the comparison table: an edit history and the task that is timed on it. */
enum Workload {
  TYPED(Task.EDIT, "type a long text edit by edit, and save", Workload::singleWriter),
  SAVED(Task.SAVE, "save the long text after a change", Workload::singleWriter),
  OPENED(Task.OPEN, "load the long text", Workload::singleWriter),
  RESUMED(Task.RESUME, "load the long text, and make one edit", Workload::singleWriter),
  FORKED(Task.FORK, "fork the long text", Workload::singleWriter),
  REOPENED(Task.REOPEN, "open one's own streamed text, and edit", Workload::singleWriter),
  AUTOSAVED(Task.AUTOSAVE, "save the streamed text after a change", Workload::singleWriter),
  RECEIVED(Task.RECEIVE, "load a peer's streamed text", Workload::singleWriter),
  TOLD(
      Task.UPDATE,
      "type, and encode each edit for peers",
      () -> TypingHistoryGenerator.singleWriter(Workload.LIVE_EDITS)),
  LIVE(Task.STREAM, "apply two writers' edits one by one", Workload::liveCollaboration),
  WHOLE(Task.MERGE, "apply two writers' edits at once", Workload::liveCollaboration),
  REPEATED(
      Task.MERGE, "apply 25 times as many edits at once", () -> liveCollaboration().repeated(25)),
  APART(
      Task.BRANCH,
      "merge two long branches",
      () -> TypingHistoryGenerator.offlineBranches(Workload.OFFLINE_EDITS)),
  CROWD(Task.STREAM, "apply 1,540 concurrent inserts", () -> TypingHistoryGenerator.crowd(1_540)),
  FIELDS(Task.FIELDS, "set 10,000 fields, and save", () -> TypingHistoryGenerator.fields(10_000)),
  LIST(
      Task.LIST,
      "append 10,000 list elements, and save",
      () -> TypingHistoryGenerator.list(10_000)),
  MARKS(
      Task.MARKS,
      "500 edits among 1,000 marks, and save",
      () -> TypingHistoryGenerator.marks(1_000, 500)),
  FILLED(Task.FILL, "an empty node fetches 500 documents", () -> TwoNodeWork.notes(500)),
  FOLLOWED(Task.FOLLOW, "100 single updates reach another node", () -> TwoNodeWork.notes(100));

  private static final int LIVE_EDITS = 26_000;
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
    return TypingHistoryGenerator.liveCollaboration(LIVE_EDITS);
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
        : this == TYPED || this == TOLD || this == APART || task.usesSavedDocument();
  }

  /**
   * Returns true if the history may have concurrent inserts at one position, which the libraries
   * order differently.
   */
  boolean allowsAnyOrder(List<History> traces) {
    return this == CROWD || traces.stream().anyMatch(one -> one.isConcurrent() && accepts(one));
  }

  /**
   * Returns the time limit of one run as a multiple of {@code --limit}. Starting and stopping nodes
   * is not timed, but takes longer than the timed work.
   */
  int runLimitFactor() {
    return this == TYPED || task.usesNodes() ? 5 : 1;
  }

  /** Returns the time limit for creating the input as a multiple of {@code --limit}. */
  int setupLimitFactor() {
    if (this == REPEATED || task.usesNodes()) {
      return 10;
    }
    return task.usesSavedDocument() ? TYPED.runLimitFactor() : 2;
  }
}
