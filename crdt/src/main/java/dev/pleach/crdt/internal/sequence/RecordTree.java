package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.Events;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.IntList;
import java.util.Arrays;

/**
 * Stores the records of a sequence in their final order, in a splay tree with subtree counts.
 *
 * <p>A record is a run of elements with consecutive ids that share their state. Each record is
 * present or absent in the prepare version P, at which the next index is resolved, and visible or
 * hidden in the merged effect version E. If the ops of several branches are interleaved, each
 * branch gets its own P, so that no version has to be moved between branches. The tree answers
 * three queries in amortized O(log n) time: which record contains the i-th element that is present
 * in P, how many elements before a record are visible in E, and which following record is the first
 * that P has inserted. A splay tree guarantees this bound for any access order, even against an
 * adversary who chooses the positions, and needs no random numbers.
 *
 * <p>The fields of the records are stored in parallel arrays. Record 0 means no record.
 */
final class RecordTree {
  private static final int ABSENT = PreparedVersion.ABSENT;
  private static final int PRESENT = PreparedVersion.PRESENT;

  /** The maximum number of prepare versions. Each version makes every change slightly slower. */
  private static final int VERSIONS_MAX = 8;

  /**
   * The depth up to which a record is read or updated without splaying. Following a short path
   * costs less than the rotations, and a constant limit preserves the amortized bound.
   */
  private static final int UNSPLAYED_DEPTH_MAX = 24;

  private int[] ids = new int[16];
  private int[] lengths = new int[16];
  private boolean[] visible = new boolean[16];
  private int[] left = new int[16];
  private int[] right = new int[16];
  private int[] parent = new int[16];
  private int[] visibleSum = new int[16];
  private int[] allSum = new int[16];

  /** All retained prepare versions, newest first. */
  private PreparedVersion[] versions = {new PreparedVersion(16)};

  /** The current prepare version P. */
  private PreparedVersion prepared = versions[0];

  private int root;
  private int count = 1;

  /** The offset inside the record at which {@link #atPresent} found its element. */
  private int offset;

  RecordTree copy() {
    RecordTree copy = new RecordTree();
    copy.ids = ids.clone();
    copy.lengths = lengths.clone();
    copy.visible = visible.clone();
    copy.left = left.clone();
    copy.right = right.clone();
    copy.parent = parent.clone();
    copy.visibleSum = visibleSum.clone();
    copy.allSum = allSum.clone();
    copy.versions = new PreparedVersion[versions.length];
    for (int i = 0; i < versions.length; i++) {
      copy.versions[i] = new PreparedVersion(versions[i]);
      if (versions[i] == prepared) {
        copy.prepared = copy.versions[i];
      }
    }
    copy.root = root;
    copy.count = count;
    copy.offset = offset;
    return copy;
  }

  int capacity() {
    return ids.length;
  }

  /** Returns the current prepare version, at which indexes are resolved. */
  PreparedVersion prepared() {
    return prepared;
  }

  /**
   * Selects the prepare version that will be moved to an event. The method prefers the version of
   * the last event in the same chain, which never has to move backward, and otherwise keeps the
   * current version. Once the current version has reverted more groups than there are records, a
   * copy costs no more than the work already spent, so the next other chain gets its own version.
   *
   * @return true if the previous op came from another chain
   */
  boolean selectVersion(int event, Events<?> events) {
    int chain = events.chain(event);
    if (prepared.event < 0 || events.chain(prepared.event) == chain) {
      return false;
    }
    for (PreparedVersion version : versions) {
      if (events.chain(version.event) == chain) {
        prepared = version;
        return true;
      }
    }
    if (prepared.revertedGroups > 1_000 + count) {
      prepared.revertedGroups = 0;
      fork();
    }
    return true;
  }

  /**
   * Leaves P at its position and continues with a copy of it. If the maximum number of versions is
   * reached, the copy replaces the oldest version. The method takes time proportional to the number
   * of records.
   */
  private void fork() {
    int kept = Math.min(versions.length, VERSIONS_MAX - 1);
    PreparedVersion[] all = new PreparedVersion[kept + 1];
    System.arraycopy(versions, 0, all, 1, kept);
    all[0] = new PreparedVersion(prepared);
    versions = all;
    prepared = all[0];
  }

