package dev.pleach.benchmark.peers;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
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
  FOLLOWED(Task.FOLLOW, "100 single updates reach another node", () -> TwoNodeWork.notes(100)),
  BATCHED(
      Task.BATCH,
      "apply a log of 6,000 updates in one call",
      6_000,
      TypingHistoryGenerator::scattered),
  SINGLY(Task.STREAM, "apply that log in single calls", 6_000, TypingHistoryGenerator::scattered),
  SMALL(Task.OPEN_MANY, "open 10,000 small documents", 10_000, ScriptGenerator::smallDocuments),
  LATE(Task.MOVE, "apply 20 late moves to a tree", 1_000, ScriptGenerator::lateMoves),
  VERIFIED(Task.VERIFY, "load the streamed text from a peer's checkpoint"),
  IMPORTED(Task.IMPORT, "load the streamed text from a peer's history"),
  HASHED(Task.HASH, "only hash the blocks of that history"),
  EXPORTED(Task.EXPORT, "save that history after a change"),
  SHEET(Task.MEMORY, "memory of a spreadsheet, KB", 2_000, ScriptGenerator::spreadsheet),
  BOARD(Task.MEMORY, "memory of a whiteboard, KB", 2_000, ScriptGenerator::whiteboard),
  NUMBERS(Task.MEMORY, "memory of a list, KB", 12_000, ScriptGenerator::numbers);

  /** The rows that {@code --rows core} selects. Only these rows have a scale. */
  static final Set<Workload> CORE = Collections.unmodifiableSet(EnumSet.range(BATCHED, NUMBERS));

  /** The smallest size for which every generator has enough elements to choose from. */
  private static final int SIZE_MIN = 4;

  private static final int LIVE_EDITS = 26_000;
  private static final int OFFLINE_EDITS = 50_000;

  private final Task task;
  private final String title;
  private final int size;
  private final IntFunction<History> generator;

  /** Creates a row of the streamed text. */
  Workload(Task task, String title) {
    this(task, title, Workload::singleWriter);
  }

  Workload(Task task, String title, Supplier<History> generator) {
    this(task, title, 0, _ -> generator.get());
  }

  Workload(Task task, String title, int size, IntFunction<History> generator) {
    this.task = task;
    this.title = title;
    this.size = size;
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

  /** Returns the unit of the row's results. */
  String unit() {
    return task == Task.MEMORY ? "KB" : "ms";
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
    return history(traces, 1);
  }

  /** Returns the history at a multiple of its size. A recording is repeated, but not shortened. */
  History history(List<History> traces, double scale) {
    Optional<History> recorded = traces.stream().filter(this::accepts).findFirst();
    return recorded
        .map(trace -> adapt(trace, scale))
        .orElseGet(() -> generator.apply(Math.max(SIZE_MIN, (int) Math.round(size * scale))));
  }

  /** Returns true if the command {@code peers} omits this row without a recorded history. */
  boolean needsRecording() {
    return CORE.contains(this) && task.isStreamed();
  }

  private History adapt(History trace, double scale) {
    return switch (this) {
      case VERIFIED, IMPORTED, HASHED, EXPORTED -> trace.repeated((int) Math.ceil(scale));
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
    return this == CROWD
        || this == NUMBERS
        || traces.stream().anyMatch(one -> one.isConcurrent() && accepts(one));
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
