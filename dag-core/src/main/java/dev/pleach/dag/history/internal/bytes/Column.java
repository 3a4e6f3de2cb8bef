package dev.pleach.dag.history.internal.bytes;

import dev.pleach.dag.codec.MalformedException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A growable byte buffer for varints and raw bytes, which is written at the end and read from the
 * start.
 */
public final class Column {
  private static final int UVARINT_BYTES_MAX = 9;

  /** A loop copies this many bytes faster than {@link System#arraycopy}. */
  private static final int SHORT_BYTES = 8;

  /** Cached single-character ASCII strings, because most text is typed one character at a time. */
  private static final String[] ASCII_STRINGS = new String[128];

  static {
    for (char character = 0; character < ASCII_STRINGS.length; character++) {
      ASCII_STRINGS[character] = String.valueOf(character);
    }
  }

  private byte[] bytes;
  private int position;
  private int end;
  private int mark;

  public Column() {
    this(new byte[16], 0, 0);
  }

  /**
   * Creates a column backed by the given bytes, which must not be modified while the column is
   * read.
   */
  public Column(byte[] bytes, int from, int to) {
    this.bytes = bytes;
    this.position = from;
    this.end = to;
  }

  // ---- writing ----

  /** Replaces the content of this column with the content of another column, without copying. */
  public void take(Column other) {
    bytes = other.bytes;
    position = other.position;
    end = other.end;
  }

  public void clear() {
    position = 0;
    end = 0;
  }

  public void put(int value) {
    ensureCapacity(1);
    bytes[end++] = (byte) value;
  }

  public void put(byte[] more) {
    ensureCapacity(more.length);
    System.arraycopy(more, 0, bytes, end, more.length);
    end += more.length;
  }

  /** Appends the unread bytes of another column. */
  public void put(Column more) {
    ensureCapacity(more.remaining());
    System.arraycopy(more.bytes, more.position, bytes, end, more.remaining());
    end += more.remaining();
  }

  /** Appends the number of unread bytes of another column, followed by these bytes. */
  public void putSized(Column more) {
    int length = more.remaining();
    if (length > SHORT_BYTES) {
      putNumber(length);
      put(more);
      return;
    }
    ensureCapacity(1 + length);
    byte[] target = bytes;
    int at = end;
    target[at++] = (byte) length;
    for (int i = more.position; i < more.end; i++) {
      target[at++] = more.bytes[i];
    }
    end = at;
  }

  /** Appends a uvarint. The value must not be negative. */
  public void putNumber(long value) {
    ensureCapacity(UVARINT_BYTES_MAX);
    long rest = value;
    while (rest > 0x7f) {
      bytes[end++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[end++] = (byte) rest;
  }

  /** Appends a signed number in zigzag encoding. */
  public void putSigned(long value) {
    putNumber(zigzag(value));
  }

  private void ensureCapacity(int more) {
    if (more > bytes.length - end) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, Math.addExact(end, more)));
    }
  }

  /** Returns how many bytes {@link #putNumber} appends. */
  public static int numberLength(long value) {
    return Math.max(1, (70 - Long.numberOfLeadingZeros(value)) / 7);
  }

  /** Zigzag-encodes a signed number, so that numbers near 0 have short varints. */
  public static long zigzag(long value) {
    return value << 1 ^ value >> 63;
  }

  /** Reverses {@link #zigzag}. */
  public static long unzigzag(long value) {
    return value >>> 1 ^ -(value & 1);
  }

  /** Returns a view of all bytes that were written, including the bytes that were already read. */
  public Column allWritten() {
    return new Column(bytes, 0, end);
  }

  /** Marks the current write position for {@link #resetToMark}. */
  public void mark() {
    mark = end;
  }

  /** Discards the bytes written since the mark. All readers must have reached the mark. */
  public void resetToMark() {
    position = Math.min(position, mark);
    end = mark;
  }

  // ---- reading ----

  public int remaining() {
    return end - position;
  }

  public boolean isFullyRead() {
    return position == end;
  }

  /** Treats all written bytes as read. */
  public void skipAll() {
    position = end;
  }

  public int next() {
    if (position == end) {
      throw new MalformedException("the bytes end early");
    }
    return bytes[position++] & 0xff;
  }

  public long number(long max) {
    return number("a number", max);
  }

  /**
   * Reads a uvarint.
   *
   * @param label the name of the number in the error message
   * @throws MalformedException if the number is truncated, is not minimally encoded, or exceeds
   *     {@code max}
   */
  public long number(String label, long max) {
    long value = 0;
    for (int shift = 0; shift < 7 * UVARINT_BYTES_MAX; shift += 7) {
      int next = next();
      value |= (next & 0x7fL) << shift;
      if (next < 0x80) {
        if (next == 0 && shift > 0) {
          throw new MalformedException(label + " is not minimally encoded");
        }
        if (value > max) {
          throw new MalformedException(label + " is " + value + ", at most " + max);
        }
        return value;
      }
    }
    throw new MalformedException(label + " has more than " + UVARINT_BYTES_MAX + " bytes");
  }

  /** Reads a uvarint of at most {@code max} as an int. */
  public int count(int max) {
    return (int) number(max);
  }

  public long signed() {
    return unzigzag(number(Long.MAX_VALUE));
  }

  /** Reads the given number of bytes and returns them as a separate column. */
  public Column slice(long length) {
    if (length > remaining()) {
      throw new MalformedException("the bytes end early");
    }
    position += (int) length;
    return new Column(bytes, position - (int) length, position);
  }

  /** Returns an independent reader that starts at the current read position. */
  public Column duplicate() {
    return new Column(bytes, position, end);
  }

  /**
   * Reads all remaining bytes as a string.
   *
   * @throws MalformedException if the bytes are not strictly valid UTF-8
   */
  public String text() {
    int ascii = position;
    while (ascii < end && bytes[ascii] >= 0) {
      ascii++;
    }
    if (ascii == end && remaining() == 1) {
      return ASCII_STRINGS[bytes[position++]];
    }
    if (ascii == end) {
      String text = new String(bytes, position, remaining(), StandardCharsets.ISO_8859_1);
      position = end;
      return text;
    }
    try {
      ByteBuffer rest = ByteBuffer.wrap(bytes, position, remaining());
      position = end;
      return StandardCharsets.UTF_8.newDecoder().decode(rest).toString();
    } catch (CharacterCodingException _) {
      throw new MalformedException("text is not UTF-8");
    }
  }

  /**
   * Reads the given number of UTF-8 characters. The first byte of each character determines its
   * length.
   */
  public Column characters(long count) {
    int from = position;
    for (long i = 0; i < count; i++) {
      int first = next();
      position += first < 0xc0 ? 0 : first < 0xe0 ? 1 : first < 0xf0 ? 2 : 3;
      if (position > end) {
        throw new MalformedException("a text ends early");
      }
    }
    return new Column(bytes, from, position);
  }

  /** Returns a copy of the unread bytes. */
  public byte[] toBytes() {
    return Arrays.copyOfRange(bytes, position, end);
  }

  /** Reads {@code length} bytes into an array and returns {@code length}. */
  public int readInto(byte[] target, int offset, int length) {
    System.arraycopy(bytes, slice(length).position, target, offset, length);
    return length;
  }

  public byte[] take(int length) {
    return slice(length).toBytes();
  }
}
