package org.teavm.classlib.java.util.regex;

import dev.pleach.browser.instead.JavaScript;
import java.util.List;
import org.teavm.jso.JSObject;

/** Implements {@code Matcher} with the browser's regular expressions. */
public final class TMatcher {
  private final String text;
  private final JSObject jsText;
  private final JSObject search;
  private final JSObject fullMatch;
  private final List<Integer> groups;

  /** The current match, or null if there is none. */
  private JSObject found;

  private int start;
  private int end;

  TMatcher(String text, JSObject search, JSObject fullMatch, List<Integer> groups) {
    this.text = text;
    this.jsText = JavaScript.shared(text);
    this.search = search;
    this.fullMatch = fullMatch;
    this.groups = groups;
  }

  private boolean exec(JSObject regExp, int from) {
    found = from > text.length() ? null : JavaScript.exec(regExp, jsText, from);
    if (found != null) {
      start = JavaScript.index(found);
      end = start + JavaScript.length(found, 0);
    }
    return found != null;
  }

  public boolean matches() {
    return exec(fullMatch, 0);
  }

  public boolean find() {
    return exec(search, found != null && end == start ? end + 1 : end);
  }

  public boolean find(int from) {
    return exec(search, from);
  }

  public int start() {
    return start;
  }

  public int end() {
    return end;
  }

  public String group() {
    return text.substring(start, end);
  }

  /** Returns a captured group, or null if the group did not participate in the match. */
  public String group(int group) {
    int jsGroup = groups.get(group);
    return JavaScript.length(found, jsGroup) < 0 ? null : JavaScript.group(found, jsGroup);
  }

  public String replaceAll(String replacement) {
    return replace(replacement, Integer.MAX_VALUE);
  }

  public String replaceFirst(String replacement) {
    return replace(replacement, 1);
  }

  private String replace(String replacement, int times) {
    StringBuilder replaced = new StringBuilder();
    int from = 0;
    found = null;
    end = 0;
    for (int i = 0; i < times && find(); i++) {
      replaced.append(text, from, start);
      append(replaced, replacement);
      from = end;
    }
    return replaced.append(text, from, text.length()).toString();
  }

  /**
   * Appends a replacement. {@code $1} means the first captured group, and a character after a
   * backslash is taken literally.
   */
  private void append(StringBuilder replaced, String replacement) {
    for (int i = 0; i < replacement.length(); i++) {
      char character = replacement.charAt(i);
      if (character == '$') {
        String captured = group(replacement.charAt(++i) - '0');
        replaced.append(captured == null ? "" : captured);
      } else {
        replaced.append(character == '\\' ? replacement.charAt(++i) : character);
      }
    }
  }
}
