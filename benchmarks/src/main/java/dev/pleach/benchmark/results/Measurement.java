package dev.pleach.benchmark.results;

import dev.pleach.benchmark.support.Samples;
import java.util.Optional;

/**
 * The result of one benchmark in one run.
 *
 * @param id identifies the benchmark across runs by its name, mode, threads and parameters
 * @param name the display name
 * @param score the score in elapsed time
 * @param processorTime the processor time of all Java threads, if it was measured
 */
record Measurement(String id, String name, Samples score, Optional<Samples> processorTime) {
  /**
   * Returns the processor time if available, because it depends less on other load, and otherwise
   * the score.
   */
  Samples preferredSamples() {
    return processorTime.orElse(score);
  }
}
