package dev.pleach.docdb.internal.text;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tokenizes a regular expression into escapes, character classes, repetitions and single
 * characters. The tokenizer is only as detailed as is needed to remove white space and to estimate
 * the size of the compiled pattern.
 */
public final class PatternTokens {
  private static final Pattern TOKEN =
      Pattern.compile(
          "\\\\Q.*?(?:\\\\E|$)" // a quoted literal
              + "|\\\\.?" // an escape
              + "|\\[\\^?\\]?(?:\\[:\\w*:\\]|\\\\.|[^\\]\\\\])*+\\]?" // a character class
              + "|\\{(\\d+)(?:,(\\d*))?\\}" // a repetition
              + "|.",
          Pattern.DOTALL);

  private static final Pattern INLINE_MULTILINE_OPTION = Pattern.compile("\\(\\?[a-zA-Z-]*m");

  private static final String SPACE = " \t\n\f\r";

  private PatternTokens() {}

  /** Returns the pattern without the white space and the comments that option x allows in it. */
  static String withoutSpace(String pattern) {
    StringBuilder result = new StringBuilder();
    Matcher token = TOKEN.matcher(pattern);
    int at = 0;
    while (at < pattern.length() && token.find(at)) {
      String text = token.group();
      at = token.end();
      if (text.equals("#")) {
        int end = pattern.indexOf('\n', at);
        at = end < 0 ? pattern.length() : end;
      } else if (!SPACE.contains(text)) {
        result.append(text);
      }
    }
    return result.toString();
  }

  /**
   * Rewrites each {@code $} that means the end of the input. In RE2, {@code $} matches only at the
   * very end, whereas in MongoDB it also matches before a final line break. A pattern that sets the
   * multiline option inline is returned unchanged, because {@code $} may then mean the end of any
   * line.
   */
  static String withMongoEndAnchors(String pattern) {
    if (pattern.indexOf('$') < 0 || INLINE_MULTILINE_OPTION.matcher(pattern).find()) {
      return pattern;
    }
    StringBuilder replaced = new StringBuilder();
    Matcher token = TOKEN.matcher(pattern);
    while (token.find()) {
      replaced.append(token.group().equals("$") ? "(?:\\n?\\z)" : token.group());
    }
    return replaced.toString();
  }

  /** Estimates the number of states that the pattern has after its repetitions are expanded. */
  static long estimateStates(String pattern) {
    List<Long> outer = new ArrayList<>();
    long sum = 0;
    long last = 0;
    Matcher token = TOKEN.matcher(pattern);
    while (token.find()) {
      String text = token.group();
      if (text.equals("(")) {
        outer.add(sum);
        sum = 0;
        last = 0;
      } else if (text.equals(")") && !outer.isEmpty()) {
        last = sum + 1;
        sum = last + outer.remove(outer.size() - 1);
      } else if (token.group(1) != null) {
        long repetitions =
            Math.max(repetitionCount(token.group(1)), repetitionCount(token.group(2)));
        sum += last * Math.max(0, repetitions - 1);
        last *= Math.max(1, repetitions);
      } else {
        last = text.startsWith("\\Q") ? text.length() : 1;
        sum += last;
      }
    }
    return sum;
  }

  /**
   * Parses a repetition count. The result may be capped, because RE2 itself rejects counts above
   * 1,000.
   */
  private static long repetitionCount(@Nullable String digits) {
    return digits == null || digits.isEmpty()
        ? 0
        : digits.length() > 4 ? 10_000 : Long.parseLong(digits);
  }
}
