package dev.pleach.benchmark.scenario;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import dev.pleach.benchmark.peers.PouchDbProcess;
import dev.pleach.benchmark.scenario.BulkResult.Phase;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.Samples;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.benchmark.support.TextTable;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.PleachOptions;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * Measures bulk operations on many documents, and the disk space that the documents use, beside
 * plain SQLite, Nitrite and PouchDB. The figures are medians of three rounds after one round of
 * warm-up.
 */
public final class BulkFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("BulkFigures", "Compares bulk operations with SQLite, Nitrite and PouchDB.")
          .positional("DOCUMENTS", "50000", "the number of documents")
          .flag("sqlite", "stores the documents in SQLite instead of RocksDB")
          .flag("indexes", "adds two secondary indexes")
          .flag("private", "uses a private database")
          .flag("shapes", "varies field names and list lengths between the documents")
          .flag("native", "signs with Amazon Corretto Crypto Provider (Linux on x86-64)")
          .flag("once", "measures one round instead of three, and leaves out Nitrite")
          .flag("pouchdb", "also measures PouchDB, which needs Node 20; not with indexes")
          .flag(
              "--install", "with pouchdb, first installs PouchDB below benchmarks/target with npm")
          .details(
              "PouchDB's times cover a whole process, so its ratio uses the column \"process\".")
          .build(BulkFigures::execute);

  private static final int ROUNDS = 3;
  private static final int WARM_UP_DOCUMENTS_MAX = 50_000;

  private BulkFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments)
      throws InterruptedException, IOException, SQLException {
    boolean hasPouchDb = arguments.has("pouchdb");
    if (hasPouchDb && arguments.has("indexes")) {
      throw arguments.error("pouchdb cannot be combined with indexes");
    }
    if (!hasPouchDb && arguments.has("--install")) {
      throw arguments.error("--install needs pouchdb");
    }
    List<Document> documents =
        BulkDocuments.generate(arguments.count("DOCUMENTS"), arguments.has("shapes"));
    if (hasPouchDb) {
      try (PouchDbProcess process = new PouchDbProcess(arguments.has("--install"))) {
        measure(documents, arguments, Optional.of(new PouchDbBulkRun(process)));
      }
    } else {
      measure(documents, arguments, Optional.empty());
    }
  }

  private static void measure(
      List<Document> documents, Arguments options, Optional<PouchDbBulkRun> pouchDbRun)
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
    List<BulkResult> pouchDb = new ArrayList<>();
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
        pouchDb.add(
            pouchDbRun.map(run -> run.run(scratch.path(), input)).orElseGet(BulkResult::new));
      }
    }
    List.of(pleach, sqlite, nitrite, pouchDb).forEach(rounds -> rounds.remove(0));
    print(documents, pleach, sqlite, nitrite, pouchDb);
  }

  private static void useNativeSigner(PleachOptions.Builder builder) {
    builder.signatureProvider(AmazonCorrettoCryptoProvider.INSTANCE);
  }

  private static void print(
      List<Document> documents,
      List<BulkResult> pleach,
      List<BulkResult> sqlite,
      List<BulkResult> nitrite,
      List<BulkResult> pouchDb) {
    long json = BulkDocuments.jsonBytes(documents);
    System.out.printf("%d documents of %d bytes%n", documents.size(), json / documents.size());
    TextTable table = new TextTable();
    table.add(
        "us per document",
        "Java threads",
        "process",
        "SQLite",
        "ratio",
        "Nitrite",
        "ratio",
        "PouchDB",
        "ratio");
    for (Phase phase : Phase.values()) {
      double threads = median(pleach, result -> result.cost(phase).threadMicros());
      double process = median(pleach, result -> result.cost(phase).processMicros());
      double plain = median(sqlite, result -> result.cost(phase).threadMicros());
      double other = median(nitrite, result -> result.cost(phase).threadMicros());
      double pouchDbProcess = median(pouchDb, result -> result.cost(phase).processMicros());
      table.add(
          phase.label,
          format(threads),
          format(process),
          format(plain),
          format(threads / plain),
          format(other),
          format(threads / other),
          format(pouchDbProcess),
          format(process / pouchDbProcess));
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
