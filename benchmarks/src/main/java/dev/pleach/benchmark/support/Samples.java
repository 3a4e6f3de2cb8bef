package dev.pleach.benchmark.support;

import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/**
 * The values of all iterations of a benchmark, across all its forks.
 *
 * @param unit the unit as JMH writes it, such as {@code us/op}
 * @param values at least one value, in ascending order
 */
public record Samples(String unit, List<Double> values) {
  /** Sorts the values. */
  public Samples {
    values = values.stream().sorted().toList();
  }

  /** Returns the median of the given values. */
  public static double median(double... figures) {
    return new Samples("", DoubleStream.of(figures).boxed().toList()).median();
  }

  /** Returns the median. */
  public double median() {
    return quantile(0.5);
  }

  /** Returns half the interquartile range, as a fraction of the median. */
  public double spread() {
    return (quantile(0.75) - quantile(0.25)) / 2 / median();
  }

  private double quantile(double fraction) {
    double position = fraction * (values.size() - 1);
    int below = (int) position;
    int above = Math.min(below + 1, values.size() - 1);
    return values.get(below) + (position - below) * (values.get(above) - values.get(below));
  }

  /**
   * Returns the fraction of all pairs of a value from this object and a value from {@code other} in
   * which the value from {@code other} is greater. A tie counts as half.
   */
  public double fractionBelow(Samples other) {
    double greater = 0;
    for (double value : values) {
      for (double otherValue : other.values) {
        greater += otherValue > value ? 1 : otherValue == value ? 0.5 : 0;
      }
    }
    return greater / values.size() / other.values.size();
  }

  public String formatMedian() {
    double median = median();
    int decimals = median >= 100 ? 0 : median >= 10 ? 1 : median >= 1 ? 2 : 4;
    return String.format(Locale.ROOT, "%,." + decimals + "f %s", median, unit);
  }

  public String formatSpread() {
    return String.format(Locale.ROOT, "± %.1f %%", 100 * spread());
  }
}
