package dev.pleach.browser.instead.com.fasterxml.jackson.dataformat.cbor;

import dev.pleach.browser.instead.com.fasterxml.jackson.core.JsonParser.NumberType;
import dev.pleach.browser.instead.com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Parses CBOR from memory, token by token. Lengths must be definite and keys must be strings, as in
 * all canonical data. The caller checks the other rules of the canonical form.
 */
public final class CBORParser {
  private static final int NESTING_MAX = 256;
  private static final int BYTES = 2;
  private static final int TEXT = 3;
  private static final int ARRAY = 4;
  private static final int MAP = 5;
  private static final int TAG = 6;
  private static final int FLOAT16 = 25;
  private static final int FLOAT64 = 27;

  /** The tags that precede a value. */
  public record TagList(int size, int getFirstTag) {
    public boolean isEmpty() {
      return size == 0;
    }
  }

  private static final TagList NO_TAGS = new TagList(0, -1);

  private final byte[] bytes;

  /**
   * The number of remaining items for each nesting level. Keys and values are counted separately.
   */
  private final long[] left = new long[NESTING_MAX + 1];

  private final boolean[] isMap = new boolean[NESTING_MAX + 1];
  private int level;
  private int at;
  private TagList tags = NO_TAGS;
  private String name;

  /** The offset of the current text string or byte string. */
  private int from;

  private boolean isNothing;
  private long number;
  private boolean isNegative;
  private NumberType numberType = NumberType.LONG;

  CBORParser(byte[] bytes) {
    this.bytes = bytes;
  }

  private long bigEndian(int length) throws IOException {
    requireLeft(length);
    long value = 0;
    for (int i = 0; i < length; i++) {
      value = value << 8 | bytes[at++] & 0xff;
    }
    return value;
  }

  private void requireLeft(long length) throws IOException {
    if (length < 0 || length > bytes.length - at) {
      throw new IOException("Unexpected end-of-input");
    }
  }

  /** Returns the argument of a head. Values of 2^63 or more are returned as negative numbers. */
  private long argument(int head) throws IOException {
    int info = head & 0x1f;
    if (info > 27) {
      throw new IOException(info == 31 ? "an indefinite length" : "a reserved head");
    }
    return info < 24 ? info : bigEndian(1 << (info - 24));
  }

  /** Returns the next token, or null after the last value. */
  public JsonToken nextToken() throws IOException {
    tags = NO_TAGS;
    if (level > 0 && left[level] == 0) {
      return isMap[level--] ? JsonToken.END_OBJECT : JsonToken.END_ARRAY;
    }
    if (level == 0 && at == bytes.length) {
      return null;
    }
    boolean isKey = isMap[level] && (left[level] & 1) == 0;
    left[level]--;
    int head = (int) bigEndian(1);
    while (head >> 5 == TAG) {
      long tag = argument(head);
      tags = new TagList(tags.size() + 1, tags.isEmpty() ? (int) tag : tags.getFirstTag());
      if (tag >>> 32 != 0) {
        throw new IOException("tag " + Long.toUnsignedString(tag));
      }
      head = (int) bigEndian(1);
    }
    if (!isKey) {
      return value(head);
    }
    if (head >> 5 != TEXT) {
      throw new IOException("a key that is not a string");
    }
    pass(argument(head));
    name = getText();
    return JsonToken.FIELD_NAME;
  }

  private JsonToken value(int head) throws IOException {
    switch (head >> 5) {
      case BYTES -> {
        pass(argument(head));
        isNothing = false;
        return JsonToken.VALUE_EMBEDDED_OBJECT;
      }
      case TEXT -> {
        pass(argument(head));
        return JsonToken.VALUE_STRING;
      }
      case ARRAY, MAP -> {
        return open(argument(head), head >> 5 == MAP);
      }
      case 7 -> {
        return other(head & 0x1f);
      }
      default -> {
        number = argument(head);
        isNegative = head >> 5 == 1;
        numberType = number < 0 ? NumberType.BIG_INTEGER : NumberType.LONG;
        return JsonToken.VALUE_NUMBER_INT;
      }
    }
  }

  private void pass(long length) throws IOException {
    requireLeft(length);
    from = at;
    at += (int) length;
  }

  private JsonToken open(long count, boolean ofMap) throws IOException {
    requireLeft(count);
    if (level == NESTING_MAX) {
      throw new IOException("nested too deep");
    }
    level++;
    left[level] = ofMap ? 2 * count : count;
    isMap[level] = ofMap;
    return ofMap ? JsonToken.START_OBJECT : JsonToken.START_ARRAY;
  }

  private JsonToken other(int info) throws IOException {
    return switch (info) {
      case 20 -> JsonToken.VALUE_FALSE;
      case 21 -> JsonToken.VALUE_TRUE;
      case 22 -> JsonToken.VALUE_NULL;
      case FLOAT16, 26, FLOAT64 -> {
        number = bigEndian(1 << (info - 24));
        numberType = info == FLOAT64 ? NumberType.DOUBLE : NumberType.FLOAT;
        yield JsonToken.VALUE_NUMBER_FLOAT;
      }
      default -> {
        long _ = argument(info);
        isNothing = true; // undefined, or a simple value
        yield JsonToken.VALUE_EMBEDDED_OBJECT;
      }
    };
  }

  public String currentName() {
    return name;
  }

  public String getText() {
    return new String(bytes, from, at - from, StandardCharsets.UTF_8);
  }

  /** Returns the current byte string, or null if the current value is not a byte string. */
  public byte[] getBinaryValue() {
    return isNothing ? null : Arrays.copyOfRange(bytes, from, at);
  }

  public NumberType getNumberType() {
    return numberType;
  }

  public long getLongValue() {
    return isNegative ? ~number : number;
  }

  public BigInteger getBigIntegerValue() {
    BigInteger unsigned = new BigInteger(Long.toUnsignedString(number));
    return isNegative ? unsigned.not() : unsigned;
  }

  public double getDoubleValue() {
    return Double.longBitsToDouble(number);
  }

  public int getCurrentTag() {
    return tags.getFirstTag();
  }

  public TagList getCurrentTags() {
    return tags;
  }

  public void close() {}
}
