package org.teavm.classlib.java.util.regex;

import java.util.ArrayList;
import java.util.List;

/**
 * Translates a Java regular expression into an equivalent JavaScript one. Rejects unsupported
 * syntax: nested character classes, back references, embedded flags, and most letters after a
 * backslash.
 */
public final class TSyntax {
  private static final String SPACE = " \\t\\n\\x0b\\f\\r";
  private static final String LINE_ENDS = "\\n\\r\\u0085\\u2028\\u2029";

  /**
   * Matches the end of the input, or the position before a final line terminator, but not the
   * position inside {@code \r\n}.
   */
  private static final String END =
      "(?:(?=(?:\\r\\n|[\\r\\u0085\\u2028\\u2029])?$)|(?<!\\r)(?=\\n$))";

  /**
   * Matches a surrogate pair. A code point beyond 16 bits is one character in Java patterns, and
   * two in JavaScript patterns.
   */
  private static final String SURROGATE_PAIR = "[\\ud800-\\udbff][\\udc00-\\udfff]";

  /** The letters that have the same meaning after a backslash in both languages. */
  private static final String COMMON_ESCAPES = "dDwWtnrf";

  private static final String IGNORING_CASE = "(?i)";

  private final String pattern;
  private final boolean isDotAll;
  private final StringBuilder out = new StringBuilder();

  /** For each open group, its start in the output and the number of capturing groups before it. */
  private final List<int[]> open = new ArrayList<>();

  /** The JavaScript group number of each capturing group. */
  private final List<Integer> groups = new ArrayList<>(List.of(0));

  private int capturingGroups;

  /** The start and the end of the last group, and the number of capturing groups before it. */
  private int[] lastGroup = {0, 0, 0};

  private int at;

  private TSyntax(String pattern, int at, boolean isDotAll) {
    this.pattern = pattern;
    this.at = at;
    this.isDotAll = isDotAll;
  }

  /**
   * A translated JavaScript pattern.
   *
   * @param groups the JavaScript group number of each Java group
   */
  public record Translated(String source, boolean isIgnoringCase, List<Integer> groups) {}

  /** Translates a pattern. The supported flags are CASE_INSENSITIVE, for ASCII only, and DOTALL. */
  public static Translated translate(String pattern, int flags) {
    if ((flags & ~(TPattern.CASE_INSENSITIVE | TPattern.DOTALL)) != 0) {
      throw new TPatternSyntaxException("flags " + flags, pattern, 0);
    }
    boolean hasEmbeddedFlag = pattern.startsWith(IGNORING_CASE);
    TSyntax syntax =
        new TSyntax(
            pattern, hasEmbeddedFlag ? IGNORING_CASE.length() : 0, (flags & TPattern.DOTALL) != 0);
    while (syntax.at < pattern.length()) {
      syntax.next();
    }
    return new Translated(
        syntax.out.toString(),
        hasEmbeddedFlag || (flags & TPattern.CASE_INSENSITIVE) != 0,
        syntax.groups);
  }

  private TPatternSyntaxException unsupported() {
    return new TPatternSyntaxException("not supported in a web page", pattern, at);
  }

  private void next() {
    char character = pattern.charAt(at++);
    switch (character) {
      case '\\' -> escape(false);
      case '[' -> characterClass();
      case '.' -> out.append(anyExcept(isDotAll ? "" : LINE_ENDS));
      case '$' -> out.append(END);
      case '(' -> group();
      case ')' -> {
        int[] group = open.remove(open.size() - 1);
        out.append(character);
        lastGroup = new int[] {group[0], group[1], out.length()};
      }
      case '*', '+', '?', '}' -> {
        out.append(character);
        if (at < pattern.length() && pattern.charAt(at) == '+') {
          at++;
          makePossessive();
        }
      }
      default -> out.append(character);
    }
  }

  private void escape(boolean isInClass) {
    char character = at < pattern.length() ? pattern.charAt(at++) : 'z';
    if (character == 's') {
      out.append(isInClass ? SPACE : "[" + SPACE + "]");
    } else if (pattern.startsWith("p{Cntrl}", at - 1)) {
      at += "{Cntrl}".length();
      out.append(isInClass ? "\\x00-\\x1f\\x7f" : "[\\x00-\\x1f\\x7f]");
    } else if (character == 'Q' && !isInClass) {
      int end = pattern.indexOf("\\E", at);
      quote(pattern.substring(at, end < 0 ? pattern.length() : end));
      at = end < 0 ? pattern.length() : end + 2;
    } else if (COMMON_ESCAPES.indexOf(character) >= 0 || !isLetterOrDigit(character)) {
      out.append('\\').append(character);
    } else {
      throw unsupported();
    }
  }

  static boolean isLetterOrDigit(char character) {
    return character >= '0' && character <= '9'
        || character >= 'A' && character <= 'Z'
        || character >= 'a' && character <= 'z'
        || character >= 0x80;
  }

  private void quote(String text) {
    for (char character : text.toCharArray()) {
      out.append(isLetterOrDigit(character) ? "" : "\\").append(character);
    }
  }

  /** Returns a pattern that matches any character except the given ones. */
  private static String anyExcept(String characters) {
    return "(?:" + SURROGATE_PAIR + "|(?!" + SURROGATE_PAIR + ")[^" + characters + "])";
  }

  /** Translates a character class in brackets. */
  private void characterClass() {
    boolean isNegated = pattern.startsWith("^", at);
    at += isNegated ? 1 : 0;
    int begin = out.length();
    int first = at;
    while (at < pattern.length() && (pattern.charAt(at) != ']' || at == first)) {
      char character = pattern.charAt(at++);
      if (character == '\\') {
        escape(true);
      } else if (character == '[' || character == '&' || character == ']') {
        throw unsupported();
      } else {
        out.append(character);
      }
    }
    at++;
    String characters = out.substring(begin);
    out.setLength(begin);
    out.append(isNegated ? anyExcept(characters) : "[" + characters + "]");
  }

  private void group() {
    open.add(new int[] {out.length(), capturingGroups});
    out.append('(');
    if (!pattern.startsWith("?", at)) {
      groups.add(++capturingGroups);
    } else if (!List.of(":", "=", "!", "<=", "<!").contains(kind())) {
      throw unsupported();
    }
  }

  private String kind() {
    int length = pattern.startsWith("<", at + 1) ? 2 : 1;
    return pattern.substring(at + 1, Math.min(pattern.length(), at + 1 + length));
  }

  /** Translates a possessive quantifier, as a capturing lookahead followed by a back reference. */
  private void makePossessive() {
    int from = lastGroup[0];
    if (capturingGroups != lastGroup[1] || out.length() != lastGroup[2] + 1) {
      throw unsupported();
    }
    out.insert(from, "(?=(").append("))(?:\\").append(++capturingGroups).append(')');
  }
}
