package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.IntList;
import dev.pleach.crdt.internal.graph.SkipTracker;
import java.util.Arrays;

/**
 * Resolves indexes that refer to other versions of a sequence, and orders concurrent insertions.
 *
 * <p><b>Algorithm</b> (Gentle, Kleppmann: Collaborative Text Editing with Eg-walker, EuroSys 2025).
 * Ops contain plain indexes, which are valid at the version of their parents. The walker tracks all
 * elements since its start, each with two states. The <em>prepare</em> version P is moved to the
 * parents of the next op by reverting and reapplying ops. The <em>effect</em> version E contains
 * all ops so far. An index is resolved in P, and the effect of the op on the merged text is
 * reported in terms of E.
 *
 * <p><b>Order</b> (FugueMax; Weidner, Kleppmann: The Art of the Fugue). Every element is a node of
 * a tree. For an insertion in P, the left origin is the element before the index. The right origin
 * is the next element among all elements that P has inserted, including deleted elements. If P
 * contains no right child of the left origin, the new node becomes a right child of the left
 * origin. Otherwise the new node becomes a left child of the right origin. Left siblings are sorted
 * by ascending order key. Right siblings are sorted in the reverse order of their right origins,
 * with ties sorted by ascending order key. The sequence is the in-order traversal: left children,
 * node, right children. Within a run, each element is the right child of the previous element, so a
 * run is stored as one record. Left children attach only to the first element of a record, and
 * right children only to the last element. A record is split if a child must attach elsewhere.
 *
 * <p><b>Start.</b> The walker starts at a critical version, which is a version that every later op
 * has in its causal past. Only the length of the text at that version is needed, and that text is
 * stored as one record.
 *
 * <p><b>Skipped entries</b> are never in E. They are in P like all other entries, unless the author
 * of the op had already skipped them (see {@link SkipTracker}). An index therefore refers to the
 * state that its author saw. Elements that skipped entries inserted still anchor the positions of
 * their neighbours.
 *
 * <p>Element ids are assigned in order of arrival, starting with the elements of the initial text.
 */
public final class SequenceWalker {
  /** The right origin that represents the end of the sequence. */
  private static final int END = -1;

  /**
   * The number of chains up to which checking every chain is faster than computing which chains
   * differ.
   */
  private static final int FULL_SCAN_CHAINS_MAX = 8;

  /** Receives the changes that an op makes to the merged sequence. */
  public interface Effect {
    /** The listener for ops whose effect has already been applied. */
    Effect NONE =
        new Effect() {
          @Override
          public void inserted(int index, int id, int length) {}

          @Override
          public void deleted(int index, int id, int length) {}
        };

    /**
     * Reports that elements with consecutive ids starting at {@code id} were inserted at {@code
     * index}.
     */
    void inserted(int index, int id, int length);

    /**
     * Reports that elements with consecutive ids starting at {@code id} were deleted at {@code
     * index}.
     */
    void deleted(int index, int id, int length);

    /** Reports that a skipped op has inserted elements, which are never visible. */
    default void skipped(int id, int length) {}
  }

  private final SequenceLog log;
  private final Causality causality;
  private final RecordTree tree;
  private final RecordIndex records;
  private int[] rightOrigins = new int[16];

  /**
   * For each record, its oldest child on each side, which is the root of the search tree of the
   * children on that side.
   */
  private int[] rightChildren = new int[16];

  private int[] leftChildren = new int[16];

  /**
   * The child links of the search trees of siblings. Search trees are needed because many authors
   * may insert at one position.
   */
  private int[] earlier = new int[16];

  private int[] later = new int[16];

  /**
   * A linked list of the siblings, which starts at the oldest sibling and is otherwise unordered.
   */
  private int[] nextSibling = new int[16];

  /**
   * For each record, the op that inserted its first element plus 1, or 0 if the op has not been
   * looked up yet.
   */
  private long[] firstOps = new long[16];

  private final AppliedEntries applied;
  private int firstEntry;
  private int startLength;

  /** The first op of the run that is being inserted. */
  private long insertingOp;

  /** A temporary list whose content is valid only during one call. */
  private final IntList scratch = new IntList();

