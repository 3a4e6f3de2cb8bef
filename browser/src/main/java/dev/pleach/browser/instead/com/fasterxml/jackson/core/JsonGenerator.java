package dev.pleach.browser.instead.com.fasterxml.jackson.core;

import java.io.IOException;
import java.io.Writer;
import java.math.BigInteger;

/** Writes JSON without white space. */
public final class JsonGenerator {
  private static final String SHORT = "\b\t\n\f\r\"\\";
  private static final String SHORT_LETTERS = "btnfr\"\\";
  private static final String HEX = "0123456789ABCDEF";

  private final Writer out;
  private boolean isFirst = true;

  JsonGenerator(Writer out) {
    this.out = out;
  }

  /** Writes a token. Consecutive values and consecutive entries are separated by a comma. */
  private void write(String text) throws IOException {
    if (!isFirst) {
      out.write(",");
    }
    isFirst = false;
    out.write(text);
  }

  public void writeNull() throws IOException {
    write("null");
  }

  public void writeBoolean(boolean value) throws IOException {
    write(String.valueOf(value));
  }

  public void writeNumber(int value) throws IOException {
    write(Integer.toString(value));
  }

  public void writeNumber(BigInteger value) throws IOException {
    write(value.toString());
  }

  public void writeNumber(double value) throws IOException {
    write(Double.toString(value));
  }

  public void writeString(String value) throws IOException {
    write(quoted(value));
  }

  public void writeFieldName(String name) throws IOException {
    write(quoted(name));
    out.write(":");
    isFirst = true;
  }

  public void writeStringField(String name, String value) throws IOException {
    writeFieldName(name);
    writeString(value);
  }

  private void start(String bracket) throws IOException {
    write(bracket);
    isFirst = true;
  }

  private void end(String bracket) throws IOException {
    out.write(bracket);
    isFirst = false;
  }

  public void writeStartArray() throws IOException {
    start("[");
  }

  public void writeEndArray() throws IOException {
    end("]");
  }

  public void writeStartObject() throws IOException {
    start("{");
  }

  public void writeEndObject() throws IOException {
    end("}");
  }

  public void close() {}

  private static String quoted(String text) {
    StringBuilder quoted = new StringBuilder(text.length() + 2).append('"');
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      int place = letter > '\\' ? -1 : SHORT.indexOf(letter);
      if (place >= 0) {
        quoted.append('\\').append(SHORT_LETTERS.charAt(place));
      } else if (letter < ' ') {
        quoted.append("\\u00").append(HEX.charAt(letter >> 4)).append(HEX.charAt(letter & 15));
      } else {
        quoted.append(letter);
      }
    }
    return quoted.append('"').toString();
  }
}
