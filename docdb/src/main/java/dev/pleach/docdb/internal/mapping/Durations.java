package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.TypedValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Optional;

/** Stores a duration as its exact number of milliseconds, so that durations sort by length. */
final class Durations {
  private static final int NANOS_PER_MILLI = 1_000_000;

  private Durations() {}

  /** Returns an integer if possible, and a decimal otherwise. */
  static Value toValue(Duration duration) {
    BigDecimal millis =
        BigDecimal.valueOf(duration.getSeconds(), -3)
            .add(BigDecimal.valueOf(duration.getNano(), 6));
    BigInteger whole = millis.toBigInteger();
    return duration.getNano() % NANOS_PER_MILLI == 0 && whole.bitLength() < Long.SIZE
        ? Value.of(whole.longValue())
        : TypedValue.decimal(millis);
  }

  /**
   * Reads a number of milliseconds, rounded to nanoseconds. Returns empty if the value is not a
   * number or exceeds the range of a duration.
   */
  static Optional<Duration> read(Value value) {
    return TypedValue.printedNumber(value).flatMap(Durations::ofMillis);
  }

  private static Optional<Duration> ofMillis(BigDecimal millis) {
    BigDecimal seconds = millis.movePointLeft(3).setScale(9, RoundingMode.HALF_EVEN);
    BigDecimal whole = seconds.setScale(0, RoundingMode.FLOOR);
    long nanos = seconds.subtract(whole).movePointRight(9).longValue();
    return whole.toBigInteger().bitLength() < Long.SIZE
        ? Optional.of(Duration.ofSeconds(whole.longValue(), nanos))
        : Optional.empty();
  }
}
