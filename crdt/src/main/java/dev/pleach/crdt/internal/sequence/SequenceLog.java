package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.Events;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.IntList;
import dev.pleach.crdt.internal.graph.LongList;
import dev.pleach.crdt.internal.graph.SkipTracker;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/**
 * Stores the runs that were applied to one sequence, in causal order. An entry has no content. The
 * log is sufficient to resolve an index at any old version.
 *
 * <p>Consecutive entries that are equivalent to a single run form a <em>group</em>, such as
 * characters that one author typed or deleted in a row without receiving ops from other authors. A
 * group is merged in one step. Its individual entries are retained, because a later block may
 * depend on any of them. An entry takes eight bytes: the kind, the chain and the position are
 * stored once per group. The <em>offset</em> of an entry is the number of elements before the entry
 * in its group.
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

  /** The number of bits of a {@code long} that an op leaves unused. */
  private static final int TOTAL_BITS = 17;

  /** The maximum number of elements in a group, which is more than one block can contain. */
  private static final int GROUP_MAX = (1 << TOTAL_BITS) - 1;

  /**
   * The four ints of a group: its first entry, the position of that entry, its chain index, and the
   * ordinal of its kind together with the flag {@link #BACKWARD}.
   */
  private static final int FIRST_ENTRY = 0;

  private static final int POSITION = 1;
  private static final int CHAIN_INDEX = 2;
  private static final int KIND = 3;
  private static final int WIDTH = 4;
  private static final int BACKWARD = 1 << 8;

  private static final Kind[] KINDS = Kind.values();

  /** The shared empty list, which is never modified. */
  private static final IntList NONE = new IntList();

  private final Causality causality;
  private final Map<Integer, Integer> indexByChain = new HashMap<>();
  private IntList[] groupsByChain = new IntList[2];

  /** The chain that has each chain index. */
  private IntList chains = new IntList();

  private int chainCount;
  private int lastChain = -1;
  private int lastChainIndex;

  /**
   * The op of each entry, followed by the low bits of the total length of all entries up to and
   * including the entry. Within a group, the difference of two totals is exact.
   */
  private LongList entries = new LongList();

  private IntList groups = new IntList();
  private int groupCount;

  /** The last value of {@link #entries}. The next field contains the position of that entry. */
  private long lastEntry;

  private int lastPosition;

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
    copy.groupsByChain = new IntList[groupsByChain.length];
    for (int chainIndex = 0; chainIndex < chainCount; chainIndex++) {
      copy.groupsByChain[chainIndex] = groupsByChain[chainIndex].copy();
    }
    copy.chains = chains.copy();
    copy.chainCount = chainCount;
    copy.lastChain = lastChain;
    copy.lastChainIndex = lastChainIndex;
    copy.entries = entries.copy();
    copy.groups = groups.copy();
    copy.groupCount = groupCount;
    copy.lastEntry = lastEntry;
    copy.lastPosition = lastPosition;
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
    int chainIndex = getOrAddChainIndex(causality.events().chain(Causality.event(op)));
    groups.add(size);
    groups.add(position);
    groups.add(chainIndex);
    groups.add(kind.ordinal());
    groupsByChain[chainIndex].add(groupCount++);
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
    return groupLength < GROUP_MAX
        && isSuccessor(op)
        && tryExtendGroupWithSuccessor(kind, op, position, length);
  }

  /** Returns true if the author of the last entry wrote the op at the version after that entry. */
  private boolean isSuccessor(long op) {
    int event = Causality.event(op);
    int before = Causality.event(lastEntry >>> TOTAL_BITS);
    return event == before
        || (causality.hasOnlyParent(event, before)
            && causality.events().chain(event) == lastChain
            && causality.takesEffect(op)
            && causality.excludesSameEvents(event, before));
  }

  /**
   * Does the same as {@link #tryExtendGroup} without querying the graph. The op must take effect,
   * belong to the chain of the last entry, and refer to the version directly after that entry.
   */
  public boolean tryExtendGroupWithSuccessor(Kind kind, long op, int position, int length) {
    int kindAt = WIDTH * (groupCount - 1) + KIND;
    if (length > GROUP_MAX - groupLength
        || kind.ordinal() != (groups.get(kindAt) & ~BACKWARD)
        || !isNextTo(kind, position, length)) {
      return false;
    }
    if (position < lastPosition) {
      groups.set(kindAt, groups.get(kindAt) | BACKWARD);
    }
    put(op, position, length);
    return true;
  }

  /**
   * Returns true if the position continues the last group. A group of deletions either stays at one
   * position or moves backward, but not both.
   */
  private boolean isNextTo(Kind kind, int position, int length) {
    int group = groupCount - 1;
    if (kind == Kind.INSERT) {
      return position - groups.get(WIDTH * group + POSITION) == groupLength;
    }
    return position == lastPosition
        ? !isBackward(group)
        : lastPosition - position == length && (isBackward(group) || groupStart(group) == size - 1);
  }

  private int put(long op, int position, int length) {
    lastEntry = (op << TOTAL_BITS) | ((lastEntry + length) & GROUP_MAX);
    entries.add(lastEntry);
    lastPosition = position;
    groupLength += length;
    return size++;
  }

  /** Returns a number whose low bits are those of the total length of all earlier entries. */
  private int totalBefore(int entry) {
    return entry == 0 ? 0 : (int) entries.get(entry - 1);
  }

  /**
   * Returns the group that contains an entry. The search takes constant time for the last group,
   * and in a list, whose groups have one entry each.
   */
  int groupOf(int entry) {
    int high = Math.min(entry, groupCount - 1);
    int low = groupStart(high) <= entry ? high : 0;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (groupStart(middle) <= entry) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** Returns the first entry of a group. */
  int groupStart(int group) {
    return groups.get(WIDTH * group + FIRST_ENTRY);
  }

  /** Returns the entry after the last entry of a group. */
  int groupEnd(int group) {
    return group + 1 < groupCount ? groupStart(group + 1) : size;
  }

  Kind groupKind(int group) {
    return KINDS[groups.get(WIDTH * group + KIND) & ~BACKWARD];
  }

  /** Returns true if each later entry of the group deletes to the left of the previous entry. */
  boolean isBackward(int group) {
    return groups.get(WIDTH * group + KIND) >= BACKWARD;
  }

  /** Returns the number of elements before an entry in its group. */
  int offset(int group, int entry) {
    return length(groupStart(group), entry);
  }

  /** Returns the op of the element at an offset in a group of insertions. */
  long opAtOffset(int group, int offset) {
    int entry =
        partitionPoint(groupStart(group) + 1, groupEnd(group), one -> offset(group, one) <= offset)
            - 1;
    return op(entry) + offset - offset(group, entry);
  }

  /** Returns the start position of a range of entries in one group, treated as a single run. */
  public int position(int from, int to) {
    return position(groupOf(from), from, to);
  }

  int position(int group, int from, int to) {
    int first = groups.get(WIDTH * group + POSITION);
    if (isBackward(group)) {
      return first - length(groupStart(group) + 1, to);
    }
    return groupKind(group) == Kind.INSERT ? first + offset(group, from) : first;
  }

  /** Returns the total number of elements in a range of entries in one group. */
  public int length(int from, int to) {
    return (totalBefore(to) - totalBefore(from)) & GROUP_MAX;
  }

  /**
   * Returns the exclusive end of the longest prefix of a range of deletions that stays within a
   * sequence of the given length. The prefix always includes the first entry.
   */
  int endOfInRangePrefix(int group, int from, int to, int length) {
    return isInRange(group, from, to, length)
        ? to
        : partitionPoint(from + 1, to, last -> isInRange(group, from, last + 1, length));
  }

  private boolean isInRange(int group, int from, int to, int length) {
    return length(from, to) <= length - position(group, from, to);
  }

  /**
   * Returns the first entry in a range of one group that is not in the causal past of the op, or
   * the end of the range.
   *
   * @param known the result of {@link #knownEvents} for the chain of the group
   */
  int endOfPastPrefix(int from, int to, long op, int known) {
    if (isPast(to - 1, op, known)) {
      return to;
    }
    if (!isPast(from, op, known)) {
      return from;
    }
    // Typing creates one entry per event, so the chain positions usually give the result.
    int guess = from + Math.min(to - 1 - from, known - chainPosition(from));
    if (isPast(guess - 1, op, known) && !isPast(guess, op, known)) {
      return guess;
    }
    return partitionPoint(from + 1, to - 1, entry -> isPast(entry, op, known));
  }

  /** Returns the number of events of a chain that are the event of the op or its ancestors. */
  int knownEvents(int chainIndex, long op) {
    return causality.events().known(Causality.event(op), chains.get(chainIndex));
  }

  private int chainPosition(int entry) {
    return causality.events().chainPosition(Causality.event(op(entry)));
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
    if (chainCount == groupsByChain.length) {
      groupsByChain = Arrays.copyOf(groupsByChain, 2 * chainCount);
    }
    groupsByChain[chainCount] = new IntList();
    chains.add(chain);
    indexByChain.put(chain, chainCount);
    return chainCount++;
  }

  public Kind kind(int entry) {
    return groupKind(groupOf(entry));
  }

  public long op(int entry) {
    return entries.get(entry) >>> TOTAL_BITS;
  }

  public int length(int entry) {
    return length(entry, entry + 1);
  }

  /**
   * Returns the chain index of a group. The log numbers the chains in the order of their first
   * entries.
   */
  int chainIndexOf(int group) {
    return groups.get(WIDTH * group + CHAIN_INDEX);
  }

  int chainCount() {
    return chainCount;
  }

  /** Returns the groups of one chain, in causal order. */
  IntList groups(int chainIndex) {
    return groupsByChain[chainIndex];
  }

  /**
   * Returns false if the entry has no visible effect, because it is skipped or is the clear of an
   * overridden delete.
   */
  public boolean takesEffect(int entry) {
    return groupTakesEffect(groupOf(entry));
  }

  /** Returns the result of {@link #takesEffect}, which is the same for all entries of a group. */
  boolean groupTakesEffect(int group) {
    return groupKind(group) == Kind.CLEAR
        ? causality.clearTakesEffect(op(groupStart(group)))
        : skipped.size() == 0 || causality.takesEffect(op(groupStart(group)));
  }

  /** Sets the event that wrote the initial content, or -1 if there is no initial content. */
  public void startWith(int event) {
    startedBy = event;
  }

  /** Returns true if the event that wrote the initial content is skipped. */
  public boolean isStartSkipped() {
    return startedBy >= 0 && !causality.takesEffect(Causality.op(startedBy, 0));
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
    return causality.isPast(op(entry), op);
  }

  /**
   * Returns the same result as {@link #isPast(int, long)} without reading a version vector.
   *
   * @param known the result of {@link #knownEvents} for the chain of the entry
   */
  boolean isPast(int entry, long op, int known) {
    return chainPosition(entry) < known && op(entry) < op;
  }

  /**
   * Returns the entries in the causal past of the op that its author excluded. These are the
   * entries that the author had skipped, and the clears of document deletes that were overridden in
   * the author's version.
   *
   * @param from the result of {@link #endOfSameExclusions}; earlier entries are omitted
   */
  IntList excludedBy(long op, int from) {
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
      for (int i = clears.countBelow(from); i < clears.size(); i++) {
        int clear = clears.get(i);
        int delete = Causality.event(op(clear));
        boolean isListed = skips != null && delete != event && skips.contains(events, delete);
        if (!isListed && isPast(clear, op) && causality.isOverriddenAt(op(clear), op)) {
          left.add(clear);
        }
      }
    }
    return left;
  }

  /**
   * Returns an entry below which the authors of two events excluded the same entries. If the result
   * is positive, the exclusions of both events are in ascending order.
   */
  int endOfSameExclusions(int before, int event) {
    return before >= 0
            && causality.deletes().anyOverriddenAt(event)
            && causality.skips().at(before) == null
            && causality.skips().at(event) == null
            && causality.deletes().agreeOnCommonDeletes(before, event)
            && causality.events().isAncestor(before, event)
        ? firstNotInPast(Causality.op(before, 0), size)
        : 0;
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
  public void forEachOf(int event, IntConsumer action) {
    int entry = atOrBefore(Causality.op(event + 1, 0) - 1);
    // The entries of one event are adjacent.
    while (entry >= 0 && Causality.event(op(entry)) == event) {
      action.accept(entry--);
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
    IntList chain = groupsByChain[chainIndex];
    int count = partitionPoint(0, chain.size(), at -> op(groupStart(chain.get(at))) <= op);
    if (count == 0) {
      return -1;
    }
    int group = chain.get(count - 1);
    return partitionPoint(groupStart(group) + 1, groupEnd(group), entry -> op(entry) <= op) - 1;
  }

  /**
   * Returns the first number in a range that does not match, or the end of the range. The matching
   * numbers must be a prefix of the range.
   */
  private static int partitionPoint(int from, int to, IntPredicate matches) {
    int low = from;
    int high = to;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (matches.test(middle)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Returns the first entry that is not in the causal past of the op, or {@code until} if all
   * entries before {@code until} are in the past.
   */
  public int firstNotInPast(long op, int until) {
    int first = until;
    // The chains are sorted by their first entries.
    for (int chainIndex = 0;
        chainIndex < chainCount && groupStart(groupsByChain[chainIndex].get(0)) < first;
        chainIndex++) {
      IntList chain = groupsByChain[chainIndex];
      int known = knownEvents(chainIndex, op);
      int count = countInPast(chain, op, known);
      if (count < chain.size()) {
        int group = chain.get(count);
        first = Math.min(first, endOfPastPrefix(groupStart(group), groupEnd(group), op, known));
      }
    }
    return first;
  }

  /**
   * Returns the number of groups of a chain that are entirely in the causal past of the op. These
   * groups are a prefix of the chain.
   */
  private int countInPast(IntList chain, long op, int known) {
    int high = chain.size();
    if (isPast(groupEnd(chain.get(high - 1)) - 1, op, known)) {
      return high;
    }
    // Usually only a few groups are not in the past, so the search starts at the end.
    int low = --high;
    for (int step = 1; low > 0 && !isPast(groupEnd(chain.get(low - 1)) - 1, op, known); step *= 2) {
      high = low - 1;
      low = Math.max(0, high - step);
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isPast(groupEnd(chain.get(middle)) - 1, op, known)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  public void transfer(StateCodec codec) {
    for (int chain : codec.transfer(chains.toArray(), 1)) {
      int index = codec.isReading() ? addChain(chain) : indexOfChain(chain);
      groupsByChain[index].transfer(codec);
    }
    groups.transfer(codec, WIDTH);
    entries.transfer(codec);
    clears.transfer(codec);
    skipped = (skipped == NONE ? new IntList() : skipped).transfer(codec);
    lastChain = codec.transfer(lastChain);
    lastChainIndex = codec.transfer(lastChainIndex);
    groupCount = codec.transfer(groupCount);
    lastEntry = codec.transfer(lastEntry);
    lastPosition = codec.transfer(lastPosition);
    groupLength = codec.transfer(groupLength);
    startedBy = codec.transfer(startedBy);
    size = codec.transfer(size);
  }
}
