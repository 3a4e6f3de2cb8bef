package dev.pleach.crdt;

import java.util.Optional;

/** The target position of a tree node, relative to another node. Immutable. */
public sealed interface TreePlace permits TreePlaceImpl {
  /** A position relative to a node. */
  enum Side {
    /** The last child of the node, or the last top-level node if no node is given. */
    INTO,
    /** The sibling directly before the node. */
    BEFORE,
    /** The sibling directly after the node. */
    AFTER
  }

  /** Returns the position relative to the other node. */
  Side side();

  /** Returns the id of the other node, or an empty optional for the top level of the tree. */
  Optional<String> node();

  /** Returns the position after all top-level nodes. */
  static TreePlace top() {
    return new TreePlaceImpl(Side.INTO, Optional.empty());
  }

  /** Returns the position after all children of a node. */
  static TreePlace into(String node) {
    return new TreePlaceImpl(Side.INTO, Optional.of(node));
  }

  /** Returns the position directly before a node. */
  static TreePlace before(String node) {
    return new TreePlaceImpl(Side.BEFORE, Optional.of(node));
  }

  /** Returns the position directly after a node. */
  static TreePlace after(String node) {
    return new TreePlaceImpl(Side.AFTER, Optional.of(node));
  }
}
