package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.PurgeMask;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Represents purged characters during a merge. A purged character is an unpaired surrogate, which
 * no op can contain, so it differs from a U+FFFD that an author has typed. Readers get U+FFFD.
 */
final class PurgedText {
  private static final char PURGED = 0xdc00;
  private static final char REPLACEMENT = 0xfffd;

  /**
   * A string in a payload is shorter than this limit, which bounds what a forged length can
   * allocate.
   */
  private static final int LENGTH_MAX = 1 << 18;

  private PurgedText() {}

  /** Returns the characters that a run inserts into a text. */
  static String inserted(Causality causality, long first, String text) {
    PurgeMask mask = causality.purges().maskOf(first);
    return mask.isEmpty()
        ? text
        : replace(text, index -> mask.containsOp(Causality.number(first) + index));
  }

  /** Returns the string that an op wrote, or empty if the value is not a string and was none. */
  static Optional<String> written(Causality causality, long op, Value value) {
    PurgeMask mask = causality.purges().maskOf(op);
    if (mask.containsOp(Causality.number(op))) {
      return value instanceof Value.Int length
              && length.int64() >= 0
              && length.int64() <= LENGTH_MAX
          ? Optional.of(String.valueOf(PURGED).repeat((int) length.int64()))
          : Optional.empty();
    }
    if (!(value instanceof Value.Text string)) {
      return Optional.empty();
    }
    BitSet blank = mask.charactersOf(Causality.number(op), string.value().length());
    return Optional.of(blank.isEmpty() ? string.value() : replace(string.value(), blank::get));
  }

  private static String replace(String text, IntPredicate isPurged) {
    StringBuilder result = new StringBuilder(text.length());
    int index = 0;
    for (int at = 0; at < text.length(); at += Character.charCount(text.codePointAt(at))) {
      result.appendCodePoint(isPurged.test(index++) ? PURGED : text.codePointAt(at));
    }
    return result.toString();
  }

  static boolean containsPurged(String text) {
    return !visible(text).equals(text);
  }

  /** Returns the text for readers. The result equals the argument unless a character is purged. */
  static String visible(String text) {
    if (text.indexOf(PURGED) < 0) {
      return text;
    }
    char[] chars = text.toCharArray();
    for (int i = 0; i < chars.length; i++) {
      if (chars[i] == PURGED && (i == 0 || !Character.isHighSurrogate(chars[i - 1]))) {
        chars[i] = REPLACEMENT;
      }
    }
    return new String(chars);
  }
}
