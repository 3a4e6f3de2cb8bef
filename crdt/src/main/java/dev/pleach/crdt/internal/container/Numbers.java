package dev.pleach.crdt.internal.container;

import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts between values and exact decimal numbers. A floating-point sum depends on the order of
 * the additions, so sums are computed exactly and are rounded only once, when they are read.
 */
public final class Numbers {
  private static final double INT64_BOUND = 0x1p63;
  private static final BigInteger LONG_MIN = BigInteger.valueOf(Long.MIN_VALUE);
  private static final BigInteger LONG_MAX = BigInteger.valueOf(Long.MAX_VALUE);

  private Numbers() {}

  /** Returns the exact number of a value, or an empty optional if the value is not a number. */
  public static Optional<BigDecimal> exact(Value value) {
    if (value instanceof Value.Int integer) {
      return Optional.of(new BigDecimal(integer.big()));
    }
    if (value instanceof Value.Float64 real) {
      return Optional.of(new BigDecimal(real.value()));
    }
    return Optional.empty();
  }

  /**
   * Returns the value that readers see: an integer if the number has no fractional part and fits
   * into 64 bits, and the nearest float otherwise.
   */
  public static Value toValue(BigDecimal exact) {
    Optional<BigInteger> integral = asInteger(exact);
    if (integral.isPresent() && integral.get().bitLength() < 64) {
      return new Value.Int(integral.get());
    }
    double nearest = exact.doubleValue();
    if (Double.isInfinite(nearest)) {
      nearest = Math.copySign(Double.MAX_VALUE, nearest);
    }
    return normalize(Value.of(nearest));
  }

  /** Returns the value whose {@link #exact} form equals a number, or null if there is none. */
  static @Nullable Value toExactValue(BigDecimal number) {
    if (number.scale() == 0) {
      BigInteger integer = number.toBigInteger();
      return integer.bitLength() < 64 ? new Value.Int(integer) : null;
    }
    Value value = toValue(number);
    return exact(value).orElseThrow().equals(number) ? value : null;
  }

  /** Returns a form with a stable encoding: an integer, or the exact decimal as a string. */
  static Value canonical(BigDecimal exact) {
    Optional<BigInteger> integral = asInteger(exact);
    return integral.isPresent() && integral.get().bitLength() < 64
        ? new Value.Int(integral.get())
        : Value.of(exact.stripTrailingZeros().toString());
  }

  private static Optional<BigInteger> asInteger(BigDecimal exact) {
    boolean isIntegral = exact.signum() == 0 || exact.stripTrailingZeros().scale() <= 0;
    return isIntegral ? Optional.of(exact.toBigInteger()) : Optional.empty();
  }

  /**
   * Converts a float without a fractional part, including -0.0, to an integer. Some runtimes cannot
   * distinguish the two and would change the bytes when they rewrite the value.
   */
  public static Value normalize(Value value) {
    if (value instanceof Value.Float64 real
        && real.value() == Math.rint(real.value())
        && Math.abs(real.value()) < INT64_BOUND) {
      return Value.of((long) real.value());
    }
    return value;
  }

  /**
   * Normalizes numbers recursively in lists and maps. The caller must have checked the nesting
   * depth.
   */
  public static Value normalizeDeep(Value value) {
    if (value instanceof Value.ListValue list) {
      return Value.of(list.values().stream().map(Numbers::normalizeDeep).toList());
    }
    if (value instanceof Value.MapValue map) {
      Map<String, Value> entries = new HashMap<>();
      map.entries().forEach((key, entry) -> entries.put(key, normalizeDeep(entry)));
      return Value.of(entries);
    }
    return normalize(value);
  }

  static long saturated(BigInteger value) {
    return value.max(LONG_MIN).min(LONG_MAX).longValue();
  }
}
