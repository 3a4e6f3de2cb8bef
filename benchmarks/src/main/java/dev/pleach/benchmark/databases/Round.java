package dev.pleach.benchmark.databases;

import java.util.Locale;

/** A repetition of the work in one process. Each round fills a new store. */
enum Round {
  /** The first round of a new process. A start also belongs to this round. */
  COLD(1_000),
  /** The second round, in which the JIT compiler has less work, but has not finished. */
  SECOND(1_000),
  /** A round with many updates, which lets the JIT compiler finish. Its times are not reported. */
  WARM_UP(30_000),
  /** The last round, which shows the costs in a program that has been busy for a long time. */
  STEADY(1_000);

  private final int updates;

  Round(int updates) {
    this.updates = updates;
  }

  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the number of updates in a store of the full size. */
  int updates() {
    return updates;
  }
}
