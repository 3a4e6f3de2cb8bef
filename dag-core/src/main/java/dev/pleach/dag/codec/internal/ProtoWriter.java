package dev.pleach.dag.codec.internal;

import dev.pleach.dag.internal.Backports;
import java.io.ByteArrayOutputStream;

/**
 * Writes the fields of one protobuf message in the order of the calls. A tag is the field number
 * times eight, plus the wire type.
 *
 * <p>Not thread-safe.
 *
 * @see <a href="https://protobuf.dev/programming-guides/encoding/">Encoding</a>
 */
public final class ProtoWriter {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  /** Returns the tag of a length-delimited field, such as bytes or a nested message. */
  public static int bytesTag(int field) {
    return field << 3 | 2;
  }

  /** Returns the tag of a varint field, such as an integer or a bool. */
  public static int numberTag(int field) {
    return field << 3;
  }

  /** Returns how many bytes {@link #bytes} writes for a value of this length. */
  public static int size(int tag, int length) {
    return varintSize(tag) + varintSize(length) + length;
  }

  private static int varintSize(int value) {
    return Math.max(1, (38 - Integer.numberOfLeadingZeros(value)) / 7);
  }

  /** Writes a length-delimited field: bytes, a string or a nested message. */
  public ProtoWriter bytes(int tag, byte[] value) {
    varint(tag & 0xffff_ffffL);
    varint(value.length);
    Backports.writeBytes(out, value);
    return this;
  }

  /** Writes a varint field: an integer or a bool. */
  public ProtoWriter number(int tag, long value) {
    varint(tag & 0xffff_ffffL);
    varint(value);
    return this;
  }

  private void varint(long value) {
    long remaining = value;
    while ((remaining & ~0x7fL) != 0) {
      out.write((int) (remaining & 0x7f | 0x80));
      remaining >>>= 7;
    }
    out.write((int) remaining);
  }

  /** Returns the bytes written so far. */
  public byte[] toBytes() {
    return out.toByteArray();
  }
}
