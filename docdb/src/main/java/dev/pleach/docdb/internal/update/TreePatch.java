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
public final class TreePatch {
  private static final String ROOT = "";
  private static final String CHILDREN = "children";

  /** The nodes of a tree, indexed by id. */
  private static final class NodeIndex {
    private final Map<String, Value> fields = new HashMap<>();
    private final Map<String, String> parents = new HashMap<>();
    private final Map<String, List<String>> children = new HashMap<>();

    NodeIndex(Optional<Value> tree) {
      tree.ifPresent(nodes -> read(nodes, ROOT));
    }

    private void read(Value nodes, String parent) {
      if (nodes.equals(Value.NULL)) {
        return;
      }
      for (Value node : FilterParser.list("a tree", nodes)) {
        if (!(node instanceof Value.MapValue map)) {
          throw new InvalidQueryException(
              "a node must be a map of fields, got " + JsonText.abbreviated(node));
        }
        Map<String, Value> nodeFields = new HashMap<>(map.entries());
        Value name = nodeFields.remove(nodeFields.containsKey(Document.ID) ? Document.ID : "id");
        String id = TreeOperators.requireId(Optional.ofNullable(name));
        Optional<Value> childNodes = Optional.ofNullable(nodeFields.remove(CHILDREN));
        if (fields.put(id, Value.of(nodeFields)) != null) {
          throw new InvalidQueryException(
              "two nodes have the id '" + id + "'; give each node a unique id");
        }
        parents.put(id, parent);
        childrenOf(parent).add(id);
        childNodes.ifPresent(more -> read(more, id));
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

    List<String> childrenOf(String parent) {
      return children.computeIfAbsent(parent, _ -> new ArrayList<>());
    }

    boolean isSelfOrDescendantOf(String id, String other) {
      return id.equals(other)
          || parent(id).filter(parentId -> isSelfOrDescendantOf(parentId, other)).isPresent();
    }
  }

  private final ValuePatch values;
  private final UpdateTarget tree;
  private final NodeIndex original;
  private final NodeIndex changed;
  private final NodeIndex mapped;

  /** The current tree, which is updated as the patch is applied. */
  private final NodeIndex current;

  /** The nodes that were added or moved in the copy. */
  private final Set<String> addedOrMoved = new HashSet<>();

  private TreePatch(
      ValuePatch values,
      UpdateTarget tree,
      Optional<Value> original,
      Optional<Value> changed,
      Optional<Value> mapped) {
    this.values = values;
    this.tree = tree;
    this.original = new NodeIndex(original);
    this.changed = new NodeIndex(changed);
    this.mapped = new NodeIndex(mapped);
    this.current = new NodeIndex(tree.current());
  }

  /**
   * Applies a change to a target that is a tree or is missing.
   *
   * @param mapped the current tree as the application would read it, as described in {@link
   *     DocumentPatch}
   */
  public static void apply(
      ValuePatch values,
      UpdateTarget tree,
      Optional<Value> original,
      Optional<Value> changed,
      Optional<Value> mapped) {
    TreePatch patch = new TreePatch(values, tree, original, changed, mapped);
    patch.findAddedOrMoved(ROOT);
    patch.applyToChildren(ROOT);
    patch.removeDeletedChildren(ROOT);
  }

  private void findAddedOrMoved(String parent) {
    List<String> nodes = changed.childrenOf(parent);
    int[] former = ElementPairs.matchIndexes(values(nodes), values(original.childrenOf(parent)));
    for (int i = 0; i < former.length; i++) {
      if (former[i] < 0) {
        addedOrMoved.add(nodes.get(i));
      }
      findAddedOrMoved(nodes.get(i));
    }
  }

  private static List<Value> values(List<String> ids) {
    return ids.stream().<Value>map(Value::of).toList();
  }

  /**
   * Adds, moves and updates the descendants of a node from the top down, so that the new parent of
   * a node is already at its final position.
   */
  private void applyToChildren(String parent) {
    Optional<String> last = Optional.empty();
    for (String id : changed.childrenOf(parent)) {
      if (current.has(id)) {
        if (addedOrMoved.contains(id) && !current.isSelfOrDescendantOf(parent, id)) {
          tree.moveNode(id, recordPosition(id, parent, last));
        }
        Optional<Value> before =
            original.fields(id).or(() -> Optional.of(Document.EMPTY.toValue()));
        values.apply(tree.child(id), before, changed.fields(id), mapped.fields(id));
      } else if (isModified(id)) {
        tree.addNode(
            id,
            (Value.MapValue) changed.fields(id).orElseThrow(),
            recordPosition(id, parent, last));
      }
      if (current.parent(id).equals(Optional.of(parent))) {
        last = Optional.of(id);
      }
      applyToChildren(id);
    }
  }

  private boolean isModified(String id) {
    return addedOrMoved.contains(id)
        || !values.sets().areEqual(original.fields(id), changed.fields(id))
        || changed.childrenOf(id).stream().anyMatch(this::isNeeded);
  }

  private boolean isNeeded(String id) {
    return current.has(id) ? addedOrMoved.contains(id) : isModified(id);
  }

  /**
   * Records that a node follows a given sibling, or is the first child, and returns that position.
   */
  private TreePlace recordPosition(String id, String parent, Optional<String> previousSibling) {
    current.parent(id).ifPresent(former -> current.childrenOf(former).remove(id));
    current.parents.put(id, parent);
    List<String> siblings = current.childrenOf(parent);
    siblings.add(previousSibling.map(other -> siblings.lastIndexOf(other) + 1).orElse(0), id);
    if (previousSibling.isPresent()) {
      return TreePlace.after(previousSibling.get());
    }
    if (siblings.size() > 1) {
      return TreePlace.before(siblings.get(1));
    }
    return parent.equals(ROOT) ? TreePlace.top() : TreePlace.into(parent);
  }

  private void removeDeletedChildren(String parent) {
    for (String id : current.childrenOf(parent)) {
      if (shouldDelete(id)) {
        tree.child(id).unset();
      } else {
        removeDeletedChildren(id);
      }
    }
  }

  private boolean shouldDelete(String id) {
    return original.has(id)
        && !changed.has(id)
        && values.sets().areEqual(original.fields(id), mapped.fields(id))
        && original.parent(id).equals(mapped.parent(id))
        && current.childrenOf(id).stream().allMatch(this::shouldDelete);
  }
}
