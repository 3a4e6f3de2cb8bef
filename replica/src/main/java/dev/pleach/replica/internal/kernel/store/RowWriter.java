package dev.pleach.replica.internal.kernel.store;

import dev.pleach.port.IndexRow;
import java.util.Arrays;
import java.util.zip.CRC32;

/** Builds the key or the value of an index row for {@link RowReader}. Not thread-safe. */
final class RowWriter {
  static final int CHECKSUM_BYTES = 4;

  private byte[] bytes;
  private int length;

  RowWriter(int expectedBytes) {
    bytes = new byte[expectedBytes];
  }

  /** Appends bytes without their length. */
  RowWriter bytes(byte[] more) {
    reserve(more.length);
    System.arraycopy(more, 0, bytes, length, more.length);
    length += more.length;
    return this;
  }

  /** Appends the length as a varint, and then the bytes. */
  RowWriter sized(byte[] more) {
    return varint(more.length).bytes(more);
  }

  /** Appends an unsigned LEB128 number. */
  RowWriter varint(long number) {
    long rest = number;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      fixed(rest | 0x80, 1);
    }
    return fixed(rest, 1);
  }

  /** Appends an unsigned number that sorts by value: its length in bytes, and then those bytes. */
  RowWriter sortable(long number) {
    int count = (Long.SIZE - Long.numberOfLeadingZeros(number) + 7) / 8;
    return fixed(count, 1).fixed(number, count);
  }

  /** Appends the lowest {@code count} bytes of a number, big-endian. */
  RowWriter fixed(long number, int count) {
    reserve(count);
    for (int shift = 8 * (count - 1); shift >= 0; shift -= 8) {
      bytes[length++] = (byte) (number >>> shift);
    }
    return this;
  }

  private void reserve(int count) {
    if (length + count > bytes.length) {
      bytes = Arrays.copyOf(bytes, 2 * (length + count));
    }
  }

  byte[] toBytes() {
    return Arrays.copyOf(bytes, length);
  }

  /** Returns a row whose value is these bytes, followed by the CRC-32 of the key and the bytes. */
  IndexRow toCheckedRow(String table, byte[] key) {
    return IndexRow.put(table, key, fixed(checksum(key, bytes, length), CHECKSUM_BYTES).toBytes());
  }

  static int checksum(byte[] key, byte[] value, int valueLength) {
    CRC32 crc = new CRC32();
    crc.update(key, 0, key.length);
    crc.update(value, 0, valueLength);
    return (int) crc.getValue();
  }
}
