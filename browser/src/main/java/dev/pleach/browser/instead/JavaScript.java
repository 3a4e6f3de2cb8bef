package dev.pleach.browser.instead;

import org.teavm.jso.JSBody;
import org.teavm.jso.JSObject;

/** Provides the JavaScript functions that the replacement classes call. */
public final class JavaScript {
  private JavaScript() {}

  /** Parses a number. Returns NaN if the string is not a number. */
  @JSBody(params = "text", script = "return +text;")
  static native double number(String text);

  /**
   * Returns the shortest digits that identify a double, but at least two digits: 4.9e-324 must not
   * be printed as 5e-324.
   */
  @JSBody(
      params = "number",
      script =
          "var short = number.toExponential();"
              + "return short.charAt(1) == 'e' ? number.toExponential(1) : short;")
  public static native String digits(double number);

  @JSBody(
      params = {"text", "form"},
      script = "return text.normalize(form);")
  public static native String normalize(String text, String form);

  /** Calls a function of the console, such as {@code warn}. */
  @JSBody(
      params = {"level", "text"},
      script = "console[level](text);")
  public static native void log(String level, String text);

  @JSBody(script = "return performance;")
  static native JSObject performance();

  /** Returns the milliseconds since an arbitrary point in time. */
  @JSBody(params = "clock", script = "return clock.now();")
  static native double now(JSObject clock);

  @JSBody(params = "text", script = "return text;")
  public static native JSObject shared(String text);

  @JSBody(
      params = {"source", "flags"},
      script = "return new RegExp(source, flags);")
  public static native JSObject regExp(String source, String flags);

  /** Searches a string from an index. Returns null if there is no match. */
  @JSBody(
      params = {"regExp", "text", "from"},
      script = "regExp.lastIndex = from; return regExp.exec(text);")
  public static native JSObject exec(JSObject regExp, JSObject text, int from);

  @JSBody(params = "found", script = "return found.index;")
  public static native int index(JSObject found);

  /**
   * Returns the length of a captured group, or -1 if the group did not participate in the match.
   */
  @JSBody(
      params = {"found", "group"},
      script = "return found[group] === undefined ? -1 : found[group].length;")
  public static native int length(JSObject found, int group);

  @JSBody(
      params = {"found", "group"},
      script = "return found[group];")
  public static native String group(JSObject found, int group);
}
