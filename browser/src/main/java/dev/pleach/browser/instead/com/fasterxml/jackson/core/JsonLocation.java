package dev.pleach.browser.instead.com.fasterxml.jackson.core;

/** A line and a column in a JSON string. Both numbers start at 1. */
public final class JsonLocation {
  private final int line;
  private final int column;

  JsonLocation(String text, int at) {
    int lines = 1;
    int begin = 0;
    for (int i = 0; i < at; i++) {
      char letter = text.charAt(i);
      if (letter == '\n' || letter == '\r' && !text.startsWith("\n", i + 1)) {
        lines++;
        begin = i + 1;
      }
    }
    this.line = lines;
    this.column = at - begin + 1;
  }

  public int getLineNr() {
    return line;
  }

  public int getColumnNr() {
    return column;
  }
}
