package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.internal.graph.IntList;

/**
 * Records the elements that each log entry has inserted and deleted since the start of a walker.
 */
final class AppliedEntries {
  private final SequenceLog log;
  private final int firstEntry;

  /**
   * For each entry, plus one slot for the next entry, the first id that the entry assigns. The next
   * field contains the offset of each entry in {@code targets}.
   */
  private final IntList firstIds;

  private final IntList firstTargets;

  /** The deleted elements, as pairs of a first id and a count. */
  private final IntList targets;

  AppliedEntries(SequenceLog log, int firstEntry, int firstId) {
    this.log = log;
    this.firstEntry = firstEntry;
    firstIds = new IntList();
    firstTargets = new IntList();
    targets = new IntList();
    finishEntry(firstId);
  }

  AppliedEntries(AppliedEntries original, SequenceLog log) {
    this.log = log;
    firstEntry = original.firstEntry;
    firstIds = original.firstIds.copy();
    firstTargets = original.firstTargets.copy();
    targets = original.targets.copy();
  }

  int nextEntry() {
    return firstEntry + firstIds.size() - 1;
  }

  int nextId() {
    return firstIds.last();
  }

  private void finishEntry(int nextId) {
    firstIds.add(nextId);
    firstTargets.add(targets.size());
  }

  /** Assigns ids to the next entries, which are insertions. */
  void recordInsertions(int to) {
    int id = nextId();
    for (int entry = nextEntry(); entry < to; entry++) {
      id += log.length(entry);
      finishEntry(id);
    }
  }

  /**
   * Distributes the elements that the next entries deleted as one run among these entries.
   *
   * @param all pairs of a first id and a count, from left to right; if there are several entries,
   *     the pairs contain exactly as many elements as the entries specify
   */
  void recordDeletions(int to, IntList all) {
    int from = nextEntry();
    boolean isBackward = log.position(to - 1) < log.position(from);
    int entry = from;
    int wanted = to - from == 1 ? Integer.MAX_VALUE : log.length(from);
    for (int i = 0; i < all.size(); i += 2) {
      int pair = isBackward ? all.size() - 2 - i : i;
      int id = all.get(pair);
      int remaining = all.get(pair + 1);
      while (remaining > 0) {
        if (wanted == 0) {
          finishEntry(nextId());
          wanted = log.length(++entry);
        }
        int taken = Math.min(wanted, remaining);
        remaining -= taken;
        wanted -= taken;
        targets.add(isBackward ? id + remaining : id);
        targets.add(taken);
        id += isBackward ? 0 : taken;
      }
    }
    finishEntry(nextId());
  }

  /**
   * Returns the id of the first element that the entry inserted, or the id that it would have
   * assigned.
   */
  int firstId(int entry) {
    return firstIds.get(entry - firstEntry);
  }

  /** Returns the offset of the entry's first pair of deleted elements. */
  int firstTarget(int entry) {
    return firstTargets.get(entry - firstEntry);
  }

  int target(int at) {
    return targets.get(at);
  }

  int[] targetsOf(int entry) {
    int[] pairs = new int[firstTarget(entry + 1) - firstTarget(entry)];
    for (int i = 0; i < pairs.length; i++) {
      pairs[i] = targets.get(firstTarget(entry) + i);
    }
    return pairs;
  }

  /** Returns the op that inserted an element. */
  long opOf(int id) {
    int low = 0;
    int high = firstIds.size() - 2;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (firstIds.get(middle) <= id) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return log.op(firstEntry + low) + (id - firstIds.get(low));
  }
}
