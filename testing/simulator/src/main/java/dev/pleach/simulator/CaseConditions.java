package dev.pleach.simulator;

import java.time.Duration;

/**
 * The network conditions of a measured case. Bandwidth is unlimited, and computation takes no time.
 *
 * @param roundTrip the round-trip time, which has no jitter
 * @param loss the probability that a frame never arrives
 * @param duplication the probability that a frame arrives twice
 * @param warm whether the peers synced before their data diverged, and have restarted since
 */
public record CaseConditions(Duration roundTrip, double loss, double duplication, boolean warm) {
  /** A round trip of 100 ms, no loss, and peers that have never synced with each other. */
  public static final CaseConditions DEFAULT =
      new CaseConditions(Duration.ofMillis(100), 0, 0, false);

  /** Checks that the round trip is positive. */
  public CaseConditions {
    if (roundTrip.isNegative() || roundTrip.isZero()) {
      throw new IllegalArgumentException("the round trip must be positive, got " + roundTrip);
    }
  }

  NetworkConditions network() {
    return NetworkConditions.ideal(roundTrip).withLoss(loss).withDuplication(duplication);
  }
}
