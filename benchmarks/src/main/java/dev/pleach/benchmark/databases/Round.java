package dev.pleach.benchmark.databases;

import java.util.Locale;

/** A repetition of the work in one process. Each round fills a new store. */
enum Round {
  /** The first round of a new process. A start also belongs to this round. */
  COLD,
  /** The second round, in which the JIT compiler has less work. */
  WARM;

  String id() {
    return name().toLowerCase(Locale.ROOT);
  }
}
