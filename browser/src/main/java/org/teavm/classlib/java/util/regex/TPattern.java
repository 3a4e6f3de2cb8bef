package org.teavm.classlib.java.util.regex;

import dev.pleach.browser.instead.JavaScript;
import java.util.ArrayList;
import java.util.List;
import org.teavm.jso.JSObject;

/**
 * Implements {@code Pattern} with the browser's regular expressions, because TeaVM's implementation
 * is large.
 */
public final class TPattern {
  public static final int CASE_INSENSITIVE = 2;
  public static final int DOTALL = 32;

  private final String pattern;
  private final int flags;
  private final TSyntax.Translated translated;
  private final JSObject search;
  private final JSObject whole;

  private TPattern(String pattern, int flags) {
    this.pattern = pattern;
    this.flags = flags;
    this.translated = TSyntax.translate(pattern, flags);
    String option = translated.isIgnoringCase() ? "i" : "";
    this.search = JavaScript.regExp(translated.source(), "g" + option);
    this.whole = JavaScript.regExp("^(?:" + translated.source() + ")$", "g" + option);
  }

  public static TPattern compile(String pattern) {
    return new TPattern(pattern, 0);
  }

  public static TPattern compile(String pattern, int flags) {
    return new TPattern(pattern, flags);
  }

  public static boolean matches(String pattern, CharSequence text) {
    return compile(pattern).matcher(text).matches();
  }

  public static String quote(String text) {
    return "\\Q" + text + "\\E";
  }

  public int flags() {
    return flags;
  }

  public TMatcher matcher(CharSequence text) {
    return new TMatcher(text.toString(), search, whole, translated.groups());
  }

  public String[] split(CharSequence text) {
    return split(text, 0);
  }

  /** Returns the character if the pattern is a single literal character, and otherwise -1. */
  private int literalCharacter() {
    String source = translated.source();
    char last = source.isEmpty() ? '^' : source.charAt(source.length() - 1);
    boolean isLiteral =
        source.length() == 1
            ? last != '^' && last != '|'
            : source.length() == 2 && source.charAt(0) == '\\' && !TSyntax.isLetterOrDigit(last);
    return isLiteral ? last : -1;
  }

  /**
   * Splits a string. A single literal character is searched for in Java, which avoids calls to
   * JavaScript.
   */
  public String[] split(CharSequence text, int limit) {
    String whole = text.toString();
    List<String> parts = new ArrayList<>();
    int from = 0;
    int separator = literalCharacter();
    if (separator >= 0) {
      int at = whole.indexOf(separator);
      while (at >= 0 && parts.size() != limit - 1) {
        parts.add(whole.substring(from, at));
        from = at + 1;
        at = whole.indexOf(separator, from);
      }
    } else {
      TMatcher matcher = matcher(text);
      while (parts.size() != limit - 1 && matcher.find()) {
        if (matcher.end() > 0) {
          parts.add(whole.substring(from, matcher.start()));
          from = matcher.end();
        }
      }
    }
    parts.add(whole.substring(from));
    int size = parts.size();
    while (limit == 0 && size > 1 && parts.get(size - 1).isEmpty()) {
      size--;
    }
    boolean isEmptyResult = limit == 0 && size == 1 && parts.size() > 1 && parts.get(0).isEmpty();
    return parts.subList(0, isEmptyResult ? 0 : size).toArray(new String[0]);
  }

  @Override
  public String toString() {
    return pattern;
  }
}
