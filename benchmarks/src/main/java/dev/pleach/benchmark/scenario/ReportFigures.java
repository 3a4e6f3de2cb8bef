package dev.pleach.benchmark.scenario;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.Accumulator;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Expression;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Measures aggregations on a RocksDB store, relative to a scan of the same documents. Each figure
 * is the median processor time of five runs. A small heap shows that the reports do not buffer
 * documents.
 */
public final class ReportFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("ReportFigures", "Compares aggregations with a scan.")
          .positional("DOCUMENTS", "100000", "the number of documents")
          .build(ReportFigures::execute);

  private static final int BATCH = 1_000;
  private static final int RUNS = 5;

  private ReportFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) {
    int count = arguments.count("DOCUMENTS");
    try (ScratchDirectory directory = ScratchDirectory.create();
        Device device =
            Device.onNetwork(InMemNetwork.on(Runnable::run), directory.path().resolve("one"))) {
      Collection orders = device.pleach().createDatabase().createCollection("orders");
      Random random = new Random(1);
      for (int from = 0; from < count; from += BATCH) {
        orders.insertMany(
            IntStream.range(from, Math.min(count, from + BATCH))
                .mapToObj(id -> order(id, random))
                .toList());
        System.err.print("\rinserted " + Math.min(count, from + BATCH) + " of " + count);
      }
      double scan = medianSeconds(() -> orders.countDocuments(Filter.exists("price", true)));
      System.out.printf(Locale.ROOT, "%nscan: %.2f s%n", scan);
      reports()
          .forEach(
              (name, stage) -> {
                double seconds = medianSeconds(() -> orders.aggregate(stage).toList());
                System.out.printf(
                    Locale.ROOT, "%s: %.2f s, %.1f x scan%n", name, seconds, seconds / scan);
              });
    }
  }

  private static Document order(int id, Random random) {
    return Document.of(
        "_id",
        id,
        "customer",
        random.nextInt(1_000),
        "at",
        Instant.ofEpochSecond(1_700_000_000L + random.nextInt(100_000_000)),
        "price",
        random.nextInt(10_000) / 100.0,
        "quantity",
        1 + random.nextInt(5));
  }

  private static Map<String, Stage> reports() {
    Expression month = Expression.date("at").inZone(ZoneId.of("Europe/Berlin")).format("%Y-%m");
    Expression amount = Expression.number("price").multiply(Expression.number("quantity"));
    Stage byCustomer = Stage.group("customer", Accumulator.sum("items", "quantity"));
    Map<String, Stage> reports = new LinkedHashMap<>();
    reports.put("sum by customer", byCustomer);
    reports.put("revenue by month", Stage.group(month, Accumulator.sum("revenue", amount)));
    reports.put(
        "top 3 by customer",
        Stage.group("customer", Accumulator.topN("top", 3, Sort.descending("price"), amount)));
    reports.put(
        "two facets",
        Stage.facet(Map.of("sums", List.of(byCustomer), "all", List.of(Stage.count("n")))));
    return reports;
  }

  private static double medianSeconds(Runnable work) {
    long[] nanos = new long[RUNS];
    for (int i = 0; i < RUNS; i++) {
      long start = CpuClock.processNow();
      work.run();
      nanos[i] = CpuClock.processNow() - start;
    }
    Arrays.sort(nanos);
    return nanos[RUNS / 2] / 1e9;
  }
}
