package dev.pleach.browser.instead.com.fasterxml.jackson.dataformat.cbor;

import dev.pleach.browser.instead.com.fasterxml.jackson.core.JsonStreamContext;
import dev.pleach.browser.instead.com.fasterxml.jackson.core.SerializableString;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/** Writes CBOR directly to memory, with definite lengths and the shortest encoding of integers. */
public final class CBORGenerator {
  private static final int NEGATIVE = 0x20;
  private static final int BYTES = 0x40;
  private static final int TEXT = 0x60;
  private static final int ARRAY = 0x80;
  private static final int MAP = 0xa0;
  private static final int TAG = 0xc0;
  private static final int FALSE = 0xf4;
  private static final int NULL = 0xf6;
  private static final int DOUBLE = 0xfb;

  private final OutputStream out;

  /**
   * The number of remaining items or entries for each nesting level. For level 0, the number of
   * items written.
   */
  private int[] items = new int[8];

  private boolean[] isMap = new boolean[8];
  private int level;

  CBORGenerator(OutputStream out) {
    this.out = out;
  }

  private void bigEndian(long value, int length) throws IOException {
    for (int shift = 8 * (length - 1); shift >= 0; shift -= 8) {
      out.write((int) (value >>> shift));
    }
  }

  /** Writes the head of a data item with its non-negative argument. */
  private void head(int kind, long number) throws IOException {
    if (number < 24) {
      out.write(kind | (int) number);
    } else if (number < 1 << 8) {
      out.write(kind | 24);
      bigEndian(number, 1);
    } else if (number < 1 << 16) {
      out.write(kind | 25);
      bigEndian(number, 2);
    } else if (number < 1L << 32) {
      out.write(kind | 26);
      bigEndian(number, 4);
    } else {
      out.write(kind | 27);
      bigEndian(number, 8);
    }
  }

  /** Counts a value. A map entry is counted when its key is written. */
  private void value() throws IOException {
    if (level == 0) {
      items[0]++;
    } else if (!isMap[level]) {
      count();
    }
  }

  private void count() throws IOException {
    if (--items[level] < 0) {
      throw new IOException("more items than were declared");
    }
  }

  private void start(int kind, int size) throws IOException {
    value();
    head(kind, size);
    if (++level == items.length) {
      items = Arrays.copyOf(items, 2 * level);
      isMap = Arrays.copyOf(isMap, 2 * level);
    }
    items[level] = size;
    isMap[level] = kind == MAP;
  }

  private void end() throws IOException {
    if (items[level--] != 0) {
      throw new IOException("fewer items than were declared");
    }
  }

  public void writeStartArray(Object ignored, int size) throws IOException {
    start(ARRAY, size);
  }

  public void writeEndArray() throws IOException {
    end();
  }

  public void writeStartObject(Object ignored, int size) throws IOException {
    start(MAP, size);
  }

  public void writeEndObject() throws IOException {
    end();
  }

  public void writeFieldName(SerializableString name) throws IOException {
    count();
    byte[] bytes = name.asUnquotedUTF8();
    head(TEXT, bytes.length);
    out.write(bytes);
  }

  public void writeNumber(long value) throws IOException {
    value();
    head(value < 0 ? NEGATIVE : 0, value < 0 ? ~value : value);
  }

  public void writeNumber(double value) throws IOException {
    value();
    out.write(DOUBLE);
    bigEndian(Double.doubleToRawLongBits(value), 8);
  }

  public void writeBinary(byte[] bytes) throws IOException {
    value();
    head(BYTES, bytes.length);
    out.write(bytes);
  }

  public void writeUTF8String(byte[] bytes, int from, int length) throws IOException {
    value();
    head(TEXT, length);
    out.write(bytes, from, length);
  }

  /** Writes a tag, which is part of the following value. */
  public void writeTag(int tag) throws IOException {
    head(TAG, tag);
  }

  public void writeNull() throws IOException {
    value();
    out.write(NULL);
  }

  public void writeBoolean(boolean value) throws IOException {
    value();
    out.write(value ? FALSE + 1 : FALSE);
  }

  public JsonStreamContext getOutputContext() {
    return new JsonStreamContext(level == 0, items[0]);
  }

  public void flush() {}

  public void close() {}
}
