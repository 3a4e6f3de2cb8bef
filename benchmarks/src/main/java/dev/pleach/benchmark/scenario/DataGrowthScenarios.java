package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.scenario.GrowthMeter.Growth;
import dev.pleach.benchmark.support.AsyncBatchRunner;
import dev.pleach.benchmark.support.Device;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.replica.Replica;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntUnaryOperator;

/**
 * Measures how operations scale with the number of documents, edits and attachments, and with the
 * size of an attachment.
 */
final class DataGrowthScenarios {
  static final String NOTES = "notes";
  private static final int IN_FLIGHT = 64;
  private static final int PHOTO_BYTES = 100_000;
  private static final int CHANGES = 10;

  private DataGrowthScenarios() {}

  /** Inserts {@code count} notes with consecutive ids, starting at {@code first}. */
  static void insert(Collection notes, int first, int count) {
    AsyncBatchRunner.run(
        IN_FLIGHT,
        count,
        i ->
            notes.insertOneAsync(
                Document.of("_id", first + i).with("text", "number " + (first + i))));
  }

  /**
   * Makes {@code count} edits. The function maps the number of an edit to the id of the edited
   * note.
   */
  static void edit(Collection notes, int count, IntUnaryOperator number) {
    AsyncBatchRunner.run(
        IN_FLIGHT,
        count,
        i ->
            notes.updateOneAsync(
                Filter.eq("_id", number.applyAsInt(i)),
                Update.inc("edits", 1),
                UpdateOptions.defaults()));
  }

  static void documents(int size, GrowthMeter meter) throws Exception {
    try (Device device = meter.newDevice()) {
      Database database = ApiBridge.createDatabase(device.pleach());
      Collection notes = database.createCollection(NOTES);
      meter.measureOnce("insert all", Growth.WITH_SIZE, () -> insert(notes, 0, size));
      Replica replica = device.pleach().replica();
      meter.measure("insert one", Growth.NONE, () -> insert(notes, size + meter.next(), 1));
      meter.measure("update one", Growth.NONE, () -> edit(notes, 1, _ -> meter.next() % size));
      meter.measure(
          "find by _id", Growth.NONE, () -> requirePresent(notes.findById(meter.next() % size)));
      meter.measure("status", Growth.NONE, () -> replica.status().toCompletableFuture().join());
      // The first computation reads all documents, and has its own row.
      replica.roots().toCompletableFuture().join();
      // Only the smaller collection fits into the cache of document headers. The time per document
      // therefore rises once between the sizes, although the work is linear.
      meter.measureReads(
          "roots after an update",
          Growth.WITH_SIZE,
          () -> edit(notes, 1, _ -> meter.next() % size),
          () -> replica.roots().toCompletableFuture().join());
      measureSync(database.invite(), notes, Growth.NONE, meter);
      meter.measure(
          "update all in one call",
          Growth.WITH_SIZE,
          () -> notes.updateMany(Filter.all(), Update.inc("edits", 1)));
      measureRestart(device, database, meter);
      meter.measure(
          "first roots",
          Growth.WITH_SIZE,
          () -> {
            meter.untimed(device::close);
            meter.untimed(device::start);
            device.pleach().replica().roots().toCompletableFuture().join();
          });
    }
  }

  /**
   * Measures the first sync of a new peer, and the sync of a peer that has missed a few changes.
   */
  private static void measureSync(
      Invite invite, Collection notes, Growth reconnectGrowth, GrowthMeter meter) throws Exception {
    int count = (int) notes.estimatedDocumentCount();
    int last = (CHANGES - 1) % count;
    meter.measureOnNewDevice(
        "a new peer gets all",
        Growth.WITH_SIZE,
        meter::newDevice,
        other -> {
          Collection peerNotes = join(other, invite);
          Device.await(() -> peerNotes.estimatedDocumentCount() == count);
        });
    Device other = meter.newDevice();
    Collection first = join(other, invite);
    Device.await(() -> first.estimatedDocumentCount() == count);
    // Waits for the last edit.
    Device.await(() -> first.findById(last).equals(notes.findById(last)));
    other.close();
    meter.measure(
        "a peer comes back after ten changes",
        reconnectGrowth,
        () -> {
          meter.untimed(() -> edit(notes, CHANGES, i -> i % count));
          Document latest = notes.findById(last).orElseThrow();
          other.start();
          Collection peerNotes = join(other, invite);
          Device.await(() -> peerNotes.findById(last).orElseThrow().equals(latest));
          meter.untimed(other::close);
        });
  }

  /**
   * Joins a database. Returns as soon as the notes collection is known; its documents may arrive
   * later.
   */
  static Collection join(Device device, Invite invite) {
    return device.pleach().join(invite).awaitCollection(NOTES, Device.TIMEOUT);
  }

  /** Measures the time from a closed data directory to the first read of a document. */
  private static void measureRestart(Device device, Database database, GrowthMeter meter)
      throws Exception {
    meter.measure(
        "restart until one is read",
        Growth.NONE,
        () -> {
          meter.untimed(device::close);
          device.start();
          requirePresent(device.pleach().database(database.id()).collection(NOTES).findById(0));
        });
  }

  static void edits(int size, GrowthMeter meter) throws Exception {
    try (Device device = meter.newDevice()) {
      Database database = ApiBridge.createDatabase(device.pleach());
      Collection notes = database.createCollection(NOTES);
      insert(notes, 0, 1);
      meter.measureOnce("make all", Growth.WITH_SIZE, () -> edit(notes, size, _ -> 0));
      meter.measure("one more", Growth.NONE, () -> edit(notes, 1, _ -> 0));
      // The first merge after a start reads the history of the document.
      measureSync(database.invite(), notes, Growth.WITH_SIZE, meter);
      measureRestart(device, database, meter);
    }
  }

  static void attachments(int size, GrowthMeter meter) throws Exception {
    try (Device device = meter.newDevice()) {
      Pleach pleach = device.pleach();
      Attachment first = put(pleach, meter.next(), PHOTO_BYTES);
      for (int i = 1; i < size; i++) {
        put(pleach, meter.next(), PHOTO_BYTES);
      }
      meter.measure("one in", Growth.NONE, () -> put(pleach, meter.next(), PHOTO_BYTES));
      meter.measure("one out", Growth.NONE, () -> read(pleach, first));
    }
  }

  static void megabytes(int size, GrowthMeter meter) throws Exception {
    try (Device device = meter.newDevice()) {
      Pleach pleach = device.pleach();
      meter.measure("in", Growth.WITH_SIZE, () -> put(pleach, meter.next(), size << 20));
      Attachment last = put(pleach, meter.next(), size << 20);
      meter.measure("out", Growth.WITH_SIZE, () -> read(pleach, last));
    }
  }

  private static Attachment put(Pleach pleach, int seed, int length) throws IOException {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return pleach.attachments().put(new ByteArrayInputStream(bytes), "image/jpeg");
  }

  private static void read(Pleach pleach, Attachment attachment) throws IOException {
    try (InputStream bytes = pleach.attachments().open(attachment)) {
      bytes.transferTo(OutputStream.nullOutputStream());
    }
  }

  private static void requirePresent(Optional<Document> found) {
    if (found.isEmpty()) {
      throw new IllegalStateException("a written document was not found");
    }
  }
}
