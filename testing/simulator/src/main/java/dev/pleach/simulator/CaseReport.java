package dev.pleach.simulator;

import dev.pleach.dag.Digest;
import dev.pleach.simulator.internal.measurement.CostBudget;
import dev.pleach.simulator.internal.measurement.SyncMeasurement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * The measurements of a {@link DocumentCase} or {@link CollectionCase}, together with the cost
 * limits and the costs of alternative sync algorithms. A component whose name ends in {@code Bar}
 * is an upper limit.
 *
 * @param result the costs of the complete sync
 * @param packs the number of packs and pushes sent in both directions
 * @param scopeBytes for a collection, the bytes of handshakes and of the messages that find the
 *     differing documents
 * @param rttsBar the limit for the number of round trips
 * @param overheadBar the limit for the bytes that are neither blocks nor signatures
 * @param scopeBar the part of {@code overheadBar} that is the limit for {@code scopeBytes}
 * @param boundBytes the information-theoretic minimum of bytes needed to encode the difference
 * @param comparisons the costs of alternative algorithms, by name
 * @param trace a hash of every byte sent in the run, with its time and sender; equal options and
 *     seeds give the same hash on every runtime
 */
public record CaseReport(
    CaseResult result,
    long packs,
    OptionalLong scopeBytes,
    double rttsBar,
    long overheadBar,
    OptionalLong scopeBar,
    long boundBytes,
    Map<String, Comparison.Cost> comparisons,
    Digest trace) {
  /** Copies the map. */
  public CaseReport {
    comparisons = Map.copyOf(comparisons);
  }

  static CaseReport of(
      CaseResult result,
      SyncMeasurement.Observation observation,
      CostBudget budget,
      long boundBytes,
      boolean hasScopes) {
    Map<String, Comparison.Cost> comparisons = new LinkedHashMap<>();
    Comparison.installed()
        .forEach(
            comparison -> comparisons.put(comparison.name(), comparison.cost(observation.gap())));
    return new CaseReport(
        result,
        observation.packs(),
        hasScopes ? OptionalLong.of(observation.scopeBytes()) : OptionalLong.empty(),
        budget.roundTrips(),
        budget.overheadBytes(observation.packs()),
        hasScopes ? OptionalLong.of(budget.scopeBytes()) : OptionalLong.empty(),
        boundBytes,
        comparisons,
        observation.trace());
  }

  /**
   * Returns the size of pack bodies and signatures as a multiple of the size of the missing blocks.
   */
  public double packRatio() {
    return result.blockBytes() == 0 ? 0 : (double) result.packBytes() / result.blockBytes();
  }

  /**
   * Returns the measurements for which a median is meaningful, each with its limit and its
   * comparison values.
   */
  public List<Figure> figures() {
    List<Figure> figures = new ArrayList<>();
    figures.add(
        Figure.of("rtts", result.rtts(), rttsBar)
            .beside(comparisonValues(Map.of(), Comparison.Cost::roundTrips)));
    figures.add(
        Figure.of("overheadBytes", result.overheadBytes(), overheadBar)
            .beside(comparisonValues(lowerBound(), cost -> cost.bytes())));
    if (scopeBytes.isPresent() && scopeBar.isPresent()) {
      figures.add(
          Figure.of("scopeBytes", scopeBytes.getAsLong(), scopeBar.getAsLong())
              .beside(comparisonValues(lowerBound(), cost -> cost.bytes())));
    }
    figures.add(Figure.of("packRatio", packRatio(), CostBudget.PACK_RATIO));
    figures.add(
        Figure.of("packs", packs).beside(comparisonValues(Map.of(), cost -> cost.requests())));
    figures.add(Figure.of("packBytes", result.packBytes()));
    figures.add(Figure.of("blockBytes", result.blockBytes()));
    figures.add(Figure.of("duplicateBlocks", result.duplicateBlocks(), 0));
    return figures;
  }

  private Map<String, Double> lowerBound() {
    return Map.of("bound", (double) boundBytes);
  }

  private Map<String, Double> comparisonValues(
      Map<String, Double> initialValues,
      java.util.function.ToDoubleFunction<Comparison.Cost> metric) {
    Map<String, Double> values = new LinkedHashMap<>(initialValues);
    comparisons.keySet().stream()
        .sorted()
        .forEach(name -> values.put(name, metric.applyAsDouble(cost(name))));
    return values;
  }

  private Comparison.Cost cost(String name) {
    return java.util.Objects.requireNonNull(comparisons.get(name));
  }

  /** Returns the single line of JSON that {@code pleach simulate} prints. */
  public String toJson() {
    String common = result.toJson();
    return common.substring(0, common.length() - 1) + additionalJsonFields() + "}";
  }

  private String additionalJsonFields() {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("packs", Long.toString(packs));
    fields.put("packRatio", String.format(Locale.ROOT, "%.4f", packRatio()));
    fields.put("rttsBar", Double.toString(rttsBar));
    fields.put("overheadBar", Long.toString(overheadBar));
    scopeBytes.ifPresent(bytes -> fields.put("scopeBytes", Long.toString(bytes)));
    scopeBar.ifPresent(bytes -> fields.put("scopeBar", Long.toString(bytes)));
    fields.put("boundBytes", Long.toString(boundBytes));
    comparisons.keySet().stream()
        .sorted()
        .forEach(
            name -> {
              fields.put(name + "Requests", Long.toString(cost(name).requests()));
              fields.put(name + "Bytes", Long.toString(cost(name).bytes()));
              fields.put(name + "Rtts", Double.toString(cost(name).roundTrips()));
            });
    fields.put("trace", "\"" + trace.hex() + "\"");
    return fields.entrySet().stream()
        .map(field -> ",\"" + field.getKey() + "\":" + field.getValue())
        .collect(Collectors.joining());
  }
}