  /** A temporary list of deleted elements, as pairs of a first id and a count. */
  private final IntList targetPairs = new IntList();

  /**
   * The record that the last op inserted into, or 0 after any other operation. The next two fields
   * contain the index of its end in P and in E. An insertion that continues at that index needs no
   * lookup of its neighbours.
   */
  private int typed;

  private int typedPresent;
  private int typedVisible;

  /** The pending range of element ids whose state must be adjusted, and the delta to add. */
  private int pendingFrom;

  private int pendingTo;
  private int pendingDelta;

  /**
   * Creates a walker that starts at a critical version.
   *
   * @param log the runs of the sequence
   * @param firstEntry the first entry that is not in the critical version; all earlier entries are
   *     in that version
   * @param startLength the length of the sequence at that version
   */
  public SequenceWalker(SequenceLog log, Causality causality, int firstEntry, int startLength) {
    this.log = log;
    this.causality = causality;
    this.firstEntry = firstEntry;
    this.startLength = startLength;
    tree = new RecordTree();
    records = new RecordIndex();
    applied = new AppliedEntries(log, firstEntry, startLength);
    if (startLength > 0) {
      int start = newRecord(0, 0, startLength, END);
      if (log.isStartSkipped()) {
        tree.hide(start);
      }
    }
    int startedGroups = firstEntry == 0 ? 0 : log.groupOf(firstEntry - 1) + 1;
    for (int chainIndex = 0; chainIndex < log.chainCount(); chainIndex++) {
      IntList groups = log.groups(chainIndex);
      int count = groups.countBelow(startedGroups);
      tree.prepared().setPrefix(chainIndex, count, Math.min(firstEntry, endOf(groups, count)));
    }
  }

  /** Creates a copy of a walker that uses a copy of its log. */
  public SequenceWalker(SequenceWalker original, SequenceLog log, Causality causality) {
    this.log = log;
    this.causality = causality;
    firstEntry = original.firstEntry;
    startLength = original.startLength;
    tree = original.tree.copy();
    records = original.records.copy();
    rightOrigins = original.rightOrigins.clone();
    rightChildren = original.rightChildren.clone();
    leftChildren = original.leftChildren.clone();
    earlier = original.earlier.clone();
    later = original.later.clone();
    nextSibling = original.nextSibling.clone();
    firstOps = original.firstOps.clone();
    applied = new AppliedEntries(original.applied, log);
    insertingOp = original.insertingOp;
    typed = original.typed;
    typedPresent = original.typedPresent;
    typedVisible = original.typedVisible;
    pendingFrom = original.pendingFrom;
    pendingTo = original.pendingTo;
    pendingDelta = original.pendingDelta;
  }

  public int firstEntry() {
    return firstEntry;
  }

  /** Returns the next entry to apply. */
  public int nextEntry() {
    return applied.nextEntry();
  }

  /**
   * Applies the next entries of the log, group by group, up to but excluding the entry {@code end}.
   */
  public void applyUntil(int end, Effect effect) {
    for (int from = nextEntry(); from < end; from = nextEntry()) {
      int group = applied.nextGroup();
      int to = Math.min(end, log.groupEnd(group));
      moveTo(log.op(from));
      switch (log.groupKind(group)) {
        case INSERT, MOVE_TO -> insert(group, from, to, effect);
        case DELETE, MOVE_FROM -> delete(group, from, to, effect);
        case CLEAR -> clear(group, from, effect);
      }
      int chainIndex = log.chainIndexOf(group);
      PreparedVersion prepared = tree.prepared();
      int count = prepared.groupCount(chainIndex) + (from == log.groupStart(group) ? 1 : 0);
      prepared.setPrefix(chainIndex, count, nextEntry());
      prepared.event = Causality.event(log.op(nextEntry() - 1));
    }
  }

  /**
   * Returns the id of the element that the author of the op saw at the index, or -1 if there was
   * none.
   */
  public int idAt(long op, int index) {
    moveTo(op);
    if (index >= tree.presentCount()) {
      return -1;
    }
    int record = tree.atPresent(index);
    return tree.id(record) + tree.offset();
  }

  /** Returns the number of elements that the author of the op saw. */
  int lengthAt(long op) {
    moveTo(op);
    return tree.presentCount();
  }

