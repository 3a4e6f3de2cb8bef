package dev.pleach.simulator;

/**
 * The number of injected faults of each kind.
 *
 * @param lost the frames that never arrived, including frames lost to a partition
 * @param duplicated the frames that arrived twice
 * @param reordered the frames that were delayed
 * @param cuts the connections that were broken
 * @param partitions the network partitions
 * @param crashes the power failures of peers
 * @param clockJumps the jumps of wall clocks
 */
public record Faults(
    long lost,
    long duplicated,
    long reordered,
    long cuts,
    long partitions,
    long crashes,
    long clockJumps) {
  /** No faults. */
  public static final Faults NONE = new Faults(0, 0, 0, 0, 0, 0, 0);

  /** Returns the total number of faults. */
  public long total() {
    return lost + duplicated + reordered + cuts + partitions + crashes + clockJumps;
  }

  /** Returns the sum of these counts and the other counts, kind by kind. */
  public Faults plus(Faults other) {
    return new Faults(
        lost + other.lost,
        duplicated + other.duplicated,
        reordered + other.reordered,
        cuts + other.cuts,
        partitions + other.partitions,
        crashes + other.crashes,
        clockJumps + other.clockJumps);
  }
}
