package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Cid;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the reverts and the replacements of values in a document's newest blocks, so that a
 * series of undos reads each block once. Not thread-safe.
 */
final class EditIndex {
  /**
   * A location: the fingerprint of the nearest list element, or 0 for the root, and the keys from
   * there.
   */
  record Address(long element, List<String> keys) {
    Address child(String key) {
      List<String> all = new ArrayList<>(keys);
      all.add(key);
      return new Address(element, all);
    }
  }

  /** An undo, redo or revert, with its own events and the reverted events in ascending order. */
  record Revert(RevertMarker marker, List<Integer> events, List<Integer> target) {}

  /** The reverts by their first events. */
  private final TreeMap<Integer, Revert> reverts = new TreeMap<>();

  private final Map<Integer, Revert> revertsByEvent = new HashMap<>();
  private final Map<Address, TreeSet<Long>> replacements = new HashMap<>();
  private final Map<Address, TreeSet<Long>> elementSets = new HashMap<>();
  private final Map<Long, List<Long>> copiesByOriginal = new HashMap<>();
  private final Map<Long, Long> originalsByCopy = new HashMap<>();

  /** For each event that writes the values of an earlier event again, that earlier event. */
  final Map<Integer, Integer> rewrites = new HashMap<>();

  private final BitSet indexed = new BitSet();

  /** Indexes all events from a number on. The last event must have its final ops. */
  void extend(DocumentState state, int from) {
    Events<?> events = state.causality().events();
    for (int event = indexed.nextClearBit(from);
        event < state.eventCount();
        event = indexed.nextClearBit(event)) {
      if (events.counts(event) && events.op(event) instanceof Payload payload) {
        readNotes(events, event, payload.ops());
        StepOps ops = new StepOps();
        ops.add(state, event, payload.ops());
        if (isRevert(event) && ops.has(ContainerType.MAP, OpKind.MAKE)) {
          ops.replacedAt = ops.last; // the copy of a deleted document
        }
        add(new Address(0, List.of()), ops);
      }
      indexed.set(event);
    }
  }

  private void readNotes(Events<?> events, int event, List<Op> ops) {
    RevertMarker marker = RevertMarker.in(ops).orElse(null);
    if (marker == null) {
      ops.forEach(
          op ->
              RevertMarker.rewrittenBy(op)
                  .ifPresent(
                      version ->
                          events.find(version).ifPresent(found -> rewrites.put(event, found))));
      return;
    }
    Revert revert =
        events.parentCount(event) == 1 ? revertsByEvent.get(events.parent(event, 0)) : null;
    if (revert == null || !revert.marker.equals(marker)) {
      revert =
          new Revert(marker, new ArrayList<>(1), eventsOf(events, marker.first(), marker.last()));
      if (revert.target.isEmpty()) {
        return;
      }
      reverts.put(event, revert);
    }
    revert.events.add(event);
    revertsByEvent.put(event, revert);
    for (Op op : ops) {
      CopiedElements.read(
          op,
          events,
          revert.events,
          originalsByCopy,
          (original, copy) ->
              copiesByOriginal.computeIfAbsent(original, _ -> new ArrayList<>(1)).add(copy));
    }
  }

  /**
   * Returns the events from one block to another, or an empty list if one of the blocks is missing.
   */
  static List<Integer> eventsOf(Events<?> events, Cid first, Cid last) {
    int from = events.find(first).orElse(-1);
    int to = from < 0 ? -2 : events.find(last).orElse(-2);
    return IntStream.rangeClosed(from, to)
        .filter(
            event ->
                (event == from || events.isAncestor(from, event))
                    && (event == to || events.isAncestor(event, to)))
        .boxed()
        .toList();
  }

  private void add(Address address, StepOps ops) {
    if (ops.replacedAt >= 0) {
      replacements.computeIfAbsent(address, _ -> new TreeSet<>()).add(ops.replacedAt);
    }
    if (ops.has(ContainerType.LIST, OpKind.SET_AT)) {
      elementSets.computeIfAbsent(address, _ -> new TreeSet<>()).add(ops.last);
    }
    ops.keys.forEach((key, child) -> add(address.child(key), child));
    ops.treeNodes.forEach((id, child) -> add(address.child(id), child));
    ops.elements.forEach((element, child) -> add(new Address(element, List.of()), child));
  }

  boolean isRevert(int event) {
    return revertsByEvent.containsKey(event);
  }

  /** Returns the reverts from an event on, oldest first. */
  List<Revert> reverts(int from) {
    return new ArrayList<>(reverts.tailMap(from).values());
  }

  /** Returns the ops from an event on that set, clear or remove the value at an address. */
  Set<Long> replacements(Address address, int from) {
    return tail(replacements.get(address), from);
  }

  /**
   * Returns one op of each block from an event on that sets an element of a list by its position.
   */
  Set<Long> elementSets(Address list, int from) {
    return tail(elementSets.get(list), from);
  }

  private static Set<Long> tail(@Nullable TreeSet<Long> ops, int from) {
    return ops == null ? Set.of() : ops.tailSet(Causality.op(from, 0));
  }

  /** Returns the ops that have inserted the list element with a fingerprint again. */
  List<Long> copiesOf(long element) {
    return copiesByOriginal.getOrDefault(element, List.of());
  }

  /** Returns the fingerprint of the list element that an op has inserted again, or 0. */
  long originalOf(long copy) {
    return originalsByCopy.getOrDefault(copy, 0L);
  }

  /** Returns the events that an event has reverted, if any. */
  List<Integer> targetOf(int event) {
    Revert revert = revertsByEvent.get(event);
    return revert == null ? List.of() : revert.target;
  }
}
