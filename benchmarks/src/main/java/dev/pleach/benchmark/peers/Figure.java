package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.Samples;
import java.util.List;

/**
 * The result of one library on one workload.
 *
 * @param millis the processor time of the working thread in each round; empty if the run failed
 * @param allMillis the processor time of the process in each round, including compilers and garbage
 *     collectors
 * @param bytes the size of the complete history as the library stores it; 0 if it was not stored
 * @param fault the reason why the result is missing or invalid; empty on success
 */
record Figure(
    Workload workload,
    Peer peer,
    List<Double> millis,
    List<Double> allMillis,
    long bytes,
    String fault) {
  /**
   * The prefix of the fault of a library that exceeded the time limit. The limit follows the
   * prefix.
   */
  static final String OVER = "> ";

  static Figure none(Workload workload, Peer peer, String fault) {
    return new Figure(workload, peer, List.of(), List.of(), 0, fault);
  }

  /** Returns true if the run produced a time and the correct text. */
  boolean isGood() {
    return fault.isEmpty();
  }

  /** Returns true if there is no time because the library exceeded the limit. */
  boolean isOverLimit() {
    return fault.startsWith(OVER);
  }

  Samples samples() {
    return new Samples("ms", millis);
  }
}