  /**
   * Returns the number of visible elements before the element with the given id, optionally
   * including that element.
   */
  public int visibleBefore(int id, boolean inclusive) {
    int record = records.findRecord(id);
    int inside = tree.isVisible(record) ? id - tree.id(record) + (inclusive ? 1 : 0) : 0;
    return tree.visibleBefore(record) + inside;
  }

  /** Returns the number of visible and deleted elements before an element. */
  public int indexAmongAll(int id) {
    int record = records.findRecord(id);
    return tree.positionOf(record) + id - tree.id(record);
  }

  int length(boolean includesHidden) {
    return includesHidden ? applied.nextId() : tree.visibleCount();
  }

  int visibleIdAt(int index) {
    int record = tree.atVisible(index);
    return tree.id(record) + tree.offset();
  }

  /** Returns the op that inserted an element. The element must not be part of the initial text. */
  public long opOf(int id) {
    return applied.opOf(id);
  }

  /** Returns the id of the element that the k-th op of the entry inserted. */
  public int idOf(int entry, int k) {
    return applied.firstId(log.groupOf(entry), entry) + k;
  }

  /** Returns the elements that the entry deletes, as pairs of a first id and a count. */
  public int[] targetsOf(int entry) {
    targetPairs.clear();
    applied.collectTargets(log.groupOf(entry), entry, entry + 1, targetPairs);
    return targetPairs.toArray();
  }

  /** Returns the ids of the visible elements in order. */
  public IntList visibleIds() {
    return tree.ids(true);
  }

  /** Returns the ids of all elements in order, including deleted elements. */
  int[] allIds() {
    return tree.ids(false).toArray();
  }

  // Moving P. Versions are causally closed, so P contains a prefix of every chain. Ops change the
  // state of an element by addition and subtraction, so the order of the moves does not matter.

  private void moveTo(long op) {
    int event = Causality.event(op);
    if (event == tree.prepared().event) {
      return;
    }
    if (tree.selectVersion(event, causality.events())) {
      typed = 0;
    }
    PreparedVersion prepared = tree.prepared();
    int before = prepared.event;
    boolean isAtParents =
        causality.hasOnlyParent(event, before) && causality.excludesSameEvents(event, before);
    prepared.event = event;
    if (isAtParents) {
      return;
    }
    typed = 0;
    int sameUntil = Math.min(log.endOfSameExclusions(before, event), nextEntry());
    int same = sameUntil == 0 ? 0 : prepared.left.countBelow(sameUntil);
    IntList excluded = log.excludedBy(op, sameUntil);
    IntList left = excluded.size() == 0 ? excluded : excluded.filter(this::isTracked);
    // Excluding a clear takes time for the whole sequence, so unchanged exclusions stay in place.
    int kept = 0;
    while (kept < Math.min(left.size(), prepared.left.size() - same)
        && left.get(kept) == prepared.left.get(same + kept)) {
      kept++;
    }
    while (prepared.left.size() > same + kept) {
      exclude(prepared.left.removeLast(), -1);
    }
    scratch.clear();
    if (log.chainCount() > FULL_SCAN_CHAINS_MAX
        && before >= 0
        && causality.differences(event, before, scratch)) {
      scratch.forEach(chain -> moveChain(log.indexOfChain(chain), op));
    } else {
      for (int chainIndex = 0; chainIndex < log.chainCount(); chainIndex++) {
        moveChain(chainIndex, op);
      }
    }
    for (int i = kept; i < left.size(); i++) {
      prepared.left.add(left.get(i));
      exclude(left.get(i), 1);
    }
    flushStateChanges();
  }

