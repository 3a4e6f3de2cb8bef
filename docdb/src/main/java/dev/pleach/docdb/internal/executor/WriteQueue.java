package dev.pleach.docdb.internal.executor;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides when the writes of one thread may start. A write with known documents is pipelined: the
 * write starts while earlier writes with known documents are running. Writes with known fields are
 * pipelined with each other, unless a running write changes a searched field. Any other write runs
 * alone. Not thread-safe.
 */
final class WriteQueue<W extends WriteQueue.Entry> {
  interface Entry {
    /** Returns a number that is greater for a later write. */
    long sequence();

    boolean isPrepared();

    /** Returns the keys of the documents, or an empty list if the documents are unknown. */
    List<?> documents();

    Optional<PreparedWrite.Fields> fields();
  }

  private final int windowMax;
  private final TreeMap<Long, W> waiting = new TreeMap<>();

  /** The waiting and running writes that have not applied their edits, in their order. */
  private final Set<W> unapplied = new LinkedHashSet<>();

  private final Map<Object, Integer> runningByDocument = new HashMap<>();
  private final Map<Object, Integer> runningByChangedField = new HashMap<>();
  private int running;

  /**
   * The maximum number of running writes. The window shrinks to 1 at a restart, and grows by 1 with
   * each finished write, so the number of restarts is linear in the number of writes.
   */
  private int window;

  WriteQueue(int windowMax) {
    this.windowMax = windowMax;
    this.window = windowMax;
  }

  void add(W write) {
    waiting.put(write.sequence(), write);
    unapplied.add(write);
  }

  int size() {
    return waiting.size() + running;
  }

  List<W> waiting() {
    return List.copyOf(waiting.values());
  }

  /** Returns the first waiting write, if that write may start now. */
  Optional<W> next() {
    return Optional.ofNullable(waiting.firstEntry())
        .map(Map.Entry::getValue)
        .filter(write -> write.isPrepared() && (running == 0 || canPipeline(write)));
  }

  private boolean canPipeline(W write) {
    if (running >= window) {
      return false;
    }
    return runningByChangedField.isEmpty()
        ? !runningByDocument.isEmpty() && !write.documents().isEmpty()
        : write
            .fields()
            .filter(
                fields -> fields.searched().stream().noneMatch(runningByChangedField::containsKey))
            .isPresent();
  }

  boolean sharesDocumentWithRunningWrite(W write) {
    return running > 0 && write.documents().stream().anyMatch(runningByDocument::containsKey);
  }

  void onStarted(W write) {
    waiting.remove(write.sequence());
    countRunning(write, 1);
  }

  boolean isNextToApply(W write) {
    return !unapplied.isEmpty() && unapplied.iterator().next().equals(write);
  }

  void onApplied(W write) {
    unapplied.remove(write);
  }

  /** Returns a write that has run too early to its position in the queue. */
  void requeue(W write) {
    countRunning(write, -1);
    waiting.put(write.sequence(), write);
    window = 1;
  }

  void onEnded(W write) {
    countRunning(write, -1);
    unapplied.remove(write);
    window = Math.min(windowMax, window + 1);
  }

  private void countRunning(W write, int change) {
    running += change;
    count(runningByDocument, write.documents(), change);
    write.fields().ifPresent(fields -> count(runningByChangedField, fields.changed(), change));
  }

  private static void count(Map<Object, Integer> counts, Iterable<?> keys, int change) {
    for (Object key : keys) {
      if (counts.merge(key, change, Integer::sum) == 0) {
        counts.remove(key);
      }
    }
  }
}
