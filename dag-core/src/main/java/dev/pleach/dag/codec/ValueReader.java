package dev.pleach.dag.codec;

import static dev.pleach.dag.codec.ValueWriter.BYTES;
import static dev.pleach.dag.codec.ValueWriter.FALSE;
import static dev.pleach.dag.codec.ValueWriter.FLOAT_64;
import static dev.pleach.dag.codec.ValueWriter.LINK_TAG;
import static dev.pleach.dag.codec.ValueWriter.LIST;
import static dev.pleach.dag.codec.ValueWriter.MAP;
import static dev.pleach.dag.codec.ValueWriter.NEGATIVE;
import static dev.pleach.dag.codec.ValueWriter.NULL;
import static dev.pleach.dag.codec.ValueWriter.TAG;
import static dev.pleach.dag.codec.ValueWriter.TEXT;
import static dev.pleach.dag.codec.ValueWriter.TRUE;
import static dev.pleach.dag.codec.ValueWriter.UNSIGNED;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Decodes the output of {@link ValueWriter} without the CBOR library. This is for speed, because a
 * query spends most of its time reading rows. Any other input is either rejected or decoded to a
 * value that does not re-encode to the same bytes.
 */
final class ValueReader {
  private static final int SHARED_NAME_BYTES_MAX = 32;

  /**
   * Recently decoded map keys, by their hash. Documents repeat their field names, whose copies
   * would take a third of their memory. Threads need no synchronization, because strings are
   * immutable.
   */
  private static final String[] RECENT_NAMES = new String[4_096];

  private final byte[] bytes;
  private int position;

  /**
   * The number of items that the unfinished lists and maps still expect. Each item takes at least
   * one byte, which bounds the declared counts.
   */
  private long pendingItems;

  private ValueReader(byte[] bytes, int from) {
    this.bytes = bytes;
    this.position = from;
  }

  /**
   * Decodes the single value that extends from an offset to the end of the array.
   *
   * @throws MalformedException if the bytes are not exactly one value
   * @throws IllegalArgumentException if the bytes contain data that a {@link Value} cannot
   *     represent
   */
  static Value read(byte[] bytes, int from, int nestingMax) {
    ValueReader reader = new ValueReader(bytes, from);
    Value value = reader.value(nestingMax);
    if (reader.position != bytes.length) {
      throw new MalformedException("bytes follow after the end");
    }
    return value;
  }

  private Value value(int nestingMax) {
    int head = readByte();
    long number = argument(head);
    return switch (head >> 5) {
      case UNSIGNED -> new Value.Int(unsigned(number));
      case NEGATIVE -> new Value.Int(unsigned(number).not());
      case BYTES -> Value.of(Arrays.copyOfRange(bytes, skip(number), position));
      case TEXT -> Value.of(text(number));
      case LIST -> list(enterContainer(number, 1, nestingMax), nestingMax - 1);
      case MAP -> map(enterContainer(number, 2, nestingMax), nestingMax - 1);
      case TAG -> link(number);
      default -> simpleOrFloat(head, number);
    };
  }

  private static BigInteger unsigned(long number) {
    BigInteger signed = BigInteger.valueOf(number);
    return number >= 0 ? signed : signed.add(BigInteger.ONE.shiftLeft(Long.SIZE));
  }

  private int enterContainer(long count, int itemsEach, int nestingMax) {
    if (nestingMax <= 0) {
      throw new MalformedException("nested too deep");
    }
    if (count < 0
        || count > bytes.length
        || pendingItems + itemsEach * count > bytes.length - position) {
      throw new MalformedException("the bytes end early: more items claimed than bytes are left");
    }
    pendingItems += itemsEach * count;
    return (int) count;
  }

  private Value list(int size, int nestingMax) {
    Value[] items = new Value[size];
    for (int i = 0; i < size; i++) {
      pendingItems--;
      items[i] = value(nestingMax);
    }
    return Value.of(List.of(items));
  }

  private Value map(int size, int nestingMax) {
    String[] keys = new String[size];
    Value[] values = new Value[size];
    for (int i = 0; i < size; i++) {
      pendingItems -= 2;
      keys[i] = name(length(TEXT, "a key that is not a string"));
      values[i] = value(nestingMax);
    }
    return Value.of(keys, values);
  }

  private Value link(long tag) {
    int from = skip(length(BYTES, "a tag that is not followed by a byte string"));
    if (tag != LINK_TAG || from == position || bytes[from] != 0) {
      throw new MalformedException("only tag 42 before 00 and a CID is allowed");
    }
    return Value.of(Cid.of(Arrays.copyOfRange(bytes, from + 1, position)));
  }

  private static Value simpleOrFloat(int head, long number) {
    return switch (head) {
      case FALSE, TRUE -> Value.of(head == TRUE);
      case NULL -> Value.NULL;
      case FLOAT_64 -> Value.of(Double.longBitsToDouble(number));
      default -> throw new MalformedException("a simple value, or a float of other than 64 bits");
    };
  }

  private String name(long length) {
    String name = text(length);
    if (length > SHARED_NAME_BYTES_MAX) {
      return name;
    }
    int slot = name.hashCode() & (RECENT_NAMES.length - 1);
    String recent = RECENT_NAMES[slot];
    if (name.equals(recent)) {
      return recent;
    }
    RECENT_NAMES[slot] = name;
    return name;
  }

  private String text(long length) {
    int from = skip(length);
    return new String(bytes, from, position - from, StandardCharsets.UTF_8);
  }

  private long length(int type, String errorMessage) {
    int head = readByte();
    if (head >> 5 != type) {
      throw new MalformedException(errorMessage);
    }
    return argument(head);
  }

  private long argument(int head) {
    int info = head & 0x1f;
    if (info < 24) {
      return info;
    }
    if (info > 27) {
      throw new MalformedException("an indefinite length or a reserved head");
    }
    long number = 0;
    for (int i = 1 << (info - 24); i > 0; i--) {
      number = number << Byte.SIZE | readByte();
    }
    return number;
  }

  private int readByte() {
    return bytes[skip(1)] & 0xff;
  }

  /** Skips the given number of bytes and returns their start offset. */
  private int skip(long length) {
    if (length < 0 || length > bytes.length - position) {
      throw new MalformedException("the bytes end early");
    }
    position += (int) length;
    return position - (int) length;
  }
}
