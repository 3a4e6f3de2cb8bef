package dev.pleach.crdt;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Caches the snapshots after the latest edits and merges, so that reading these versions needs no
 * replay. The snapshots share their unchanged parts. Not thread-safe.
 */
final class RecentSnapshots {
  /** A shorter history is replayed in about a millisecond. */
  static final int LONG_HISTORY_EVENTS = 1_024;

  private static final int COUNT_MAX = 16;

  private record Entry(int eventCount, DocumentSnapshot snapshot) {}

  private final Deque<Entry> entries = new ArrayDeque<>(1);

  /** Adds the snapshot of a state whose last event is final. */
  void add(DocumentState state) {
    if (entries.isEmpty() || entries.getLast().eventCount() != state.eventCount()) {
      entries.add(new Entry(state.eventCount(), state.snapshot()));
    }
    if (entries.size() > COUNT_MAX) {
      entries.remove();
    }
  }

  Optional<DocumentSnapshot> find(int eventCount) {
    return entries.stream()
        .filter(entry -> entry.eventCount() == eventCount)
        .findFirst()
        .map(Entry::snapshot);
  }
}
