package dev.pleach.files;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The running sums of the columns of a CSV file. Each column is summed in each {@link NumberStyle},
 * because the style of the file is not yet known.
 */
final class ColumnSums {
  private static final NumberStyle[] STYLES = NumberStyle.values();

  /**
   * The agreement between one row and the sums of a range of rows.
   *
   * @param columns the number of columns in which the row has the sum
   * @param terms the largest number of non-zero values in one of those sums
   * @param digits the significant digits of those sums that have several terms
   * @param largest the largest magnitude of those sums
   * @param hasOutlier whether another number of the row is too large or too small for an average
   */
  record Match(int columns, long terms, int digits, double largest, boolean hasOutlier) {
    static final Match NONE = new Match(0, 0, 0, 0, false);

    Match better(Match other) {
      boolean isWorse = columns == other.columns ? terms < other.terms : columns < other.columns;
      return isWorse ? other : this;
    }
  }

  /** The place where a summed range begins. */
  record Start(double[] sums, long[] terms) {}

  private final double[] sums;
  private final long[] terms;
  private final double[] minima;
  private final double[] maxima;

  ColumnSums(int width) {
    sums = new double[width * STYLES.length];
    terms = new long[sums.length];
    minima = new double[sums.length];
    maxima = new double[sums.length];
    Arrays.fill(minima, Double.POSITIVE_INFINITY);
    Arrays.fill(maxima, Double.NEGATIVE_INFINITY);
  }

  /** Returns the value of each cell in each style, with 0 for a cell that is no number. */
  static double[] values(List<Optional<Amount>> amounts) {
    double[] values = new double[amounts.size() * STYLES.length];
    for (int i = 0; i < values.length; i++) {
      NumberStyle style = STYLES[i % STYLES.length];
      values[i] =
          amounts.get(i / STYLES.length).map(one -> style.toDouble(one.number())).orElse(0.0);
    }
    return values;
  }

  void add(double[] values) {
    for (int i = 0; i < sums.length; i++) {
      if (values[i] != 0) {
        sums[i] += values[i];
        terms[i]++;
        minima[i] = Math.min(minima[i], values[i]);
        maxima[i] = Math.max(maxima[i], values[i]);
      }
    }
  }

  /** Returns the start of the range of all rows that are added later. */
  Start mark() {
    return new Start(sums.clone(), terms.clone());
  }

  /** Returns the best match of a row with a range that extends from a start to the last row. */
  Match match(double[] values, List<Start> starts) {
    Match best = Match.NONE;
    for (Start start : starts) {
      for (int style = 0; style < STYLES.length; style++) {
        best = best.better(match(values, start, style));
      }
    }
    return best;
  }

  private Match match(double[] values, Start start, int style) {
    int columns = 0;
    long mostTerms = 0;
    int digits = 0;
    double largest = 0;
    boolean hasOutlier = false;
    for (int i = style; i < values.length; i += STYLES.length) {
      double roundingError = Math.min(0.025, Math.abs(values[i]) / 1000);
      if (Math.abs(sums[i] - start.sums()[i] - values[i]) < roundingError) {
        long count = terms[i] - start.terms()[i];
        columns++;
        mostTerms = Math.max(mostTerms, count);
        digits += count > 1 ? BigDecimal.valueOf(values[i]).stripTrailingZeros().precision() : 0;
        largest = Math.max(largest, Math.abs(values[i]));
      } else {
        hasOutlier |= values[i] != 0 && (values[i] < minima[i] || values[i] > maxima[i]);
      }
    }
    return new Match(columns, mostTerms, digits, largest, hasOutlier);
  }
}
