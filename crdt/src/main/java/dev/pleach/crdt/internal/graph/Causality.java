package dev.pleach.crdt.internal.graph;

import dev.pleach.crdt.Events;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpRef;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Causal questions about ops. Inside this package an op is one {@code long}: event and op number.
 */
public final class Causality {
  private static final int NUMBER_BITS = 16;
  private static final long NUMBER_MASK = (1L << NUMBER_BITS) - 1;

  static {
    assert Block.OPS_MAX <= NUMBER_MASK;
  }

  private final Deletes deletes;
  private final Skips skips;
  private final Times times;
  private Events<?> events;

  /** What each event knows of other chains than its own, if the events tell. */
  private @Nullable IntFunction<VersionVector> vectors;

  /** Of each run of an event; a block may name each op of another one. */
  private final Map<Integer, int[]> firstNumbers = new HashMap<>();

  public Causality(Events<?> events) {
    this(events, new Deletes(), new Skips(), new Times());
  }

  private Causality(Events<?> events, Deletes deletes, Skips skips, Times times) {
    this.events = events;
    this.deletes = deletes;
    this.skips = skips;
    this.times = times;
  }

  /** A copy that reads the same events. */
  public Causality copy() {
    Causality copy = new Causality(events, deletes.copy(), skips.copy(), times.copy());
    copy.vectors = vectors;
    copy.firstNumbers.putAll(firstNumbers);
    return copy;
  }

  public Events<?> events() {
    return events;
  }

  public void use(Events<?> all, @Nullable IntFunction<VersionVector> ofAll) {
    events = all;
    vectors = ofAll;
  }

  /**
   * Adds to a list the chains of which two events may know more or less than each other.
   *
   * @return false if that may be any chain
   */
  public boolean differences(int event, int other, Ints chains) {
    IntFunction<VersionVector> known = vectors;
    if (known != null) {
      chains.add(events.chain(event));
      chains.add(events.chain(other));
      known.apply(event).differences(known.apply(other), chains);
    }
    return known != null;
  }

  /** The greatest number of an event that this one stands on; -1 if there is none. */
  public int lastParent(int event) {
    int last = -1;
    for (int i = events.parentCount(event) - 1; i >= 0; i--) {
      last = Math.max(last, events.parent(event, i));
    }
    return last;
  }

  /** Which deletes of the document count. */
  public Deletes deletes() {
    return deletes;
  }

  /** What each author had skipped. */
  public Skips skips() {
    return skips;
  }

  /** When events were written. */
  public Times times() {
    return times;
  }

  public static long op(int event, int number) {
    return ((long) event << NUMBER_BITS) | number;
  }

  public static int event(long op) {
    return (int) (op >>> NUMBER_BITS);
  }

  public static int number(long op) {
    return (int) (op & NUMBER_MASK);
  }

  /**
   * True if {@code op} is in the causal past of {@code later}; that is: {@code later} dominates it.
   */
  public boolean isPast(long op, long later) {
    int event = event(op);
    int laterEvent = event(later);
    return event == laterEvent ? op < later : events.isAncestor(event, laterEvent);
  }

  /** True if the event stands on that one alone, so that it knows this and its past and no more. */
  public boolean isNext(int event, int before) {
    return events.parentCount(event) == 1 && events.parent(event, 0) == before;
  }

  /**
   * True if the author of an event, which stands on the other alone, went without the same as the
   * author of that one, and not without it.
   */
  public boolean leavesTheSame(int event, int before) {
    Skips.Said skipped = skips.at(event);
    return !deletes.areContestedAt(event)
        && !deletes.areContestedAt(before)
        && skipped == skips.at(before)
        && (skipped == null || !skipped.contains(events, before));
  }

  /** True if the op stands on that one and its past and on no more. */
  public boolean goesOn(long op, long before) {
    return event(op) == event(before) || isNext(event(op), event(before));
  }

  /**
   * Compares by the order key K: of two the greater shows. All ops of a block that has a time stand
   * together in it, so that what one edit has written shows together, or none of it.
   */
  public int compare(long op, long other) {
    int event = event(op);
    int otherEvent = event(other);
    long time = times.at(event);
    int byTime = Long.compare(time, times.at(otherEvent));
    if (byTime != 0) {
      return byTime;
    }
    return time == 0 || event == otherEvent
        ? compareNumbers(op, other)
        : events.compare(event, 0, otherEvent, 0);
  }

  /**
   * Compares by the number key: the order of what stands side by side in a list or text. Where an
   * index points rests on it, so it is the same for releases that know of no times.
   */
  public int compareNumbers(long op, long other) {
    return events.compare(event(op), number(op), event(other), number(other));
  }

  /**
   * A hash of an op that is the same in whatever order events were appended; never 0, and one more
   * for the next op of the event.
   */
  public long fingerprint(long op) {
    return ((long) events.id(event(op)).hashCode() << Integer.SIZE) + number(op) + 1;
  }

  /** False if the op is of an event that is skipped. */
  public boolean counts(long op) {
    return events.counts(event(op));
  }

  /** False if a clear by the op takes nothing: it is skipped, or of a delete that is overruled. */
  public boolean clears(long op) {
    return counts(op) && !deletes.isOverruled(events, event(op));
  }

  /** True if the op is of a delete of the document that did not count for the later op's author. */
  public boolean isOverruledAt(long op, long later) {
    return deletes.isOverruledAt(events, event(op), event(later));
  }

  /** The op that a payload's reference names, if it is in the past of {@code op}. */
  public Optional<Long> referred(OpRef ref, long op) {
    int event = event(op);
    if (ref.block().isPresent()) {
      OptionalInt found = events.find(Cid.ofBlock(ref.block().get()));
      if (found.isEmpty()) {
        return Optional.empty();
      }
      event = found.getAsInt();
    }
    long named = op(event, ref.number());
    return isPast(named, op) ? Optional.of(named) : Optional.empty();
  }

  /** A run of ops, and the index of one of them in it. */
  public record RunPlace(Op run, int index) {}

  /** Finds an op in the payload of its block; nothing if that does not have it. */
  public Optional<RunPlace> find(long op) {
    int number = number(op);
    if (!(events.op(event(op)) instanceof Payload payload)
        || payload.isVoid()
        || number >= payload.opCount()) {
      return Optional.empty();
    }
    int[] first = firstNumbers.computeIfAbsent(event(op), event -> firstNumbers(payload.ops()));
    int found = Arrays.binarySearch(first, number);
    int run = found >= 0 ? found : -found - 2;
    return Optional.of(new RunPlace(payload.ops().get(run), number - first[run]));
  }

  private static int[] firstNumbers(List<Op> runs) {
    int[] first = new int[runs.size()];
    for (int i = 1; i < first.length; i++) {
      first[i] = first[i - 1] + runs.get(i - 1).opCount();
    }
    return first;
  }
}
