package dev.pleach.dag.history.internal.bytes;

import dev.pleach.dag.codec.MalformedException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Numbers and bytes in a row: written at the end, read from the beginning. */
public final class Column {
  private static final int UVARINT_BYTES_MAX = 9;

  /** Most texts are typed letter by letter. */
  private static final String[] LETTERS = new String[128];

  static {
    for (char letter = 0; letter < LETTERS.length; letter++) {
      LETTERS[letter] = String.valueOf(letter);
    }
  }

  private byte[] bytes;
  private int at;
  private int end;
  private int mark;

  public Column() {
    this(new byte[64], 0, 0);
  }

  /** A column of given bytes, which must not change while it is read. */
  public Column(byte[] bytes, int from, int to) {
    this.bytes = bytes;
    this.at = from;
    this.end = to;
  }

  // ---- writing ----

  /** Becomes another column, without a copy. */
  public void take(Column other) {
    bytes = other.bytes;
    at = other.at;
    end = other.end;
  }

  public void clear() {
    at = 0;
    end = 0;
  }

  public void put(int value) {
    room(1);
    bytes[end++] = (byte) value;
  }

  public void put(byte[] more) {
    room(more.length);
    System.arraycopy(more, 0, bytes, end, more.length);
    end += more.length;
  }

  /** Appends what is left of another column. */
  public void put(Column more) {
    room(more.left());
    System.arraycopy(more.bytes, more.at, bytes, end, more.left());
    end += more.left();
  }

  /** Appends a uvarint; the value is not negative. */
  public void putNumber(long value) {
    room(UVARINT_BYTES_MAX);
    long rest = value;
    while (rest > 0x7f) {
      bytes[end++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[end++] = (byte) rest;
  }

  /** Appends a number of either sign, zigzag. */
  public void putSigned(long value) {
    putNumber(zigzag(value));
  }

  private void room(int more) {
    if (more > bytes.length - end) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, Math.addExact(end, more)));
    }
  }

  /** Returns how many bytes {@link #putNumber} appends. */
  public static int numberLength(long value) {
    return Math.max(1, (70 - Long.numberOfLeadingZeros(value)) / 7);
  }

  /** Returns a number of either sign as one that is short if it is near 0. */
  public static long zigzag(long value) {
    return value << 1 ^ value >> 63;
  }

  /** Takes {@link #zigzag} back. */
  public static long unzigzag(long value) {
    return value >>> 1 ^ -(value & 1);
  }

  /** Returns a reader of all that was ever written. */
  public Column whole() {
    return new Column(bytes, 0, end);
  }

  /** Remembers the end. */
  public void mark() {
    mark = end;
  }

  /** Takes back what was written since the mark, which all readers had reached. */
  public void undo() {
    at = Math.min(at, mark);
    end = mark;
  }

  // ---- reading ----

  public int left() {
    return end - at;
  }

  public boolean isRead() {
    return at == end;
  }

  public int next() {
    if (at == end) {
      throw new MalformedException("the bytes end early");
    }
    return bytes[at++] & 0xff;
  }

  public long number(long max) {
    return number("a number", max);
  }

  /**
   * Takes a uvarint.
   *
   * @param what names it in the refusal
   * @throws MalformedException if it ends early, is longer than need be, or passes {@code max}
   */
  public long number(String what, long max) {
    long value = 0;
    for (int shift = 0; shift < 7 * UVARINT_BYTES_MAX; shift += 7) {
      int next = next();
      value |= (next & 0x7fL) << shift;
      if (next < 0x80) {
        if (next == 0 && shift > 0) {
          throw new MalformedException(what + " is longer than need be");
        }
        if (value > max) {
          throw new MalformedException(what + " is " + value + ", at most " + max);
        }
        return value;
      }
    }
    throw new MalformedException(what + " has more than " + UVARINT_BYTES_MAX + " bytes");
  }

  /** Takes a number that is to fit an int. */
  public int count(int max) {
    return (int) number(max);
  }

  public long signed() {
    return unzigzag(number(Long.MAX_VALUE));
  }

  /** Takes so many bytes as a column of their own. */
  public Column slice(long length) {
    if (length > left()) {
      throw new MalformedException("the bytes end early");
    }
    at += (int) length;
    return new Column(bytes, at - (int) length, at);
  }

  /** Returns another reader, which begins where this one is. */
  public Column ahead() {
    return new Column(bytes, at, end);
  }

  /**
   * Takes all that is left as text.
   *
   * @throws MalformedException if it is not strict UTF-8
   */
  public String text() {
    int ascii = at;
    while (ascii < end && bytes[ascii] >= 0) {
      ascii++;
    }
    if (ascii == end && left() == 1) {
      return LETTERS[bytes[at++]];
    }
    if (ascii == end) {
      String text = new String(bytes, at, left(), StandardCharsets.ISO_8859_1);
      at = end;
      return text;
    }
    try {
      ByteBuffer rest = ByteBuffer.wrap(bytes, at, left());
      at = end;
      return StandardCharsets.UTF_8.newDecoder().decode(rest).toString();
    } catch (CharacterCodingException e) {
      throw new MalformedException("text is not UTF-8");
    }
  }

  /** Takes so many characters of UTF-8, each as long as its first byte says. */
  public Column characters(long count) {
    int from = at;
    for (long i = 0; i < count; i++) {
      int first = next();
      at += first < 0xc0 ? 0 : first < 0xe0 ? 1 : first < 0xf0 ? 2 : 3;
      if (at > end) {
        throw new MalformedException("a text ends early");
      }
    }
    return new Column(bytes, from, at);
  }

  /** Returns a copy of what is left. */
  public byte[] toBytes() {
    return Arrays.copyOfRange(bytes, at, end);
  }

  /** Takes so many bytes into an array, and returns how many. */
  public int takeInto(byte[] target, int offset, int length) {
    System.arraycopy(bytes, slice(length).at, target, offset, length);
    return length;
  }

  public byte[] take(int length) {
    return slice(length).toBytes();
  }
}
