package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.Events;
import dev.pleach.crdt.internal.graph.Ints;
import java.util.Arrays;

/**
 * The records of a sequence in their final order, under a splay tree that counts.
 *
 * <p>A record is a run of elements with consecutive ids that share their state. Each is present or
 * not at the version where the next index is read (P), and visible or not in the merged text (E).
 * Where branches are written on in turns there is a P for each, so that none has to be moved from
 * one to the other. The tree answers "which record holds the i-th element visible at P", "how many
 * visible in E stand before this record", "which record follows and is known at P" in amortised
 * O(log n), whatever the order of access: a splay tree keeps that promise against anybody who
 * chooses the positions, without any random number.
 *
 * <p>All fields are columns of ints; record 0 is none.
 */
final class RecordTree {
  private static final int ABSENT = PreparedVersion.ABSENT;
  private static final int PRESENT = PreparedVersion.PRESENT;

  /** How many versions are kept: each makes every change a little slower. */
  private static final int VERSIONS_MAX = 8;

  private int[] ids = new int[16];
  private int[] lengths = new int[16];
  private boolean[] visible = new boolean[16];
  private int[] left = new int[16];
  private int[] right = new int[16];
  private int[] parent = new int[16];
  private int[] visibleSum = new int[16];
  private int[] allSum = new int[16];

  /** All versions that are kept, the last ones made first. */
  private PreparedVersion[] versions = {new PreparedVersion(16)};

  /** The one of them that is P. */
  private PreparedVersion prepared = versions[0];

  private int root;
  private int count = 1;

  /** Where {@link #atPresent} has found its element inside the record. */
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

  /** The version where indexes are read. */
  PreparedVersion prepared() {
    return prepared;
  }

  /**
   * Makes that version P which is to be moved to an event: that of the last event of the same
   * chain, which never has to go back, else the last one used. Once that one has gone back over as
   * much as there is, a copy costs no more than it did: whoever else writes gets one of their own.
   *
   * @return true if somebody else wrote last
   */
  boolean choose(int event, Events<?> events) {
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
    if (prepared.takenBack > 1_000 + count) {
      prepared.takenBack = 0;
      fork();
    }
    return true;
  }

  /**
   * Keeps P where it is and goes on with a copy, which takes the place of the oldest if there are
   * as many as are kept. It takes as long as there are records.
   */
  private void fork() {
    int kept = Math.min(versions.length, VERSIONS_MAX - 1);
    PreparedVersion[] all = new PreparedVersion[kept + 1];
    System.arraycopy(versions, 0, all, 1, kept);
    all[0] = new PreparedVersion(prepared);
    versions = all;
    prepared = all[0];
  }

  /** Makes a record that is present at P alone and puts it behind another one, or first if 0. */
  int add(int after, int id, int length) {
    int record = make(id, length, true);
    prepared.states[record] = PRESENT;
    link(record, after);
    return record;
  }

  /** Cuts a record and returns its second half, which is in the same state everywhere. */
  int cut(int record, int at) {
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
      sum(after);
    }
    if (right[record] != 0) {
      parent[right[record]] = record;
    }
    root = record;
    sum(record);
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

  /** True if the record is known at a version that is kept beside P. */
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
    sum(record);
  }

  /** Adds to the state at P. */
  void shift(int record, int by) {
    splay(record);
    prepared.states[record] += by;
    prepared.sum(record, left[record], right[record], lengths[record]);
  }

  void hide(int record) {
    splay(record);
    visibleSum[record] -= visible[record] ? lengths[record] : 0;
    visible[record] = false;
  }

  /** Number of elements that are visible at P. */
  int presentCount() {
    return prepared.presentSum[root];
  }

  /** Number of elements that stand before the record and are visible in E. */
  int visibleBefore(int record) {
    splay(record);
    return visibleSum[left[record]];
  }

  /** Number of all elements that stand before the record: compares places. */
  int placeOf(int record) {
    splay(record);
    return allSum[left[record]];
  }

  /** The record with the element at this index of P; {@link #offset} then says where inside it. */
  int atPresent(int index) {
    int[] states = prepared.states;
    int[] presentSum = prepared.presentSum;
    int rest = index;
    int at = root;
    while (true) {
      int before = presentSum[left[at]];
      int own = states[at] == PRESENT ? lengths[at] : 0;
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
   * The next record behind this one (behind the start if 0) that is known at P; 0 if there is none.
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
    while (true) {
      if (knownSum[left[at]] > 0) {
        at = left[at];
      } else if (isKnown(at)) {
        splay(at);
        return at;
      } else {
        at = right[at];
      }
    }
  }

  /** The record that stands right before this one; 0 if it is the first. */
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

  /** Ids of all elements in order, or of the visible ones alone. */
  Ints ids(boolean visibleAlone) {
    Ints all = new Ints();
    for (int record : inOrder()) {
      for (int k = 0; (visible[record] || !visibleAlone) && k < lengths[record]; k++) {
        all.add(ids[record] + k);
      }
    }
    return all;
  }

  /** All records in order. */
  private int[] inOrder() {
    int[] order = new int[count - 1];
    int[] stack = new int[count];
    int depth = 0;
    int filled = 0;
    int at = root;
    while (at != 0 || depth > 0) {
      while (at != 0) {
        stack[depth++] = at;
        at = left[at];
      }
      at = stack[--depth];
      order[filled++] = at;
      at = right[at];
    }
    return order;
  }

  private void sum(int record) {
    int l = left[record];
    int r = right[record];
    int length = lengths[record];
    versions[0].sum(record, l, r, length); // mostly the only one, which needs no loop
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
      int above = parent[record];
      int top = parent[above];
      if (top != 0) {
        boolean inLine = (left[above] == record) == (left[top] == above);
        rotate(inLine ? above : record);
      }
      rotate(record);
    }
    sum(record);
    root = record;
  }

  /** Lifts a record over its parent; its own sums are left to whoever lifts it last. */
  private void rotate(int record) {
    int above = parent[record];
    int top = parent[above];
    int inner;
    if (left[above] == record) {
      inner = right[record];
      left[above] = inner;
      right[record] = above;
    } else {
      inner = left[record];
      right[above] = inner;
      left[record] = above;
    }
    if (inner != 0) {
      parent[inner] = above;
    }
    parent[above] = record;
    parent[record] = top;
    if (top != 0) {
      if (left[top] == above) {
        left[top] = record;
      } else {
        right[top] = record;
      }
    }
    sum(above);
  }
}
