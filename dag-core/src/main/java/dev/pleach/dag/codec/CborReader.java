package dev.pleach.dag.codec;

import com.fasterxml.jackson.core.JsonParser.NumberType;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads CBOR items from a byte array one at a time, checking each against the type that the caller
 * expects.
 *
 * <p>The reader rejects unsupported tags, duplicate keys and unbounded nesting. In other respects
 * it is as lenient as the underlying library and accepts non-canonical encodings. To decode
 * untrusted bytes, use {@link DagCbor#decode}, which re-encodes the result and compares the bytes.
 * Every method throws {@link MalformedException} if the input does not have the expected structure.
 *
 * <p>Not thread-safe.
 */
public final class CborReader {
  private static final int LINK_TAG = 42;

  /** Begins the library's message for a tag of 2^31 or above. */
  private static final String LARGE_TAG_PREFIX = "Illegal Tag value: ";

  private static final String MAX_32_BIT_TAG = "4294967295";

  private final CBORParser parser;
  private @Nullable JsonToken token;

  CborReader(byte[] bytes) {
    try {
      parser = Jackson.FACTORY.createParser(bytes);
    } catch (IOException e) {
      throw unreadable(e);
    }
    advance();
  }

  /** Returns true if the next item is null. */
  public boolean atNull() {
    return token == JsonToken.VALUE_NULL;
  }

  /** Returns true if the next item is a list. */
  public boolean atList() {
    return token == JsonToken.START_ARRAY;
  }

  /** Returns true if the current list or map has no more items. */
  public boolean atEnd() {
    return token == JsonToken.END_ARRAY || token == JsonToken.END_OBJECT;
  }

  /** Reads the start of a list. */
  public void startList() {
    consume(JsonToken.START_ARRAY, "a list");
  }

  /** Reads the end of the current list, which must have no more items. */
  public void endList() {
    consume(JsonToken.END_ARRAY, "the end of a list");
  }

  /**
   * Skips the remaining items of the current list, including nested items, and reads the end of the
   * list.
   */
  public void skipToEndOfList() {
    while (token != JsonToken.END_ARRAY) {
      value(DagCbor.NESTING_MAX);
    }
    endList();
  }

  /** Reads the start of a map. */
  public void startMap() {
    consume(JsonToken.START_OBJECT, "a map");
  }

  /** Reads the end of the current map, which must have no more entries. */
  public void endMap() {
    consume(JsonToken.END_OBJECT, "the end of a map");
  }

  /** Returns true if the next entry of the current map has this key. */
  public boolean atKey(String expected) {
    return token == JsonToken.FIELD_NAME && expected.equals(name());
  }

  /** Reads the key of the next entry, which must equal the expected key. */
  public void key(String expected) {
    if (!atKey(expected)) {
      throw new MalformedException(
          "key '" + expected + "' expected, " + describeToken() + " found");
    }
    advance();
  }

  /** Reads a 64-bit integer. */
  public long int64() {
    expect(JsonToken.VALUE_NUMBER_INT, "an integer");
    try {
      if (parser.getNumberType() == NumberType.BIG_INTEGER) {
        throw new MalformedException("integer " + wideInteger() + " does not fit 64 bits");
      }
      long value = parser.getLongValue();
      advance();
      return value;
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /**
   * Reads an integer within the given inclusive bounds. The label names the integer in the error
   * message.
   */
  public long int64(String label, long min, long max) {
    long value = int64();
    if (value < min || value > max) {
      throw new MalformedException(label + " is " + value + ", must be " + min + ".." + max);
    }
    return value;
  }

  /** Reads a byte string of at most {@code max} bytes. */
  public byte[] bytes(String label, int max) {
    if (token == JsonToken.VALUE_EMBEDDED_OBJECT && isLink()) {
      throw new MalformedException(label + " as bytes expected, a link found");
    }
    return rawBytes(label, max);
  }

  /** Reads a byte string of exactly {@code length} bytes. */
  public byte[] bytesOf(String label, int length) {
    byte[] bytes = bytes(label, length);
    if (bytes.length != length) {
      throw new MalformedException(label + " has " + bytes.length + " bytes, must have " + length);
    }
    return bytes;
  }

  /** Reads a string of at most {@code max} UTF-16 code units. */
  public String text(String label, int max) {
    expect(JsonToken.VALUE_STRING, label + " as text");
    try {
      String text = parser.getText();
      if (text.length() > max) {
        throw new MalformedException(label + " has " + text.length() + " units, at most " + max);
      }
      advance();
      return text;
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /** Reads a boolean. */
  public boolean bool() {
    boolean value = token == JsonToken.VALUE_TRUE;
    if (!value && token != JsonToken.VALUE_FALSE) {
      throw new MalformedException("a truth value expected, " + describeToken() + " found");
    }
    advance();
    return value;
  }

  /** Reads a null. */
  public void nil() {
    consume(JsonToken.VALUE_NULL, "null");
  }

  /** Reads a link. */
  public Cid link() {
    if (token != JsonToken.VALUE_EMBEDDED_OBJECT || !isLink()) {
      throw new MalformedException("a link expected, " + describeToken() + " found");
    }
    byte[] prefixed = rawBytes("link", Cid.BYTES_MAX + 1);
    if (prefixed.length == 0 || prefixed[0] != 0) {
      throw new MalformedException("a link must begin with the byte 00");
    }
    try {
      return Cid.of(Arrays.copyOfRange(prefixed, 1, prefixed.length));
    } catch (IllegalArgumentException e) {
      throw new MalformedException("not a CID: " + e.getMessage());
    }
  }

  /** Reads a link, or reads a null and returns empty. */
  public Optional<Cid> linkOrNull() {
    if (atNull()) {
      nil();
      return Optional.empty();
    }
    return Optional.of(link());
  }

  /**
   * Reads any value that is nested at most {@code nestingMax} levels deep. A scalar has depth 0.
   * The implementation uses a loop instead of recursion.
   */
  public Value value(int nestingMax) {
    if (token != JsonToken.START_ARRAY && token != JsonToken.START_OBJECT) {
      return scalar();
    }
    int depthMax = Math.min(nestingMax, DagCbor.NESTING_MAX);
    Deque<ContainerBuilder> builders = new ArrayDeque<>();
    while (true) {
      if (token == JsonToken.START_ARRAY || token == JsonToken.START_OBJECT) {
        if (builders.size() >= depthMax) {
          throw new MalformedException("nested too deep");
        }
        builders.push(token == JsonToken.START_ARRAY ? new ListBuilder() : new MapBuilder());
        advance();
      } else if (token == JsonToken.FIELD_NAME) {
        builders.element().key(name());
        advance();
      } else if (atEnd()) {
        Value completed = builders.pop().build();
        advance();
        if (builders.isEmpty()) {
          return completed;
        }
        builders.element().add(completed);
      } else {
        builders.element().add(scalar());
      }
    }
  }

  private Value scalar() {
    if (token == null) {
      throw new MalformedException("the bytes end early");
    }
    return switch (token) {
      case VALUE_NULL -> {
        nil();
        yield Value.NULL;
      }
      case VALUE_TRUE, VALUE_FALSE -> Value.of(bool());
      case VALUE_NUMBER_INT -> integer();
      case VALUE_NUMBER_FLOAT -> float64();
      case VALUE_STRING -> Value.of(text("text", Integer.MAX_VALUE));
      case VALUE_EMBEDDED_OBJECT ->
          isLink() ? Value.of(link()) : Value.of(rawBytes("bytes", Integer.MAX_VALUE));
      default -> throw new MalformedException("a value expected, " + describeToken() + " found");
    };
  }

  /** Collects the items of a list or map that has not been read completely. */
  private interface ContainerBuilder {
    void key(String next);

    void add(Value value);

    Value build();
  }

  private static final class ListBuilder implements ContainerBuilder {
    private final List<Value> values = new ArrayList<>();

    @Override
    public void key(String next) {
      throw new MalformedException("a key in a list");
    }

    @Override
    public void add(Value value) {
      values.add(value);
    }

    @Override
    public Value build() {
      return Value.of(values);
    }
  }

  private static final class MapBuilder implements ContainerBuilder {
    private final Map<String, Value> entries = new TreeMap<>(Value.KEY_ORDER);
    private String key = "";

    @Override
    public void key(String next) {
      key = next;
    }

    @Override
    public void add(Value value) {
      if (entries.put(key, value) != null) {
        throw new MalformedException("a key occurs twice in a map");
      }
    }

    @Override
    public Value build() {
      return Value.of(entries);
    }
  }

  /** Checks that no input remains. */
  void end() {
    if (token != null) {
      throw new MalformedException("bytes follow after the end");
    }
  }

  /** Returns the buffers to the library's pool. */
  void release() {
    try {
      parser.close();
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private byte[] rawBytes(String label, int max) {
    expect(JsonToken.VALUE_EMBEDDED_OBJECT, label + " as bytes");
    try {
      byte[] bytes = parser.getBinaryValue();
      if (bytes == null) {
        throw new MalformedException(
            label + " as bytes expected, undefined or a simple value found");
      }
      if (bytes.length > max) {
        throw new MalformedException(label + " has " + bytes.length + " bytes, at most " + max);
      }
      advance();
      return bytes;
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private Value integer() {
    try {
      BigInteger big =
          parser.getNumberType() == NumberType.BIG_INTEGER
              ? wideInteger()
              : BigInteger.valueOf(parser.getLongValue());
      advance();
      return new Value.Int(big);
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /**
   * Reads an integer that does not fit in a long. The library presents a bignum as an integer and
   * drops its tag. A plain integer has a bit length of exactly 64 here, which distinguishes it from
   * a bignum.
   */
  private BigInteger wideInteger() throws IOException {
    BigInteger big = parser.getBigIntegerValue();
    if (big.bitLength() != Long.SIZE) {
      throw new MalformedException("tag 2 or 3 (bignum); only tag 42 before a link is allowed");
    }
    return big;
  }

  private Value float64() {
    try {
      if (parser.getNumberType() != NumberType.DOUBLE) {
        throw new MalformedException("a float of other than 64 bits");
      }
      double value = parser.getDoubleValue();
      advance();
      return Value.of(value);
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private String name() {
    try {
      return parser.currentName();
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private void consume(JsonToken expected, String label) {
    expect(expected, label);
    advance();
  }

  private void expect(JsonToken expected, String label) {
    if (token != expected) {
      throw new MalformedException(label + " expected, " + describeToken() + " found");
    }
  }

  private String describeToken() {
    return token == null
        ? "the end"
        : switch (token) {
          case FIELD_NAME -> "another key";
          case VALUE_STRING -> "text";
          case VALUE_NUMBER_INT -> "an integer";
          case VALUE_NUMBER_FLOAT -> "a float";
          case VALUE_TRUE, VALUE_FALSE -> "a truth value";
          case VALUE_NULL -> "null";
          case VALUE_EMBEDDED_OBJECT -> isLink() ? "a link" : "bytes";
          case START_ARRAY -> "a list";
          case START_OBJECT -> "a map";
          case END_ARRAY -> "the end of a list";
          case END_OBJECT -> "the end of a map";
          case NOT_AVAILABLE -> "nothing";
        };
  }

  private boolean isLink() {
    return parser.getCurrentTag() == LINK_TAG;
  }

  private void advance() {
    try {
      token = parser.nextToken();
    } catch (IOException e) {
      throw unreadable(e);
    }
    checkTags();
  }

  /**
   * Rejects an unsupported tag as soon as it is read. Before version 2.23, the library reports tags
   * of 2^31 and above as negative numbers.
   */
  private void checkTags() {
    CBORParser.TagList tags = parser.getCurrentTags();
    if (tags.isEmpty()) {
      return;
    }
    if (tags.size() > 1 || tags.getFirstTag() != LINK_TAG) {
      throw unsupportedTag(
          tags.size() > 1 ? "nested tags" : "tag " + Integer.toUnsignedLong(tags.getFirstTag()));
    }
    if (token != JsonToken.VALUE_EMBEDDED_OBJECT) {
      throw new MalformedException(
          "tag 42 before " + describeToken() + "; it belongs before bytes");
    }
  }

  private static MalformedException unsupportedTag(String found) {
    return new MalformedException(found + "; only tag 42 before a link is allowed");
  }

  private static MalformedException unreadable(IOException e) {
    String message = String.valueOf(e.getMessage());
    int line = message.indexOf('\n');
    String reason = line < 0 ? message : message.substring(0, line);
    if (reason.startsWith(LARGE_TAG_PREFIX)) {
      // A tag of 32 bits gets the same reason with every version of the library.
      String tag = reason.substring(LARGE_TAG_PREFIX.length());
      if (tag.length() == MAX_32_BIT_TAG.length() && tag.compareTo(MAX_32_BIT_TAG) <= 0) {
        return unsupportedTag("tag " + tag);
      }
    }
    return new MalformedException("not CBOR: " + reason);
  }
}
