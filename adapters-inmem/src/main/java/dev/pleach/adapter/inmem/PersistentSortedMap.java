package dev.pleach.adapter.inmem;

import dev.pleach.dag.internal.Backports;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map whose keys are byte strings in unsigned order. An update returns a new map that
 * shares all nodes except one path with the old map, so a reader always sees a consistent snapshot
 * and needs no lock.
 *
 * <p>The map is an AVL tree (Adelson-Velsky and Landis, 1962). Its depth never exceeds 1.44 log2 n,
 * whichever keys untrusted peers choose. Path copying follows Driscoll et al., "Making data
 * structures persistent" (1989).
 */
final class PersistentSortedMap<V> {
  private final @Nullable Node<V> root;

  private PersistentSortedMap(@Nullable Node<V> root) {
    this.root = root;
  }

  static <V> PersistentSortedMap<V> empty() {
    return new PersistentSortedMap<>(null);
  }

  Optional<V> get(byte[] key) {
    Node<V> node = root;
    while (node != null) {
      int order = Backports.compareUnsigned(key, node.key);
      if (order == 0) {
        return Optional.of(node.value);
      }
      node = order < 0 ? node.left : node.right;
    }
    return Optional.empty();
  }

  /**
   * Returns a map that also contains the given entry. The key array must not be modified
   * afterwards.
   */
  PersistentSortedMap<V> with(byte[] key, V value) {
    return new PersistentSortedMap<>(put(root, key, value));
  }

  /** Returns a map without the given key. */
  PersistentSortedMap<V> without(byte[] key) {
    return get(key).isEmpty() ? this : new PersistentSortedMap<>(remove(root, key));
  }

  /**
   * Visits the entries from the given key (inclusive) in ascending order, until the visitor returns
   * false.
   */
  void forEachFrom(byte[] from, BiPredicate<? super byte[], ? super V> visitor) {
    walk(root, from, visitor);
  }

  private static <V> boolean walk(
      @Nullable Node<V> node, byte[] from, BiPredicate<? super byte[], ? super V> visitor) {
    if (node == null) {
      return true;
    }
    if (Backports.compareUnsigned(node.key, from) < 0) {
      return walk(node.right, from, visitor);
    }
    return walk(node.left, from, visitor)
        && visitor.test(node.key, node.value)
        && walk(node.right, from, visitor);
  }

  /**
   * Visits the entries below the given key (exclusive) in descending order, until the visitor
   * returns false.
   */
  void forEachBelow(byte[] before, BiPredicate<? super byte[], ? super V> visitor) {
    walkDown(root, before, visitor);
  }

  private static <V> boolean walkDown(
      @Nullable Node<V> node, byte[] before, BiPredicate<? super byte[], ? super V> visitor) {
    if (node == null) {
      return true;
    }
    if (Backports.compareUnsigned(node.key, before) >= 0) {
      return walkDown(node.left, before, visitor);
    }
    return walkDown(node.right, before, visitor)
        && visitor.test(node.key, node.value)
        && walkDown(node.left, before, visitor);
  }

  private static <V> Node<V> put(@Nullable Node<V> node, byte[] key, V value) {
    if (node == null) {
      return new Node<>(key, value, null, null);
    }
    int order = Backports.compareUnsigned(key, node.key);
    if (order == 0) {
      return new Node<>(node.key, value, node.left, node.right);
    }
    return order < 0
        ? balanced(node, put(node.left, key, value), node.right)
        : balanced(node, node.left, put(node.right, key, value));
  }

  private static <V> @Nullable Node<V> remove(@Nullable Node<V> node, byte[] key) {
    if (node == null) {
      return null;
    }
    int order = Backports.compareUnsigned(key, node.key);
    if (order < 0) {
      return balanced(node, remove(node.left, key), node.right);
    }
    if (order > 0) {
      return balanced(node, node.left, remove(node.right, key));
    }
    if (node.left == null || node.right == null) {
      return node.left == null ? node.right : node.left;
    }
    Node<V> next = least(node.right);
    return balanced(next, node.left, remove(node.right, next.key));
  }

  private static <V> Node<V> least(Node<V> node) {
    Node<V> least = node;
    while (least.left != null) {
      least = least.left;
    }
    return least;
  }

  /** Builds a balanced tree from an entry and two subtrees whose heights differ by at most two. */
  private static <V> Node<V> balanced(
      Node<V> entry, @Nullable Node<V> left, @Nullable Node<V> right) {
    int balanceFactor = height(left) - height(right);
    if (balanceFactor > 1 && left != null) {
      return height(left.left) >= height(left.right)
          ? rotatedRight(entry, left, right)
          : rotatedRight(entry, rotatedLeft(left, left.left, left.right), right);
    }
    if (balanceFactor < -1 && right != null) {
      return height(right.right) >= height(right.left)
          ? rotatedLeft(entry, left, right)
          : rotatedLeft(entry, left, rotatedRight(right, right.left, right.right));
    }
    return new Node<>(entry.key, entry.value, left, right);
  }

  private static <V> Node<V> rotatedRight(
      Node<V> entry, @Nullable Node<V> left, @Nullable Node<V> right) {
    if (left == null) {
      throw new IllegalStateException("nothing to rotate");
    }
    Node<V> lower = new Node<>(entry.key, entry.value, left.right, right);
    return new Node<>(left.key, left.value, left.left, lower);
  }

  private static <V> Node<V> rotatedLeft(
      Node<V> entry, @Nullable Node<V> left, @Nullable Node<V> right) {
    if (right == null) {
      throw new IllegalStateException("nothing to rotate");
    }
    Node<V> lower = new Node<>(entry.key, entry.value, left, right.left);
    return new Node<>(right.key, right.value, lower, right.right);
  }

  private static int height(@Nullable Node<?> node) {
    return node == null ? 0 : node.height;
  }

  /** Returns the height of the tree, so that tests can check the balance. */
  int height() {
    return height(root);
  }

  private static final class Node<V> {
    final byte[] key;
    final V value;
    final @Nullable Node<V> left;
    final @Nullable Node<V> right;
    final int height;

    Node(byte[] key, V value, @Nullable Node<V> left, @Nullable Node<V> right) {
      this.key = key;
      this.value = value;
      this.left = left;
      this.right = right;
      this.height =
          1 + Math.max(PersistentSortedMap.height(left), PersistentSortedMap.height(right));
    }
  }
}
