package dev.pleach.replica.internal.feature.feed;

import dev.pleach.dag.Hex;
import java.nio.ByteBuffer;

/**
 * A position in a change feed. The text form is the three numbers in hexadecimal, 48 digits in all.
 *
 * @param run a random number for the run of the replica that issued the position
 * @param start the number of the newest entry when the reader began without documents
 * @param number the number of the last entry that the reader has passed
 */
record FeedPosition(long run, long start, long number) {
  private static final int BYTES = 3 * Long.BYTES;

  static FeedPosition parse(String text) {
    if (text.length() == 2 * BYTES
        && text.chars().allMatch(digit -> "0123456789abcdefABCDEF".indexOf(digit) >= 0)) {
      ByteBuffer in = ByteBuffer.wrap(Hex.parse(text));
      FeedPosition position = new FeedPosition(in.getLong(), in.getLong(), in.getLong());
      if (position.start >= 0 && position.number >= 0) {
        return position;
      }
    }
    throw new IllegalArgumentException(
        "'"
            + text.substring(0, Math.min(text.length(), 100))
            + "' is not a position of a change feed; use the position of an entry, or an empty position for the start");
  }

  String text() {
    return Hex.format(
        ByteBuffer.allocate(BYTES).putLong(run).putLong(start).putLong(number).array());
  }

  FeedPosition at(long newNumber) {
    return new FeedPosition(run, start, newNumber);
  }

  /** Returns the number up to which the reader needs no removals. */
  long reached() {
    return Math.max(start, number);
  }
}
