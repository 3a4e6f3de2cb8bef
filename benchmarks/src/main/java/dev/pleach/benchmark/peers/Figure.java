package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.Samples;
import java.util.List;

/**
 * What one program did with one workload.
 *
 * @param millis processor time of the working thread, for each round; none if it failed
 * @param allMillis that of the process, with compilers and collectors
 * @param bytes size of the whole history as the program stores it; 0 if it was not stored
 * @param fault why there is no figure, or what is wrong with it; empty if all is well
 */
record Figure(
    Workload workload,
    Peer peer,
    List<Double> millis,
    List<Double> allMillis,
    long bytes,
    String fault) {
  /** How the fault of a program begins that took too long; the limit follows. */
  static final String OVER = "> ";

  static Figure none(Workload workload, Peer peer, String fault) {
    return new Figure(workload, peer, List.of(), List.of(), 0, fault);
  }

  /** True if there is a time, and the text came out right. */
  boolean isGood() {
    return fault.isEmpty();
  }

  /** True if there is no time since the program took too long. */
  boolean isOverLimit() {
    return fault.startsWith(OVER);
  }

  Samples samples() {
    return new Samples("ms", millis);
  }
}
