package dev.pleach.crdt.internal.payload;

import dev.pleach.crdt.Op;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import java.util.Arrays;
import java.util.List;

/** Encodes and decodes concatenated DAG-CBOR items, which are a CBOR list without its head. */
final class CborItems {
  private static final int LIST = 0x80;

  private CborItems() {}

  static byte[] encode(List<Value> values) {
    if (values.isEmpty()) {
      return new byte[0];
    }
    byte[] list = DagCbor.encode(Value.of(values));
    return Arrays.copyOfRange(list, head(values.size()).length, list.length);
  }

  /** Decodes exactly {@code count} items. */
  static List<Value> decode(byte[] bytes, int count) {
    if (count > bytes.length) {
      throw new MalformedException(count + " values in " + bytes.length + " bytes");
    }
    if (count == 0) {
      return requireEmpty(bytes);
    }
    byte[] head = head(count);
    byte[] list = Arrays.copyOf(head, head.length + bytes.length);
    System.arraycopy(bytes, 0, list, head.length, bytes.length);
    return DagCbor.decodeValueLenient(list, 0, Op.VALUE_NESTING_MAX + 1)
        .value()
        .map(all -> ((Value.ListValue) all).values())
        .orElseThrow(() -> new MalformedException("the values are not DAG-CBOR"));
  }

  private static List<Value> requireEmpty(byte[] bytes) {
    if (bytes.length > 0) {
      throw new MalformedException("the payload has values that no op uses");
    }
    return List.of();
  }

  /** Returns the shortest encoding of the head of a list with {@code count} items. */
  private static byte[] head(int count) {
    if (count < 24) {
      return new byte[] {(byte) (LIST | count)};
    }
    if (count < 1 << 8) {
      return new byte[] {(byte) (LIST | 24), (byte) count};
    }
    if (count < 1 << 16) {
      return new byte[] {(byte) (LIST | 25), (byte) (count >> 8), (byte) count};
    }
    return new byte[] {
      (byte) (LIST | 26),
      (byte) (count >> 24),
      (byte) (count >> 16),
      (byte) (count >> 8),
      (byte) count
    };
  }

  /**
   * Consumes and returns the bytes of the next item of a column. The item may have any type, but
   * must have a definite length.
   */
  static byte[] take(Column column) {
    Column ahead = column.duplicate();
    long items = 1;
    while (items > 0) {
      items += takeHead(ahead) - 1;
    }
    return column.take(column.remaining() - ahead.remaining());
  }

  /** Consumes one head and its inline content, and returns the number of nested items. */
  private static long takeHead(Column column) {
    int head = column.next();
    long argument = argument(column, head & 0x1f);
    return switch (head >> 5) {
      case 2, 3 -> {
        column.slice(argument);
        yield 0;
      }
      case 4 -> bounded(argument, column);
      case 5 -> 2 * bounded(argument, column);
      case 6 -> 1;
      default -> 0;
    };
  }

  private static long bounded(long count, Column column) {
    if (count > column.remaining()) {
      throw new MalformedException("a list is longer than the bytes left");
    }
    return count;
  }

  private static long argument(Column column, int info) {
    if (info < 24) {
      return info;
    }
    if (info > 27) {
      throw new MalformedException("an indefinite or unknown CBOR length");
    }
    long value = 0;
    for (int i = 0; i < 1 << (info - 24); i++) {
      value = (value << 8) | column.next();
    }
    // Only integers and floats use the top bit. As a length, such a value is too large in any case.
    return value < 0 ? Long.MAX_VALUE : value;
  }
}
