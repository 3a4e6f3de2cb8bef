package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.Events;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.Ints;
import dev.pleach.crdt.internal.graph.Skips;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * The runs that were applied to one sequence, each behind its past: a few numbers each, no content.
 * It is all that is needed to find out again what an index meant at an old version.
 *
 * <p>Entries that together do what one could have done are a <em>streak</em>: letters that somebody
 * typed or deleted one after the other, without hearing of anybody else. A streak is merged at
 * once. Its entries stay, since a later block may stand on any of them.
 */
public final class SequenceLog {
  /** What a run does. */
  public enum Kind {
    INSERT,
    DELETE,
    /** Deletes everything that its author saw. */
    CLEAR,
    /** Takes an element out that is to stand elsewhere. */
    MOVE_FROM,
    /** Puts it there; stands right behind the other half, under the same op. */
    MOVE_TO;

    boolean inserts() {
      return this == INSERT || this == MOVE_TO;
    }

    /** True if the elements are gone, not elsewhere. */
    public boolean deletes() {
      return this == DELETE || this == CLEAR;
    }
  }

  /** What the sequence began with, as an entry. */
  static final int START = -1;

  /** Most elements of a streak. */
  private static final int STREAK_MAX = 1 << 20;

  private static final Kind[] KINDS = Kind.values();

  /** Stays empty. */
  private static final Ints NONE = new Ints();

  private final Causality causality;
  private final Map<Integer, Integer> lineOfChain = new HashMap<>();
  private Ints[] lines = new Ints[2];
  private int lineCount;
  private int lastChain = -1;
  private int lastLine;
  private long[] ops = new long[8];
  private int[] positions = new int[8];
  private int[] lengths = new int[8];
  private int[] streakOf = new int[8];

  /** By streak: its first entry, its kind, its line. */
  private Ints streakStarts = new Ints();

  private Ints streakKinds = new Ints();
  private Ints streakLines = new Ints();

  /** How many elements the last streak has; as many as may be if nothing can join it. */
  private int streakLength = STREAK_MAX;

  private Ints clears = new Ints();
  private Ints skipped = NONE;

  /** The event that wrote what the sequence began with; -1 if it began empty. */
  private int startedBy = -1;

  private int size;

  public SequenceLog(Causality causality) {
    this.causality = causality;
  }

  public SequenceLog copy(Causality ofCopy) {
    SequenceLog copy = new SequenceLog(ofCopy);
    copy.lineOfChain.putAll(lineOfChain);
    copy.lines = new Ints[lines.length];
    for (int line = 0; line < lineCount; line++) {
      copy.lines[line] = lines[line].copy();
    }
    copy.lineCount = lineCount;
    copy.lastChain = lastChain;
    copy.lastLine = lastLine;
    copy.ops = ops.clone();
    copy.positions = positions.clone();
    copy.lengths = lengths.clone();
    copy.streakOf = streakOf.clone();
    copy.streakStarts = streakStarts.copy();
    copy.streakKinds = streakKinds.copy();
    copy.streakLines = streakLines.copy();
    copy.streakLength = streakLength;
    copy.clears = clears.copy();
    copy.skipped = skipped == NONE ? NONE : skipped.copy();
    copy.startedBy = startedBy;
    copy.size = size;
    return copy;
  }

  public int size() {
    return size;
  }

  /** Appends an entry that begins a streak, and returns its number. */
  public int add(Kind kind, long op, int position, int length) {
    streakStarts.add(size);
    streakKinds.add(kind.ordinal());
    streakLines.add(line(causality.events().chain(Causality.event(op))));
    boolean counts = causality.counts(op);
    streakLength = counts && (kind == Kind.INSERT || kind == Kind.DELETE) ? 0 : STREAK_MAX;
    if (kind == Kind.CLEAR) {
      clears.add(size);
    }
    if (!counts) {
      skipped = skipped == NONE ? new Ints() : skipped;
      skipped.add(size);
    }
    return put(op, position, length);
  }

  /** Appends an entry to the last streak if it goes on with that; else returns false. */
  public boolean join(Kind kind, long op, int position, int length) {
    if (length > STREAK_MAX - streakLength
        || streakLength == STREAK_MAX
        || kind.ordinal() != streakKinds.last()
        || !isNextTo(kind, position, length)) {
      return false;
    }
    int event = Causality.event(op);
    int before = Causality.event(ops[size - 1]);
    boolean goesOn =
        event == before
            || (causality.isNext(event, before)
                && causality.events().chain(event) == lastChain
                && causality.counts(op)
                && causality.leavesTheSame(event, before));
    if (goesOn) {
      put(op, position, length);
    }
    return goesOn;
  }

  /** A streak of deletions stays at its position or goes backward, not both. */
  private boolean isNextTo(Kind kind, int position, int length) {
    int last = positions[size - 1];
    if (kind == Kind.INSERT) {
      return position - last == lengths[size - 1];
    }
    int first = streakStarts.last();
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
    streakOf[size] = streakStarts.size() - 1;
    streakLength += length;
    lines[lastLine].add(size);
    return size++;
  }

  /** The first entry of the entry's streak. */
  int streakStart(int entry) {
    return streakStarts.get(streakOf[entry]);
  }

  /** The entry behind the last one of the entry's streak. */
  int streakEnd(int entry) {
    int next = streakOf[entry] + 1;
    return next < streakStarts.size() ? streakStarts.get(next) : size;
  }

  /** Where some entries of a streak begin, as one run. */
  public int position(int from, int to) {
    return Math.min(positions[from], positions[to - 1]);
  }

  /** How many elements some entries of a streak have. */
  public int length(int from, int to) {
    int length = 0;
    for (int entry = from; entry < to; entry++) {
      length += lengths[entry];
    }
    return length;
  }

