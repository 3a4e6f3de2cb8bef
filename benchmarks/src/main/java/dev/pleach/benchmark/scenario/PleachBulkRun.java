package dev.pleach.benchmark.scenario;

import static dev.pleach.benchmark.scenario.BulkResult.requireCount;

import com.google.common.collect.Lists;
import dev.pleach.benchmark.scenario.BulkResult.Phase;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.Device;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Update;
import dev.pleach.port.Store;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs one round of {@link BulkFigures} in Pleach.
 *
 * @param stores opens the store of a device in a folder
 */
record PleachBulkRun(
    Function<Path, Store> stores,
    Consumer<PleachOptions.Builder> options,
    boolean hasIndexes,
    boolean isPrivate) {
  private static final String COLLECTION = "people";
  private static final int POLL_MILLIS = 200;

  BulkResult run(Path folder, List<Document> documents) throws InterruptedException {
    BulkResult result = new BulkResult();
    int count = documents.size();
    try (Device device = Device.overLibp2p(folder.resolve("first"), stores, options)) {
      Database database =
          isPrivate
              ? device.pleach().createPrivateDatabase("Owner")
              : device.pleach().createDatabase();
      Collection people = database.createCollection(COLLECTION);
      if (hasIndexes) {
        people.createIndex(Index.ascending("city"));
        people.createIndex(Index.ascending("age"));
      }
      result.measure(
          Phase.INSERT,
          count,
          () -> Lists.partition(documents, BulkResult.BATCH_SIZE).forEach(people::insertMany));
      result.insertedBytes = compactedBytes(device);
      read(people, count, result);
      Set<Long> senderThreads = CpuClock.nanosByThread().keySet();
      try (Device empty = Device.overLibp2p(folder.resolve("second"), stores, options)) {
        result.measure(Phase.FILL, count, () -> fill(empty, device, database));
        Map<Long, Long> threads = CpuClock.nanosByThread();
        threads.keySet().removeAll(senderThreads);
        result.put(Phase.RECEIVE, count, threads.values().stream().mapToLong(nanos -> nanos).sum());
        Collection copy = empty.pleach().databases().get(0).collection(COLLECTION);
        Device.await(POLL_MILLIS, () -> copy.countDocuments() == count);
      }
      update(device, people, count, result);
    }
    return result;
  }

  private static void read(Collection people, int count, BulkResult result) {
    Random random = new Random(2);
    result.measure(
        Phase.FIND_BY_ID,
        count,
        () ->
            requireCount(
                count,
                random
                    .ints(count, 0, count)
                    .filter(number -> people.findById(BulkDocuments.id(number)).isPresent())
                    .count()));
    result.measure(Phase.SCAN, count, () -> requireCount(count, people.find().toList().size()));
  }

  private void fill(Device empty, Device full, Database database) throws InterruptedException {
    Database joined =
        isPrivate
            ? empty.pleach().join(database.members().invite(InviteTerms.of(Role.WRITE)))
            : empty.pleach().join(database.invite());
    var unused = joined.awaitCollection(COLLECTION, Device.TIMEOUT);
    Device.await(POLL_MILLIS, () -> storedDocuments(empty) == storedDocuments(full));
  }

  private static void update(Device device, Collection people, int count, BulkResult result) {
    Update increment = Update.inc("age", 1);
    result.measure(
        Phase.UPDATE_ALL,
        count,
        () -> requireCount(count, people.updateMany(Filter.all(), increment).modifiedCount()));
    result.updatedBytes = compactedBytes(device);
    result.measure(
        Phase.UPDATE_ONE,
        BulkResult.singleUpdates(count),
        () ->
            new Random(3)
                .ints(BulkResult.singleUpdates(count), 0, count)
                .mapToObj(number -> Filter.eq("_id", BulkDocuments.id(number)))
                .forEach(one -> requireCount(1, people.updateOne(one, increment).modifiedCount())));
  }

  private static long storedDocuments(Device device) {
    return device.pleach().replica().status().toCompletableFuture().join().documents();
  }

  private static long compactedBytes(Device device) {
    device.pleach().compact();
    return device.pleach().usage().store().orElseThrow();
  }
}
