package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.support.Samples;
import java.util.List;

/**
 * The result of one library on one workload.
 *
 * @param millis the processor time of the working thread in each round, or the KB of {@link
 *     Task#MEMORY}; empty if the run failed
 * @param processMillis the processor time of the process in each round, including compilers and
 *     garbage collectors
 * @param bytes the result of {@link Work#bytes}
 * @param fault the reason why the result is missing or invalid; empty on success
 */
record PeerResult(
    Workload workload,
    PeerLibrary peer,
    List<Double> millis,
    List<Double> processMillis,
    long bytes,
    String fault) {
  /**
   * The prefix of the fault of a library that exceeded the time limit. The limit follows the
   * prefix.
   */
  static final String OVER_LIMIT_PREFIX = "> ";

  /** The fault of a library that could not create the input of the timed work within the limit. */
  static final String NO_INPUT = "no input";

  static PeerResult failed(Workload workload, PeerLibrary peer, String fault) {
    return new PeerResult(workload, peer, List.of(), List.of(), 0, fault);
  }

  /** Returns true if the run produced a time and the correct text. */
  boolean isValid() {
    return fault.isEmpty();
  }

  /** Returns true if there is no time because a run exceeded the limit. */
  boolean isOverLimit() {
    return fault.startsWith(OVER_LIMIT_PREFIX);
  }

  Samples samples() {
    return new Samples("ms", millis);
  }
}
