package dev.pleach.simulator.internal.measurement;

/**
 * Computes the information-theoretic lower bound for encoding the difference between two peers:
 * log2 of the number of possible differences.
 */
public final class InformationBound {
  private static final int STATE_BYTES = 8;

  private InformationBound() {}

  /** Returns the bytes needed to identify the missing blocks of a document. */
  public static long document(int blocks, int missing) {
    return bytes(blocks, missing);
  }

  /**
   * Returns the bytes needed to identify the changed documents of a collection, plus 8 bytes of
   * state for each changed document.
   */
  public static long collection(int documents, int changed) {
    return bytes(documents, changed) + (long) STATE_BYTES * changed;
  }

  private static long bytes(int total, int chosen) {
    double nats = logFactorial(total) - logFactorial(chosen) - logFactorial(total - chosen);
    return (long) Math.ceil(nats / Math.log(2) / 8);
  }

  /**
   * Approximates the natural logarithm of n! with Stirling's series, which is accurate enough for n
   * of 2 or more.
   */
  private static double logFactorial(int n) {
    return n < 2 ? 0 : n * Math.log(n) - n + Math.log(2 * Math.PI * n) / 2 + 1 / (12.0 * n);
  }
}
