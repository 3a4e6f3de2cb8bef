package dev.pleach.benchmark.cost;

import static com.google.common.base.Verify.verify;

import com.google.common.collect.Lists;
import dev.pleach.benchmark.scenario.BulkDocuments;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Returned;
import dev.pleach.docdb.TextChange;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.WriteResult;
import dev.pleach.replica.internal.Thresholds;
import dev.pleach.simulator.CaseConditions;
import dev.pleach.simulator.CaseReport;
import dev.pleach.simulator.CollectionRuns;
import dev.pleach.simulator.DocumentCase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Measures all counters except the loaded classes, in virtual time. Not thread-safe. */
final class CostScenarios {
  private static final Filter NOTE = Filter.eq("_id", "note");
  private static final Filter PERSON = Filter.eq("_id", BulkDocuments.id(0));
  private static final int BATCH_SIZE = 1_000;

  private final Costs costs = new Costs();

  private CostScenarios() {}

  /**
   * Writes the costs to the file that the only argument names, and fails if a ratio of {@link
   * ChatScenarios} exceeds its goal.
   */
  public static void main(String[] arguments) throws IOException {
    new CostScenarios().warmUp();
    Costs costs = new CostScenarios().measureAll();
    ChatScenarios.warmUp();
    ChatScenarios.verifyGoals(new ChatScenarios(costs).measure(ChatScenarios.SMALL));
    Files.writeString(Path.of(arguments[0]), costs.format());
  }

  /** Loads the classes, because the allocation of class loading depends on the class path. */
  private void warmUp() {
    measureDocuments(100);
    measureText(1_000);
    measureHistory(300);
  }

  private Costs measureAll() {
    // Only the smaller collection fits into the cache of document headers.
    measureDocuments(400);
    measureDocuments(4_000);
    measureText(5_000);
    measureText(200_000);
    measureHistory(3_000);
    measureSync();
    measureIdleHour(1);
    measureIdleHour(20);
    measureSubscriber(10);
    measureSubscriber(200);
    return costs;
  }

  private void measureDocuments(int count) {
    String size = label(count, "documents");
    MeteredNetwork network = new MeteredNetwork();
    MeteredDevice device = network.newDevice("phone");
    device.createDatabase();
    Collection people = device.collection();
    people.createIndex(Index.ascending("age"));
    List<List<Document>> batches =
        Lists.partition(BulkDocuments.generate(count, false), BATCH_SIZE);
    measure(device, size + ": insert all", () -> batches.forEach(people::insertMany));
    addStoredBytes(device, size);
    measure(device, size + ": insert one", () -> people.insertOne(Document.of("age", 1)));
    measure(
        device,
        size + ": first 20 by the index",
        () -> verify(people.find(Filter.gte("age", 30)).limit(20).toList().size() == 20));
    Runnable computeRoots = () -> network.await(device.pleach().replica().roots());
    measure(device, size + ": first root hashes", computeRoots);
    measure(device, size + ": update one", () -> update(people, PERSON, Update.inc("age", 1)));
    measure(device, size + ": root hashes after the update", computeRoots);
    measureStarts(device, size, PERSON);

    MeteredDevice receiver = network.newDevice("laptop");
    measure(
        receiver, size + ": first sync", () -> receiver.join(device.pleach().databases().get(0)));
    verify(receiver.collection().countDocuments() == count + 1L);
  }

  private void measureText(int length) {
    String size = label(length, "characters");
    MeteredDevice device = new MeteredNetwork().newDevice("phone");
    device.createDatabase();
    Collection notes = device.collection();
    notes.updateOne(
        NOTE, Update.text("text", BulkDocuments.prose(length, 1)), UpdateOptions.upsert());
    Runnable keystroke = () -> update(notes, NOTE, Update.editText("text", length / 2, 0, "e"));
    // A note that is being typed soon has too many blocks for the layout of small documents.
    for (int i = 0; i <= Thresholds.DEFAULT.smallDocumentBlocksMax(); i++) {
      keystroke.run();
    }
    measure(device, size + ": keystroke", keystroke);
    String seen = notes.findOne(NOTE).flatMap(note -> note.text("text")).orElseThrow();
    String typed = new StringBuilder(seen).insert(length / 3, 'e').toString();
    measure(
        device,
        size + ": keystroke by the editor recipe",
        () -> saveFromEditor(notes, seen, typed));

    notes.createIndex(Index.text("text"));
    addStoredBytes(device, size);
    measure(device, size + ", text index: keystroke", keystroke);
    measure(
        device,
        size + ", text index: set another field",
        () -> update(notes, NOTE, Update.set("seen", true)));
  }

  /** Follows the recipe of docs/how-to/texts.md. */
  private static void saveFromEditor(Collection notes, String seen, String typed) {
    Document saved =
        notes
            .findByIdAndUpdate("note", Update.text("text", seen, typed), Returned.AFTER)
            .orElseThrow();
    verify(TextChange.between(typed, saved.text("text").orElseThrow()).isEmpty());
  }

