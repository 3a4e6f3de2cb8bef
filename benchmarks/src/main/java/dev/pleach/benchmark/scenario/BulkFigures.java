package dev.pleach.benchmark.scenario;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import dev.pleach.benchmark.scenario.BulkResult.Phase;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.Samples;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.benchmark.support.TextTable;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.PleachOptions;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * Measures bulk operations on many documents, and the disk space that the documents use, beside
 * plain SQLite and Nitrite. The figures are medians of three rounds after one round of warm-up.
 */
public final class BulkFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("BulkFigures", "Compares bulk operations with SQLite and Nitrite.")
          .positional("DOCUMENTS", "50000", "the number of documents")
          .flag("sqlite", "stores the documents in SQLite instead of RocksDB")
          .flag("indexes", "adds two secondary indexes")
          .flag("private", "uses a private database")
          .flag("shapes", "varies field names and list lengths between the documents")
          .flag("native", "signs with Amazon Corretto Crypto Provider (Linux on x86-64)")
          .flag("once", "measures one round instead of three, and leaves out Nitrite")
          .build(BulkFigures::execute);

  private static final int ROUNDS = 3;
  private static final int WARM_UP_DOCUMENTS_MAX = 50_000;

  private BulkFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws InterruptedException, SQLException {
    measure(
        BulkDocuments.generate(arguments.count("DOCUMENTS"), arguments.has("shapes")), arguments);
  }

  private static void measure(List<Document> documents, Arguments options)
      throws InterruptedException, SQLException {
    boolean hasIndexes = options.has("indexes");
    PleachBulkRun pleachRun =
        new PleachBulkRun(
            options.has("sqlite") ? Device::sqlite : Device::rocksDb,
            options.has("native") ? BulkFigures::useNativeSigner : builder -> {},
            hasIndexes,
            options.has("private"));
    List<Document> warmUp = documents.subList(0, Math.min(documents.size(), WARM_UP_DOCUMENTS_MAX));
    List<BulkResult> pleach = new ArrayList<>();
    List<BulkResult> sqlite = new ArrayList<>();
    List<BulkResult> nitrite = new ArrayList<>();
    int roundCount = options.has("once") ? 1 : ROUNDS;
    for (int round = 0; round <= roundCount; round++) {
      System.err.println(round == 0 ? "warming up" : "round " + round + " of " + roundCount);
      try (ScratchDirectory scratch = ScratchDirectory.create()) {
        List<Document> input = round == 0 ? warmUp : documents;
        pleach.add(pleachRun.run(scratch.path(), input));
        sqlite.add(new SqliteBulkRun(hasIndexes).run(scratch.path(), input));
        nitrite.add(
            roundCount == 1
                ? new BulkResult()
                : new NitriteBulkRun(hasIndexes).run(scratch.path(), input));
      }
    }
    List.of(pleach, sqlite, nitrite).forEach(rounds -> rounds.remove(0));
    print(documents, pleach, sqlite, nitrite);
  }

  private static void useNativeSigner(PleachOptions.Builder builder) {
    builder.signatureProvider(AmazonCorrettoCryptoProvider.INSTANCE);
  }

  private static void print(
      List<Document> documents,
      List<BulkResult> pleach,
      List<BulkResult> sqlite,
      List<BulkResult> nitrite) {
    long json = BulkDocuments.jsonBytes(documents);
    System.out.printf("%d documents of %d bytes%n", documents.size(), json / documents.size());
    TextTable table = new TextTable();
    table.add("us per document", "Java threads", "process", "SQLite", "ratio", "Nitrite", "ratio");
    for (Phase phase : Phase.values()) {
      double threads = median(pleach, result -> result.cost(phase).threadMicros());
      double process = median(pleach, result -> result.cost(phase).processMicros());
      double plain = median(sqlite, result -> result.cost(phase).threadMicros());
      double other = median(nitrite, result -> result.cost(phase).threadMicros());
      table.add(
          phase.label,
          format(threads),
          format(process),
          format(plain),
          format(threads / plain),
          format(other),
          format(threads / other));
    }
    System.out.print(table);
    System.out.printf(
        "store size / JSON size: %s after the inserts, %s after one update of each; SQLite %s, %s%n",
        format(median(pleach, result -> result.insertedBytes) / json),
        format(median(pleach, result -> result.updatedBytes) / json),
        format(median(sqlite, result -> result.insertedBytes) / json),
        format(median(sqlite, result -> result.updatedBytes) / json));
  }

  private static double median(List<BulkResult> rounds, ToDoubleFunction<BulkResult> figure) {
    return Samples.median(rounds.stream().mapToDouble(figure).toArray());
  }

  private static String format(double value) {
    return Double.isNaN(value) ? "" : String.format(Locale.ROOT, "%.1f", value);
  }
}
