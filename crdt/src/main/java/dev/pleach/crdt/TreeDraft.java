package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.TreeItem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** An editor's working copy of a tree. */
final class TreeDraft extends Draft {
  private static final byte[] NO_KEY = {};
  private static final Node NO_FIELDS = Node.empty(ContainerType.MAP);

  /** A tree node with its ordered children. */
  final class Branch {
    final String id;
    final List<Branch> children = new ArrayList<>();

    /** The parent node. The root is its own parent. */
    Branch parent;

    byte[] key;

    /** True if the node was deleted and is retained only because it has live descendants. */
    boolean isRetained;

    private final Node fieldsSnapshot;

    private Branch(String id, @Nullable Branch parent, byte[] key, Node fieldsSnapshot) {
      this.fieldsSnapshot = fieldsSnapshot;
      this.id = id;
      this.parent = parent == null ? this : parent;
      this.key = key;
    }

    boolean isInOrBelow(Branch other) {
      Branch at = this;
      while (at != top && at != other) {
        at = at.parent;
      }
      return at == other;
    }

    /** Returns the number of levels from this node down to its deepest descendant. */
    int height() {
      int height = 0;
      for (List<Branch> level = List.of(this); !level.isEmpty(); height++) {
        level = level.stream().flatMap(branch -> branch.children.stream()).toList();
      }
      return height;
    }

    /** Returns the number of nodes on the path from the top level to this node. */
    int level() {
      int level = 0;
      for (Branch at = this; at != top; at = at.parent) {
        level++;
      }
      return level;
    }
  }

  /**
   * The location of the field map of a tree node. A node can contain no other type of container.
   */
  static final class Fields extends Location {
    private Fields(ContainerRef tree, String id, Node fieldsSnapshot, LongFunction<OpRef> opRefs) {
      super(type -> ref(tree, id, type), List.of(fieldsSnapshot), opRefs);
    }

    private static ContainerRef ref(ContainerRef tree, String id, ContainerType type) {
      if (type != ContainerType.MAP) {
        throw new IllegalArgumentException("a node is a map of fields, not a " + type);
      }
      return tree.child(id, type);
    }
  }

  final Branch top = new Branch("", null, NO_KEY, NO_FIELDS);
  private final LongFunction<OpRef> opRefs;

  /** The field drafts of the nodes, which are created when the edit touches a node. */
  private final Map<String, Fields> fields = new HashMap<>();

  private final Map<String, Branch> branches = new HashMap<>();

  /**
   * The snapshot that has not been loaded into {@link #branches} yet. Empty once a node has been
   * placed.
   */
  private Optional<Node.OfTree> base;

  TreeDraft(ContainerRef ref, Node.OfTree tree, LongFunction<OpRef> opRefs) {
    super(ContainerType.TREE, ref);
    this.opRefs = opRefs;
    base = Optional.of(tree);
  }

  /** Returns the fields of a node, or an empty optional if the node does not exist. */
  Optional<Location> fields(String id) {
    Optional<Node> fieldsSnapshot =
        base.isPresent()
            ? base.get().find(id).map(item -> item.fields)
            : Optional.ofNullable(branches.get(id)).map(branch -> branch.fieldsSnapshot);
    return fieldsSnapshot.map(
        node -> fields.computeIfAbsent(id, name -> new Fields(ref, name, node, opRefs)));
  }

  Optional<Branch> find(String id) {
    loadStructure();
    return Optional.ofNullable(branches.get(id));
  }

  /**
   * Loads the positions of all nodes. An edit that only changes fields does not need the positions.
   */
  private void loadStructure() {
    List<TreeItem> items = base.map(Node.OfTree::top).orElse(List.of());
    base = Optional.empty();
    TreeItem.forEach(
        items,
        (item, parentItem) -> {
          Branch parent = parentItem == null ? top : branches.getOrDefault(parentItem.id, top);
          Branch branch = new Branch(item.id, parent, item.key, item.fields);
          branch.isRetained = item.isRetained;
          parent.children.add(branch);
          branches.put(item.id, branch);
        });
  }

  /** Creates a node without fields. The caller must place the node. */
  Branch add(String id) {
    loadStructure();
    Branch branch = new Branch(id, top, NO_KEY, NO_FIELDS);
    branches.put(id, branch);
    return branch;
  }

  void remove(Branch branch) {
    branch.parent.children.remove(branch);
    branches.remove(branch.id);
    fields.remove(branch.id);
  }

  void clear() {
    base = Optional.empty();
    top.children.clear();
    branches.clear();
    fields.clear();
  }
}
