package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.internal.sequence.PersistentList;
import dev.pleach.crdt.internal.sequence.PersistentList.Measure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One position in the snapshot of a list.
 *
 * @param op the op that inserted the element, or 0 if the op is unknown
 * @param fingerprint a hash that identifies the op in every state of the document, or 0 if the op
 *     is unknown
 * @param placedBy the insertion or move that determines the position
 * @param isIndividual true if the element is known not to belong to an atomic array
 * @param isUnique true if the element was inserted as a unique value
 * @param hidden the reason why the element is hidden, or null if the element is visible
 */
public record ListEntry(
    Node.Slot slot,
    long op,
    long fingerprint,
    long placedBy,
    boolean isIndividual,
    boolean isUnique,
    Node.@Nullable Hidden hidden)
    implements PersistentList.Item {

  /** Counts the visible elements. */
  public static final Measure VISIBLE = Measure.FIRST;

  /** Counts the elements that have lost a conflict. */
  public static final Measure LOSING = Measure.SECOND;

  static final ListEntry LOST =
      new ListEntry(Node.Slot.of(List.of()), 0, 0, 0, false, false, Node.Hidden.LOST);
  static final ListEntry MOVED_OR_DELETED =
      new ListEntry(LOST.slot, 0, 0, 0, false, false, Node.Hidden.MOVED_OR_DELETED);

  /** Returns true if the entry has the identity and the content of an element. */
  public boolean hasElement() {
    return hidden == null || hidden == Node.Hidden.CANCELLED;
  }

  @Override
  public int weight(Measure measure) {
    return hidden == (measure == VISIBLE ? null : Node.Hidden.LOST) ? 1 : 0;
  }
}
