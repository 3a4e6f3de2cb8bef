package dev.pleach.browser.instead;

import org.teavm.jso.JSBody;
import org.teavm.jso.JSObject;

/** What stand-ins ask of the browser. */
public final class JavaScript {
  private JavaScript() {}

  /** Returns NaN if the text is no number. */
  @JSBody(params = "text", script = "return +text;")
  static native double number(String text);

  /**
   * Returns the digits that print a float, as few as tell it from all others, but two: 4.9e-324 is
   * not to be 5e-324.
   */
  @JSBody(
      params = "number",
      script =
          "var short = number.toExponential();"
              + "return short.charAt(1) == 'e' ? number.toExponential(1) : short;")
  public static native String digits(double number);

  /** Calls a function of the console, such as {@code warn}. */
  @JSBody(
      params = {"level", "text"},
      script = "console[level](text);")
  public static native void log(String level, String text);

  @JSBody(script = "return performance;")
  static native JSObject performance();

  /** Returns milliseconds since some moment. */
  @JSBody(params = "clock", script = "return clock.now();")
  static native double now(JSObject clock);

  @JSBody(params = "text", script = "return text;")
  public static native JSObject shared(String text);

  @JSBody(
      params = {"source", "flags"},
      script = "return new RegExp(source, flags);")
  public static native JSObject regExp(String source, String flags);

  /** Returns null if nothing is found. */
  @JSBody(
      params = {"regExp", "text", "from"},
      script = "regExp.lastIndex = from; return regExp.exec(text);")
  public static native JSObject exec(JSObject regExp, JSObject text, int from);

  @JSBody(params = "found", script = "return found.index;")
  public static native int index(JSObject found);

  /** Returns the length of what a group has, -1 if it took no part. */
  @JSBody(
      params = {"found", "group"},
      script = "return found[group] === undefined ? -1 : found[group].length;")
  public static native int length(JSObject found, int group);

  @JSBody(
      params = {"found", "group"},
      script = "return found[group];")
  public static native String group(JSObject found, int group);
}
