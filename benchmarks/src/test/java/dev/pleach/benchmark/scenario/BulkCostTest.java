package dev.pleach.benchmark.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.sun.management.ThreadMXBean;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.StoreMeter;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Guards the costs of bulk writes that do not depend on the speed of the machine: written rows, SQL
 * queries, allocated bytes and bytes on disk. The bounds are a little above today's values; lower a
 * bound when you lower a cost. Unlike {@code CostCountersTest}, this test uses SQLite, real threads
 * and a public database.
 */
@Tag("long")
@Tag("extended")
class BulkCostTest {
  private static final int COUNT = 5_000;
  private static final int BATCH_SIZE = 1_000;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final StoreMeter meter = new StoreMeter();

  /** Other tests may have left threads running. */
  private final Set<Long> foreignThreads =
      Arrays.stream(THREADS.getAllThreadIds())
          .filter(id -> id != Thread.currentThread().getId())
          .boxed()
          .collect(Collectors.toSet());

  @TempDir private Path folder;

  private record CostPerDocument(double writtenRows, double queries, double allocatedKilobytes) {}

  @Test
  void insertManyAndUpdateMany_inSqlite_stayWithinTheirCosts() {
    List<Document> documents = BulkDocuments.generate(COUNT, false);

    try (Device device =
        Device.onNetwork(InMemNetwork.create(), folder, path -> meter.wrap(Device.sqlite(path)))) {
      Collection people = ApiBridge.createDatabase(device.pleach()).createCollection("people");

      CostPerDocument insert =
          measure(() -> Lists.partition(documents, BATCH_SIZE).forEach(people::insertMany));
      assertThat(insert.writtenRows()).isBetween(1.0, 5.2);
      assertThat(insert.queries()).isLessThan(0.6);
      assertThat(insert.allocatedKilobytes()).isLessThan(80.0);

      CostPerDocument update = measure(() -> people.updateMany(Filter.all(), Update.inc("age", 1)));
      assertThat(update.writtenRows()).isBetween(1.0, 5.2);
      assertThat(update.queries()).isLessThan(2.6);
      assertThat(update.allocatedKilobytes()).isLessThan(100.0);
    }
  }

  @Test
  void insertManyAndUpdateMany_inSqlite_stayWithinTheirSizes() {
    // The scope summary has a fixed size of 100 KB, which would distort a smaller store.
    List<Document> documents = BulkDocuments.generate(2 * COUNT, false);
    double json = (double) BulkDocuments.jsonBytes(documents);
    try (Device device = Device.onNetwork(InMemNetwork.create(), folder, Device::sqlite)) {
      Collection people = ApiBridge.createDatabase(device.pleach()).createCollection("people");
      Lists.partition(documents, BATCH_SIZE).forEach(people::insertMany);
      assertThat(compactedBytes(device) / json).isLessThan(3.9);

      device
          .pleach()
          .databases()
          .get(0)
          .createCollection("people")
          .updateMany(Filter.all(), Update.inc("age", 1));
      assertThat(compactedBytes(device) / json).isLessThan(4.5);
    }
  }

  private CostPerDocument measure(Runnable work) {
    long writtenRows = meter.writtenRows();
    long queries = meter.queries();
    long before = allocatedBytes();
    work.run();
    return new CostPerDocument(
        (double) (meter.writtenRows() - writtenRows) / COUNT,
        (double) (meter.queries() - queries) / COUNT,
        (allocatedBytes() - before) / 1e3 / COUNT);
  }

  private long allocatedBytes() {
    return Arrays.stream(THREADS.getAllThreadIds())
        .filter(id -> !foreignThreads.contains(id))
        .map(id -> Math.max(0, THREADS.getThreadAllocatedBytes(id)))
        .sum();
  }

  /** Restarts the device, so that the size always includes the data that an idle timer stores. */
  private static long compactedBytes(Device device) {
    device.close();
    device.start();
    device.pleach().compact();
    return device.pleach().usage().store().orElseThrow();
  }
}
