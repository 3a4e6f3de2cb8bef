package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;
import dev.pleach.dag.internal.Backports;
import dev.pleach.docdb.internal.text.CollationOrder;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Encodes values as bytes that sort in the same order as the values, for use in index keys.
 *
 * <p>A <em>part</em> encodes one value: one byte for the type bracket, then the content, then 00.
 * In the content, 00 is escaped as 01 01 and 01 is escaped as 01 02, so parts can be concatenated.
 * The content of a list is the parts of its elements, and the content of a map is the length, name
 * and part of each field. {@link NumberKey} gives the content of numbers.
 *
 * <p>The part of an opaque value or of a long value is <em>truncated</em>, and ends in 01 FF
 * instead of 00. Values with equal truncated parts may differ, so a caller that needs their order
 * must compare the values themselves. All other values sort in the order of their parts.
 */
public final class OrderedKey {
  /** The maximum length of content that is not truncated. */
  private static final int CONTENT_BYTES_MAX = 200;

  private static final int BRACKET = 0x10;
  private static final byte END = 0;
  private static final byte ESCAPE = 1;
  private static final byte TRUNCATED = (byte) 0xff;

  /** The range that contains all values. */
  public static final KeyRange ANY =
      new KeyRange(new byte[] {BRACKET}, new byte[] {BRACKET + 0x10});

  private OrderedKey() {}

  /** Encodes a value as one key part. */
  public static byte[] of(Value value) {
    return of(value, QueryOrder.SIMPLE);
  }

  /** Encodes a value for an index with the collation of an order. */
  public static byte[] of(Value value, QueryOrder order) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(24);
    out.write(bracket(value));
    byte[] content = content(value, order);
    boolean isTruncated =
        content.length > CONTENT_BYTES_MAX || TypedValue.type(value) == TypedValue.Type.OPAQUE;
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
  public static byte[] bracketOf(Value value) {
    return new byte[] {(byte) bracket(value)};
  }

  private static int bracket(Value value) {
    return BRACKET + DocumentOrder.bracket(value);
  }

  private static byte[] content(Value value, QueryOrder order) {
    return switch (value.kind()) {
      case NULL -> new byte[0];
      case BOOL -> new byte[] {(byte) (((Value.Bool) value).value() ? 3 : 2)};
      case INT, FLOAT -> NumberKey.of(value);
      case TEXT ->
          order.strings().orElse(null) instanceof CollationOrder collation
              ? collation.keyOf(((Value.Text) value).value())
              : text(((Value.Text) value).value());
      case BYTES -> ((Value.ByteString) value).bytes();
      case LINK -> ((Value.Link) value).cid().bytes();
      case LIST -> elements(((Value.ListValue) value).values(), order);
      case MAP ->
          switch (TypedValue.type(value)) {
            case OPAQUE -> new byte[0];
            case PLAIN -> fields((Value.MapValue) value, order);
            case DECIMAL -> NumberKey.of(value);
            default -> content(TypedValue.content(value), QueryOrder.SIMPLE);
          };
    };
  }

  private static byte[] fields(Value.MapValue map, QueryOrder order) {
    List<Value> flat = new ArrayList<>();
    map.entries()
        .forEach(
            (name, value) -> {
              byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
              flat.add(Value.of(bytes.length));
              flat.add(Value.of(bytes));
              flat.add(value);
            });
    return elements(flat, order);
  }

  private static byte[] elements(List<Value> values, QueryOrder order) {
    byte[] content = {};
    for (int i = 0; i < values.size() && content.length <= CONTENT_BYTES_MAX; i++) {
      content = join(content, of(values.get(i), order));
      if (isTruncated(content)) {
        return Arrays.copyOf(content, CONTENT_BYTES_MAX + 1); // Later elements have no order.
      }
    }
    return content;
  }

  /**
   * Returns the parts of all strings with a prefix of at most 64 characters, without a collation.
   */
  public static KeyRange startingWith(String prefix) {
    byte[] part = of(Value.of(prefix));
    return KeyRange.of(Arrays.copyOf(part, part.length - 1));
  }

  /**
   * Decodes a part that is not truncated and has no collation. Returns empty if the value is not a
   * string.
   */
  public static Optional<Value> decodeText(byte[] part) {
    if (part[0] != bracket(Value.of(""))) {
      return Optional.empty();
    }
    return Optional.of(Value.of(new String(contentOf(part), StandardCharsets.UTF_8)));
  }

  /** Returns the content of a part without its escapes. A truncated part has one further byte. */
  static byte[] contentOf(byte[] part) {
    byte[] text = new byte[part.length];
    int length = 0;
    int at = 1;
    while (at < part.length - 1) {
      byte next = part[at++];
      text[length++] = next == ESCAPE ? (byte) (part[at++] - 1) : next;
    }
    return Arrays.copyOf(text, length);
  }

  public static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Backports.rangeEquals(key, 0, prefix.length, prefix, 0, prefix.length);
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

  /** Returns true if the last part of a key is truncated. */
  public static boolean isTruncated(byte[] key) {
    return key.length > 1 && key[key.length - 1] == TRUNCATED && key[key.length - 2] == ESCAPE;
  }

  /** Returns the offset after the given number of parts, starting at offset {@code from}. */
  public static int endOfParts(byte[] key, int from, int parts) {
    int at = from;
    int remaining = parts;
    while (remaining > 0) {
      byte next = key[at++];
      if (next == END || (next == ESCAPE && key[at++] == TRUNCATED)) {
        remaining--;
      }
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
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    byte[] joined = new byte[length];
    int at = 0;
    for (byte[] part : parts) {
      System.arraycopy(part, 0, joined, at, part.length);
      at += part.length;
    }
    return joined;
  }

  static KeyRange ofBracket(int bracket) {
    return KeyRange.of(new byte[] {(byte) (BRACKET + bracket)});
  }
}
