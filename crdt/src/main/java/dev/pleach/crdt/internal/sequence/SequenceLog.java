package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.Events;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.IntList;
import dev.pleach.crdt.internal.graph.SkipTracker;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * Stores the runs that were applied to one sequence, in causal order. Each entry consists of a few
 * numbers and has no content. The log is sufficient to resolve an index at any old version.
 *
 * <p>Consecutive entries that are equivalent to a single run form a <em>group</em>, such as
 * characters that one author typed or deleted in a row without receiving ops from other authors. A
 * group is merged in one step. Its individual entries are retained, because a later block may
 * depend on any of them.
 */
public final class SequenceLog {
  /** The kind of a run. */
  public enum Kind {
    INSERT,
    DELETE,
    /** Deletes everything that its author saw. */
    CLEAR,
    /** Removes a moved element from its old position. */
    MOVE_FROM,
    /**
     * Inserts a moved element at its new position. The entry directly follows its {@link
     * #MOVE_FROM} entry and has the same op.
     */
    MOVE_TO;

    boolean inserts() {
      return this == INSERT || this == MOVE_TO;
    }

    /** Returns true if the elements are deleted, as opposed to moved. */
    public boolean deletes() {
      return this == DELETE || this == CLEAR;
    }
  }

  /** The pseudo entry for the initial content of the sequence. */
  static final int START = -1;

  /** The maximum number of elements in a group. */
  private static final int GROUP_MAX = 1 << 20;

  private static final Kind[] KINDS = Kind.values();

  /** The shared empty list, which is never modified. */
  private static final IntList NONE = new IntList();

  private final Causality causality;
  private final Map<Integer, Integer> indexByChain = new HashMap<>();
  private IntList[] entriesByChain = new IntList[2];
  private int chainCount;
  private int lastChain = -1;
  private int lastChainIndex;
  private long[] ops = new long[8];
  private int[] positions = new int[8];
  private int[] lengths = new int[8];
  private int[] groupOf = new int[8];

  /**
   * The first entry of each group. The next two fields contain the kind and the chain index of each
   * group.
   */
  private IntList groupStarts = new IntList();

  private IntList groupKinds = new IntList();
  private IntList groupChainIndexes = new IntList();

  /** The number of elements in the last group, or the maximum if the group cannot be extended. */
  private int groupLength = GROUP_MAX;

  private IntList clears = new IntList();
  private IntList skipped = NONE;

  /**
   * The event that wrote the initial content of the sequence, or -1 if the sequence started empty.
   */
  private int startedBy = -1;

  private int size;

  public SequenceLog(Causality causality) {
    this.causality = causality;
  }

  public SequenceLog copy(Causality newCausality) {
    SequenceLog copy = new SequenceLog(newCausality);
    copy.indexByChain.putAll(indexByChain);
    copy.entriesByChain = new IntList[entriesByChain.length];
    for (int chainIndex = 0; chainIndex < chainCount; chainIndex++) {
      copy.entriesByChain[chainIndex] = entriesByChain[chainIndex].copy();
    }
    copy.chainCount = chainCount;
    copy.lastChain = lastChain;
    copy.lastChainIndex = lastChainIndex;
    copy.ops = ops.clone();
    copy.positions = positions.clone();
    copy.lengths = lengths.clone();
    copy.groupOf = groupOf.clone();
    copy.groupStarts = groupStarts.copy();
    copy.groupKinds = groupKinds.copy();
    copy.groupChainIndexes = groupChainIndexes.copy();
    copy.groupLength = groupLength;
    copy.clears = clears.copy();
    copy.skipped = skipped == NONE ? NONE : skipped.copy();
    copy.startedBy = startedBy;
    copy.size = size;
    return copy;
  }

  public int size() {
    return size;
  }

  /** Appends an entry that starts a new group, and returns the number of the entry. */
  public int add(Kind kind, long op, int position, int length) {
    groupStarts.add(size);
    groupKinds.add(kind.ordinal());
    groupChainIndexes.add(getOrAddChainIndex(causality.events().chain(Causality.event(op))));
    boolean takesEffect = causality.takesEffect(op);
    groupLength = takesEffect && (kind == Kind.INSERT || kind == Kind.DELETE) ? 0 : GROUP_MAX;
    if (kind == Kind.CLEAR) {
      clears.add(size);
    }
    if (!takesEffect) {
      skipped = skipped == NONE ? new IntList() : skipped;
      skipped.add(size);
    }
    return put(op, position, length);
  }

