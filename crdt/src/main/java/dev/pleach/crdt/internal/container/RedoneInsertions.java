package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Decides which copy of an undone and redone list element is visible
 * (docs/spec/data.md#undone-insertions). An element is identified by the op that inserted the
 * element. Each {@code onChange} receives the elements whose visibility has changed.
 */
public final class RedoneInsertions {
  /**
   * Links an undo, a redo or a copy to the original insertion.
   *
   * @param kind the kind of the op, which is {@link OpKind#INSERT} for any insertion
   */
  private record Link(int kind, long original) {}

  private final Causality causality;
  private final Cancellations cancellations;

  /** Includes the skipped ops, because ops that take effect may refer to skipped ops. */
  private final Map<Long, Link> links = new HashMap<>();

  /** The copies that no undo has deleted, by original insertion. */
  private final Map<Long, List<Long>> candidates = new HashMap<>();

  private final Set<Long> edited = new HashSet<>();
  private final Set<Long> hidden = new HashSet<>();

  public RedoneInsertions(Causality causality) {
    this.causality = causality;
    cancellations = new Cancellations();
  }

  RedoneInsertions(RedoneInsertions source, Causality causality) {
    this.causality = causality;
    cancellations = source.cancellations.copy();
    links.putAll(source.links);
    source.candidates.forEach((op, copies) -> candidates.put(op, new ArrayList<>(copies)));
    edited.addAll(source.edited);
    hidden.addAll(source.hidden);
  }

  /** Returns the original insertion of an undo, a redo or a copy, and otherwise the argument. */
  public long originalOf(long op) {
    Link link = links.get(op);
    return link == null ? op : link.original;
  }

  /** Returns true for a valid undo, redo or copy of the given kind. */
  public boolean hasKind(long op, int kind) {
    Link link = links.get(op);
    return link != null && link.kind == kind;
  }

  /** Returns true if an insertion, undo or redo is in effect, and depends on no skipped op. */
  public boolean isInEffect(long op) {
    long original = originalOf(op);
    return causality.takesEffect(original)
        && cancellations.originalOf(op) == original
        && cancellations.isInEffect(op);
  }

  /** Returns the copies that no undo has deleted. The caller must not modify the list. */
  public List<Long> candidatesOf(long original) {
    return candidates.getOrDefault(original, List.of());
  }

  boolean isHidden(long element) {
    return hidden.contains(element);
  }

  /** Applies an {@link OpKind#UNDO_INSERT} or an {@link OpKind#REDO_INSERT}. */
  void apply(long op, Op run, LongConsumer onChange) {
    long target = causality.resolve(run.references().get(0), op).orElse(-1L);
    boolean isUndo = run.kind() == OpKind.UNDO_INSERT;
    boolean isValid =
        isUndo
            ? target >= 0 && (!links.containsKey(target) || hasKind(target, OpKind.REDO_INSERT))
            : hasKind(target, OpKind.UNDO_INSERT);
    if (!isValid) {
      return;
    }
    long original = originalOf(target);
    links.put(op, new Link(run.kind(), original));
    if (causality.takesEffect(op)) {
      cancellations.add(op, target);
      Long deleted = isUndo ? causality.resolve(run.references().get(1), op).orElse(-1L) : -1L;
      if (candidatesOf(original).contains(deleted)) {
        Objects.requireNonNull(candidates.get(original)).remove(deleted);
        setHidden(deleted, true, onChange);
      }
      update(original, onChange);
    }
  }

  void onInserted(long element, LongConsumer onChange) {
    if (hasKind(element - 1, OpKind.REDO_INSERT)) {
      long original = originalOf(element - 1);
      links.put(element, new Link(OpKind.INSERT, original));
      if (causality.takesEffect(element)) {
        candidates.computeIfAbsent(original, _ -> new ArrayList<>(1)).add(element);
        update(original, onChange);
      }
    }
  }

  /** Records an op that writes into an element or moves an element, even a deleted element. */
  void onEdited(long element, long op, LongConsumer onChange) {
    if (hasKind(element, OpKind.INSERT)
        && Causality.event(op) != Causality.event(element)
        && causality.takesEffect(op)
        && edited.add(element)) {
      update(originalOf(element), onChange);
    }
  }

  private void update(long original, LongConsumer onChange) {
    List<Long> copies = candidatesOf(original);
    boolean counts = isInEffect(original);
    long selected =
        copies.stream().anyMatch(edited::contains)
            ? -1
            : copies.stream().min(causality::compare).orElse(original);
    setHidden(original, !counts || original != selected, onChange);
    for (long copy : copies) {
      setHidden(copy, !counts || (copy != selected && !edited.contains(copy)), onChange);
    }
  }

  private void setHidden(long element, boolean isHidden, LongConsumer onChange) {
    if (isHidden ? hidden.add(element) : hidden.remove(element)) {
      onChange.accept(element);
    }
  }

  RedoneInsertions transfer(StateCodec codec) {
    cancellations.transfer(codec);
    codec.entries(
        links,
        0L,
        codec::transfer,
        _ -> new Link(0, 0),
        link -> new Link(codec.transfer(link.kind), codec.transfer(link.original)));
    codec.entries(
        candidates,
        0L,
        codec::transfer,
        _ -> new ArrayList<>(1),
        copies -> {
          codec.each(copies, () -> 0L, codec::transfer);
          return copies;
        });
    codec.each(edited, () -> 0L, codec::transfer);
    codec.each(hidden, () -> 0L, codec::transfer);
    return this;
  }
}
