package dev.pleach.simulator;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * One measurement of a case, with its limit and its comparison values.
 *
 * @param name the name of the measurement in the JSON output of the case
 * @param value the measured value
 * @param bar the upper limit for the value, or empty if there is no limit
 * @param beside the comparison values by name: first the information-theoretic lower bound, then
 *     the costs of alternative algorithms
 */
public record Figure(String name, double value, OptionalDouble bar, Map<String, Double> beside) {
  /** Copies the map and preserves its order. */
  public Figure {
    beside = Collections.unmodifiableMap(new LinkedHashMap<>(beside));
  }

  /** Returns true if the value does not exceed the limit, or if there is no limit. */
  public boolean isWithin() {
    return bar.isEmpty() || value <= bar.getAsDouble();
  }

  static Figure of(String name, double value) {
    return new Figure(name, value, OptionalDouble.empty(), Map.of());
  }

  static Figure of(String name, double value, double bar) {
    return new Figure(name, value, OptionalDouble.of(bar), Map.of());
  }

  Figure beside(Map<String, Double> comparisons) {
    return new Figure(name, value, bar, comparisons);
  }
}