  /**
   * Moves P so that it contains exactly the entries of a chain that are in the causal past of the
   * op. Does nothing if the chain index is negative.
   */
  private void moveChain(int chainIndex, long op) {
    if (chainIndex < 0) {
      return;
    }
    PreparedVersion prepared = tree.prepared();
    IntList groups = log.groups(chainIndex);
    int count = prepared.groupCount(chainIndex);
    int end = prepared.endEntry(chainIndex);
    int known = log.knownEvents(chainIndex, op);
    while (count > 0 && !log.isPast(end - 1, op, known)) {
      int group = groups.get(count - 1);
      int from = log.endOfPastPrefix(log.groupStart(group), end, op, known);
      adjustEntries(group, from, end, -1);
      end = from == log.groupStart(group) ? endOf(groups, --count) : from;
      prepared.revertedGroups++;
    }
    for (int at = end < endOf(groups, count) ? count - 1 : count; at < groups.size(); at++) {
      int group = groups.get(at);
      int from = Math.max(end, log.groupStart(group));
      if (!isApplied(from) || !log.isPast(from, op, known)) {
        break;
      }
      end = log.endOfPastPrefix(from, Math.min(nextEntry(), log.groupEnd(group)), op, known);
      adjustEntries(group, from, end, 1);
      count = at + 1;
    }
    prepared.setPrefix(chainIndex, count, end);
  }

  /** Returns the entry after the first {@code count} groups of a chain, or 0 for no groups. */
  private int endOf(IntList groups, int count) {
    return count == 0 ? 0 : log.groupEnd(groups.get(count - 1));
  }

  /**
   * Excludes an entry from P even though other entries in P may depend on it, or includes the entry
   * again. The elements that the entry inserted are treated as deleted one more time, so they
   * remain as anchors, and already deleted elements stay deleted.
   *
   * @param by 1 to exclude the entry, -1 to include it again
   */
  private void exclude(int entry, int by) {
    if (entry == SequenceLog.START) {
      queueStateChange(0, startLength, by);
    } else {
      adjustEntries(log.groupOf(entry), entry, entry + 1, log.kind(entry).inserts() ? by : -by);
    }
  }

  private boolean isTracked(int entry) {
    return entry == SequenceLog.START || (entry >= firstEntry && isApplied(entry));
  }

  private boolean isApplied(int entry) {
    return entry < nextEntry();
  }

  /** Adds entries of one group to P, or removes them from P. */
  private void adjustEntries(int group, int from, int to, int by) {
    if (log.groupKind(group).inserts()) {
      queueStateChange(applied.firstId(group, from), log.length(from, to), by);
      return;
    }
    targetPairs.clear();
    applied.collectTargets(group, from, to, targetPairs);
    for (int at = 0; at < targetPairs.size(); at += 2) {
      queueStateChange(targetPairs.get(at), targetPairs.get(at + 1), by);
    }
  }

  /**
   * Queues a state change and coalesces adjacent ranges, so that characters that were typed or
   * deleted one at a time are updated together.
   */
  private void queueStateChange(int id, int length, int by) {
    if (by == pendingDelta && id + length == pendingFrom) {
      pendingFrom = id;
    } else if (by == pendingDelta && id == pendingTo) {
      pendingTo = id + length;
    } else {
      flushStateChanges();
      pendingFrom = id;
      pendingTo = id + length;
      pendingDelta = by;
    }
  }

  private void flushStateChanges() {
    while (pendingFrom < pendingTo) {
      int record = startingAt(pendingFrom);
      if (tree.length(record) > pendingTo - pendingFrom) {
        split(record, pendingTo - pendingFrom);
      }
      tree.addToState(record, pendingDelta);
      pendingFrom += tree.length(record);
    }
    pendingDelta = 0;
  }

  private int startingAt(int id) {
    int record = records.findRecord(id);
    int inside = id - tree.id(record);
    return inside == 0 ? record : split(record, inside);
  }

  // Deleting.

  /**
   * Applies the deletions of one group as far as they stay within the sequence, and always applies
   * at least one entry.
   */
  private void delete(int group, int from, int end, Effect effect) {
    int to = log.endOfInRangePrefix(group, from, end, tree.presentCount());
    scratch.clear();
    delete(
        log.position(group, from, to),
        log.length(from, to),
        log.groupTakesEffect(group),
        effect,
        scratch);
    applied.recordDeletions(group, to, scratch);
  }

