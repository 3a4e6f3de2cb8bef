package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.Ints;
import dev.pleach.crdt.internal.graph.Skips;
import java.util.Arrays;

/**
 * Finds out what indexes mean that were valid at other versions, and where concurrent insertions
 * go.
 *
 * <p><b>Idea</b> (Gentle, Kleppmann: Collaborative Text Editing with Eg-walker, EuroSys 2025). Ops
 * carry plain indexes, valid at the version of their parents. The walker knows all elements since
 * its start, each with two states: at the <em>prepare</em> version P, which is moved to the parents
 * of the next op by taking back ops and putting them on again, and in the <em>effect</em> version
 * E, which holds all ops so far. An index is looked up at P; what it does to the merged text is
 * said in terms of E.
 *
 * <p><b>Order</b> (FugueMax; Weidner, Kleppmann: The Art of the Fugue). Every element is a node of
 * a tree. Inserting at P: the left origin is the element before the index, the right origin what
 * follows that among all elements known at P, deleted ones included. If no right child of the left
 * origin is known, the new node becomes a right child of it, else a left child of the right origin.
 * Left siblings ascend by the order key; right siblings stand in the reverse order of their right
 * origins, ties ascend by the order key. The sequence is the walk left children, node, right
 * children. In a run each element is the right child of the one before it, so a run is one record;
 * children hang on its first (left ones) and last element (right ones) only, and where they would
 * hang elsewhere the record is split.
 *
 * <p><b>Start.</b> At a critical version, one that every later op has in its past, all that is
 * known is the length of the text; it stands here as one record.
 *
 * <p><b>Skipped entries</b> are never in E. They are in P like all others, unless the author of the
 * op had skipped them already ({@link Skips}): so an index means what its author saw. The elements
 * that they inserted keep the places of those around them.
 *
 * <p>Element ids are numbers in order of arrival; those of the start come first.
 */
public final class SequenceWalker {
  /** The place behind everything, as a right origin. */
  private static final int END = -1;

  /** So many lines are all looked at sooner than it is found out which have to be. */
  private static final int FEW = 8;

  /** What an op does to the merged sequence. */
  public interface Effect {
    /** For ops whose effect is there already. */
    Effect NONE =
        new Effect() {
          @Override
          public void inserted(int index, int id, int length) {}

          @Override
          public void deleted(int index, int id, int length) {}
        };

    /** Elements with ids from {@code id} on stand at {@code index} now. */
    void inserted(int index, int id, int length);

    /** Elements with ids from {@code id} on, which stood at {@code index}, are gone. */
    void deleted(int index, int id, int length);
  }

  private final SequenceLog log;
  private final Causality causality;
  private final RecordTree tree;
  private final RecordIndex records;
  private int[] rightOrigins = new int[16];

  /** By record: the oldest of its children on that side, which is the top of their search tree. */
  private int[] rightChildren = new int[16];

  private int[] leftChildren = new int[16];

  /** The search trees of siblings: a crowd may write at one place. */
  private int[] earlier = new int[16];

  private int[] later = new int[16];

  /** The siblings from the oldest on, in no order. */
  private int[] nextSibling = new int[16];

  /** The ops that inserted the first elements of records, and 1; 0 until somebody asks. */
  private long[] firstOps = new long[16];

  private final Applied applied;
  private final int firstEntry;
  private final int startLength;

  /** The first op of the run that is being inserted. */
  private long placing;

  /** For the time of one call. */
  private final Ints scratch = new Ints();

  /**
   * Where somebody is typing: the record that the last op inserted into, and the index of its end
   * at P and in E. Whoever goes on there needs no look at the neighbours. 0 after anything else.
   */
  private int typed;

  private int typedPresent;
  private int typedVisible;

  /** Elements whose state is to be shifted. */
  private int gatheredFrom;

  private int gatheredTo;
  private int gatheredBy;

