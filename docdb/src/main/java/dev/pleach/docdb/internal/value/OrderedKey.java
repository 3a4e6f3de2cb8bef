package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Backports;
import dev.pleach.dag.Value;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes values as bytes that sort in the same order as the values, for use in index keys.
 *
 * <p>A <em>part</em> encodes one value: one byte for the type bracket, then the content, then 00.
 * In the content, 00 is escaped as 01 01 and 01 is escaped as 01 02, so parts can be concatenated.
 * The part of a map, a list or a value that is too long is <em>truncated</em>: the part ends in 01
 * FF and is the last part of its key. Values with equal truncated parts may differ, so a caller
 * that needs their order must compare the values themselves. All other values sort in the order of
 * their parts.
 *
 * <p>A number is encoded as the greatest 64-bit float that does not exceed the number, with the
 * sign bit inverted (all bits, if the float is negative), followed by the remainder above that
 * float (2 bytes). Trailing zero bytes are omitted. A decimal that this encoding cannot represent
 * exactly uses all of these bytes, and its part is truncated.
 */
public final class OrderedKey {
  /** The maximum length of content that is not truncated. */
  private static final int CONTENT_BYTES_MAX = 200;

  private static final int NUMBER_BYTES = Long.BYTES + Short.BYTES;
  private static final BigDecimal REMAINDER_MAX = BigDecimal.valueOf(0x7fff);

  private static final int BRACKET = 0x10;
  private static final byte END = 0;
  private static final byte ESCAPE = 1;
  private static final byte TRUNCATED = (byte) 0xff;

  /** The maximum length of a part. Escaping can double each byte of the content. */
  private static final int PART_BYTES_MAX = 2 * CONTENT_BYTES_MAX + 3;

  private static final int KEY_BYTES_MAX = 900;

  /** The range that contains all values. */
  public static final KeyRange ANY = new KeyRange(new byte[] {BRACKET}, new byte[] {BRACKET + 0xf});

  private OrderedKey() {}