  /**
   * Deletes the elements that the author saw, and also the elements that the author did not see
   * only because entries are or were skipped.
   */
  private void clear(int group, int entry, Effect effect) {
    IntList targets = new IntList();
    boolean takesEffect = log.groupTakesEffect(group);
    delete(0, tree.presentCount(), takesEffect, effect, targets);
    if (takesEffect && (log.skipped().size() > 0 || tree.prepared().left.size() > 0)) {
      IntList deletes =
          log.skippedDeletes(log.op(entry), tree.prepared().left).filter(this::isTracked);
      IntList inserts =
          tree.prepared().left.filter(one -> one == SequenceLog.START || log.kind(one).inserts());
      deletes.forEach(one -> exclude(one, 1));
      inserts.forEach(one -> exclude(one, -1));
      flushStateChanges();
      delete(0, tree.presentCount(), true, effect, targets);
      deletes.forEach(one -> exclude(one, -1));
      inserts.forEach(one -> exclude(one, 1));
      flushStateChanges();
    }
    applied.recordDeletions(group, entry + 1, targets);
  }

  private void delete(int from, int length, boolean takesEffect, Effect effect, IntList targets) {
    typed = 0;
    int present = tree.presentCount();
    int start = Math.min(from, present);
    int left = Math.min(length, present - start);
    while (left > 0) {
      int record = tree.atPresent(start);
      int inside = tree.offset();
      if (inside > 0) {
        record = split(record, inside);
      }
      if (tree.length(record) > left) {
        split(record, left);
      }
      targets.add(tree.id(record));
      targets.add(tree.length(record));
      left -= tree.length(record);
      delete(record, takesEffect, effect);
    }
  }

  private void delete(int record, boolean takesEffect, Effect effect) {
    tree.addToState(record, 1);
    if (takesEffect && tree.isVisible(record)) {
      int index = tree.visibleBefore(record);
      tree.hide(record);
      effect.deleted(index, tree.id(record), tree.length(record));
    }
  }

  // Inserting.

  private void insert(int group, int entry, int to, Effect effect) {
    int id = applied.nextId();
    applied.recordInsertions(group, to);
    int length = applied.nextId() - id;
    insertingOp = log.op(entry);
    int position = Math.min(log.position(group, entry, to), tree.presentCount());
    if (!log.groupTakesEffect(group)) {
      typed = 0;
      tree.hide(place(position, id, length, false));
      effect.skipped(id, length);
      return;
    }
    if (typed != 0 && position == typedPresent) {
      tree.setLength(typed, tree.length(typed) + length);
    } else {
      typed = place(position, id, length, true);
      typedVisible = tree.visibleBefore(typed) + tree.length(typed) - length;
    }
    effect.inserted(typedVisible, id, length);
    typedVisible += length;
    typedPresent = position + length;
  }

  /** Inserts a run at its position, and returns the record that ends with the run. */
  private int place(int position, int id, int length, boolean takesEffect) {
    int left = leftOrigin(position);
    int right = tree.nextKnown(left);
    int rightOrigin = right == 0 ? END : tree.id(right);
    if (hasRightChildInPrepared(left)) {
      return placeChild(right, true, id, length, rightOrigin);
    }
    if (takesEffect && continues(left, id, rightOrigin)) {
      tree.setLength(left, tree.length(left) + length);
      return left;
    }
    return placeChild(left, false, id, length, rightOrigin);
  }

  /** Returns the record that ends with the element before the index, or 0 at the start. */
  private int leftOrigin(int index) {
    if (index == 0) {
      return 0;
    }
    int record = tree.atPresent(index - 1);
    int inside = tree.offset() + 1;
    if (inside < tree.length(record)) {
      split(record, inside);
    }
    return record;
  }

