package dev.pleach.benchmark.cost;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Sets;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** The values of counters in the order of their measurement. Not thread-safe. */
final class Costs {
  private static final String HEADER =
      """
      # CostCountersTest checks and updates this file; see docs/how-to/extend/measuring.md.
      # table | row | column | value
      """;

  private final Map<Counter, Long> values = new LinkedHashMap<>();

  /** Parses the result of {@link #format}. */
  static Costs parse(String text) {
    Costs costs = new Costs();
    for (String line : text.lines().filter(one -> !one.startsWith("#")).toList()) {
      String[] fields = line.split(" \\| ", -1);
      checkArgument(fields.length == 4, "expected four fields in the line '%s'", line);
      costs.add(fields[0], fields[1], fields[2], Long.parseLong(fields[3]));
    }
    return costs;
  }

  String format() {
    StringBuilder text = new StringBuilder(HEADER);
    values.forEach((counter, value) -> text.append(counter + " | " + value + "\n"));
    return text.toString();
  }

  void add(String table, String row, String column, long value) {
    Counter counter = new Counter(table, row, column);
    checkArgument(values.put(counter, value) == null, "duplicate counter '%s'", counter);
  }

  void add(String table, String row, MeteredDevice.Work work) {
    add(table, row, "reads", work.reads());
    add(table, row, "written rows", work.writtenRows());
    // Further digits differ between runs.
    add(
        table,
        row,
        Counter.ALLOCATED,
        new BigDecimal(work.allocatedBytes(), new MathContext(2)).longValue());
  }

  Map<Counter, Long> values() {
    return Collections.unmodifiableMap(values);
  }

  /** Replaces each value that depends on the platform with the recorded value, if there is one. */
  void copyPlatformValues(Costs recorded) {
    values.replaceAll(
        (counter, value) ->
            counter.dependsOnPlatform() ? recorded.values.getOrDefault(counter, value) : value);
  }

  /** Describes each counter that is new, is missing, or differs by more than its tolerance. */
  List<String> differencesFrom(Costs recorded) {
    List<String> differences = new ArrayList<>();
    for (Counter counter : Sets.union(recorded.values.keySet(), values.keySet())) {
      Long before = recorded.values.get(counter);
      Long now = values.get(counter);
      if (before == null || now == null || !counter.accepts(before, now)) {
        differences.add(
            String.format(
                Locale.ROOT,
                "%s: recorded %s, measured %s (tolerance %d %%)",
                counter,
                Objects.toString(before, "nothing"),
                Objects.toString(now, "nothing"),
                counter.tolerancePercent()));
      }
    }
    return differences;
  }
}
