package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.Events;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Collects the values, characters and names that merged states contain, including those that lost a
 * conflict. A purge may blank everything else. Not thread-safe.
 */
public final class LiveContent {
  /**
   * The index in {@link #ops} of each event's first op. Empty if only purged content is detected.
   */
  private final int[] firstOps;

  private final BitSet ops = new BitSet();

  /** The remaining characters of the strings that were edited, by the op that wrote each string. */
  private final Map<Long, BitSet> characters = new HashMap<>();

  private final Set<Value> names = new HashSet<>();
  private boolean lacksPurgedContent;

  /** Creates a collector that only detects whether purged content is live. */
  public LiveContent() {
    firstOps = new int[0];
  }

  /** Creates a collector for states whose events are numbered like the given events. */
  public LiveContent(Events<?> events) {
    firstOps = new int[events.size()];
    for (int event = 1; event < firstOps.length; event++) {
      firstOps[event] = Math.addExact(firstOps[event - 1], events.opCount(event - 1));
    }
  }

  /** Returns false if the containers may omit the ops, which are expensive to find in a text. */
  boolean collectsOps() {
    return firstOps.length > 0;
  }

  void addOp(long op) {
    if (collectsOps()) {
      ops.set(indexOf(op));
    }
  }

  void addCharacter(long writtenBy, int index) {
    characters.computeIfAbsent(writtenBy, _ -> new BitSet()).set(index);
  }

  void addName(Value name) {
    if (collectsOps()) {
      names.add(name);
    }
  }

  /** Records that content would be visible or a conflict if it had not been purged. */
  void addPurged(boolean isPurged) {
    lacksPurgedContent |= isPurged;
  }

  private int indexOf(long op) {
    return firstOps[Causality.event(op)] + Causality.number(op);
  }

  public boolean containsOp(long op) {
    return ops.get(indexOf(op));
  }

  /** Returns the remaining characters of an op's string, or empty if there are none. */
  public Optional<BitSet> charactersOf(long op) {
    return Optional.ofNullable(characters.get(op));
  }

  public boolean containsName(Value name) {
    return names.contains(name);
  }

  public boolean lacksPurgedContent() {
    return lacksPurgedContent;
  }
}
