package dev.pleach.crdt.internal.graph;

import dev.pleach.crdt.Events;
import dev.pleach.crdt.internal.codec.StateCodec;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * Finds the deleted content that {@link DocumentDeletes} would bring back, although no concurrent
 * writer had seen the content.
 *
 * <p>A write to an absent document starts an <em>incarnation</em>. Every other event belongs to the
 * incarnations that its author saw, and unites them. An incarnation is <em>live</em> if one of its
 * writes is neither passive nor in the past of a delete. The events of the other incarnations are
 * hidden like skipped events, so releases with the former rules can still interpret all indexes.
 *
 * <p>A document without a delete costs nothing.
 */
final class Incarnations {
  /** A union-find forest over the processed events. */
  private IntList parents = new IntList();

  private IntList deletes = new IntList();
  private IntList passives = new IntList();

  /** The heads among the events that take effect, have ops and are not passive. */
  private final Set<Integer> heads = new HashSet<>(0);

  /** The roots of the live incarnations at the last evaluation. */
  private Set<Integer> live = Set.of();

  /** True if more has changed since the last evaluation than the growth of a live incarnation. */
  private boolean isOutdated;

  Incarnations copy() {
    Incarnations copy = new Incarnations();
    copy.parents = parents.copy();
    copy.deletes = deletes.copy();
    copy.passives = passives.copy();
    copy.heads.addAll(heads);
    copy.live = live;
    return copy;
  }

  /** Processes the new events. Returns the events to hide, or empty if they have not changed. */
  Optional<BitSet> advance(Causality causality, boolean haveDeletesChanged) {
    isOutdated = haveDeletesChanged;
    while (parents.size() < causality.events().size()) {
      add(causality, parents.size());
    }
    if (!isOutdated) {
      return Optional.empty();
    }
    live =
        heads.stream()
            .filter(head -> !causality.deletes().isEmptyAfter(head))
            .map(this::find)
            .collect(Collectors.toSet());
    return Optional.of(needsHiding(causality) ? deadEvents(causality) : new BitSet(0));
  }

  private static boolean isIgnored(Events<?> events, int event) {
    return !events.counts(event) || events.opCount(event) == 0;
  }

  private void add(Causality causality, int event) {
    Events<?> events = causality.events();
    parents.add(event);
    if (isIgnored(events, event)) {
      return;
    }
    SkipTracker.SkipSet skipped = causality.skips().at(event);
    IntPredicate wasInvisible =
        other ->
            isIgnored(events, other)
                || (causality.rules().isPassive(other)
                    && skipped != null
                    && skipped.contains(events, other));
    for (int seen : DocumentDeletes.newestParents(events, wasInvisible, event)) {
      if (!causality.deletes().isEmptyAfter(seen)) {
        unite(seen, event);
      }
    }
    if (causality.deletes().anyOverriddenAt(event)
        && !causality.rules().hasCurrentParent(events, event)) {
      uniteWithRevived(causality, event);
    }
    boolean isDelete = causality.deletes().isEmptyAfter(event);
    isOutdated |= isDelete || !live.contains(find(event));
    if (isDelete) {
      deletes.add(event);
    } else if (causality.rules().isPassive(event)) {
      passives.add(event);
      return;
    }
    heads.removeIf(head -> events.isAncestor(head, event));
    heads.add(event);
  }

  /**
   * The former rules have shown deleted content to the author, who may have corrected the result by
   * hand.
   */
  private void uniteWithRevived(Causality causality, int event) {
    Events<?> events = causality.events();
    if (events.parentCount(event) > 1 || isIgnored(events, events.parent(event, 0))) {
      deletes.forEach(
          delete -> {
            if (events.isAncestor(delete, event)
                && causality.deletes().isOverriddenAt(events, delete, event)) {
              unite(delete, event);
            }
          });
    }
  }

  private void unite(int earlier, int event) {
    int one = find(earlier);
    int other = find(event);
    isOutdated |= one != other && other != event;
    parents.set(Math.max(one, other), Math.min(one, other));
  }

  private int find(int event) {
    int at = event;
    while (parents.get(at) != at) {
      parents.set(at, parents.get(parents.get(at)));
      at = parents.get(at);
    }
    return at;
  }

  boolean anyLaterDelete(Events<?> events, int delete, IntPredicate test) {
    return deletes.anyMatch(
        later ->
            events.isAncestor(delete, later) && find(later) == find(delete) && test.test(later));
  }

  private boolean isDead(int event) {
    return !live.contains(find(event));
  }

  /**
   * Returns false in the usual case, in which the deletes themselves remove exactly the dead
   * content.
   */
  private boolean needsHiding(Causality causality) {
    Events<?> events = causality.events();
    if (causality.deletes().anyOverridden()
        && deletes.anyMatch(
            delete ->
                isDead(delete)
                    ? causality.deletes().isOverridden(events, delete)
                    : isEffectiveAndCurrent(causality, delete))) {
      return true;
    }
    if (!passives.anyMatch(this::isDead)) {
      return false;
    }
    Map<Integer, List<Integer>> byIncarnation = new HashMap<>();
    deletes.forEach(
        delete -> byIncarnation.computeIfAbsent(find(delete), _ -> new ArrayList<>()).add(delete));
    return passives.anyMatch(
        passive ->
            isDead(passive)
                && byIncarnation.getOrDefault(find(passive), List.of()).stream()
                    .noneMatch(delete -> events.isAncestor(passive, delete)));
  }

  /**
   * A delete is hidden only before another hidden write, which keeps the skip declaration short.
   * The last deletes must stay in the versions of later authors, because {@link DocumentDeletes}
   * would otherwise apply them to the live incarnations.
   */
  private BitSet deadEvents(Causality causality) {
    Events<?> events = causality.events();
    BitSet hidden = new BitSet();
    // These deletes are not needed, and may remove a part of a live incarnation.
    deletes.forEach(delete -> hidden.set(delete, isEffectiveAndCurrent(causality, delete)));
    for (int event = 0; event < events.size(); event++) {
      if (!isIgnored(events, event) && !causality.deletes().isEmptyAfter(event) && isDead(event)) {
        hidden.set(event);
        for (int i = 0; i < events.parentCount(event) && !causality.rules().isPassive(event); i++) {
          if (isDead(events.parent(event, i))) {
            hidden.set(events.parent(event, i));
          }
        }
      }
    }
    return hidden;
  }

  private static boolean isEffectiveAndCurrent(Causality causality, int delete) {
    return causality.rules().isCurrent(delete)
        && !causality.deletes().isOverridden(causality.events(), delete);
  }

  Incarnations transfer(StateCodec codec) {
    parents.transfer(codec);
    deletes.transfer(codec);
    passives.transfer(codec);
    codec.each(heads, () -> 0, codec::transfer);
    live = new HashSet<>(live);
    codec.each(live, () -> 0, codec::transfer);
    return this;
  }
}
