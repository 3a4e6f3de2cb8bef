package dev.pleach.crdt;

import dev.pleach.crdt.internal.sequence.Rope;
import java.util.function.Function;

/**
 * The unit of the indexes and lengths in a text. Replicas with different units can exchange
 * updates.
 */
public enum TextUnit {
  /** Unicode code points. */
  CODE_POINT,

  /** UTF-16 code units, as in {@link String}, Swing and JavaScript. Most emoji have two units. */
  UTF16;

  int fromCodePoints(Rope text, int index) {
    return this == UTF16 ? text.toUtf16(index) : index;
  }

  int toCodePoints(Rope text, int index, Function<String, EditException> failure) {
    int length = fromCodePoints(text, text.length());
    if (index < 0 || index > length) {
      throw failure.apply("index " + index + " is out of range for size " + length);
    }
    int converted = this == UTF16 ? text.fromUtf16(index) : index;
    if (converted < 0) {
      throw failure.apply(
          "index "
              + index
              + " would split a character of two UTF-16 code units; use "
              + (index - 1)
              + " or "
              + (index + 1));
    }
    return converted;
  }
}