  /**
   * Appends an entry to the last group if the entry continues the group. Otherwise returns false.
   */
  public boolean tryExtendGroup(Kind kind, long op, int position, int length) {
    if (length > GROUP_MAX - groupLength
        || groupLength == GROUP_MAX
        || kind.ordinal() != groupKinds.last()
        || !isNextTo(kind, position, length)) {
      return false;
    }
    int event = Causality.event(op);
    int before = Causality.event(ops[size - 1]);
    boolean continuesGroup =
        event == before
            || (causality.hasOnlyParent(event, before)
                && causality.events().chain(event) == lastChain
                && causality.takesEffect(op)
                && causality.excludesSameEvents(event, before));
    if (continuesGroup) {
      put(op, position, length);
    }
    return continuesGroup;
  }

  /**
   * Returns true if the position continues the last group. A group of deletions either stays at one
   * position or moves backward, but not both.
   */
  private boolean isNextTo(Kind kind, int position, int length) {
    int last = positions[size - 1];
    if (kind == Kind.INSERT) {
      return position - last == lengths[size - 1];
    }
    int first = groupStarts.last();
    return position == last
        ? position == positions[first]
        : last - position == length && (first == size - 1 || last != positions[first]);
  }

  private int put(long op, int position, int length) {
    if (size == ops.length) {
      grow();
    }
    ops[size] = op;
    positions[size] = position;
    lengths[size] = length;
    groupOf[size] = groupStarts.size() - 1;
    groupLength += length;
    entriesByChain[lastChainIndex].add(size);
    return size++;
  }

  /** Returns the first entry of the group that contains the given entry. */
  int groupStart(int entry) {
    return groupStarts.get(groupOf[entry]);
  }

  /** Returns the exclusive end of the group that contains the given entry. */
  int groupEnd(int entry) {
    int next = groupOf[entry] + 1;
    return next < groupStarts.size() ? groupStarts.get(next) : size;
  }

  /** Returns the start position of a range of entries in one group, treated as a single run. */
  public int position(int from, int to) {
    return Math.min(positions[from], positions[to - 1]);
  }

  /** Returns the total number of elements in a range of entries in one group. */
  public int length(int from, int to) {
    int length = 0;
    for (int entry = from; entry < to; entry++) {
      length += lengths[entry];
    }
    return length;
  }

  /**
   * Returns the exclusive end of the longest prefix of a range of deletions that stays within a
   * sequence of the given length. The prefix always includes the first entry.
   */
  int endOfInRangePrefix(int from, int to, int length) {
    int left = length;
    int entry = from;
    while (entry < to && lengths[entry] <= left - positions[entry]) {
      left -= lengths[entry++];
    }
    return Math.max(entry, from + 1);
  }