  /**
   * Creates a record that is present only in P, and links it after the record {@code after}, or at
   * the start if {@code after} is 0.
   */
  int add(int after, int id, int length) {
    int record = make(id, length, true);
    prepared.states[record] = PRESENT;
    link(record, after);
    return record;
  }

  /** Splits a record and returns its second half, which has the same state in every version. */
  int split(int record, int at) {
    int second = make(ids[record] + at, lengths[record] - at, visible[record]);
    for (PreparedVersion version : versions) {
      version.states[second] = version.states[record];
    }
    lengths[record] = at;
    link(second, record);
    return second;
  }

  private int make(int id, int length, boolean isVisible) {
    if (count == ids.length) {
      grow();
    }
    int record = count++;
    ids[record] = id;
    lengths[record] = length;
    visible[record] = isVisible;
    return record;
  }

  private void link(int record, int after) {
    if (after == 0) {
      right[record] = root;
    } else {
      splay(after);
      left[record] = after;
      right[record] = right[after];
      right[after] = 0;
      parent[after] = record;
      updateSums(after);
    }
    if (right[record] != 0) {
      parent[right[record]] = record;
    }
    root = record;
    updateSums(record);
  }

  private void grow() {
    int capacity = 2 * count;
    ids = Arrays.copyOf(ids, capacity);
    lengths = Arrays.copyOf(lengths, capacity);
    visible = Arrays.copyOf(visible, capacity);
    left = Arrays.copyOf(left, capacity);
    right = Arrays.copyOf(right, capacity);
    parent = Arrays.copyOf(parent, capacity);
    for (PreparedVersion version : versions) {
      version.grow(capacity);
    }
    visibleSum = Arrays.copyOf(visibleSum, capacity);
    allSum = Arrays.copyOf(allSum, capacity);
  }

  int id(int record) {
    return ids[record];
  }

  int length(int record) {
    return lengths[record];
  }

  boolean isKnown(int record) {
    return prepared.states[record] != ABSENT;
  }

  /** Returns true if a retained version other than P has inserted the record. */
  boolean isKnownElsewhere(int record) {
    for (PreparedVersion version : versions) {
      if (version != prepared && version.states[record] != ABSENT) {
        return true;
      }
    }
    return false;
  }

  boolean isVisible(int record) {
    return visible[record];
  }

  void setLength(int record, int length) {
    splay(record);
    lengths[record] = length;
    updateSums(record);
  }

  /** Adds a delta to the state of the record in P. */
  void addToState(int record, int by) {
    int before = prepared.states[record];
    int after = before + by;
    prepared.states[record] = after;
    int length = lengths[record];
    int presentDelta = (after == PRESENT ? length : 0) - (before == PRESENT ? length : 0);
    int knownDelta = (after != ABSENT ? length : 0) - (before != ABSENT ? length : 0);
    int depth = 0;
    for (int at = record; at != 0; at = parent[at]) {
      prepared.presentSum[at] += presentDelta;
      prepared.knownSum[at] += knownDelta;
      depth++;
    }
    splayIfDeep(record, depth);
  }

  private void splayIfDeep(int record, int depth) {
    if (depth > UNSPLAYED_DEPTH_MAX) {
      splay(record);
    }
  }

  void hide(int record) {
    splay(record);
    visibleSum[record] -= visible[record] ? lengths[record] : 0;
    visible[record] = false;
  }

  /** Returns the number of elements that are present in P. */
  int presentCount() {
    return prepared.presentSum[root];
  }

  /** Returns the number of elements before the record that are visible in E. */
  int visibleBefore(int record) {
    splay(record);
    return visibleSum[left[record]];
  }

  /** Returns the number of all elements before the record, which is used to compare positions. */
  int positionOf(int record) {
    splay(record);
    return allSum[left[record]];
  }

  /**
   * Returns the record that contains the element at the given index in P. Afterwards, {@link
   * #offset} is the position of the element inside the record.
   */
  int atPresent(int index) {
    return find(prepared.presentSum, index);
  }

  /** Works like {@link #atPresent} for an index in E. */
  int atVisible(int index) {
    return find(visibleSum, index);
  }

  int visibleCount() {
    return visibleSum[root];
  }

