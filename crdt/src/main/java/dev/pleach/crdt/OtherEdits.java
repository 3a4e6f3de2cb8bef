package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.ListEntry;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.block.Block;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Relates a step to the edits that its author had not seen. A later edit and its revert form a
 * <em>pair</em>, and count as if neither had happened. The other edits are <em>preserved</em> by
 * the step's inverse.
 */
final class OtherEdits {
  /** The pair of an undone edit that had changed nothing. */
  private static final int WITHOUT_REVERT = -Integer.MAX_VALUE;

  /** The pair of an edit that has only written the values of the step or its successors again. */
  private static final int REWRITE = Integer.MAX_VALUE - 1;

  final Causality causality;
  final EditIndex index;

  /** The events of the step, in ascending order. */
  final List<Integer> step;

  /** An op that follows all ops of the step in the step's last event. */
  final long end;

  /** All events below this number belong to the step or to its past. */
  final int from;

  final List<EditIndex.Revert> reverts;
  final boolean hasPreservedRevert;

  /**
   * For each event from {@link #from} on, the positive number of its pair, or 0. The number is
   * negated for the reverted edit.
   */
  private final int[] pairs;

  private final Predicate<AuthorId> followsCopiesOf;

  /** The elements that a rewrite has inserted, by the fingerprints of their originals. */
  private final Map<Long, Long> rewritten = new HashMap<>();

  OtherEdits(
      DocumentState state,
      EditIndex index,
      List<Integer> step,
      int from,
      Predicate<AuthorId> followsCopiesOf) {
    this.causality = state.causality();
    this.index = index;
    this.step = step;
    this.from = from;
    this.followsCopiesOf = followsCopiesOf;
    end = Causality.op(step.get(step.size() - 1), Block.OPS_MAX);
    index.extend(state, from);
    reverts = index.reverts(from);
    pairs = new int[state.eventCount() - from];
    for (int i = reverts.size() - 1; i >= 0; i--) {
      EditIndex.Revert revert = reverts.get(i);
      int pair = i + 1;
      if (pairOf(revert.events().get(0)) == 0 && followsStep(revert.target())) {
        revert.events().forEach(event -> setPair(event, pair));
        revert.target().forEach(event -> setPair(event, -pair));
      }
    }
    index.rewrites.forEach(
        (event, version) -> {
          if (isInStep(version) || causality.events().isAncestor(Causality.event(end), version)) {
            setPair(event, REWRITE);
          }
        });
    hasPreservedRevert =
        reverts.stream().anyMatch(revert -> isPreserved(Causality.op(revert.events().get(0), 0)));
  }

  /** The undo of a delete begins with a block that is concurrent with the delete. */
  private boolean followsStep(List<Integer> edit) {
    Events<?> events = causality.events();
    boolean restores =
        edit.size() > 1 && DeleteOverride.isOverride((Payload) events.op(edit.get(0)));
    return events.isAncestor(Causality.event(end), edit.get(restores ? 1 : 0));
  }

  /**
   * Returns true if the step is a delete that a write has overridden, and a preserved edit has
   * deleted the same document.
   */
  boolean isDeletedAgain() {
    return causality.anyLaterDelete(step.get(0), later -> pairOf(later) == 0);
  }

  /**
   * Returns true if the newest edit has filled and emptied the document without a delete. Its
   * removals would apply to a restored document.
   */
  boolean endsWithEmptiedDocument() {
    int newest = from + pairs.length - 1;
    return pairOf(newest) == WITHOUT_REVERT && !causality.deletes().isEmptyAfter(newest);
  }

  private void setPair(int event, int pair) {
    if (event >= from) {
      pairs[event - from] = pair;
    }
  }

  /** Records a later event whose undo had nothing to write. */
  void markUndone(int event) {
    setPair(event, WITHOUT_REVERT);
  }

  int pairOf(int event) {
    return event < from || event - from >= pairs.length ? 0 : pairs[event - from];
  }

  /** Returns true if a block of the step was ever reverted, or was undone and not redone. */
  boolean isStepReverted() {
    return reverts.stream()
        .anyMatch(
            revert ->
                (!revert.marker().isUndo() || pairOf(revert.events().get(0)) == 0)
                    && (revert.target().stream().anyMatch(this::isInStep)
                        || revertsOriginal(revert)));
  }

