package dev.pleach.benchmark.crowd;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Records the latencies of one kind of call, per interval and in total. Thread-safe. */
final class Timings {
  private final String name;
  private final List<Double> millis = new ArrayList<>();
  private int intervalFrom;

  Timings(String name) {
    this.name = name;
  }

  String name() {
    return name;
  }

  synchronized void add(long nanos) {
    millis.add(nanos / 1e6);
  }

  /**
   * Returns the median, the 99th percentile and the maximum since the previous call of this method.
   */
  synchronized String takeInterval() {
    List<String> percentiles = percentiles(millis.subList(intervalFrom, millis.size()));
    intervalFrom = millis.size();
    return String.join("/", percentiles);
  }

  /** Returns the name, the count, the median, the 99th percentile and the maximum of all calls. */
  synchronized List<String> row() {
    List<String> row = new ArrayList<>(List.of(name, "" + millis.size()));
    row.addAll(percentiles(millis));
    return row;
  }

  private static List<String> percentiles(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    return Stream.of(0.5, 0.99, 1.0)
        .map(
            fraction ->
                sorted.isEmpty()
                    ? "-"
                    : "" + Math.round(sorted.get((int) Math.ceil(fraction * sorted.size()) - 1)))
        .toList();
  }
}
