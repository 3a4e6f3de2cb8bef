package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.internal.codec.StateCodec;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the cancellations of the increments in one {@link IncrementLog}, or of the insertions into
 * one list. Such an original op or a cancellation is in effect unless one of its own cancellations
 * is in effect.
 */
final class Cancellations {
  /**
   * The op that a cancellation names, and the original op at the start of that series of
   * cancellations.
   */
  private record Target(long op, long original) {}

  private final Map<Long, Target> targets = new HashMap<>();

  /** For each op, the number of its cancellations that are in effect. */
  private final Map<Long, Integer> counts = new HashMap<>();

  Cancellations copy() {
    Cancellations copy = new Cancellations();
    copy.targets.putAll(targets);
    copy.counts.putAll(counts);
    return copy;
  }

  /**
   * Returns the original op that a cancellation concerns, or the argument if the argument is no
   * cancellation.
   */
  long originalOf(long op) {
    Target target = targets.get(op);
    return target == null ? op : target.original;
  }

  boolean isInEffect(long op) {
    return counts.getOrDefault(op, 0) == 0;
  }

  void add(long op, long cancelled) {
    Target target = new Target(cancelled, originalOf(cancelled));
    targets.put(op, target);
    for (int change = 1; target != null; change = -change) {
      boolean wasInEffect = isInEffect(target.op);
      counts.merge(target.op, change, Integer::sum);
      target = wasInEffect == isInEffect(target.op) ? null : targets.get(target.op);
    }
  }

  Set<Long> ops() {
    return targets.keySet();
  }

  Cancellations transfer(StateCodec codec) {
    codec.entries(
        targets,
        0L,
        codec::transfer,
        op -> new Target(0, 0),
        target -> new Target(codec.transfer(target.op), codec.transfer(target.original)));
    codec.entries(counts, 0L, codec::transfer, op -> 0, codec::transfer);
    return this;
  }
}
