package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.internal.Backports;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * The set of an author's blocks that take effect. A member who revokes a write permission lists the
 * newest blocks that it has received from the author. Those blocks and all earlier blocks take
 * effect.
 *
 * <p>Immutable and thread-safe.
 */
public final class Seen {
  /** All blocks of the author take effect. */
  public static final Seen ALL = new Seen(true, List.of());

  /** No block of the author takes effect. */
  public static final Seen NONE = new Seen(false, List.of());

  /** The number of digest bytes that identify a block. */
  static final int PREFIX_BYTES = 16;

  private final boolean isAll;

  /** Each array is a sorted concatenation of digest prefixes. */
  private final List<byte[]> prefixes;

  private Seen(boolean isAll, List<byte[]> prefixes) {
    this.isAll = isAll;
    this.prefixes = prefixes;
  }

  static Seen of(List<byte[]> prefixes) {
    return new Seen(false, List.copyOf(prefixes));
  }

  /** Returns true if all blocks of the author take effect. */
  public boolean isAll() {
    return isAll;
  }

  /**
   * Returns true if this block is listed, or if all blocks take effect. The block and all earlier
   * blocks in its author's chain then take effect.
   */
  public boolean names(Cid block) {
    if (isAll || prefixes.isEmpty()) {
      return isAll;
    }
    byte[] prefix = digestPrefix(block);
    return prefixes.stream().anyMatch(row -> containsPrefix(row, prefix));
  }

  static byte[] digestPrefix(Cid block) {
    return Arrays.copyOf(block.digest().bytes(), PREFIX_BYTES);
  }

  static boolean containsPrefix(byte[] row, byte[] prefix) {
    int from = 0;
    int to = row.length / PREFIX_BYTES;
    while (from < to) {
      int middle = (from + to) >>> 1;
      int offset = middle * PREFIX_BYTES;
      int order =
          Backports.compareUnsigned(row, offset, offset + PREFIX_BYTES, prefix, 0, PREFIX_BYTES);
      if (order == 0) {
        return true;
      }
      from = order < 0 ? middle + 1 : from;
      to = order < 0 ? to : middle;
    }
    return false;
  }

  @Override
  public String toString() {
    int bytes = prefixes.stream().mapToInt(row -> row.length).sum();
    return isAll ? "Seen(all)" : "Seen(" + bytes / PREFIX_BYTES + " blocks)";
  }

  /**
   * Returns the first 8 bytes of a scope id as a number, which is the lookup key of a collection.
   */
  static long scopeKey(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getLong();
  }

  /** Returns a value that differs for different sets. */
  public Value toValue() {
    return isAll ? Value.NULL : Value.of(prefixes.stream().map(Value::of).toList());
  }
}
