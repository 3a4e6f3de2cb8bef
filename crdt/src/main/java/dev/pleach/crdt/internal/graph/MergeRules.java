package dev.pleach.crdt.internal.graph;

import dev.pleach.crdt.Events;
import dev.pleach.crdt.internal.codec.StateCodec;
import java.util.BitSet;

/**
 * Records which events follow the current merge rules: those that have the op {@link
 * dev.pleach.crdt.OpKind#RULES} in themselves or in their past. Every difference to the former
 * rules asks this class, and docs/spec/data.md#former-rules lists the differences.
 */
public final class MergeRules {
  /** The first event with the marker. All earlier events follow the former rules. */
  private int firstCurrent = Integer.MAX_VALUE;

  /** The later events that follow the former rules. */
  private final BitSet former = new BitSet(0);

  private final BitSet passive = new BitSet(0);

  void copyFrom(MergeRules original) {
    firstCurrent = original.firstCurrent;
    former.or(original.former);
    passive.or(original.passive);
  }

  /** Processes the next event. */
  public void add(Events<?> events, int event, boolean hasMarker, boolean isPassive) {
    if (hasMarker) {
      firstCurrent = Math.min(firstCurrent, event);
    } else if (anyCurrent() && !hasCurrentParent(events, event)) {
      former.set(event);
    }
    if (isPassive && isCurrent(event)) {
      passive.set(event);
    }
  }

  /**
   * Returns true if the version that the author of an event saw was merged by the current rules.
   */
  boolean hasCurrentParent(Events<?> events, int event) {
    for (int i = events.parentCount(event) - 1; i >= 0; i--) {
      if (isCurrent(events.parent(event, i))) {
        return true;
      }
    }
    return false;
  }

  public boolean anyCurrent() {
    return firstCurrent != Integer.MAX_VALUE;
  }

  public boolean isCurrent(int event) {
    return event >= firstCurrent && !former.get(event);
  }

  /** Returns true for an event that does not keep a deleted document. */
  boolean isPassive(int event) {
    return passive.get(event);
  }

  public boolean anyPassive() {
    return !passive.isEmpty();
  }

  void transfer(StateCodec codec) {
    firstCurrent = codec.transfer(firstCurrent);
    codec.transfer(former);
    codec.transfer(passive);
  }
}
