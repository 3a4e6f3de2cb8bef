package dev.pleach.files;

import java.io.IOException;
import java.io.Reader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces the escape sequence of each unpaired surrogate in JSON text with the escape sequence of
 * U+FFFD, which a document stores instead. The streaming parser rejects an unpaired surrogate in a
 * key. Lines and columns keep their numbers. Not thread-safe.
 */
final class SurrogateEscapeFilter extends Reader {
  private static final String REPLACEMENT = "\\ufffd";
  private static final int PAIR_CHARS = 2 * REPLACEMENT.length();

  /** Matches a surrogate pair, an escaped backslash, or an unpaired surrogate as group 1. */
  private static final Pattern ESCAPE =
      Pattern.compile(
          "\\\\(?:u[dD][89abAB]\\p{XDigit}{2}\\\\u[dD][c-fC-F]\\p{XDigit}{2}|\\\\"
              + "|(u[dD][89a-fA-F]\\p{XDigit}{2}))");

  private final Reader in;
  private final char[] chunk = new char[8_192];
  private final StringBuilder text = new StringBuilder();

  /** The index of the next character to deliver. */
  private int position;

  /**
   * The end of the filtered characters. Later characters may begin an incomplete surrogate pair.
   */
  private int limit;

  private boolean isAtEnd;

  SurrogateEscapeFilter(Reader in) {
    this.in = in;
  }

  @Override
  public int read(char[] buffer, int offset, int length) throws IOException {
    while (position == limit) {
      if (isAtEnd) {
        return -1;
      }
      fill();
    }
    int count = Math.min(length, limit - position);
    text.getChars(position, position + count, buffer, offset);
    position += count;
    return count;
  }

  private void fill() throws IOException {
    int count = in.read(chunk);
    isAtEnd = count < 0;
    text.delete(0, limit).append(chunk, 0, Math.max(count, 0));
    position = 0;
    limit = isAtEnd ? text.length() : Math.max(text.length() - PAIR_CHARS, 0);
    if (text.indexOf("\\") < 0) {
      return;
    }
    Matcher escape = ESCAPE.matcher(text.toString());
    while (escape.find() && escape.start() < limit) {
      if (escape.group(1) != null) {
        text.replace(escape.start(), escape.end(), REPLACEMENT);
      }
      limit = Math.max(limit, escape.end());
    }
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