  /**
   * The end of those of some entries of a streak that find all they delete in a sequence of this
   * length; behind the first at least.
   */
  int insideUntil(int from, int to, int length) {
    int left = length;
    int entry = from;
    while (entry < to && lengths[entry] <= left - positions[entry]) {
      left -= lengths[entry++];
    }
    return Math.max(entry, from + 1);
  }

  /** The first of some entries of a streak that is not in the past of the op, or their end. */
  int pastUntil(int from, int to, long op) {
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

  /** The line of a chain; -1 if it has no entries. */
  int lineOfChain(int chain) {
    return lineOfChain.getOrDefault(chain, -1);
  }

  private int line(int chain) {
    if (chain != lastChain) {
      Integer known = lineOfChain.get(chain);
      lastLine = known == null ? addLine(chain) : known;
      lastChain = chain;
    }
    return lastLine;
  }

  private int addLine(int chain) {
    if (lineCount == lines.length) {
      lines = Arrays.copyOf(lines, 2 * lineCount);
    }
    lines[lineCount] = new Ints();
    lineOfChain.put(chain, lineCount);
    return lineCount++;
  }

  private void grow() {
    int capacity = 2 * size;
    ops = Arrays.copyOf(ops, capacity);
    positions = Arrays.copyOf(positions, capacity);
    lengths = Arrays.copyOf(lengths, capacity);
    streakOf = Arrays.copyOf(streakOf, capacity);
  }

  public Kind kind(int entry) {
    return KINDS[streakKinds.get(streakOf[entry])];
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

  /** The entries of one chain stand in a line; this is the line of an entry. */
  int lineOf(int entry) {
    return streakLines.get(streakOf[entry]);
  }

  int lineCount() {
    return lineCount;
  }

  /** The entries of one chain, in causal order. */
  Ints entries(int line) {
    return lines[line];
  }

  /**
   * False for what shows nowhere: what is skipped, and the clears of deletes that are overruled.
   */
  public boolean counts(int entry) {
    return kind(entry) == Kind.CLEAR
        ? causality.clears(ops[entry])
        : skipped.size() == 0 || causality.counts(ops[entry]);
  }

  /** Says which event wrote what is there before the first entry; -1 if nothing is. */
  public void startWith(int event) {
    startedBy = event;
  }

  /** True if what the sequence began with is skipped. */
  public boolean isStartSkipped() {
    return startedBy >= 0 && !causality.events().counts(startedBy);
  }

  /** The first entry that is skipped or stands on what is; the greatest number if none does. */
  public int firstSkipped() {
    if (isStartSkipped()) {
      return 0;
    }
    return skipped.size() == 0 ? Integer.MAX_VALUE : skipped.get(0);
  }

  /** The entries that are skipped. */
  public Ints skipped() {
    return skipped;
  }

  public boolean isPast(int entry, long op) {
    return causality.isPast(ops[entry], op);
  }

  /**
   * The entries in the past of the op that its author went without: what they had skipped, and the
   * clears of deletes of the document that did not count for them.
   */
  Ints leftBy(long op) {
    int event = Causality.event(op);
    Events<?> events = causality.events();
    Skips.Said skips = causality.skips().at(event);
    if (skips == null && !causality.deletes().areContestedAt(event)) {
      return NONE;
    }
    Ints left = new Ints();
    if (skips != null) {
      if (startedBy >= 0 && skips.contains(events, startedBy)) {
        left.add(START);
      }
      skips.until(events, event).stream()
          .filter(one -> events.isAncestor(one, event))
          .forEach(one -> forEachOf(one, left::add));
    }
    if (causality.deletes().areContestedAt(event)) {
      Ints overruled =
          clears.filter(
              clear ->
                  isPast(clear, op)
                      && causality.isOverruledAt(ops[clear], op)
                      && !left.anyMatch(one -> one == clear));
      overruled.forEach(left::add);
    }
    return left;
  }

  /** The entries in the past of the op that are skipped and delete, but for some. */
  Ints skippedDeletes(long op, Ints without) {
    return skipped.filter(
        one -> !kind(one).inserts() && isPast(one, op) && !without.anyMatch(left -> left == one));
  }

  /** Calls with each entry of an event. */
  private void forEachOf(int event, IntConsumer action) {
    int entry = atOrBefore(Causality.op(event + 1, 0) - 1);
    Ints entries = entry < 0 ? new Ints() : lines[lineOf(entry)];
    int at = entries.below(entry);
    while (entry >= 0 && at >= 0 && Causality.event(ops[entries.get(at)]) == event) {
      action.accept(entries.get(at--));
    }
  }

  /** The last entry of the op's chain that does not stand behind it; -1 if there is none. */
  public int atOrBefore(long op) {
    Integer line = lineOfChain.get(causality.events().chain(Causality.event(op)));
    if (line == null) {
      return -1;
    }
    Ints entries = lines[line];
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

  /** The first entry that is not in the past of the op; {@code until} if all before it are. */
  public int firstBeside(long op, int until) {
    int first = until;
    // Lines stand in the order of their first entries.
    for (int line = 0; line < lineCount && lines[line].get(0) < first; line++) {
      Ints entries = lines[line];
      int known = known(entries, op);
      if (known < entries.size()) {
        first = Math.min(first, entries.get(known));
      }
    }
    return first;
  }

  /** How many entries of a chain are in the past of the op: they are the first ones. */
  private int known(Ints entries, long op) {
    int high = entries.size();
    if (high > 0 && isPast(entries.get(high - 1), op)) {
      return high;
    }
    // Mostly but a few are not, so the search begins at the end.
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