  private boolean hasRightChildInPrepared(int record) {
    for (int child = rightChildren[record]; child != 0; child = nextSibling[child]) {
      if (tree.isKnown(child)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns true if the new run can extend the record, because it has the next ids and no element
   * lies between them.
   */
  private boolean continues(int record, int id, int rightOrigin) {
    return record != 0
        && tree.id(record) + tree.length(record) == id
        && rightChildren[record] == 0
        && rightOrigins[record] == rightOrigin
        && tree.isVisible(record)
        && !tree.isKnownElsewhere(record);
  }

  private int placeChild(int parent, boolean isLeft, int id, int length, int rightOrigin) {
    int oldest = isLeft ? leftChildren[parent] : rightChildren[parent];
    int previous = 0;
    int next = 0;
    int above = 0;
    for (int at = oldest; at != 0; at = at == previous ? later[at] : earlier[at]) {
      if (isLeft ? hasLesserKey(at) : sortsBefore(at, rightOrigin)) {
        previous = at;
      } else {
        next = at;
      }
      above = at;
    }
    int after;
    if (previous != 0) {
      after = lastBelow(previous);
    } else {
      after = isLeft ? tree.previous(next == 0 ? parent : firstBelow(next)) : parent;
    }
    int record = newRecord(after, id, length, rightOrigin);
    if (oldest == 0) {
      (isLeft ? leftChildren : rightChildren)[parent] = record;
    } else {
      (above == previous ? later : earlier)[above] = record;
      nextSibling[record] = nextSibling[oldest];
      nextSibling[oldest] = record;
    }
    return record;
  }

  /** Returns true if an existing right sibling sorts before the run that is being inserted. */
  private boolean sortsBefore(int sibling, int rightOrigin) {
    int other = rightOrigins[sibling];
    if (other != rightOrigin) {
      return positionOf(other) > positionOf(rightOrigin);
    }
    return hasLesserKey(sibling);
  }

  private int positionOf(int origin) {
    // A right origin is always the first element of its record, because records are split but never
    // joined.
    return origin == END ? Integer.MAX_VALUE : tree.positionOf(startingAt(origin));
  }

  /** Returns true if the record has a smaller order key than the run that is being inserted. */
  private boolean hasLesserKey(int record) {
    if (firstOps[record] == 0) {
      firstOps[record] = opOf(tree.id(record)) + 1;
    }
    return causality.compareIgnoringTime(firstOps[record] - 1, insertingOp) < 0;
  }

  /** Returns the last record of the subtree in sequence order. */
  private int lastBelow(int record) {
    int at = record;
    while (rightChildren[at] != 0) {
      at = rightChildren[at];
      while (later[at] != 0) {
        at = later[at];
      }
    }
    return at;
  }

  /** Returns the first record of the subtree in sequence order. */
  private int firstBelow(int record) {
    int at = record;
    while (leftChildren[at] != 0) {
      at = leftChildren[at];
      while (earlier[at] != 0) {
        at = earlier[at];
      }
    }
    return at;
  }

  /**
   * Splits a record and returns its second half, which becomes the right child of the first half.
   */
  private int split(int record, int at) {
    int second = registerRecord(tree.split(record, at), rightOrigins[record]);
    rightChildren[second] = rightChildren[record];
    rightChildren[record] = second;
    return second;
  }

  private int newRecord(int after, int id, int length, int rightOrigin) {
    return registerRecord(tree.add(after, id, length), rightOrigin);
  }

  private int registerRecord(int record, int rightOrigin) {
    if (tree.capacity() > rightOrigins.length) {
      rightOrigins = Arrays.copyOf(rightOrigins, tree.capacity());
      rightChildren = Arrays.copyOf(rightChildren, tree.capacity());
      leftChildren = Arrays.copyOf(leftChildren, tree.capacity());
      earlier = Arrays.copyOf(earlier, tree.capacity());
      later = Arrays.copyOf(later, tree.capacity());
      nextSibling = Arrays.copyOf(nextSibling, tree.capacity());
      firstOps = Arrays.copyOf(firstOps, tree.capacity());
    }
    rightOrigins[record] = rightOrigin;
    records.add(tree.id(record), record);
    return record;
  }

  public SequenceWalker transfer(StateCodec codec) {
    firstEntry = codec.transfer(firstEntry);
    startLength = codec.transfer(startLength);
    tree.transfer(codec);
    applied.transfer(codec);
    rightOrigins = codec.transferUsed(rightOrigins, tree.count());
    rightChildren = codec.transferUsed(rightChildren, tree.count());
    leftChildren = codec.transferUsed(leftChildren, tree.count());
    earlier = codec.transferUsed(earlier, tree.count());
    later = codec.transferUsed(later, tree.count());
    nextSibling = codec.transferUsed(nextSibling, tree.count());
    if (codec.isReading()) {
      firstOps = new long[rightOrigins.length];
      for (int record = 1; record < tree.count(); record++) {
        records.add(tree.id(record), record);
      }
    }
    return this;
  }
}
