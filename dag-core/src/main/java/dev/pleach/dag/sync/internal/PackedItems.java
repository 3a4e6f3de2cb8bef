package dev.pleach.dag.sync.internal;

import dev.pleach.dag.Digest;
import dev.pleach.dag.internal.Backports;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A list of fixed-length items concatenated into one byte string. Every list of ids is sent in this
 * form. Immutable.
 */
public final class PackedItems {
  /** The length of a "name", which is the 8-byte prefix of an id: author8, doc8 or scopeTag8. */
  public static final int NAME_BYTES = 8;

  /**
   * The length of an item in the {@code behind} field of SCOPE_DIFF: the first 4 bytes of doc8 and
   * the first 3 bytes of state8.
   */
  public static final int BEHIND_BYTES = 7;

  /** The length of an entry in the block list of a forked author: seq as uint32, id8. */
  public static final int ENTRY_BYTES = 12;

  /** The length of a doc item: doc8, state8. */
  public static final int DOC_BYTES = 16;

  /** The length of a tip item: author8, seq as uint32, id8. */
  public static final int TIP_BYTES = 20;

  /** The length of a digest. */
  public static final int DIGEST_BYTES = 32;

  private final int width;
  private final byte[] bytes;

  private PackedItems(int width, byte[] bytes) {
    if (bytes.length % width != 0) {
      throw new IllegalArgumentException(
          bytes.length + " bytes are not a multiple of the item length " + width);
    }
    this.width = width;
    this.bytes = bytes;
  }

  /**
   * Wraps a copy of the bytes.
   *
   * @throws IllegalArgumentException if the length is not a multiple of the width
   */
  public static PackedItems of(int width, byte[] bytes) {
    return new PackedItems(width, bytes.clone());
  }

  /**
   * Wraps the bytes without copying them.
   *
   * @param bytes the items, which must not be modified afterwards
   * @throws IllegalArgumentException if the length is not a multiple of the width
   */
  public static PackedItems own(int width, byte[] bytes) {
    return new PackedItems(width, bytes);
  }

  /** Returns an empty list with the given item length. */
  public static PackedItems none(int width) {
    return new PackedItems(width, new byte[0]);
  }

  /** Packs 8-byte id prefixes. */
  public static PackedItems ofNames(List<Long> names) {
    ByteBuffer out = ByteBuffer.allocate(names.size() * NAME_BYTES);
    names.forEach(out::putLong);
    return new PackedItems(NAME_BYTES, out.array());
  }

  /** Packs digests. */
  public static PackedItems ofDigests(List<Digest> digests) {
    ByteBuffer out = ByteBuffer.allocate(digests.size() * DIGEST_BYTES);
    digests.forEach(digest -> out.put(digest.bytes()));
    return new PackedItems(DIGEST_BYTES, out.array());
  }

  /** Packs tip items. */
  public static PackedItems ofTips(List<TipItem> tips) {
    ByteBuffer out = ByteBuffer.allocate(tips.size() * TIP_BYTES);
    tips.forEach(tip -> tip.write(out));
    return new PackedItems(TIP_BYTES, out.array());
  }

  /** Returns the number of items. */
  public int size() {
    return bytes.length / width;
  }

  /** Returns true if there is no item. */
  public boolean isEmpty() {
    return bytes.length == 0;
  }

  /** Returns the length of one item. */
  public int width() {
    return width;
  }

  /** Returns a copy of all bytes. */
  public byte[] bytes() {
    return bytes.clone();
  }

  /** Returns all bytes without copying them. The caller must not modify the array. */
  public byte[] raw() {
    return bytes;
  }

  /** Returns 8 bytes of an item as a big-endian number. */
  public long int64(int item, int offset) {
    return ByteBuffer.wrap(bytes).getLong(offsetOf(item) + offset);
  }

  /** Returns 4 bytes of an item as an unsigned big-endian number. */
  public long uint32(int item, int offset) {
    return ByteBuffer.wrap(bytes).getInt(offsetOf(item) + offset) & 0xffff_ffffL;
  }

  /** Returns up to 8 bytes of an item as a big-endian number. */
  public long bits(int item, int offset, int length) {
    long value = 0;
    for (int i = 0; i < length; i++) {
      value = value << 8 | bytes[offsetOf(item) + offset + i] & 0xff;
    }
    return value;
  }

  /** Returns the 8-byte id prefix at the start of an item. */
  public long name(int item) {
    return int64(item, 0);
  }

  /** Returns the 8-byte id prefixes of all items. */
  public List<Long> names() {
    List<Long> names = new ArrayList<>(size());
    for (int i = 0; i < size(); i++) {
      names.add(name(i));
    }
    return names;
  }

  /** Returns a tip item. */
  public TipItem tip(int item) {
    return new TipItem(int64(item, 0), uint32(item, 8), int64(item, 12));
  }

  /** Returns a digest. */
  public Digest digest(int item) {
    return Digest.of(Arrays.copyOfRange(bytes, offsetOf(item), offsetOf(item) + DIGEST_BYTES));
  }

  /**
   * Returns the items in a range.
   *
   * @param from the index of the first item, inclusive
   * @param to the end index, exclusive
   */
  public PackedItems part(int from, int to) {
    return new PackedItems(width, Arrays.copyOfRange(bytes, offsetOf(from), offsetOf(to)));
  }

  /** Returns true if each item is greater than the previous item, compared as unsigned bytes. */
  public boolean isAscending() {
    for (int i = 1; i < size(); i++) {
      int start = offsetOf(i);
      if (Backports.compareUnsigned(bytes, start - width, start, bytes, start, start + width)
          >= 0) {
        return false;
      }
    }
    return true;
  }

  private int offsetOf(int item) {
    return item * width;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PackedItems that
        && width == that.width
        && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return 31 * width + Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return size() + " items of " + width + " bytes";
  }
}
