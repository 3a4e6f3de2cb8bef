package dev.pleach.node.internal.runtime;

import dev.pleach.node.internal.text.PrometheusText;

/**
 * Collects durations in a histogram.
 *
 * <p>Thread-safe.
 */
public final class DurationHistogram {
  private static final double[] BUCKET_SECONDS = {
    0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30
  };

  private final long[] counts = new long[BUCKET_SECONDS.length + 1];
  private double sum;

  /** Records a duration in nanoseconds. */
  public synchronized void add(long nanos) {
    double seconds = nanos / 1e9;
    int bucket = 0;
    while (bucket < BUCKET_SECONDS.length && seconds > BUCKET_SECONDS[bucket]) {
      bucket++;
    }
    counts[bucket]++;
    sum += seconds;
  }

  /** Adds the histogram to a metrics page. The name must end with {@code _seconds}. */
  public synchronized void addTo(PrometheusText page, String name, String help) {
    page.histogram(name, help, BUCKET_SECONDS, counts, sum);
  }
}
