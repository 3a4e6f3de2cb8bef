package dev.pleach.docdb.internal.text;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The beginnings that the matches of a regular expression can have.
 *
 * @param alternatives every matching string starts with one of these strings, which may be empty
 * @param isSufficient whether every string with such a beginning matches
 */
public record PatternPrefix(List<String> alternatives, boolean isSufficient) {
  /** A prefix of this length fits into an index key. */
  private static final int CHARS_MAX = 64;

  private static final int ALTERNATIVES_MAX = 16;
  private static final String SPECIAL = "\\^$.|?*+()[]{}";

  /** Analyzes a valid pattern with the options of {@code $regex}. */
  public static PatternPrefix of(String pattern, String options) {
    int at = pattern.startsWith("^") ? 1 : pattern.startsWith("\\A") ? 2 : 0;
    if (at == 0 || pattern.contains("|") || options.contains("m") || options.contains("x")) {
      return new PatternPrefix(List.of(""), false);
    }
    StringBuilder literal = new StringBuilder();
    String rest = pattern.substring(readLiteral(pattern, at, literal));
    if (literal.length() > 0 && Stream.of("?", "*", "+", "{", "(?").anyMatch(rest::startsWith)) {
      literal.setLength(literal.length() - 1); // A repetition may apply to the last character.
    }
    boolean isSufficient = (rest.isEmpty() || rest.equals(".*")) && literal.length() <= CHARS_MAX;
    String prefix = literal.substring(0, Math.min(literal.length(), CHARS_MAX));
    return options.contains("i")
        ? ignoringCase(prefix, isSufficient)
        : new PatternPrefix(List.of(prefix), isSufficient);
  }

  /** Appends the literal characters from a position on, and returns the position after them. */
  private static int readLiteral(String pattern, int start, StringBuilder literal) {
    boolean isQuoted = false;
    int at = start;
    while (at < pattern.length() && !Character.isSurrogate(pattern.charAt(at))) {
      char next = pattern.charAt(at);
      if (pattern.startsWith(isQuoted ? "\\E" : "\\Q", at)) {
        isQuoted = !isQuoted;
        at += 2;
      } else if (isQuoted || SPECIAL.indexOf(next) < 0) {
        literal.append(next);
        at++;
      } else if (next == '\\'
          && pattern.charAt(at + 1) < 0x80
          && !Character.isLetterOrDigit(pattern.charAt(at + 1))) {
        literal.append(pattern.charAt(at + 1));
        at += 2;
      } else {
        break;
      }
    }
    return at;
  }

  /** Lists the spellings of the leading ASCII characters. */
  private static PatternPrefix ignoringCase(String prefix, boolean isSufficient) {
    List<String> spellings = List.of("");
    for (int i = 0; i < prefix.length(); i++) {
      char lower = Character.toLowerCase(prefix.charAt(i));
      // Unicode also folds the Kelvin sign to k, and the long s to s.
      String forms =
          lower == 'k'
              ? "kK\u212a"
              : lower == 's'
                  ? "sS\u017f"
                  : Character.isLetter(lower)
                      ? "" + lower + Character.toUpperCase(lower)
                      : "" + lower;
      if (prefix.charAt(i) >= 0x80 || spellings.size() * forms.length() > ALTERNATIVES_MAX) {
        return new PatternPrefix(spellings, false);
      }
      List<String> longer = new ArrayList<>();
      for (String spelling : spellings) {
        for (int form = 0; form < forms.length(); form++) {
          longer.add(spelling + forms.charAt(form));
        }
      }
      spellings = longer;
    }
    return new PatternPrefix(spellings, isSufficient);
  }
}
