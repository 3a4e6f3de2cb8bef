package dev.pleach.crdt.internal.graph;

import dev.pleach.crdt.internal.codec.StateCodec;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An immutable version vector, which stores the number of events of each chain that a version
 * contains. Counts that were never set are 0. The vector is a persistent tree with a fan-out of 16.
 * Replacing one count copies one path. Joining two vectors visits only the parts that differ, and
 * reuses the subtrees that one of the vectors already has.
 */
public final class VersionVector {
  public static final VersionVector EMPTY = new VersionVector(0, null);

  private static final int BITS = 4;
  private static final int FAN_OUT = 1 << BITS;

  /** The number of levels above the leaves. */
  private final int height;

  /**
   * An {@code int[]} leaf, an {@code Object[]} of child nodes, or null if all counts are 0. A leaf
   * omits its trailing zeros, because most documents have few chains.
   */
  private final @Nullable Object root;

  private VersionVector(int height, @Nullable Object root) {
    this.height = height;
    this.root = root;
  }

  public int get(int chain) {
    if (chain >>> BITS * height >= FAN_OUT) {
      return 0;
    }
    Object node = root;
    for (int level = height; level > 0 && node != null; level--) {
      node = ((Object[]) node)[(chain >>> BITS * level) & (FAN_OUT - 1)];
    }
    return count(node, chain & (FAN_OUT - 1));
  }

  /** Returns a vector whose count for the chain is at least the given count. */
  public VersionVector atLeast(int chain, int count) {
    return get(chain) >= count ? this : with(chain, count);
  }

  private VersionVector with(int chain, int count) {
    int needed = height;
    while (chain >>> BITS * needed >= FAN_OUT) {
      needed++;
    }
    return new VersionVector(needed, put(raised(needed), needed, chain, count));
  }

  private @Nullable Object raised(int needed) {
    Object node = root;
    for (int level = height; level < needed && node != null; level++) {
      Object[] above = new Object[FAN_OUT];
      above[0] = node;
      node = above;
    }
    return node;
  }

  private static Object put(@Nullable Object node, int level, int chain, int count) {
    int index = (chain >>> BITS * level) & (FAN_OUT - 1);
    if (level == 0) {
      int[] leaf =
          node == null
              ? new int[index + 1]
              : Arrays.copyOf((int[]) node, Math.max(((int[]) node).length, index + 1));
      leaf[index] = count;
      return leaf;
    }
    Object[] inner = node == null ? new Object[FAN_OUT] : ((Object[]) node).clone();
    inner[index] = put(inner[index], level - 1, chain, count);
    return inner;
  }

  /** Adds to {@code chains} the chains for which the two vectors have different counts. */
  public void differences(VersionVector other, IntList chains) {
    int needed = Math.max(height, other.height);
    differences(raised(needed), other.raised(needed), needed, 0, chains);
  }

  @SuppressWarnings("ReferenceEquality") // Vectors share their unchanged nodes.
  private static void differences(
      @Nullable Object left, @Nullable Object right, int level, int above, IntList chains) {
    for (int i = 0; left != right && i < FAN_OUT; i++) {
      if (level > 0) {
        differences(below(left, i), below(right, i), level - 1, above << BITS | i, chains);
      } else if (count(left, i) != count(right, i)) {
        chains.add(above << BITS | i);
      }
    }
  }

  private static @Nullable Object below(@Nullable Object inner, int index) {
    return inner == null ? null : ((Object[]) inner)[index];
  }

  private static int count(@Nullable Object leaf, int index) {
    return leaf instanceof int[] counts && index < counts.length ? counts[index] : 0;
  }

  /** Returns the vector that has the greater count for each chain. */
  @SuppressWarnings("ReferenceEquality") // Vectors share their unchanged nodes.
  public VersionVector join(VersionVector other) {
    if (this == other || other.root == null) {
      return this;
    }
    if (root == null) {
      return other;
    }
    int needed = Math.max(height, other.height);
    Object joined = join(raised(needed), other.raised(needed), needed);
    if (joined == root) {
      return this;
    }
    return joined == other.root ? other : new VersionVector(needed, joined);
  }

  @SuppressWarnings("ReferenceEquality") // Vectors share their unchanged nodes.
  private static @Nullable Object join(@Nullable Object left, @Nullable Object right, int level) {
    if (left == right || right == null) {
      return left;
    }
    if (left == null) {
      return right;
    }
    return level == 0
        ? joinLeaves((int[]) left, (int[]) right)
        : joinInner((Object[]) left, (Object[]) right, level);
  }

  private static int[] joinLeaves(int[] left, int[] right) {
    int common = Math.min(left.length, right.length);
    int leftLacks = left.length - right.length;
    int rightLacks = right.length - left.length;
    for (int i = 0; i < common; i++) {
      leftLacks |= left[i] - right[i];
      rightLacks |= right[i] - left[i];
    }
    if (leftLacks >= 0 || rightLacks >= 0) {
      return leftLacks >= 0 ? left : right;
    }
    int[] joined = (left.length > common ? left : right).clone();
    for (int i = 0; i < common; i++) {
      joined[i] = Math.max(left[i], right[i]);
    }
    return joined;
  }

  @SuppressWarnings("ReferenceEquality") // Vectors share their unchanged nodes.
  private static Object[] joinInner(Object[] left, Object[] right, int level) {
    Object[] joined = new Object[FAN_OUT];
    boolean isLeft = true;
    boolean isRight = true;
    for (int i = 0; i < FAN_OUT; i++) {
      joined[i] = join(left[i], right[i], level - 1);
      isLeft &= joined[i] == left[i];
      isRight &= joined[i] == right[i];
    }
    if (isLeft) {
      return left;
    }
    return isRight ? right : joined;
  }

  /** Transfers the counts that differ in another vector. */
  VersionVector transfer(StateCodec codec, VersionVector previous) {
    IntList chains = new IntList();
    if (!codec.isReading()) {
      differences(previous, chains);
    }
    VersionVector vector = previous;
    for (int chain : codec.transfer(chains.toArray(), 1)) {
      vector =
          vector.with(
              chain, previous.get(chain) + codec.transfer(get(chain) - previous.get(chain)));
    }
    return codec.isReading() ? vector : this;
  }
}
