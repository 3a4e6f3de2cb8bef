package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Hex;
import dev.pleach.port.CorruptDataException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Reads the bytes of a {@link RowWriter}. Each method throws {@link CorruptDataException} if the
 * bytes end too early. Not thread-safe.
 */
final class RowReader {
  private final byte[] bytes;
  private final int end;
  private int position;

  RowReader(byte[] bytes) {
    this(bytes, bytes.length);
  }

  private RowReader(byte[] bytes, int end) {
    this.bytes = bytes;
    this.end = end;
  }

  /**
   * Returns a reader for a value that ends with a checksum.
   *
   * @throws CorruptDataException if the checksum is wrong
   */
  static RowReader checked(String table, byte[] key, byte[] value) {
    int end = value.length - RowWriter.CHECKSUM_BYTES;
    if (end < 0 || ByteBuffer.wrap(value).getInt(end) != RowWriter.checksum(key, value, end)) {
      throw new CorruptDataException(
          "row " + Hex.format(key) + " of the store's table '" + table + "' has a wrong checksum");
    }
    return new RowReader(value, end);
  }

  boolean hasMore() {
    return position < end;
  }

  byte[] bytes(long count) {
    require(count);
    int from = position;
    position += (int) count;
    return Arrays.copyOfRange(bytes, from, position);
  }

  byte[] sized() {
    return bytes(varint());
  }

  long varint() {
    long number = 0;
    for (int shift = 0; ; shift += 7) {
      long next = fixed(1);
      number |= (next & 0x7f) << shift;
      if (next < 0x80) {
        return number;
      }
    }
  }

  long fixed(int count) {
    require(count);
    long number = 0;
    for (int i = 0; i < count; i++) {
      number = number << 8 | (bytes[position++] & 0xff);
    }
    return number;
  }

  private void require(long count) {
    if (count < 0 || count > end - position) {
      throw new CorruptDataException("a row of the store is truncated");
    }
  }
}