  private void measureHistory(int saves) {
    String size = label(saves, "saves");
    MeteredNetwork network = new MeteredNetwork();
    MeteredDevice device = network.newDevice("phone");
    device.createDatabase();
    Collection notes = device.collection();
    notes.insertOne(Document.of("_id", "note"));
    network.settle(); // A new store checks all its documents for packing once.
    for (int i = 0; i < saves; i++) {
      update(notes, NOTE, Update.set("text", BulkDocuments.prose(20, i)));
    }
    device.kill();
    measureStart(device, size + ", after a kill before the first checkpoint", NOTE);
    addStoredBytes(device, size);
    measureStarts(device, size, NOTE);
  }

  private void measureStarts(MeteredDevice device, String size, Filter document) {
    device.close();
    measureStart(device, size + ", after `close`", document);
    device.kill();
    measureStart(device, size + ", after a kill while idle", document);
  }

  private void measureStart(MeteredDevice device, String row, Filter document) {
    Runnable startAndEdit =
        () -> {
          device.start();
          update(device.collection(), document, Update.inc("edits", 1));
        };
    costs.add(Counter.STARTS, row, device.measure(startAndEdit));
  }

  /** Measures a subscriber that has one document, and has written others before their eviction. */
  private void measureSubscriber(int evicted) {
    MeteredNetwork network = new MeteredNetwork();
    MeteredDevice office = network.newDevice("office");
    MeteredDevice phone = network.newDevice("phone");
    phone.join(office.createDatabase());
    office.collection().createIndex(Index.ascending("open"));
    phone
        .pleach()
        .databases()
        .get(0)
        .subscriptions(phone.collection().name())
        .subscribe("open", Filter.eq("open", true));
    phone.collection().insertOne(Document.of("_id", "note", "open", true));
    phone.collection().insertMany(Collections.nCopies(evicted, Document.of("open", false)));
    network.settle();
    verify(phone.collection().countDocuments() == 1, "the documents are not evicted");
    phone.close();
    measureStart(phone, "subscriber with " + label(evicted, "evicted documents"), NOTE);
  }

  private void measureSync() {
    measureDocumentSync(2_000, 10, 5, DocumentCase.Behind.ONE);
    measureDocumentSync(12_000, 10_000, 5, DocumentCase.Behind.ONE);
    measureDocumentSync(2_000, 200, 50, DocumentCase.Behind.BOTH);
    for (int changed : List.of(0, 10, 100)) {
      addSync(
          "`collection --documents 1000 --changed " + changed + "`",
          new CollectionRuns(1_000, changed, CaseConditions.DEFAULT).run(1));
    }
  }

  private void measureDocumentSync(int blocks, int diff, int authors, DocumentCase.Behind behind) {
    addSync(
        String.format(
            Locale.ROOT,
            "`document --blocks %d --diff %d --authors %d --behind %s`",
            blocks,
            diff,
            authors,
            behind.name().toLowerCase(Locale.ROOT)),
        new DocumentCase(1, blocks, diff, authors, authors, behind, 0, CaseConditions.DEFAULT)
            .measure());
  }

  private void addSync(String row, CaseReport report) {
    verify(report.result().converged(), "%s has not converged", row);
    costs.add(Counter.SYNC, row, "overheadBytes", report.result().overheadBytes());
    costs.add(Counter.SYNC, row, "packs", report.packs());
    costs.add(Counter.SYNC, row, Counter.PACK_BYTES, report.result().packBytes());
  }

  private void measureIdleHour(int databases) {
    MeteredNetwork network = new MeteredNetwork();
    MeteredDevice phone = network.newDevice("phone");
    MeteredDevice laptop = network.newDevice("laptop");
    for (int i = 0; i < databases; i++) {
      laptop.join(phone.createDatabase());
    }
    network.pass(Duration.ofMinutes(10));
    MeteredNetwork.Activity hour = network.pass(Duration.ofHours(1));
    String row = label(databases, databases == 1 ? "database" : "databases");
    costs.add(Counter.IDLE, row, "timers fired", hour.timers());
    costs.add(Counter.IDLE, row, "frames", hour.frames());
    costs.add(Counter.IDLE, row, "bytes", hour.bytes());
    costs.add(Counter.IDLE, row, "seconds with a frame", hour.secondsWithFrames());

    WriteResult write = phone.collection().insertOne(Document.of("_id", "note"));
    verify(
        phone.pleach().databases().get(0).awaitPeers(write, 1, Duration.ofSeconds(1)),
        "the idle devices are no longer connected");
  }

  private void addStoredBytes(MeteredDevice device, String column) {
    Map<String, Long> tables = device.bytesByTable();
    costs.add(Counter.STORED, "all tables", column, tables.values().stream().reduce(0L, Long::sum));
    tables.forEach((table, bytes) -> costs.add(Counter.STORED, "`" + table + "`", column, bytes));
  }

  private void measure(MeteredDevice device, String row, Runnable operation) {
    costs.add(Counter.OPERATIONS, row, device.measure(operation));
  }

  private static void update(Collection collection, Filter document, Update update) {
    verify(collection.updateOne(document, update).modifiedCount() == 1);
  }

  static String label(int count, String unit) {
    return String.format(Locale.ROOT, "%,d %s", count, unit);
  }
}