  /**
   * Returns the first entry in a range of one group that is not in the causal past of the op, or
   * the end of the range.
   */
  int endOfPastPrefix(int from, int to, long op) {
    if (isPast(to - 1, op)) {
      return to;
    }
    if (!isPast(from, op)) {
      return from;
    }
    int low = from + 1;
    int high = to - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isPast(middle, op)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Returns the index that this log has assigned to a chain, or -1 if the chain has no entries. */
  int indexOfChain(int chain) {
    return indexByChain.getOrDefault(chain, -1);
  }

  private int getOrAddChainIndex(int chain) {
    if (chain != lastChain) {
      Integer known = indexByChain.get(chain);
      lastChainIndex = known == null ? addChain(chain) : known;
      lastChain = chain;
    }
    return lastChainIndex;
  }

  private int addChain(int chain) {
    if (chainCount == entriesByChain.length) {
      entriesByChain = Arrays.copyOf(entriesByChain, 2 * chainCount);
    }
    entriesByChain[chainCount] = new IntList();
    indexByChain.put(chain, chainCount);
    return chainCount++;
  }

  private void grow() {
    int capacity = 2 * size;
    ops = Arrays.copyOf(ops, capacity);
    positions = Arrays.copyOf(positions, capacity);
    lengths = Arrays.copyOf(lengths, capacity);
    groupOf = Arrays.copyOf(groupOf, capacity);
  }

  public Kind kind(int entry) {
    return KINDS[groupKinds.get(groupOf[entry])];
  }

  public long op(int entry) {
    return ops[entry];
  }

  int position(int entry) {
    return positions[entry];
  }

  public int length(int entry) {
    return lengths[entry];
  }

  /**
   * Returns the chain index of an entry. The log numbers the chains in the order of their first
   * entries.
   */
  int chainIndexOf(int entry) {
    return groupChainIndexes.get(groupOf[entry]);
  }

  int chainCount() {
    return chainCount;
  }

  /** Returns the entries of one chain, in causal order. */
  IntList entries(int chainIndex) {
    return entriesByChain[chainIndex];
  }

  /**
   * Returns false if the entry has no visible effect, because it is skipped or is the clear of an
   * overridden delete.
   */
  public boolean takesEffect(int entry) {
    return kind(entry) == Kind.CLEAR
        ? causality.clearTakesEffect(ops[entry])
        : skipped.size() == 0 || causality.takesEffect(ops[entry]);
  }

  /** Sets the event that wrote the initial content, or -1 if there is no initial content. */
  public void startWith(int event) {
    startedBy = event;
  }

  /** Returns true if the event that wrote the initial content is skipped. */
  public boolean isStartSkipped() {
    return startedBy >= 0 && !causality.events().counts(startedBy);
  }

  /**
   * Returns the first entry that is skipped or that depends on skipped content, or {@code
   * Integer.MAX_VALUE} if there is none.
   */
  public int firstSkipped() {
    if (isStartSkipped()) {
      return 0;
    }
    return skipped.size() == 0 ? Integer.MAX_VALUE : skipped.get(0);
  }

  /** Returns the skipped entries. */
  public IntList skipped() {
    return skipped;
  }

  public boolean isPast(int entry, long op) {
    return causality.isPast(ops[entry], op);
  }

  /**
   * Returns the entries in the causal past of the op that its author excluded. These are the
   * entries that the author had skipped, and the clears of document deletes that were overridden in
   * the author's version.
   */
  IntList excludedBy(long op) {
    int event = Causality.event(op);
    Events<?> events = causality.events();
    SkipTracker.SkipSet skips = causality.skips().at(event);
    if (skips == null && !causality.deletes().anyOverriddenAt(event)) {
      return NONE;
    }
    IntList left = new IntList();
    if (skips != null) {
      if (startedBy >= 0 && skips.contains(events, startedBy)) {
        left.add(START);
      }
      skips.computeUntil(events, event).stream()
          .filter(one -> events.isAncestor(one, event))
          .forEach(one -> forEachOf(one, left::add));
    }
    if (causality.deletes().anyOverriddenAt(event)) {
      IntList overridden =
          clears.filter(
              clear ->
                  isPast(clear, op)
                      && causality.isOverriddenAt(ops[clear], op)
                      && !left.anyMatch(one -> one == clear));
      overridden.forEach(left::add);
    }
    return left;
  }

  /**
   * Returns the skipped deletions in the causal past of the op, except for the entries in {@code
   * without}.
   */
  IntList skippedDeletes(long op, IntList without) {
    return skipped.filter(
        one -> !kind(one).inserts() && isPast(one, op) && !without.anyMatch(left -> left == one));
  }

  /** Calls the action for each entry of an event. */
  private void forEachOf(int event, IntConsumer action) {
    int entry = atOrBefore(Causality.op(event + 1, 0) - 1);
    IntList entries = entry < 0 ? new IntList() : entriesByChain[chainIndexOf(entry)];
    int at = entries.countBelow(entry);
    while (entry >= 0 && at >= 0 && Causality.event(ops[entries.get(at)]) == event) {
      action.accept(entries.get(at--));
    }
  }

  /**
   * Returns the last entry in the chain of the op that is not after the op, or -1 if there is none.
   */
  public int atOrBefore(long op) {
    Integer chainIndex = indexByChain.get(causality.events().chain(Causality.event(op)));
    if (chainIndex == null) {
      return -1;
    }
    IntList entries = entriesByChain[chainIndex];
    int low = 0;
    int high = entries.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (ops[entries.get(middle)] <= op) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0 ? -1 : entries.get(low - 1);
  }

  /**
   * Returns the first entry that is not in the causal past of the op, or {@code until} if all
   * entries before {@code until} are in the past.
   */
  public int firstNotInPast(long op, int until) {
    int first = until;
    // The chains are sorted by their first entries.
    for (int chainIndex = 0;
        chainIndex < chainCount && entriesByChain[chainIndex].get(0) < first;
        chainIndex++) {
      IntList entries = entriesByChain[chainIndex];
      int known = countInPast(entries, op);
      if (known < entries.size()) {
        first = Math.min(first, entries.get(known));
      }
    }
    return first;
  }

  /**
   * Returns the number of entries of a chain that are in the causal past of the op. These entries
   * are a prefix of the chain.
   */
  private int countInPast(IntList entries, long op) {
    int high = entries.size();
    if (high > 0 && isPast(entries.get(high - 1), op)) {
      return high;
    }
    // Usually only a few entries are not in the past, so the search starts at the end.
    int low = high;
    for (int step = 4; low > 0 && !isPast(entries.get(low - 1), op); step *= 2) {
      high = low - 1;
      low = Math.max(0, high - step);
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isPast(entries.get(middle), op)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
