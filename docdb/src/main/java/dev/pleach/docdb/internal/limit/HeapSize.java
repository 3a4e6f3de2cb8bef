package dev.pleach.docdb.internal.limit;

import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.Map;

/** Estimates the heap of values, in bytes, for a JVM with compressed references. */
public final class HeapSize {
  /** An integer with its slots in a growing list and in the final copy of the list. */
  public static final int INTEGER = 92;

  /** A string value without its characters. */
  public static final int STRING = 60;

  /** An entry of a tree or a hash table. */
  public static final int ENTRY = 48;

  /** An object with a few fields. */
  public static final int OBJECT = 24;

  /** A slot of a growing list. */
  public static final int SLOT = 8;

  private HeapSize() {}

  /** Returns the size of a map without its names and values. */
  public static long ofMap(int fields) {
    return 112 + 12L * fields;
  }

  /** Returns the size of an exact number. */
  public static long of(BigDecimal number) {
    int bits = number.unscaledValue().bitLength();
    return bits < Long.SIZE ? 40 : 104 + bits / Byte.SIZE;
  }

  /** Returns the size of a value without its elements or fields. */
  public static long shallow(Value value) {
    return switch (value.kind()) {
      case NULL -> 0;
      case BOOL, FLOAT -> 24;
      case INT ->
          ((Value.Int) value).big().bitLength() <= 4 ? 16 : 80; // The JDK caches small numbers.
      case TEXT -> STRING + 2L * ((Value.Text) value).value().length();
      case BYTES -> 40L + ((Value.ByteString) value).length();
      case LINK -> 112;
      case LIST -> 56 + 4L * ((Value.ListValue) value).values().size();
      case MAP -> ofMap(((Value.MapValue) value).entries().size());
    };
  }

  /**
   * Returns the size of a value as if no part were shared, but at most a limit. The limit also
   * bounds the time.
   */
  public static long atMost(Value value, long limit) {
    long size = shallow(value);
    if (value instanceof Value.ListValue list) {
      for (int i = 0; size < limit && i < list.values().size(); i++) {
        size += atMost(list.values().get(i), limit - size);
      }
    } else if (value instanceof Value.MapValue map) {
      var fields = map.entries().entrySet().iterator();
      while (size < limit && fields.hasNext()) {
        Map.Entry<String, Value> field = fields.next();
        size += 2L * field.getKey().length() + atMost(field.getValue(), limit - size);
      }
    }
    return Math.min(size, limit);
  }
}
