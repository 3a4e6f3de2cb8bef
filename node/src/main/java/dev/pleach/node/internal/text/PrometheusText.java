package dev.pleach.node.internal.text;

import java.math.BigDecimal;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * Writes metrics in the text format of Prometheus, version 0.0.4.
 *
 * <p>Not thread-safe.
 *
 * @see <a href="https://prometheus.io/docs/instrumenting/exposition_formats/">the format</a>
 */
public final class PrometheusText {
  public static final String MEDIA_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final StringBuilder text = new StringBuilder();

  /** Adds a gauge, which is a value that can increase and decrease. */
  public void gauge(String name, String help, Number value) {
    header(name, "gauge", help);
    sample(name, value);
  }

  /** Adds a gauge with one sample for each value of a label. */
  public void gauge(String name, String help, String label, Map<String, ? extends Number> values) {
    header(name, "gauge", help);
    values.forEach((labelValue, value) -> sample(name + label(label, labelValue), value));
  }

  /**
   * Adds a counter, which is a value that only increases. The name must end with {@code _total}.
   */
  public void counter(String name, String help, Number value) {
    header(name, "counter", help);
    sample(name, value);
  }

  /** Adds a counter with one sample for each value of a label. */
  public void counter(
      String name, String help, String label, Map<String, ? extends Number> values) {
    header(name, "counter", help);
    values.forEach((labelValue, value) -> sample(name + label(label, labelValue), value));
  }

  /**
   * Adds a histogram.
   *
   * @param bounds the upper bound of each bucket, in ascending order
   * @param counts the non-cumulative count of each bucket, followed by the count of the values
   *     above all bounds
   */
  public void histogram(String name, String help, double[] bounds, long[] counts, double sum) {
    header(name, "histogram", help);
    long count = 0;
    for (int i = 0; i < counts.length; i++) {
      count += counts[i];
      sample(name + "_bucket" + label("le", i < bounds.length ? plain(bounds[i]) : "+Inf"), count);
    }
    sample(name + "_sum", sum);
    sample(name + "_count", count);
  }

  /** Adds a gauge whose value is always 1, and whose labels contain the information. */
  public void info(String name, String help, Map<String, String> labels) {
    header(name, "gauge", help);
    sample(name + labels(labels), 1);
  }

  private void header(String name, String type, String help) {
    text.append("# HELP ").append(name).append(' ').append(escaped(help)).append('\n');
    text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
  }

  private void sample(String series, Number value) {
    text.append(series).append(' ').append(plain(value)).append('\n');
  }

  private static String label(String name, String value) {
    return labels(Map.of(name, value));
  }

  private static String labels(Map<String, String> values) {
    StringJoiner all = new StringJoiner(",", "{", "}");
    new TreeMap<>(values)
        .forEach(
            (name, value) -> all.add(name + "=\"" + escaped(value).replace("\"", "\\\"") + "\""));
    return all.toString();
  }

  private static String escaped(String value) {
    return value.replace("\\", "\\\\").replace("\n", "\\n");
  }

  private static String plain(Number value) {
    return new BigDecimal(value.toString()).stripTrailingZeros().toPlainString();
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
