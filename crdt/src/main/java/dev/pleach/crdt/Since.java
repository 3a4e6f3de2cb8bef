package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.TreeItem;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;

/** A document as it is now, seen from a step: blocks that one author has written in a row. */
final class Since {
  /** The ops of this edit that put something back, and the fingerprints of what they copy. */
  final Map<OpWriter.Name, Long> copied = new HashMap<>();

  private final Reversible.Copies copies;
  private final DocumentState state;
  private final Node root;
  private final Events<?> events;
  private final int first;
  private final int last;

  /** Of texts and strings; found when the first is asked for. */
  private final Map<Node, Path> paths = new IdentityHashMap<>();

  Since(DocumentState state, int first, int last, Reversible.Copies copies) {
    this.copies = copies;
    this.state = state;
    this.root = state.snapshot().root();
    this.events = state.causality().events();
    this.first = first;
    this.last = last;
  }

  /** True for an op that the step stands on. */
  boolean isBefore(long op) {
    return Causality.event(op) != first && events.isAncestor(Causality.event(op), first);
  }

  /** True for those, and for the ops of the step. */
  boolean isKnown(long op) {
    return Causality.event(op) == last || events.isAncestor(Causality.event(op), last);
  }

  /** True for an op of somebody else that the step did not know. */
  boolean isOfOthers(long op) {
    return !isKnown(op) && !events.author(Causality.event(op)).equals(events.author(last));
  }

  /** By fingerprints, what something is a copy of, or else itself. */
  long original(long copy) {
    return copies.original(copy);
  }

  void copy(OpWriter.Name op, long of) {
    copied.put(op, original(of));
  }

  /** The letters of a text or string that is shown now. */
  Optional<Letters> letters(Node text) {
    if (paths.isEmpty()) {
      find(Path.ROOT, root);
    }
    // An edit of several blocks has advanced the state, so something else may be there.
    return Optional.ofNullable(paths.get(text))
        .flatMap(path -> Letters.at(state, path))
        .filter(letters -> letters.value().equals(text.value()));
  }

  private void find(Path path, Node node) {
    if (node instanceof Node.OfText || node instanceof Node.OfRegister) {
      if (node.value() instanceof Value.Text) {
        paths.put(node, path);
      }
    } else if (path.steps().size() < Path.STEPS_MAX) {
      findWithin(path, node);
    }
  }

  private void findWithin(Path path, Node node) {
    if (node instanceof Node.OfMap map) {
      map.slots().forEach((key, slot) -> find(path.key(key), slot.shown()));
    } else if (node instanceof Node.OfList list) {
      for (int i = 0; i < list.slots().size(); i++) {
        find(path.index(i), list.slots().get(i).shown());
      }
    } else if (node instanceof Node.OfTree tree) {
      TreeItem.forEach(tree.top(), (item, parent) -> find(path.key(item.id), item.fields));
    }
  }
}
