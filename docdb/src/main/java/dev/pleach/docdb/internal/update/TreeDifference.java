package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.filter.FilterParser;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Applies the changes that a caller made in a copy of a tree to the current state of the tree.
 *
 * <p>Nodes are matched by id, and are added, moved, changed and deleted. A node that others have
 * changed since the copy was read is not deleted. A node that others have deleted is restored if
 * the node was changed in the copy.
 *
 * <p>Must be used only on the engine thread.
 */
public final class TreeDifference {
  private static final String TOP = "";
  private static final String CHILDREN = "children";

  /** The nodes of a tree, indexed by id. */
  private static final class Nodes {
    private final Map<String, Value> fields = new HashMap<>();
    private final Map<String, String> parents = new HashMap<>();
    private final Map<String, List<String>> children = new HashMap<>();

    Nodes(Optional<Value> tree) {
      tree.ifPresent(nodes -> read(nodes, TOP));
    }

    private void read(Value nodes, String parent) {
      if (nodes.equals(Value.NULL)) {
        return;
      }
      for (Value node : FilterParser.list("a tree", nodes)) {
        if (!(node instanceof Value.MapValue map)) {
          throw new InvalidQueryException(
              "a node must be a map of fields, got " + JsonText.shown(node));
        }
        Map<String, Value> own = new HashMap<>(map.entries());
        Value name = own.remove(own.containsKey(Document.ID) ? Document.ID : "id");
        String id = TreeOperators.requireId(Optional.ofNullable(name));
        Optional<Value> below = Optional.ofNullable(own.remove(CHILDREN));
        if (fields.put(id, Value.of(own)) != null) {
          throw new InvalidQueryException(
              "two nodes have the id '" + id + "'; give each node a unique id");
        }
        parents.put(id, parent);
        in(parent).add(id);
        below.ifPresent(more -> read(more, id));
      }
    }

    boolean has(String id) {
      return parents.containsKey(id);
    }

    Optional<Value> fields(String id) {
      return Optional.ofNullable(fields.get(id));
    }

    Optional<String> parent(String id) {
      return Optional.ofNullable(parents.get(id));
    }

    List<String> in(String parent) {
      return children.computeIfAbsent(parent, any -> new ArrayList<>());
    }

    boolean isInOrBelow(String id, String other) {
      return id.equals(other) || parent(id).filter(above -> isInOrBelow(above, other)).isPresent();
    }
  }

  private final UpdateTarget tree;
  private final Nodes seen;
  private final Nodes changed;
  private final Nodes known;

  /** The current tree, which is updated as the patch is applied. */
  private final Nodes current;

  /** The nodes that were added or moved in the copy. */
  private final Set<String> placed = new HashSet<>();

  private TreeDifference(
      UpdateTarget tree, Optional<Value> seen, Optional<Value> changed, Optional<Value> known) {
    this.tree = tree;
    this.seen = new Nodes(seen);
    this.changed = new Nodes(changed);
    this.known = new Nodes(known);
    this.current = new Nodes(tree.current());
  }

  /**
   * Applies a change to a target that is a tree or is missing.
   *
   * @param known the current tree as the application would read it, as described in {@link
   *     Difference}
   */
  public static void write(
      UpdateTarget tree, Optional<Value> seen, Optional<Value> changed, Optional<Value> known) {
    TreeDifference difference = new TreeDifference(tree, seen, changed, known);
    difference.findPlaced(TOP);
    difference.writeIn(TOP);
    difference.removeIn(TOP);
  }

  private void findPlaced(String parent) {
    List<String> nodes = changed.in(parent);
    int[] former = ListDifference.equalIn(values(nodes), values(seen.in(parent)));
    for (int i = 0; i < former.length; i++) {
      if (former[i] < 0) {
        placed.add(nodes.get(i));
      }
      findPlaced(nodes.get(i));
    }
  }

  private static List<Value> values(List<String> ids) {
    return ids.stream().<Value>map(Value::of).toList();
  }

  /**
   * Adds, moves and updates the descendants of a node from the top down, so that the new parent of
   * a node is already at its final position.
   */
  private void writeIn(String parent) {
    Optional<String> last = Optional.empty();
    for (String id : changed.in(parent)) {
      if (current.has(id)) {
        if (placed.contains(id) && !current.isInOrBelow(parent, id)) {
          tree.moveNode(id, put(id, parent, last));
        }
        Optional<Value> before = seen.fields(id).or(() -> Optional.of(Document.EMPTY.toValue()));
        Difference.write(tree.child(id), before, changed.fields(id), known.fields(id));
      } else if (isTouched(id)) {
        tree.addNode(id, (Value.MapValue) changed.fields(id).orElseThrow(), put(id, parent, last));
      }
      if (current.parent(id).equals(Optional.of(parent))) {
        last = Optional.of(id);
      }
      writeIn(id);
    }
  }

  private boolean isTouched(String id) {
    return placed.contains(id)
        || !seen.fields(id).equals(changed.fields(id))
        || changed.in(id).stream().anyMatch(this::isNeeded);
  }

  private boolean isNeeded(String id) {
    return current.has(id) ? placed.contains(id) : isTouched(id);
  }

  /**
   * Records that a node follows a given sibling, or is the first child, and returns that position.
   */
  private TreePlace put(String id, String parent, Optional<String> behind) {
    current.parent(id).ifPresent(former -> current.in(former).remove(id));
    current.parents.put(id, parent);
    List<String> siblings = current.in(parent);
    siblings.add(behind.map(other -> siblings.lastIndexOf(other) + 1).orElse(0), id);
    if (behind.isPresent()) {
      return TreePlace.after(behind.get());
    }
    if (siblings.size() > 1) {
      return TreePlace.before(siblings.get(1));
    }
    return parent.equals(TOP) ? TreePlace.top() : TreePlace.into(parent);
  }

  private void removeIn(String parent) {
    for (String id : current.in(parent)) {
      if (isGone(id)) {
        tree.child(id).unset();
      } else {
        removeIn(id);
      }
    }
  }

  private boolean isGone(String id) {
    return seen.has(id)
        && !changed.has(id)
        && seen.fields(id).equals(known.fields(id))
        && seen.parent(id).equals(known.parent(id))
        && current.in(id).stream().allMatch(this::isGone);
  }
}
