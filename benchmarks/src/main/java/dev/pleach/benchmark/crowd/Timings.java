package dev.pleach.benchmark.crowd;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** How long the calls of one kind took, in an interval and in all. For many threads. */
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

  /** Median, 99th percentile and slowest since this was last asked. */
  synchronized String interval() {
    List<String> figures = figures(millis.subList(intervalFrom, millis.size()));
    intervalFrom = millis.size();
    return String.join("/", figures);
  }

  /** Name, count and the three figures of all. */
  synchronized List<String> row() {
    List<String> row = new ArrayList<>(List.of(name, "" + millis.size()));
    row.addAll(figures(millis));
    return row;
  }

  private static List<String> figures(List<Double> some) {
    List<Double> sorted = some.stream().sorted().toList();
    return Stream.of(0.5, 0.99, 1.0)
        .map(
            part ->
                sorted.isEmpty()
                    ? "-"
                    : "" + Math.round(sorted.get((int) Math.ceil(part * sorted.size()) - 1)))
        .toList();
  }
}
