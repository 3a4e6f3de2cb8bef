package dev.pleach.dag.codec;

import dev.pleach.dag.Value;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Encodes one complete value without the CBOR library, producing the same bytes as {@link
 * CborWriter#value}. A value is complete and sorted by construction, so nothing needs to be
 * checked. Setting up the library's generator takes longer than encoding a key or a small document,
 * and a commit encodes dozens of those.
 */
final class ValueWriter {
  static final int UNSIGNED = 0;
  static final int NEGATIVE = 1;
  static final int BYTES = 2;
  static final int TEXT = 3;
  static final int LIST = 4;
  static final int MAP = 5;
  static final int TAG = 6;
  static final int LINK_TAG = 42;
  static final int FALSE = 0xf4;
  static final int TRUE = 0xf5;
  static final int NULL = 0xf6;
  static final int FLOAT_64 = 0xfb;

  private static final int HEAD_BYTES_MAX = 9;

  private byte[] out;
  private int length;

  private ValueWriter(int capacity) {
    out = new byte[capacity];
  }

  /**
   * Returns the canonical bytes.
   *
   * @throws IllegalArgumentException if the value is nested deeper than {@link DagCbor#NESTING_MAX}
   */
  static byte[] write(Value value) {
    boolean isContainer = value instanceof Value.MapValue || value instanceof Value.ListValue;
    ValueWriter writer = new ValueWriter(isContainer ? 320 : 32);
    writer.value(value, DagCbor.NESTING_MAX);
    return Arrays.copyOf(writer.out, writer.length);
  }

  private void value(Value value, int nestingMax) {
    if (value instanceof Value.Text text) {
      text(text.value());
    } else if (value instanceof Value.Int number) {
      BigInteger big = number.big();
      boolean isNegative = big.signum() < 0;
      head(isNegative ? NEGATIVE : UNSIGNED, isNegative ? ~big.longValue() : big.longValue());
    } else if (value instanceof Value.MapValue map) {
      startContainer(MAP, map.entries().size(), nestingMax);
      for (Map.Entry<String, Value> entry : map.entries().entrySet()) {
        text(entry.getKey());
        value(entry.getValue(), nestingMax - 1);
      }
    } else if (value instanceof Value.ListValue list) {
      List<Value> items = list.values();
      startContainer(LIST, items.size(), nestingMax);
      for (Value item : items) {
        value(item, nestingMax - 1);
      }
    } else {
      otherScalar(value);
    }
  }

  private void otherScalar(Value value) {
    if (value instanceof Value.Bool bool) {
      put(bool.value() ? TRUE : FALSE, 0, 0);
    } else if (value instanceof Value.Float64 number) {
      put(FLOAT_64, Double.doubleToLongBits(number.value()), Long.BYTES);
    } else if (value instanceof Value.ByteString bytes) {
      head(BYTES, bytes.length());
      put(bytes.bytes());
    } else if (value instanceof Value.Link link) {
      byte[] cid = link.cid().bytes();
      head(TAG, LINK_TAG);
      head(BYTES, cid.length + 1);
      put(0, 0, 0);
      put(cid);
    } else {
      put(NULL, 0, 0);
    }
  }

  private void startContainer(int type, int size, int nestingMax) {
    if (nestingMax <= 0) {
      throw new IllegalArgumentException("nested deeper than " + DagCbor.NESTING_MAX);
    }
    head(type, size);
  }

  private void text(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    head(TEXT, utf8.length);
    put(utf8);
  }

  /** Writes the shortest item header for an unsigned number (RFC 8949, 4.2.1). */
  private void head(int type, long number) {
    if (number >>> 32 != 0) {
      put(type << 5 | 27, number, Long.BYTES);
    } else if (number >= 1 << 16) {
      put(type << 5 | 26, number, Integer.BYTES);
    } else if (number >= 1 << 8) {
      put(type << 5 | 25, number, Short.BYTES);
    } else if (number >= 24) {
      put(type << 5 | 24, number, 1);
    } else {
      put(type << 5 | (int) number, 0, 0);
    }
  }

  private void put(int first, long number, int bytes) {
    ensureCapacity(HEAD_BYTES_MAX);
    out[length++] = (byte) first;
    for (int i = bytes - 1; i >= 0; i--) {
      out[length++] = (byte) (number >>> (Byte.SIZE * i));
    }
  }

  private void put(byte[] bytes) {
    ensureCapacity(bytes.length);
    System.arraycopy(bytes, 0, out, length, bytes.length);
    length += bytes.length;
  }

  private void ensureCapacity(int additionalBytes) {
    if (additionalBytes > out.length - length) {
      out = Arrays.copyOf(out, Math.max(2 * out.length, length + additionalBytes));
    }
  }
}
