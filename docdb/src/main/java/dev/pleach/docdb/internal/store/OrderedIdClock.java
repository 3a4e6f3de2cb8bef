package dev.pleach.docdb.internal.store;

import dev.pleach.dag.Value;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the greatest clock value among the ordered ids of a collection. An ordered id consists of
 * {@code t-}, the clock value as 16 hexadecimal digits, {@code -}, and 16 further digits. The id
 * may follow the prefix of a creator, which consists of 16 digits and a colon. Thread-safe.
 */
public final class OrderedIdClock {
  /** The start of an ordered id. */
  public static final String MARKER = "t-";

  private static final int DIGITS = 2 * Long.BYTES;

  /**
   * The longest form of an id, in which {@code #} stands for a digit. The first digit of the clock
   * is 0 until the year 10889. Later ids are ignored, so that no writer can make the clock
   * overflow.
   */
  private static final String FORM = "################:t-0###############-################";

  private static final int ID_CHARS = FORM.length() - DIGITS - 1;

  private final AtomicLong greatest = new AtomicLong();

  OrderedIdClock() {}

  /** Advances the clock to the value of an id. Returns false if the id is no ordered id. */
  public boolean observe(Value id) {
    if (!(id instanceof Value.Text text) || !isOrdered(text.value())) {
      return false;
    }
    int start = text.value().length() - ID_CHARS + MARKER.length();
    long clock = Long.parseLong(text.value().substring(start, start + DIGITS), 16);
    greatest.updateAndGet(before -> Math.max(before, clock));
    return true;
  }

  /** Returns a value of at least {@code minimum} that is greater than all earlier values. */
  public long next(long minimum) {
    return greatest.updateAndGet(before -> Math.max(before + 1, minimum));
  }

  /** Every write calls this method, and most programs never need to load regular expressions. */
  private static boolean isOrdered(String id) {
    if (id.length() != ID_CHARS && id.length() != FORM.length()) {
      return false;
    }
    int offset = FORM.length() - id.length();
    for (int i = 0; i < id.length(); i++) {
      char expected = FORM.charAt(offset + i);
      char found = id.charAt(i);
      boolean isDigit = (found >= '0' && found <= '9') || (found >= 'a' && found <= 'f');
      if (expected == '#' ? !isDigit : found != expected) {
        return false;
      }
    }
    return true;
  }
}
