package dev.pleach.simulator;

/**
 * Scales the number of seeds in long tests, so that a run with a time limit can use fewer seeds.
 */
final class Seeds {
  private static final int PERCENT = Integer.getInteger("pleach.simulator.seedsPercent", 100);

  private Seeds() {}

  /** Returns the configured percentage of a number, rounded up. */
  static int scaled(int full) {
    return (full * PERCENT + 99) / 100;
  }
}