  private int find(int[] sums, int index) {
    int rest = index;
    int at = root;
    while (true) {
      int before = sums[left[at]];
      int own = sums[at] - before - sums[right[at]];
      if (rest < before) {
        at = left[at];
      } else if (rest < before + own) {
        offset = rest - before;
        splay(at);
        return at;
      } else {
        rest -= before + own;
        at = right[at];
      }
    }
  }

  int offset() {
    return offset;
  }

  /**
   * Returns the next record that P has inserted, including deleted records, or 0 if there is none.
   * The search starts after the given record, or at the start if the argument is 0.
   */
  int nextKnown(int record) {
    int[] knownSum = prepared.knownSum;
    int at = root;
    if (record != 0) {
      splay(record);
      at = right[record];
    }
    if (knownSum[at] == 0) {
      return 0;
    }
    for (int depth = 1; ; depth++) {
      if (knownSum[left[at]] > 0) {
        at = left[at];
      } else if (isKnown(at)) {
        splayIfDeep(at, depth);
        return at;
      } else {
        at = right[at];
      }
    }
  }

  /** Returns the preceding record, or 0 for the first record. */
  int previous(int record) {
    splay(record);
    int at = left[record];
    while (right[at] != 0) {
      at = right[at];
    }
    if (at != 0) {
      splay(at);
    }
    return at;
  }

  /** Returns the ids of all elements in order, or only the ids of the visible elements. */
  IntList ids(boolean visibleOnly) {
    IntList all = new IntList();
    int[] sums = visibleOnly ? visibleSum : allSum;
    IntList stack = new IntList();
    int at = root;
    while (sums[at] > 0 || stack.size() > 0) {
      for (; sums[at] > 0; at = left[at]) {
        stack.add(at);
      }
      at = stack.removeLast();
      for (int k = 0; (visible[at] || !visibleOnly) && k < lengths[at]; k++) {
        all.add(ids[at] + k);
      }
      at = right[at];
    }
    return all;
  }

  private void updateSums(int record) {
    int l = left[record];
    int r = right[record];
    int length = lengths[record];
    versions[0].sum(record, l, r, length); // usually the only version, so it bypasses the loop
    for (int i = 1; i < versions.length; i++) {
      versions[i].sum(record, l, r, length);
    }
    visibleSum[record] = visibleSum[l] + visibleSum[r] + (visible[record] ? length : 0);
    allSum[record] = allSum[l] + allSum[r] + length;
  }

  private void splay(int record) {
    if (record == root) {
      return;
    }
    while (parent[record] != 0) {
      int parentRecord = parent[record];
      int grandparent = parent[parentRecord];
      if (grandparent != 0) {
        boolean isZigZig = (left[parentRecord] == record) == (left[grandparent] == parentRecord);
        rotate(isZigZig ? parentRecord : record);
      }
      rotate(record);
    }
    updateSums(record);
    root = record;
  }

  /**
   * Rotates a record above its parent. The caller must update the sums of the record after the last
   * rotation.
   */
  private void rotate(int record) {
    int parentRecord = parent[record];
    int grandparent = parent[parentRecord];
    int inner;
    if (left[parentRecord] == record) {
      inner = right[record];
      left[parentRecord] = inner;
      right[record] = parentRecord;
    } else {
      inner = left[record];
      right[parentRecord] = inner;
      left[record] = parentRecord;
    }
    if (inner != 0) {
      parent[inner] = parentRecord;
    }
    parent[parentRecord] = record;
    parent[record] = grandparent;
    if (grandparent != 0) {
      if (left[grandparent] == parentRecord) {
        left[grandparent] = record;
      } else {
        right[grandparent] = record;
      }
    }
    updateSums(parentRecord);
  }

  void transfer(StateCodec codec) {
    root = codec.transfer(root);
    count = codec.transfer(count);
    ids = codec.transferUsed(ids, count);
    lengths = codec.transferUsed(lengths, count);
    left = codec.transferUsed(left, count);
    right = codec.transferUsed(right, count);
    parent = codec.transferUsed(parent, count);
    visibleSum = codec.transferUsed(visibleSum, count);
    allSum = codec.transferUsed(allSum, count);
    prepared.transfer(codec, count);
    if (codec.isReading()) {
      visible = new boolean[capacity()];
      for (int record = 1; record < count; record++) {
        visible[record] = visibleSum[record] > visibleSum[left[record]] + visibleSum[right[record]];
      }
    }
  }

  int count() {
    return count;
  }
}
