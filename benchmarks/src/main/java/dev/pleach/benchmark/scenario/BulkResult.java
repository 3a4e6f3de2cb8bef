package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.support.CpuClock;
import java.util.EnumMap;
import java.util.Map;

/** Measures and holds the costs of one round of {@link BulkFigures}. Not thread-safe. */
final class BulkResult {
  /** The number of documents in one insert call. */
  static final int BATCH_SIZE = 1_000;

  /** The maximum number of calls in {@link Phase#UPDATE_ONE}. */
  private static final int SINGLE_UPDATES_MAX = 2_000;

  /** The measured operations, in the order in which they run. */
  enum Phase {
    INSERT("insert, 1,000 per call"),
    FIND_BY_ID("find by id"),
    SCAN("scan"),
    FILL("fill an empty peer, both sides"),
    RECEIVE("the same, the receiving side"),
    UPDATE_ALL("update all in one call"),
    UPDATE_ONE("one durable update");

    final String label;

    Phase(String label) {
      this.label = label;
    }
  }

  /** Processor time per document in microseconds; see {@link CpuClock.Reading}. */
  record Cost(double threadMicros, double processMicros) {}

  /** An operation to measure. */
  interface Work<E extends Exception> {
    void run() throws E;
  }

  private final Map<Phase, Cost> costs = new EnumMap<>(Phase.class);

  /** The size of the compacted store after the inserts. */
  long insertedBytes;

  /** The size of the compacted store after one update of each document. */
  long updatedBytes;

  <E extends Exception> void measure(Phase phase, int documents, Work<E> work) throws E {
    CpuClock.start();
    work.run();
    CpuClock.Reading time = CpuClock.stop();
    costs.put(
        phase,
        new Cost(time.threadNanos() / 1e3 / documents, time.processNanos() / 1e3 / documents));
  }

  /** Records a phase for which only the time of Java threads is known. */
  void put(Phase phase, int documents, long threadNanos) {
    costs.put(phase, new Cost(threadNanos / 1e3 / documents, Double.NaN));
  }

  /** Records a phase for which only the time of the process is known. */
  void putProcessTime(Phase phase, double microsPerDocument) {
    costs.put(phase, new Cost(Double.NaN, microsPerDocument));
  }

  /** Returns the cost of a phase; both values are NaN if the phase was not measured. */
  Cost cost(Phase phase) {
    return costs.getOrDefault(phase, new Cost(Double.NaN, Double.NaN));
  }

  /** Returns the number of calls in {@link Phase#UPDATE_ONE}. */
  static int singleUpdates(int documents) {
    return Math.min(documents, SINGLE_UPDATES_MAX);
  }

  /** Throws if an operation did not process the expected number of documents. */
  static void requireCount(long expected, long actual) {
    if (actual != expected) {
      throw new IllegalStateException("expected " + expected + " documents, but got " + actual);
    }
  }
}
