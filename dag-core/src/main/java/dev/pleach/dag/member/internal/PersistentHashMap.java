package dev.pleach.dag.member.internal;

import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A persistent hash map, implemented as a hash trie with up to 32 branches per node (Bagwell, Ideal
 * Hash Trees). The map is immutable. A put returns a new map that shares almost all nodes with the
 * old map, so a log can store its state after every entry.
 */
final class PersistentHashMap<K, V> {
  private static final int BITS = 5;

  private static final PersistentHashMap<?, ?> EMPTY =
      new PersistentHashMap<>(new Branch<>(0, new Node<?, ?>[0]));

  private final Branch<K, V> root;

  private PersistentHashMap(Branch<K, V> root) {
    this.root = root;
  }

  @SuppressWarnings("unchecked")
  static <K, V> PersistentHashMap<K, V> empty() {
    return (PersistentHashMap<K, V>) EMPTY;
  }

  @Nullable V get(K key) {
    return get(root, 0, key);
  }

  private static <K, V> @Nullable V get(@Nullable Node<K, V> start, int startShift, K key) {
    int hash = key.hashCode();
    Node<K, V> node = start;
    for (int shift = startShift; node instanceof Branch<K, V> branch; shift += BITS) {
      node = branch.child(hash >>> shift);
    }
    Leaf<K, V> leaf = (Leaf<K, V>) node;
    while (leaf != null && !leaf.key.equals(key)) {
      leaf = leaf.next;
    }
    return leaf == null ? null : leaf.value;
  }

  boolean containsKey(K key) {
    return get(key) != null;
  }

  PersistentHashMap<K, V> put(K key, V value) {
    return new PersistentHashMap<>(root.put(0, new Leaf<>(key.hashCode(), key, value, null)));
  }

  /** Returns a map without a key. */
  PersistentHashMap<K, V> remove(K key) {
    if (!containsKey(key)) {
      return this;
    }
    return root.remove(0, key) instanceof Branch<K, V> rest
        ? new PersistentHashMap<>(rest)
        : empty();
  }

  /**
   * Passes the entries to the action whose value is not the same instance in another map, in
   * unspecified order. Skips the nodes that both maps share.
   */
  void forEachChange(PersistentHashMap<K, V> other, BiConsumer<? super K, ? super V> action) {
    forEachChange(root, other.root, 0, action);
  }

  @SuppressWarnings("ReferenceEquality") // shared nodes and values are unchanged
  private static <K, V> void forEachChange(
      Node<K, V> node,
      @Nullable Node<K, V> other,
      int shift,
      BiConsumer<? super K, ? super V> action) {
    if (node == other) {
      return;
    }
    if (node instanceof Branch<K, V> branch) {
      for (int rest = branch.bits, i = 0; rest != 0; rest &= rest - 1, i++) {
        Node<K, V> otherChild =
            other instanceof Branch<K, V> otherBranch
                ? otherBranch.child(Integer.numberOfTrailingZeros(rest))
                : other;
        forEachChange(branch.childAt(i), otherChild, shift + BITS, action);
      }
      return;
    }
    for (Leaf<K, V> leaf = (Leaf<K, V>) node; leaf != null; leaf = leaf.next) {
      if (get(other, shift, leaf.key) != leaf.value) {
        action.accept(leaf.key, leaf.value);
      }
    }
  }

  /** Passes all values to the action, in unspecified order. */
  void forEach(Consumer<? super V> action) {
    root.forEach(action);
  }

  private sealed interface Node<K, V> {
    Node<K, V> put(int shift, Leaf<K, V> leaf);

    /** Removes a key that is present. Returns null if no key remains. */
    @Nullable Node<K, V> remove(int shift, K key);

    void forEach(Consumer<? super V> action);
  }

  /** A key and its value. Entries with the same hash form a linked list. */
  private record Leaf<K, V>(int hash, K key, V value, @Nullable Leaf<K, V> next)
      implements Node<K, V> {
    @Override
    public Node<K, V> put(int shift, Leaf<K, V> leaf) {
      if (leaf.hash != hash) {
        return new Branch<K, V>(0, new Node<?, ?>[0]).put(shift, this).put(shift, leaf);
      }
      Leaf<K, V> chain = new Leaf<>(hash, leaf.key, leaf.value, null);
      for (Leaf<K, V> old = this; old != null; old = old.next) {
        if (!old.key.equals(leaf.key)) {
          chain = new Leaf<>(hash, old.key, old.value, chain);
        }
      }
      return chain;
    }

    @Override
    public @Nullable Leaf<K, V> remove(int shift, K removed) {
      return key.equals(removed) || next == null
          ? next
          : new Leaf<>(hash, key, value, next.remove(shift, removed));
    }

    @Override
    public void forEach(Consumer<? super V> action) {
      for (Leaf<K, V> leaf = this; leaf != null; leaf = leaf.next) {
        action.accept(leaf.value);
      }
    }
  }

  /** An inner node, which has one child for each bit that is set. */
  private static final class Branch<K, V> implements Node<K, V> {
    private final int bits;
    private final Node<?, ?>[] children;

    Branch(int bits, Node<?, ?>[] children) {
      this.bits = bits;
      this.children = children;
    }

    @Nullable Node<K, V> child(int hash) {
      int bit = 1 << hash;
      return (bits & bit) == 0 ? null : childAt(index(bit));
    }

    private int index(int bit) {
      return Integer.bitCount(bits & (bit - 1));
    }

    @SuppressWarnings("unchecked")
    private Node<K, V> childAt(int index) {
      return (Node<K, V>) children[index];
    }

    @Override
    public Branch<K, V> put(int shift, Leaf<K, V> leaf) {
      int bit = 1 << (leaf.hash >>> shift);
      int index = index(bit);
      Node<?, ?>[] copy;
      if ((bits & bit) != 0) {
        copy = children.clone();
        copy[index] = childAt(index).put(shift + BITS, leaf);
      } else {
        copy = Arrays.copyOf(children, children.length + 1);
        System.arraycopy(children, index, copy, index + 1, children.length - index);
        copy[index] = leaf;
      }
      return new Branch<>(bits | bit, copy);
    }

    @Override
    public @Nullable Node<K, V> remove(int shift, K key) {
      int bit = 1 << (key.hashCode() >>> shift);
      int index = index(bit);
      Node<K, V> child = childAt(index).remove(shift + BITS, key);
      if (child != null) {
        Node<?, ?>[] copy = children.clone();
        copy[index] = child;
        return new Branch<>(bits, copy);
      }
      Node<?, ?>[] rest = Arrays.copyOf(children, children.length - 1);
      System.arraycopy(children, index + 1, rest, index, rest.length - index);
      return rest.length == 0 ? null : new Branch<>(bits & ~bit, rest);
    }

    @Override
    public void forEach(Consumer<? super V> action) {
      for (int i = 0; i < children.length; i++) {
        childAt(i).forEach(action);
      }
    }
  }
}
