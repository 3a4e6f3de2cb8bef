package dev.pleach.simulator;

import java.time.Duration;

/**
 * The latency, bandwidth and fault rates of the simulated network, which are the same for every
 * pair of peers.
 *
 * <p>Loss, duplication and reordering affect individual frames inside an open connection. This is
 * deliberately worse than the contract of {@link dev.pleach.port.Transport} allows, because the
 * head exchange protocol is designed so that these faults only cost time.
 *
 * @param latency the one-way latency
 * @param jitter the maximum random delay that is added to the latency
 * @param bytesPerSecond the bandwidth of one direction of one connection, or {@link #UNLIMITED} if
 *     sending takes no time
 * @param loss the probability that a frame never arrives
 * @param duplication the probability that a frame arrives a second time, later
 * @param reordering the probability that a frame is delayed, so that later frames overtake the
 *     frame
 * @param reorderDelayMax the maximum delay of a reordered frame
 * @param windowBytes the bytes that a sender may have in flight before the sender waits for the
 *     receiver to call {@code consumed}, or {@link #UNLIMITED} for no back-pressure
 */
public record NetworkConditions(
    Duration latency,
    Duration jitter,
    long bytesPerSecond,
    double loss,
    double duplication,
    double reordering,
    Duration reorderDelayMax,
    long windowBytes) {
  /** The value for an unlimited bandwidth or window. */
  public static final long UNLIMITED = Long.MAX_VALUE;

  /** The window that most transports grant: 256 KiB in flight. */
  public static final long WINDOW_BYTES_DEFAULT = 262_144;

  /**
   * Checks that no duration is negative, that the probabilities are in range, and that bandwidth
   * and window are positive.
   */
  public NetworkConditions {
    if (latency.isNegative() || jitter.isNegative() || reorderDelayMax.isNegative()) {
      throw new IllegalArgumentException("latency, jitter and delay must not be negative");
    }
    checkProbability("loss", loss);
    checkProbability("duplication", duplication);
    checkProbability("reordering", reordering);
    if (bytesPerSecond < 1 || windowBytes < 1) {
      throw new IllegalArgumentException("bandwidth and window must be positive");
    }
  }

  private static void checkProbability(String name, double value) {
    if (!(value >= 0 && value < 1)) {
      throw new IllegalArgumentException(
          name + " must be at least 0 and less than 1, got " + value);
    }
  }

  /**
   * Returns conditions without faults or limits, and with a one-way latency of half the round trip.
   */
  public static NetworkConditions ideal(Duration roundTrip) {
    return new NetworkConditions(
        roundTrip.dividedBy(2), Duration.ZERO, UNLIMITED, 0, 0, 0, Duration.ZERO, UNLIMITED);
  }

  private NetworkConditions withFaults(
      double newLoss, double newDuplication, double newReordering, Duration delayMax) {
    return new NetworkConditions(
        latency,
        jitter,
        bytesPerSecond,
        newLoss,
        newDuplication,
        newReordering,
        delayMax,
        windowBytes);
  }

  /** Returns a copy with the given one-way latency and jitter. */
  public NetworkConditions withLatency(Duration oneWay, Duration jitterMax) {
    return new NetworkConditions(
        oneWay,
        jitterMax,
        bytesPerSecond,
        loss,
        duplication,
        reordering,
        reorderDelayMax,
        windowBytes);
  }

  /** Returns a copy with the given probability of loss. */
  public NetworkConditions withLoss(double probability) {
    return withFaults(probability, duplication, reordering, reorderDelayMax);
  }

  /** Returns a copy with the given probability of duplication. */
  public NetworkConditions withDuplication(double probability) {
    return withFaults(loss, probability, reordering, reorderDelayMax);
  }

  /** Returns a copy with the given probability and maximum delay of reordering. */
  public NetworkConditions withReordering(double probability, Duration delayMax) {
    return withFaults(loss, duplication, probability, delayMax);
  }

  /** Returns a copy with the given bandwidth. */
  public NetworkConditions withBytesPerSecond(long bytes) {
    return new NetworkConditions(
        latency, jitter, bytes, loss, duplication, reordering, reorderDelayMax, windowBytes);
  }

  /** Returns a copy with the given flow-control window. */
  public NetworkConditions withWindowBytes(long bytes) {
    return new NetworkConditions(
        latency, jitter, bytesPerSecond, loss, duplication, reordering, reorderDelayMax, bytes);
  }

  /** Returns a copy without loss, duplication and reordering. */
  public NetworkConditions calm() {
    return withFaults(0, 0, 0, Duration.ZERO);
  }

  /** Returns the round-trip time without jitter. */
  public Duration roundTrip() {
    return latency.multipliedBy(2);
  }
}