  /** Encodes a value as one key part. */
  public static byte[] of(Value value) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(24);
    out.write(bracket(value));
    byte[] content = content(value);
    boolean isTruncated = content.length > CONTENT_BYTES_MAX || !isExact(value, content);
    int length = Math.min(content.length, CONTENT_BYTES_MAX);
    for (int i = 0; i < length; i++) {
      if (content[i] == END || content[i] == ESCAPE) {
        out.write(ESCAPE);
      }
      out.write(content[i] == END ? 1 : content[i] == ESCAPE ? 2 : content[i]);
    }
    if (isTruncated) {
      out.write(ESCAPE);
      out.write(TRUNCATED);
    } else {
      out.write(END);
    }
    return out.toByteArray();
  }

  /**
   * Returns the prefix that all parts in the type bracket of a value share, and that no other part
   * has.
   */
  static byte[] bracketOf(Value value) {
    return new byte[] {(byte) bracket(value)};
  }

  private static int bracket(Value value) {
    return BRACKET + DocumentOrder.bracket(value);
  }

  /** Returns false if other values of the same type bracket can have the same content. */
  private static boolean isExact(Value value, byte[] content) {
    return switch (value.kind()) {
      case LIST -> false;
      case MAP ->
          switch (TypedValue.type(value)) {
            case PLAIN, OPAQUE -> false;
            case DECIMAL -> content.length < NUMBER_BYTES;
            default -> true;
          };
      default -> true;
    };
  }

  private static byte[] content(Value value) {
    return switch (value.kind()) {
      case NULL, LIST -> new byte[0];
      case BOOL -> new byte[] {(byte) (((Value.Bool) value).value() ? 3 : 2)};
      case INT, FLOAT -> number(value);
      case TEXT -> text(((Value.Text) value).value());
      case BYTES -> ((Value.ByteString) value).bytes();
      case LINK -> ((Value.Link) value).cid().bytes();
      case MAP ->
          switch (TypedValue.type(value)) {
            case PLAIN, OPAQUE -> new byte[0];
            case DECIMAL -> number(value);
            default -> content(TypedValue.content(value));
          };
    };
  }

  /**
   * Encodes a string as UTF-8. A long string is shortened, but stays at least one byte over the
   * limit so that the part is marked as truncated.
   */
  private static byte[] text(String text) {
    boolean isLong = text.length() > CONTENT_BYTES_MAX + 1;
    String head = isLong ? text.substring(0, CONTENT_BYTES_MAX + 1) : text;
    // A split surrogate pair at the end becomes '?', which lies after the bytes that are used.
    return head.getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Encodes a number. The result has the full length if the number is a decimal that the encoding
   * cannot represent exactly.
   */
  private static byte[] number(Value value) {
    double floor;
    BigDecimal remainder = BigDecimal.ZERO;
    if (value instanceof Value.Float64 number) {
      floor = number.value() + 0.0; // -0.0 must equal 0.0
    } else {
      BigDecimal exact = TypedValue.number(value).orElseThrow();
      floor = floor(exact);
      remainder = exact.subtract(new BigDecimal(floor));
    }
    long bits = Double.doubleToLongBits(floor);
    long ordered = bits < 0 ? ~bits : bits ^ Long.MIN_VALUE;
    byte[] all =
        ByteBuffer.allocate(NUMBER_BYTES)
            .putLong(ordered)
            .putShort(remainder.min(REMAINDER_MAX).shortValue())
            .array();
    boolean isInexact =
        remainder.remainder(BigDecimal.ONE).signum() != 0 || remainder.compareTo(REMAINDER_MAX) > 0;
    int length = all.length;
    while (!isInexact && length > 0 && all[length - 1] == 0) {
      length--;
    }
    return Arrays.copyOf(all, length);
  }

  /** Returns the greatest double that does not exceed a number. */
  private static double floor(BigDecimal exact) {
    double near = exact.doubleValue();
    if (Double.isInfinite(near)) {
      return near > 0 ? Double.MAX_VALUE : near;
    }
    return new BigDecimal(near).compareTo(exact) > 0 ? Math.nextDown(near) : near;
  }

  /**
   * Returns true if a complete part may follow a key prefix of the given length. Otherwise the
   * caller must {@link #truncate} the next part, however short the part is, because the keys would
   * not sort correctly if only some parts were truncated.
   */
  public static boolean canAppendPart(int bytes) {
    return bytes + PART_BYTES_MAX <= KEY_BYTES_MAX;
  }

  /**
   * Returns a part that is truncated directly after its type bracket, so that it has no content.
   */
  public static byte[] truncate(byte[] part) {
    return new byte[] {part[0], ESCAPE, TRUNCATED};
  }

  /** Returns true if the last part of a key is truncated. */
  public static boolean isTruncated(byte[] key) {
    return key.length > 1 && key[key.length - 1] == TRUNCATED && key[key.length - 2] == ESCAPE;
  }

  /**
   * Returns the offset after the given number of parts, starting at offset {@code from}. Returns
   * the length of the key if one of these parts is truncated.
   */
  public static int endOfParts(byte[] key, int from, int parts) {
    int at = from;
    for (int part = 0; part < parts && at < key.length; part++) {
      while (at < key.length && key[at] != END) {
        at++;
      }
      at = Math.min(at + 1, key.length);
    }
    return at;
  }

  /**
   * Returns the first key that sorts after all keys with the given prefix. The prefix must not
   * consist only of FF bytes.
   */
  public static byte[] afterPrefix(byte[] prefix) {
    int length = prefix.length;
    while (prefix[length - 1] == TRUNCATED) {
      length--;
    }
    byte[] next = Arrays.copyOf(prefix, length);
    next[length - 1]++;
    return next;
  }

  /** Returns the first key that sorts after the given key. */
  public static byte[] next(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  public static byte[] join(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      Backports.writeBytes(all, part);
    }
    return all.toByteArray();
  }
}
