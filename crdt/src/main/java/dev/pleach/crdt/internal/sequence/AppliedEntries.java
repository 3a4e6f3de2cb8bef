package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.IntList;

/**
 * Records the elements that the log entries have inserted and deleted since the start of a walker.
 * The elements are stored per group, and an entry is located by its offset in its group.
 */
final class AppliedEntries {
  /** The three ints of a target: its offset in its group, its lowest id and its length. */
  private static final int OFFSET = 0;

  private static final int ID = 1;
  private static final int LENGTH = 2;
  private static final int WIDTH = 3;

  private final SequenceLog log;
  private int firstGroup;

  /** For each group, the id at offset 0, or the next unused id if the group does not insert. */
  private final IntList firstIds;

  /** For each group, the number of targets of all earlier groups. */
  private final IntList firstTargets;

  /** The runs of deleted elements, in the order in which the entries have deleted the runs. */
  private final IntList targets;

  private int nextEntry;
  private int nextId;

  /** Starts at an entry, which may be inside a group. */
  AppliedEntries(SequenceLog log, int firstEntry, int firstId) {
    this.log = log;
    firstGroup = firstEntry == 0 ? 0 : log.groupOf(firstEntry);
    firstIds = new IntList();
    firstTargets = new IntList();
    targets = new IntList();
    nextEntry = firstEntry;
    nextId = firstId;
  }

  AppliedEntries(AppliedEntries original, SequenceLog log) {
    this.log = log;
    firstGroup = original.firstGroup;
    firstIds = original.firstIds.copy();
    firstTargets = original.firstTargets.copy();
    targets = original.targets.copy();
    nextEntry = original.nextEntry;
    nextId = original.nextId;
  }

  int nextEntry() {
    return nextEntry;
  }

  /** Returns the group of the next entry. The log must contain the entry. */
  int nextGroup() {
    int group = firstGroup + Math.max(0, firstIds.size() - 1);
    return nextEntry < log.groupEnd(group) ? group : group + 1;
  }

  int nextId() {
    return nextId;
  }

  private void addGroupIfNew(int group, int firstId) {
    if (group == firstGroup + firstIds.size()) {
      firstIds.add(firstId);
      firstTargets.add(targets.size() / WIDTH);
    }
  }

  /** Assigns ids to the next entries, which are insertions of one group. */
  void recordInsertions(int group, int to) {
    addGroupIfNew(group, nextId - log.offset(group, nextEntry));
    nextId += log.length(nextEntry, to);
    nextEntry = to;
  }

  /**
   * Records the elements that the next entries of one group have deleted as one run.
   *
   * @param all pairs of a first id and a count, from left to right; if there are several entries,
   *     the pairs contain exactly as many elements as the entries specify
   */
  void recordDeletions(int group, int to, IntList all) {
    addGroupIfNew(group, nextId);
    int offset = log.offset(group, nextEntry);
    for (int i = 0; i < all.size(); i += 2) {
      int pair = log.isBackward(group) ? all.size() - 2 - i : i;
      targets.add(offset);
      targets.add(all.get(pair));
      targets.add(all.get(pair + 1));
      offset += all.get(pair + 1);
    }
    nextEntry = to;
  }

  /**
   * Returns the id of the first element that the entry inserted, or the id that the entry would
   * have assigned.
   */
  int firstId(int group, int entry) {
    return firstIds.get(group - firstGroup)
        + (log.groupKind(group).inserts() ? log.offset(group, entry) : 0);
  }

  /**
   * Adds to {@code pairs} the elements that a range of entries of one group has deleted, as pairs
   * of a first id and a count.
   */
  void collectTargets(int group, int from, int to, IntList pairs) {
    int next = group - firstGroup + 1;
    int end = next < firstTargets.size() ? firstTargets.get(next) : targets.size() / WIDTH;
    int fromOffset = log.offset(group, from);
    // The length of a clear does not limit the number of its targets.
    int toOffset = to == log.groupEnd(group) ? Integer.MAX_VALUE : log.offset(group, to);
    for (int at = findTarget(firstTargets.get(next - 1), end, fromOffset);
        at < end && target(at, OFFSET) < toOffset;
        at++) {
      int low = Math.max(0, fromOffset - target(at, OFFSET));
      int high = Math.min(target(at, LENGTH), toOffset - target(at, OFFSET));
      pairs.add(target(at, ID) + (log.isBackward(group) ? target(at, LENGTH) - high : low));
      pairs.add(high - low);
    }
  }

  /** Returns the first target in a range that ends after the offset, or the end of the range. */
  private int findTarget(int from, int to, int offset) {
    int low = from;
    int high = to;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (target(middle, OFFSET) + target(middle, LENGTH) <= offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private int target(int number, int field) {
    return targets.get(WIDTH * number + field);
  }

  /** Returns the op that inserted an element. */
  long opOf(int id) {
    int low = 0;
    int high = firstIds.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (firstIds.get(middle) <= id) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return log.opAtOffset(firstGroup + low, id - firstIds.get(low));
  }

  void transfer(StateCodec codec) {
    firstGroup = codec.transfer(firstGroup);
    nextEntry = codec.transfer(nextEntry);
    nextId = codec.transfer(nextId);
    firstIds.transfer(codec);
    firstTargets.transfer(codec);
    targets.transfer(codec, WIDTH);
  }
}
