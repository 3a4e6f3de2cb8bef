package dev.pleach.docdb.internal.text;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The pieces of a regular expression, as far as one must tell them apart to leave out white space
 * and to say how large it grows: escapes, classes in brackets, repetitions, and single letters.
 */
public final class PatternTokens {
  private static final Pattern PIECE =
      Pattern.compile(
          "\\\\Q.*?(?:\\\\E|$)" // a quotation
              + "|\\\\.?" // an escape
              + "|\\[\\^?\\]?(?:\\[:\\w*:\\]|\\\\.|[^\\]\\\\])*+\\]?" // a class
              + "|\\{(\\d+)(?:,(\\d*))?\\}" // a repetition
              + "|.",
          Pattern.DOTALL);

  private static final Pattern INNER_OPTIONS = Pattern.compile("\\(\\?[a-zA-Z-]*m");

  private static final String SPACE = " \t\n\f\r";

  private PatternTokens() {}

  /** Returns the pattern without the white space and the comments that option x allows in it. */
  static String withoutSpace(String pattern) {
    StringBuilder kept = new StringBuilder();
    Matcher piece = PIECE.matcher(pattern);
    int at = 0;
    while (at < pattern.length() && piece.find(at)) {
      String text = piece.group();
      at = piece.end();
      if (text.equals("#")) {
        int end = pattern.indexOf('\n', at);
        at = end < 0 ? pattern.length() : end;
      } else if (!SPACE.contains(text)) {
        kept.append(text);
      }
    }
    return kept.toString();
  }

  /**
   * Returns the pattern with each {@code $} that is the end of the text replaced: to RE2 it is that
   * alone, to MongoDB also the place before a last line break. A pattern that sets options within
   * is left as it is, since there {@code $} may be the end of any line.
   */
  static String withEndBeforeLastBreak(String pattern) {
    if (pattern.indexOf('$') < 0 || INNER_OPTIONS.matcher(pattern).find()) {
      return pattern;
    }
    StringBuilder replaced = new StringBuilder();
    Matcher piece = PIECE.matcher(pattern);
    while (piece.find()) {
      replaced.append(piece.group().equals("$") ? "(?:\\n?\\z)" : piece.group());
    }
    return replaced.toString();
  }

  /** Returns about how many states the pattern has once its repetitions are written out. */
  static long states(String pattern) {
    List<Long> outer = new ArrayList<>();
    long sum = 0;
    long last = 0;
    Matcher piece = PIECE.matcher(pattern);
    while (piece.find()) {
      String text = piece.group();
      if (text.equals("(")) {
        outer.add(sum);
        sum = 0;
        last = 0;
      } else if (text.equals(")") && !outer.isEmpty()) {
        last = sum + 1;
        sum = last + outer.remove(outer.size() - 1);
      } else if (piece.group(1) != null) {
        long times = Math.max(times(piece.group(1)), times(piece.group(2)));
        sum += last * Math.max(0, times - 1);
        last *= Math.max(1, times);
      } else {
        last = text.startsWith("\\Q") ? text.length() : 1;
        sum += last;
      }
    }
    return sum;
  }

  /** Counts beyond 1,000 are refused by RE2 itself. */
  private static long times(@Nullable String digits) {
    return digits == null || digits.isEmpty()
        ? 0
        : digits.length() > 4 ? 10_000 : Long.parseLong(digits);
  }
}
