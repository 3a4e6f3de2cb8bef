package dev.pleach.crdt;

import java.util.Optional;

/**
 * The target position of a tree node, relative to another node.
 *
 * @param side the position relative to the other node
 * @param node the id of the other node, or an empty optional for the top level of the tree
 */
public record TreePlace(Side side, Optional<String> node) {
  /** A position relative to a node. */
  public enum Side {
    /** The last child of the node, or the last top-level node if no node is given. */
    INTO,
    /** The sibling directly before the node. */
    BEFORE,
    /** The sibling directly after the node. */
    AFTER
  }

  /** Validates that a node is given unless the side is {@link Side#INTO}. */
  public TreePlace {
    if (side != Side.INTO && node.isEmpty()) {
      throw new IllegalArgumentException(side + " requires a node");
    }
  }

  /** Returns the position after all top-level nodes. */
  public static TreePlace top() {
    return new TreePlace(Side.INTO, Optional.empty());
  }

  /** Returns the position after all children of a node. */
  public static TreePlace into(String node) {
    return new TreePlace(Side.INTO, Optional.of(node));
  }

  /** Returns the position directly before a node. */
  public static TreePlace before(String node) {
    return new TreePlace(Side.BEFORE, Optional.of(node));
  }

  /** Returns the position directly after a node. */
  public static TreePlace after(String node) {
    return new TreePlace(Side.AFTER, Optional.of(node));
  }
}
