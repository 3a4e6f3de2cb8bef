package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.support.Samples;
import dev.pleach.benchmark.support.TextTable;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Formats the results of a run as Markdown tables and as JSON. */
final class Report {
  private final List<PeerResult> figures;
  private final List<PeerLibrary> peers;
  private final List<Workload> workloads;

  Report(List<PeerResult> figures) {
    this.figures = List.copyOf(figures);
    this.peers = figures.stream().map(PeerResult::peer).distinct().toList();
    this.workloads = figures.stream().map(PeerResult::workload).distinct().toList();
  }

  /** Returns the report without the rows that measure memory. */
  Report onlyTimes() {
    return new Report(
        figures.stream().filter(figure -> figure.workload().task() != Task.MEMORY).toList());
  }

  List<PeerLibrary> peers() {
    return peers;
  }

  List<Workload> workloads() {
    return workloads;
  }

  /** Returns the table of times, and the table of sizes unless all rows are core rows. */
  String tables() {
    String times =
        "Milliseconds unless a row states KB, median ± half the interquartile range (number of rounds):\n\n"
            + times();
    return Workload.CORE.containsAll(workloads)
        ? times
        : times
            + "\nBytes that a run writes or reads; for two nodes, the size of the store:\n\n"
            + sizes();
  }

  private String times() {
    TextTable table = new TextTable();
    table.add(line("workload", Optional.of("ratio"), PeerLibrary::id));
    for (Workload workload : workloads) {
      String ratio = format("%.2f", ratio(workload));
      table.add(
          line(
              workload.id() + ": " + workload.title(),
              Optional.of(ratio),
              peer -> figure(workload, peer).map(Report::time).orElse("")));
    }
    return table.toMarkdown();
  }

  private String sizes() {
    TextTable table = new TextTable();
    table.add(line("workload", Optional.empty(), PeerLibrary::id));
    for (Workload workload : workloads) {
      table.add(
          line(
              workload.id(),
              Optional.empty(),
              peer -> figure(workload, peer).map(Report::size).orElse("")));
    }
    return table.toMarkdown();
  }

  private static String format(String pattern, Optional<Double> number) {
    return number.map(value -> String.format(Locale.ROOT, pattern, value)).orElse("");
  }

  private List<String> line(
      String first, Optional<String> second, Function<PeerLibrary, String> cell) {
    List<String> cells = new ArrayList<>(List.of(first));
    second.ifPresent(cells::add);
    peers.forEach(peer -> cells.add(cell.apply(peer)));
    return cells;
  }

  private static String time(PeerResult figure) {
    if (!figure.isValid()) {
      return figure.fault();
    }
    Samples samples = figure.samples();
    double median = samples.median();
    String formatted = String.format(Locale.ROOT, median < 10 ? "%,.1f" : "%,.0f", median);
    return figure.millis().size() == 1
        ? formatted + " (1)"
        : String.format(
            Locale.ROOT,
            "%s ± %.0f %% (%d)",
            formatted,
            100 * samples.spread(),
            figure.millis().size());
  }

  private static String size(PeerResult figure) {
    return figure.bytes() == 0 ? figure.fault() : String.format(Locale.ROOT, "%,d", figure.bytes());
  }

  List<PeerResult> figures(Workload workload) {
    return figures.stream().filter(figure -> figure.workload() == workload).toList();
  }

  /** Returns the greatest median, or 1 if there are no valid results. */
  double longestMillis() {
    return figures.stream()
        .filter(figure -> figure.isValid())
        .mapToDouble(figure -> figure.samples().median())
        .max()
        .orElse(1);
  }

  private Optional<PeerResult> figure(Workload workload, PeerLibrary peer) {
    return figures.stream()
        .filter(figure -> figure.workload() == workload && figure.peer() == peer)
        .findFirst();
  }

  /**
   * Returns Pleach's time divided by the time of the fastest other library, or empty if either time
   * is missing.
   */
  Optional<Double> ratio(Workload workload) {
    return divide(median(workload, PeerLibrary.PLEACH), fastestOther(workload));
  }

  private Optional<Double> fastestOther(Workload workload) {
    return peers.stream()
        .filter(peer -> peer != PeerLibrary.PLEACH)
        .flatMap(peer -> median(workload, peer).stream())
        .min(Comparator.naturalOrder());
  }

  private Optional<Double> median(Workload workload, PeerLibrary peer) {
    return figure(workload, peer).filter(PeerResult::isValid).map(one -> one.samples().median());
  }

  private static Optional<Double> divide(Optional<Double> dividend, Optional<Double> divisor) {
    return dividend.flatMap(top -> divisor.map(bottom -> top / bottom));
  }

  /** Returns the results in the JSON format of JMH, so that {@code compare} can read them. */
  String json(Map<String, String> setup) {
    List<Value> results = new ArrayList<>();
    for (PeerResult figure : figures) {
      if (figure.isValid()) {
        results.add(
            Document.of("benchmark", "peers." + figure.workload().id())
                .with("mode", "avgt")
                .with("threads", 1)
                .with("params", Map.of("peer", figure.peer().id()))
                .with("made", new TreeMap<>(setup))
                .with("storedBytes", figure.bytes())
                .with("primaryMetric", metric(figure.millis(), figure.workload().unit()))
                .with("secondaryMetrics", Map.of("cpu.all", metric(figure.processMillis(), "ms")))
                .toValue());
      }
    }
    return Json.write(Value.of(results)) + "\n";
  }

  private static Document metric(List<Double> values, String unit) {
    return Document.of("score", new Samples(unit, values).median())
        .with("scoreUnit", unit + "/op")
        .with("rawData", List.of(values));
  }
}
