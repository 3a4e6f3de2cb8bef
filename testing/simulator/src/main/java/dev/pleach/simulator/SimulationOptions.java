package dev.pleach.simulator;

import java.time.Duration;

/**
 * The parameters of a random simulation, which together with the seed determine the entire run.
 *
 * @param seed the seed of all randomness
 * @param peers the number of peers
 * @param writes the number of writes, each made by a random peer if that peer is running
 * @param busy the period over which the writes and faults are spread
 * @param conditions the network conditions during the busy period; afterwards the network is
 *     {@linkplain NetworkConditions#calm free of faults}
 * @param cuts the number of connections that break
 * @param partitions the number of times that a group is partitioned from the other peers, each time
 *     for up to a quarter of the busy period
 * @param crashes the number of power failures, each at a commit and followed by a restart
 * @param clockJumps the number of wall clock jumps
 * @param skewMax the maximum skew of a wall clock
 * @param settleMax the maximum time from the last fault until all peers converge
 */
public record SimulationOptions(
    long seed,
    int peers,
    int writes,
    Duration busy,
    NetworkConditions conditions,
    int cuts,
    int partitions,
    int crashes,
    int clockJumps,
    Duration skewMax,
    Duration settleMax) {
  /**
   * The default for {@code settleMax}, which is longer than one anti-entropy round of the sync
   * protocol.
   */
  public static final Duration SETTLE_MAX_DEFAULT = Duration.ofMinutes(5);

  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration TEN_YEARS = Duration.ofDays(3_650);

  /** Checks that there are at least two peers, and that no count or duration is negative. */
  public SimulationOptions {
    if (peers < 2 || writes < 0 || cuts < 0 || partitions < 0 || crashes < 0 || clockJumps < 0) {
      throw new IllegalArgumentException(
          "at least 2 peers are required, and counts must not be negative");
    }
    if (busy.isNegative() || skewMax.isNegative() || settleMax.isNegative()) {
      throw new IllegalArgumentException("durations must not be negative");
    }
  }

  /**
   * Generates random options from a seed. Each kind of fault is omitted from half of the
   * simulations, because some bugs appear only when other faults do not interfere.
   */
  public static SimulationOptions draw(long seed, int peersMax) {
    SeededRandom random = SeededRandom.of(seed).split("options");
    int peers = random.between(2, peersMax);
    Duration latency = Duration.ofMillis(random.between(1, 150));
    NetworkConditions conditions =
        new NetworkConditions(
            latency,
            random.chance(0.5) ? latency.dividedBy(2) : Duration.ZERO,
            random.chance(0.3) ? random.between(10_000, 1_000_000) : NetworkConditions.UNLIMITED,
            random.chance(0.5) ? 0.3 * random.nextDouble() : 0,
            random.chance(0.5) ? 0.1 * random.nextDouble() : 0,
            random.chance(0.5) ? 0.3 * random.nextDouble() : 0,
            latency.multipliedBy(4),
            NetworkConditions.WINDOW_BYTES_DEFAULT);
    return new SimulationOptions(
        seed,
        peers,
        random.between(20, 140),
        Duration.ofSeconds(random.between(10, 380)),
        conditions,
        randomCount(random, 12),
        randomCount(random, 3),
        randomCount(random, 2 * peers),
        randomCount(random, 3),
        random.chance(0.5) ? HOUR : TEN_YEARS,
        SETTLE_MAX_DEFAULT);
  }

  private static int randomCount(SeededRandom random, int max) {
    return random.chance(0.5) ? random.between(1, max) : 0;
  }

  /** Returns a copy without any faults. */
  public SimulationOptions calm() {
    return new SimulationOptions(
        seed, peers, writes, busy, conditions.calm(), 0, 0, 0, 0, Duration.ZERO, settleMax);
  }
}
