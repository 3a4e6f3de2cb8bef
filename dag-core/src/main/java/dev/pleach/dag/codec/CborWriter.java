package dev.pleach.dag.codec;

import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.google.common.base.Utf8;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.internal.Backports;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Writes canonical DAG-CBOR items to memory one at a time.
 *
 * <p>The output uses definite lengths, the shortest form of integers, 64-bit floats, and tag 42 for
 * links. The caller must write map keys in {@link Value#KEY_ORDER}; {@link #value} does so
 * automatically.
 *
 * <p>Not thread-safe.
 */
public final class CborWriter {
  private static final int LINK_TAG = 42;

  /**
   * The single-character keys that blocks and most messages use. Each key caches its encoded bytes.
   */
  private static final SerializedString[] SINGLE_CHAR_KEYS = new SerializedString[128];

  static {
    Arrays.setAll(SINGLE_CHAR_KEYS, i -> new SerializedString(String.valueOf((char) i)));
  }

  private final Output out;
  private final CBORGenerator generator;

  private CborWriter(int sizeHint) throws IOException {
    out = new Output(sizeHint);
    generator = Jackson.FACTORY.createGenerator(out);
  }

  /**
   * Returns the bytes that the body writes. The body must write exactly one item.
   *
   * @throws IllegalStateException if the body left a list or map unfinished, or did not write
   *     exactly one item
   */
  public static byte[] write(int sizeHint, Consumer<CborWriter> body) {
    return run(sizeHint, body).toByteArray();
  }

  /** Returns true if the body writes exactly these bytes. */
  static boolean writes(byte[] expected, Consumer<CborWriter> body) {
    return run(expected.length, body).contentEquals(expected);
  }

  private static Output run(int sizeHint, Consumer<CborWriter> body) {
    try {
      CborWriter writer = new CborWriter(sizeHint);
      body.accept(writer);
      JsonStreamContext context = writer.generator.getOutputContext();
      if (!context.inRoot() || context.getEntryCount() != 1) {
        throw new IllegalStateException("exactly one complete item must be written");
      }
      writer.generator.close();
      return writer.out;
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory failed", e);
    }
  }

  /** Starts a list of exactly {@code size} items. */
  public CborWriter startList(int size) {
    return call(() -> generator.writeStartArray(null, size));
  }

  /** Ends the current list. */
  public CborWriter endList() {
    return call(generator::writeEndArray);
  }

  /** Starts a map of exactly {@code size} entries. */
  public CborWriter startMap(int size) {
    return call(() -> generator.writeStartObject(null, size));
  }

  /** Ends the current map. */
  public CborWriter endMap() {
    return call(generator::writeEndObject);
  }

  /** Writes the key of the next entry. */
  public CborWriter key(String key) {
    SerializedString encoded =
        key.length() == 1 && key.charAt(0) < SINGLE_CHAR_KEYS.length
            ? SINGLE_CHAR_KEYS[key.charAt(0)]
            : new SerializedString(key);
    return call(() -> generator.writeFieldName(encoded));
  }

  /** Writes an integer. */
  public CborWriter int64(long value) {
    return call(() -> generator.writeNumber(value));
  }

  /** Writes a byte string. */
  public CborWriter bytes(byte[] bytes) {
    return call(() -> generator.writeBinary(bytes));
  }

  /**
   * Writes a string. The string is passed to the library as bytes, because the library's string
   * method would split a long string into chunks.
   *
   * @throws IllegalArgumentException if the string has an unpaired surrogate, which UTF-8 cannot
   *     encode
   */
  public CborWriter text(String text) {
    // Reject unpaired surrogates, which the JDK would replace with a question mark.
    int _ = Utf8.encodedLength(text);
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    return call(() -> generator.writeUTF8String(utf8, 0, utf8.length));
  }

  /** Writes a link. */
  public CborWriter link(Cid cid) {
    byte[] plain = cid.bytes();
    byte[] prefixed = new byte[plain.length + 1];
    System.arraycopy(plain, 0, prefixed, 1, plain.length);
    return call(
        () -> {
          generator.writeTag(LINK_TAG);
          generator.writeBinary(prefixed);
        });
  }

  /** Writes null. */
  public CborWriter nil() {
    return call(generator::writeNull);
  }

  /** Writes a boolean. */
  public CborWriter bool(boolean value) {
    return call(() -> generator.writeBoolean(value));
  }

  /**
   * Writes any value.
   *
   * @throws IllegalArgumentException if the value is nested deeper than {@link
   *     DagCbor#NESTING_MAX}, because no reader would accept it
   */
  public CborWriter value(Value value) {
    return value(value, DagCbor.NESTING_MAX);
  }

  /**
   * Writes a value of any depth, for data that is only hashed and never decoded. The caller must
   * limit the depth so that the recursion does not overflow the stack.
   */
  public CborWriter valueOfAnyDepth(Value value) {
    return value(value, Integer.MAX_VALUE);
  }

  private CborWriter value(Value value, int nestingMax) {
    switch (value.kind()) {
      case NULL -> nil();
      case BOOL -> bool(((Value.Bool) value).value());
      case INT -> integer((Value.Int) value);
      case FLOAT -> call(() -> generator.writeNumber(((Value.Float64) value).value()));
      case TEXT -> text(((Value.Text) value).value());
      case BYTES -> bytes(((Value.ByteString) value).bytes());
      case LINK -> link(((Value.Link) value).cid());
      case LIST -> list((Value.ListValue) value, nestingMax);
      case MAP -> map((Value.MapValue) value, nestingMax);
    }
    return this;
  }

  private void list(Value.ListValue list, int nestingMax) {
    checkNesting(nestingMax);
    startList(list.values().size());
    for (Value item : list.values()) {
      value(item, nestingMax - 1);
    }
    endList();
  }

  private void map(Value.MapValue map, int nestingMax) {
    checkNesting(nestingMax);
    startMap(map.entries().size());
    for (Map.Entry<String, Value> entry : map.entries().entrySet()) {
      key(entry.getKey()).value(entry.getValue(), nestingMax - 1);
    }
    endMap();
  }

  private static void checkNesting(int nestingMax) {
    if (nestingMax <= 0) {
      throw new IllegalArgumentException("nested deeper than " + DagCbor.NESTING_MAX);
    }
  }

  private void integer(Value.Int value) {
    if (value.isInt64()) {
      int64(value.int64());
    } else {
      wideInteger(value.big());
    }
  }

  /**
   * Writes an integer that does not fit in a long. The library would write a bignum, so this method
   * has the library write a nine-byte placeholder integer, and then overwrites the header and the
   * number.
   */
  private void wideInteger(BigInteger value) {
    call(
        () -> {
          generator.writeNumber(Long.MIN_VALUE);
          generator.flush();
        });
    boolean negative = value.signum() < 0;
    long bits = (negative ? value.not() : value).longValue();
    out.overwriteLastInteger(negative ? 0x3b : 0x1b, bits);
  }

  private CborWriter call(IoAction action) {
    try {
      action.run();
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory failed", e);
    }
  }

  private interface IoAction {
    void run() throws IOException;
  }

  private static final class Output extends ByteArrayOutputStream {
    Output(int size) {
      super(size);
    }

    boolean contentEquals(byte[] expected) {
      return Backports.rangeEquals(buf, 0, count, expected, 0, expected.length);
    }

    void overwriteLastInteger(int head, long bits) {
      buf[count - 9] = (byte) head;
      for (int i = 0; i < Long.BYTES; i++) {
        buf[count - 1 - i] = (byte) (bits >>> (8 * i));
      }
    }
  }
}
