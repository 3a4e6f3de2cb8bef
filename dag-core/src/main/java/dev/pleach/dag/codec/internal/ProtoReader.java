package dev.pleach.dag.codec.internal;

import dev.pleach.dag.codec.MalformedException;
import java.util.Arrays;

/**
 * Reads the fields of one protobuf message. A caller that switches on {@link #tag} skips unknown
 * fields and fields with an unexpected wire type, as protobuf requires. Groups, which are obsolete,
 * are rejected.
 *
 * <p>Not thread-safe.
 */
public final class ProtoReader {
  private final byte[] bytes;
  private final long tagMask;
  private int position;
  private int tag;
  private long number;
  private int valueStart;

  /**
   * Creates a reader for an array. The array is not copied and must not be modified while it is
   * read.
   */
  public ProtoReader(byte[] bytes) {
    this(bytes, -1L);
  }

  private ProtoReader(byte[] bytes, long tagMask) {
    this.bytes = bytes;
    this.tagMask = tagMask;
  }

  /** Creates a reader that ignores the bits of a tag beyond 32, instead of rejecting the tag. */
  public static ProtoReader truncatingTags(byte[] bytes) {
    return new ProtoReader(bytes, 0xffff_ffffL);
  }

  /**
   * Advances to the next field. Returns false at the end of the message.
   *
   * @throws MalformedException if the bytes are not a protobuf message
   */
  public boolean next() {
    if (position == bytes.length) {
      return false;
    }
    long rawTag = varint() & tagMask;
    if (rawTag >>> 3 == 0 || rawTag >>> 32 != 0) {
      throw new MalformedException("protobuf field " + (rawTag >>> 3));
    }
    tag = (int) rawTag;
    valueStart = position;
    switch (tag & 7) {
      case 0 -> number = varint();
      case 1 -> skip(Long.BYTES);
      case 2 -> {
        long length = varint();
        valueStart = position;
        skip(length);
      }
      case 3, 4 -> throw new MalformedException("protobuf group");
      case 5 -> skip(Integer.BYTES);
      default -> throw new MalformedException("protobuf wire type " + (tag & 7));
    }
    return true;
  }

  /** Returns the tag of the current field, in the form that {@link ProtoWriter} creates. */
  public int tag() {
    return tag;
  }

  /** Returns the length of the value of the current length-delimited field. */
  public int length() {
    return position - valueStart;
  }

  /** Returns a copy of the value of the current length-delimited field. */
  public byte[] bytes() {
    return Arrays.copyOfRange(bytes, valueStart, position);
  }

  /** Returns the value of the current varint field. */
  public long number() {
    return number;
  }

  private void skip(long length) {
    if (length < 0 || length > bytes.length - position) {
      throw new MalformedException("protobuf field is truncated");
    }
    position += (int) length;
  }

  private long varint() {
    long value = 0;
    for (int shift = 0; shift < 64 && position < bytes.length; shift += 7) {
      byte next = bytes[position++];
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new MalformedException("protobuf varint is truncated, or has more than 10 bytes");
  }
}
