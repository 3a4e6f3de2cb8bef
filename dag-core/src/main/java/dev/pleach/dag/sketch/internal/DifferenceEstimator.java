package dev.pleach.dag.sketch.internal;

/**
 * Estimates the size d of a set difference from the counts of its symbols. With rho_i = 1/(1 + i/2)
 * and the total count c_0, the count of symbol i has the mean rho_i c_0 and the variance d rho_i (1
 * - rho_i). The mean over i = 4..k-1 of (c_i - rho_i c_0)^2 / (rho_i (1 - rho_i)) is therefore an
 * unbiased estimate of d.
 */
final class DifferenceEstimator {
  /**
   * The first index that is used. Earlier symbols are too similar to the complete set to be
   * informative.
   */
  private static final int INDEX_MIN = 4;

  private double totalCount;
  private double sum;
  private int terms;

  /**
   * Adds the next symbols of a difference. No decoded item may have been removed from the symbols
   * yet.
   */
  void add(SymbolArray cells) {
    for (int i = cells.from(); i < cells.end(); i++) {
      if (i == 0) {
        totalCount = cells.counter(0);
      }
      if (i >= INDEX_MIN) {
        double rho = 2.0 / (i + 2);
        double deviation = cells.counter(i) - rho * totalCount;
        sum += deviation * deviation / (rho * (1 - rho));
        terms++;
      }
    }
  }

  /** Returns the estimate, or infinity if there are too few symbols. */
  double size() {
    return terms == 0 ? Double.POSITIVE_INFINITY : sum / terms;
  }
}
