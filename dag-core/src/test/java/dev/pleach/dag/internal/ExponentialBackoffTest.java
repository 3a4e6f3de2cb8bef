package dev.pleach.dag.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;

/** Compares {@link ExponentialBackoff} with arithmetic that cannot overflow. */
class ExponentialBackoffTest {
  @Property(tries = 500)
  void delayAndNext_anyArguments_equalExactResult(
      @ForAll @LongRange long first,
      @ForAll @IntRange(max = 130) int doublings,
      @ForAll @LongRange long max) {
    assertThat(ExponentialBackoff.delay(first, doublings, max))
        .isEqualTo(exact(first, doublings, max));
    assertThat(ExponentialBackoff.next(first, max)).isEqualTo(exact(first, 1, max));
  }

  private static long exact(long first, int doublings, long max) {
    return BigInteger.valueOf(first)
        .shiftLeft(doublings)
        .min(BigInteger.valueOf(max))
        .longValueExact();
  }
}