  /**
   * Starts at a critical version.
   *
   * @param log the runs of the sequence
   * @param firstEntry the first entry that is not in the critical version; all before it are
   * @param startLength length of the sequence at that version
   */
  public SequenceWalker(SequenceLog log, Causality causality, int firstEntry, int startLength) {
    this.log = log;
    this.causality = causality;
    this.firstEntry = firstEntry;
    this.startLength = startLength;
    tree = new RecordTree();
    records = new RecordIndex();
    applied = new Applied(log, firstEntry, startLength);
    if (startLength > 0) {
      int start = newRecord(0, 0, startLength, END);
      if (log.isStartSkipped()) {
        tree.hide(start);
      }
    }
    for (int line = 0; line < log.lineCount(); line++) {
      tree.prepared().setKnown(line, log.entries(line).below(firstEntry));
    }
  }

  /** Copies a walker onto a copy of its log. */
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
    applied = new Applied(original.applied, log);
    placing = original.placing;
    typed = original.typed;
    typedPresent = original.typedPresent;
    typedVisible = original.typedVisible;
    gatheredFrom = original.gatheredFrom;
    gatheredTo = original.gatheredTo;
    gatheredBy = original.gatheredBy;
  }

  public int firstEntry() {
    return firstEntry;
  }

  /** The entry that is to be applied next. */
  public int nextEntry() {
    return applied.nextEntry();
  }

  /** Applies the next entries of the log, streak by streak, up to before this one. */
  public void applyUntil(int end, Effect effect) {
    for (int from = nextEntry(); from < end; from = nextEntry()) {
      int to = Math.min(end, log.streakEnd(from));
      moveTo(log.op(from));
      switch (log.kind(from)) {
        case INSERT, MOVE_TO -> insert(from, to, effect);
        case DELETE, MOVE_FROM -> delete(from, to, effect);
        case CLEAR -> clear(from, effect);
      }
      int line = log.lineOf(from);
      PreparedVersion prepared = tree.prepared();
      prepared.setKnown(line, prepared.known(line) + nextEntry() - from);
      prepared.event = Causality.event(log.op(nextEntry() - 1));
    }
  }

  /** The id of the element that the author of the op saw at this index; -1 if there was none. */
  public int idAt(long op, int index) {
    moveTo(op);
    if (index >= tree.presentCount()) {
      return -1;
    }
    int record = tree.atPresent(index);
    return tree.id(record) + tree.offset();
  }

  /** How many elements the author of the op saw. */
  int lengthAt(long op) {
    moveTo(op);
    return tree.presentCount();
  }

  /** How many visible elements stand before the one with this id, or up to and with it. */
  int visibleBefore(int id, boolean andItself) {
    int record = records.holding(id);
    int inside = tree.isVisible(record) ? id - tree.id(record) + (andItself ? 1 : 0) : 0;
    return tree.visibleBefore(record) + inside;
  }

  /** The op that inserted an element since the start. */
  public long opOf(int id) {
    return applied.opOf(id);
  }

  /** The id of the element that the entry's k-th op inserted. */
  public int idOf(int entry, int k) {
    return applied.firstId(entry) + k;
  }

  /** What the entry deletes, pair by pair: a first id and how many there are. */
  public int[] targetsOf(int entry) {
    return applied.targetsOf(entry);
  }

  /** Ids of the visible elements in order. */
  public Ints visibleIds() {
    return tree.ids(true);
  }

  /** Ids of all elements in order, deleted ones too. */
  int[] allIds() {
    return tree.ids(false).toArray();
  }

  // Moving P. Versions are closed, so P holds a prefix of every line; ops take effect on the state
  // of an element by adding and subtracting, so the order of moves does not matter.

  private void moveTo(long op) {
    int event = Causality.event(op);
    if (event == tree.prepared().event) {
      return;
    }
    if (tree.choose(event, causality.events())) {
      typed = 0;
    }
    PreparedVersion prepared = tree.prepared();
    int before = prepared.event;
    boolean isThere = causality.isNext(event, before) && causality.leavesTheSame(event, before);
    prepared.event = event;
    if (isThere) {
      return;
    }
    typed = 0;
    while (prepared.left.size() > 0) {
      leave(prepared.left.removeLast(), -1);
    }
    scratch.clear();
    if (log.lineCount() > FEW && before >= 0 && causality.differences(event, before, scratch)) {
      scratch.forEach(chain -> moveLine(log.lineOfChain(chain), op));
    } else {
      for (int line = 0; line < log.lineCount(); line++) {
        moveLine(line, op);
      }
    }
    Ints left = log.leftBy(op);
    if (left.size() > 0) {
      prepared.left = left.filter(this::isHere);
      prepared.left.forEach(one -> leave(one, 1));
    }
    shiftGathered();
  }

  /** Makes P hold as much of a line, if it is one, as is in the past of the op. */
  private void moveLine(int line, long op) {
    if (line < 0) {
      return;
    }
    PreparedVersion prepared = tree.prepared();
    Ints entries = log.entries(line);
    int at = prepared.known(line);
    while (at > 0 && !log.isPast(entries.get(at - 1), op)) {
      int to = entries.get(at - 1) + 1;
      int from = log.pastUntil(log.streakStart(to - 1), to, op);
      shift(from, to, -1);
      at -= to - from;
      prepared.takenBack++;
    }
    while (at < entries.size() && isApplied(entries.get(at)) && log.isPast(entries.get(at), op)) {
      int from = entries.get(at);
      int to = log.pastUntil(from, Math.min(nextEntry(), log.streakEnd(from)), op);
      shift(from, to, 1);
      at += to - from;
    }
    prepared.setKnown(line, at);
  }

  /**
   * Takes an entry out of P that others in P may stand on, or puts it back. What it inserted counts
   * as deleted once more: so it stays known, and deleted if it was.
   *
   * @param by 1 to take it out, -1 to put it back
   */
  private void leave(int entry, int by) {
    if (entry == SequenceLog.START) {
      gather(0, startLength, by);
    } else {
      shift(entry, entry + 1, log.kind(entry).inserts() ? by : -by);
    }
  }

  private boolean isHere(int entry) {
    return entry == SequenceLog.START || (entry >= firstEntry && isApplied(entry));
  }

  private boolean isApplied(int entry) {
    return entry < nextEntry();
  }

  /** Puts entries of one streak into P, or takes them out. */
  private void shift(int from, int to, int by) {
    if (log.kind(from).inserts()) {
      gather(applied.firstId(from), applied.firstId(to) - applied.firstId(from), by);
    }
    for (int at = applied.firstTarget(from); at < applied.firstTarget(to); at += 2) {
      gather(applied.target(at), applied.target(at + 1), by);
    }
  }

  /** What was typed or deleted letter by letter is shifted at once. */
  private void gather(int id, int length, int by) {
    if (by == gatheredBy && id + length == gatheredFrom) {
      gatheredFrom = id;
    } else if (by == gatheredBy && id == gatheredTo) {
      gatheredTo = id + length;
    } else {
      shiftGathered();
      gatheredFrom = id;
      gatheredTo = id + length;
      gatheredBy = by;
    }
  }

  private void shiftGathered() {
    while (gatheredFrom < gatheredTo) {
      int record = startingAt(gatheredFrom);
      if (tree.length(record) > gatheredTo - gatheredFrom) {
        split(record, gatheredTo - gatheredFrom);
      }
      tree.shift(record, gatheredBy);
      gatheredFrom += tree.length(record);
    }
    gatheredBy = 0;
  }

  private int startingAt(int id) {
    int record = records.holding(id);
    int inside = id - tree.id(record);
    return inside == 0 ? record : split(record, inside);
  }

  // Deleting.

  /** Applies entries of one streak, as far as they stay inside the sequence, and one at least. */
  private void delete(int from, int end, Effect effect) {
    int to = log.insideUntil(from, end, tree.presentCount());
    scratch.clear();
    delete(log.position(from, to), log.length(from, to), log.counts(from), effect, scratch);
    applied.deleted(to, scratch);
  }

  /** Deletes what the author saw, and what they did not see for what is or was skipped alone. */
  private void clear(int entry, Effect effect) {
    Ints targets = new Ints();
    boolean counts = log.counts(entry);
    delete(0, tree.presentCount(), counts, effect, targets);
    if (counts && (log.skipped().size() > 0 || tree.prepared().left.size() > 0)) {
      Ints deletes = log.skippedDeletes(log.op(entry), tree.prepared().left).filter(this::isHere);
      Ints inserts =
          tree.prepared().left.filter(one -> one == SequenceLog.START || log.kind(one).inserts());
      deletes.forEach(one -> leave(one, 1));
      inserts.forEach(one -> leave(one, -1));
      shiftGathered();
      delete(0, tree.presentCount(), true, effect, targets);
      deletes.forEach(one -> leave(one, -1));
      inserts.forEach(one -> leave(one, 1));
      shiftGathered();
    }
    applied.deleted(entry + 1, targets);
  }

  private void delete(int from, int length, boolean counts, Effect effect, Ints targets) {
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
      delete(record, counts, effect);
    }
  }

  private void delete(int record, boolean counts, Effect effect) {
    tree.shift(record, 1);
    if (counts && tree.isVisible(record)) {
      int index = tree.visibleBefore(record);
      tree.hide(record);
      effect.deleted(index, tree.id(record), tree.length(record));
    }
  }

  // Inserting.

  private void insert(int entry, int to, Effect effect) {
    int id = applied.nextId();
    applied.inserted(to);
    int length = applied.nextId() - id;
    placing = log.op(entry);
    int position = Math.min(log.position(entry), tree.presentCount());
    if (!log.counts(entry)) {
      typed = 0;
      tree.hide(place(position, id, length, false));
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

  /** Puts a run into its place and returns the record that it is the end of. */
  private int place(int position, int id, int length, boolean counts) {
    int left = leftOrigin(position);
    int right = tree.nextKnown(left);
    int rightOrigin = right == 0 ? END : tree.id(right);
    if (knowsRightChild(left)) {
      return placeChild(right, true, id, length, rightOrigin);
    }
    if (counts && continues(left, id, rightOrigin)) {
      tree.setLength(left, tree.length(left) + length);
      return left;
    }
    return placeChild(left, false, id, length, rightOrigin);
  }

  /** The record that ends with the element before the index; 0 at the start. */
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

  private boolean knowsRightChild(int record) {
    for (int child = rightChildren[record]; child != 0; child = nextSibling[child]) {
      if (tree.isKnown(child)) {
        return true;
      }
    }
    return false;
  }

  /** True if the new run can be part of the record: the next ids, nothing known in between. */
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
      if (isLeft ? hasLesserKey(at) : standsBefore(at, rightOrigin)) {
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

  /** The order of right siblings. */
  private boolean standsBefore(int sibling, int rightOrigin) {
    int other = rightOrigins[sibling];
    if (other != rightOrigin) {
      return placeOf(other) > placeOf(rightOrigin);
    }
    return hasLesserKey(sibling);
  }

  private int placeOf(int origin) {
    // A right origin is the first element of its record and stays so: records are cut, never
    // joined.
    return origin == END ? Integer.MAX_VALUE : tree.placeOf(startingAt(origin));
  }

  /** Compares with the run that is being inserted. */
  private boolean hasLesserKey(int record) {
    if (firstOps[record] == 0) {
      firstOps[record] = opOf(tree.id(record)) + 1;
    }
    return causality.compareNumbers(firstOps[record] - 1, placing) < 0;
  }

  /** The last record of the subtree, in order. */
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

  /** The first record of the subtree, in order. */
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

  /** Cuts a record and returns its second half, which becomes the right child of the first. */
  private int split(int record, int at) {
    int second = enter(tree.cut(record, at), rightOrigins[record]);
    rightChildren[second] = rightChildren[record];
    rightChildren[record] = second;
    return second;
  }

  private int newRecord(int after, int id, int length, int rightOrigin) {
    return enter(tree.add(after, id, length), rightOrigin);
  }

  private int enter(int record, int rightOrigin) {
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
}