  /**
   * Returns true if the step is a redo, and a later revert names the original edit or an earlier
   * redo.
   */
  private boolean revertsOriginal(EditIndex.Revert revert) {
    int target = revert.target().get(0);
    int event = Causality.event(end);
    if (!causality.events().isAncestor(event, revert.events().get(0))) {
      return false;
    }
    while (event > target && !revert.target().contains(event)) {
      event = lastTargetOf(lastTargetOf(event));
    }
    return event >= target;
  }

  /** Returns the last event that an event has reverted, or -1. */
  private int lastTargetOf(int event) {
    Events<?> events = causality.events();
    return event < 0
        ? -1
        : RevertMarker.in(((Payload) events.op(event)).ops())
            .map(marker -> events.find(marker.last()).orElse(-1))
            .filter(last -> last < event)
            .orElse(-1);
  }

  boolean isInStep(int event) {
    return Collections.binarySearch(step, event) >= 0;
  }

  /** Returns true if an op belongs neither to the step nor to its past. */
  boolean isUnseen(long op) {
    return op >= 0 && !causality.isPast(op, end);
  }

  boolean isConcurrent(long op) {
    return isUnseen(op) && !causality.isPast(end, op);
  }

  boolean isPreserved(long op) {
    return isUnseen(op) && pairOf(Causality.event(op)) == 0;
  }

  boolean isRevert(long op) {
    return index.isRevert(Causality.event(op)) || isRewrite(op);
  }

  boolean isRewrite(long op) {
    return pairOf(Causality.event(op)) == REWRITE;
  }

  /** A rewrite does not name the elements that it copies, so they are matched by content. */
  void matchRewritten(Node.OfList after, Node.OfList now) {
    int[] matches = ListMerge.matchByContent(ListMerge.visible(after), ListMerge.visible(now));
    for (int i = 0; i < matches.length; i++) {
      if (matches[i] >= 0 && isRewrite(now.id(matches[i]))) {
        rewritten.put(after.fingerprint(i), now.id(matches[i]));
      }
    }
  }

  /** Returns true if only the step's author has written since, and has reverted all those edits. */
  boolean isBackAtStep() {
    Events<?> events = causality.events();
    int chain = events.chain(Causality.event(end));
    return causality.excludesNoEvents()
        && IntStream.range(0, pairs.length)
            .allMatch(i -> pairs[i] != 0 && events.chain(from + i) == chain);
  }

  /** Returns true if there are preserved edits, and each is a {@link DefaultsBlock}. */
  boolean preservesOnlyDefaults() {
    int[] preserved =
        IntStream.range(from, from + pairs.length)
            .filter(event -> isPreserved(Causality.op(event, 0)))
            .toArray();
    return preserved.length > 0
        && Arrays.stream(preserved)
            .allMatch(event -> DefaultsBlock.matches((Payload) causality.events().op(event)));
  }

  /** Returns the ops that have inserted a list element, or one of its copies, again. */
  List<Long> copiesOf(ListEntry element) {
    Set<Long> all = new LinkedHashSet<>();
    Deque<Long> pending = new ArrayDeque<>(index.copiesOf(finalFingerprint(element)));
    Optional.ofNullable(rewritten.get(element.fingerprint())).ifPresent(pending::add);
    while (!pending.isEmpty()) {
      long copy = pending.remove();
      if (all.add(copy)) {
        pending.addAll(index.copiesOf(causality.finalFingerprint(copy)));
      }
    }
    return List.copyOf(all);
  }

  /** Returns true if the step's inverse may edit or move the copy of a list element. */
  boolean mayChange(long copy) {
    return followsCopiesOf.test(causality.events().author(Causality.event(copy)));
  }

  /**
   * Returns false if the entry's op has another number now, because its snapshot is from another
   * load of the document.
   */
  boolean hasValidOp(ListEntry entry) {
    return Causality.event(entry.op()) < causality.events().size()
        && causality.fingerprint(entry.op()) == entry.fingerprint();
  }

  long finalFingerprint(ListEntry entry) {
    return hasValidOp(entry) ? causality.finalFingerprint(entry.op()) : entry.fingerprint();
  }
}
