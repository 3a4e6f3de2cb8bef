package dev.pleach.benchmark.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.reflect.Reflection;
import com.sun.management.ThreadMXBean;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.benchmark.support.Device;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.port.Batch;
import dev.pleach.port.BlockStore;
import dev.pleach.port.HeadStore;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateStore;
import dev.pleach.port.Store;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Guards the costs of bulk writes that do not depend on the speed of the machine: written rows,
 * reads of the store, allocated bytes and bytes on disk. The bounds are a little above today's
 * values; lower a bound when you lower a cost.
 */
@Tag("long")
class BulkCostTest {
  private static final int COUNT = 5_000;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final Set<Class<?>> TABLES =
      Set.of(BlockStore.class, HeadStore.class, IndexStore.class, StateStore.class);

  private final AtomicLong writtenRows = new AtomicLong();
  private final AtomicLong reads = new AtomicLong();

  /** Other tests may have left threads running. */
  private final Set<Long> foreignThreads =
      Arrays.stream(THREADS.getAllThreadIds())
          .filter(id -> id != Thread.currentThread().getId())
          .boxed()
          .collect(Collectors.toSet());

  @TempDir private Path folder;

  private record CostPerDocument(double writtenRows, double reads, double allocatedKilobytes) {}

  @Test
  void insertManyAndUpdateMany_inSqlite_stayWithinTheirCosts() {
    List<Document> documents = BulkDocuments.generate(COUNT, false);
    double json = (double) BulkDocuments.jsonBytes(documents);
    try (Device device =
        Device.onNetwork(
            InMemNetwork.create(), folder, path -> counting(Store.class, Device.sqlite(path)))) {
      Collection people = device.pleach().createDatabase().createCollection("people");

      CostPerDocument insert =
          measure(
              () -> Lists.partition(documents, BulkResult.BATCH_SIZE).forEach(people::insertMany));
      assertThat(insert.writtenRows()).isBetween(1.0, 5.2);
      assertThat(insert.reads()).isLessThan(0.6);
      assertThat(insert.allocatedKilobytes()).isLessThan(80.0);
      assertThat(compactedBytes(device) / json).isLessThan(3.9);

      CostPerDocument update = measure(() -> people.updateMany(Filter.all(), Update.inc("age", 1)));
      assertThat(update.writtenRows()).isBetween(1.0, 5.2);
      assertThat(update.reads()).isLessThan(2.6);
      assertThat(update.allocatedKilobytes()).isLessThan(100.0);
      assertThat(compactedBytes(device) / json).isLessThan(4.5);
    }
  }

  private CostPerDocument measure(Runnable work) {
    writtenRows.set(0);
    reads.set(0);
    long before = allocatedBytes();
    work.run();
    return new CostPerDocument(
        writtenRows.doubleValue() / COUNT,
        reads.doubleValue() / COUNT,
        (allocatedBytes() - before) / 1e3 / COUNT);
  }

  private long allocatedBytes() {
    return Arrays.stream(THREADS.getAllThreadIds())
        .filter(id -> !foreignThreads.contains(id))
        .map(id -> Math.max(0, THREADS.getThreadAllocatedBytes(id)))
        .sum();
  }

  private static long compactedBytes(Device device) {
    device.pleach().compact();
    return device.pleach().usage().store().orElseThrow();
  }

  /** Wraps a store or one of its tables. Each call of a table is one SQL query. */
  private <T> T counting(Class<T> type, Object target) {
    return Reflection.newProxy(
        type,
        (proxy, method, arguments) -> {
          if (TABLES.contains(type)) {
            reads.incrementAndGet();
          } else if (arguments != null && arguments[0] instanceof Batch batch) {
            writtenRows.addAndGet(rowsOf(batch));
          }
          Object result = method.invoke(target, arguments);
          Class<?> resultType = method.getReturnType();
          return TABLES.contains(resultType) ? counting(resultType, result) : result;
        });
  }

  private static int rowsOf(Batch batch) {
    return batch.blocks().size()
        + batch.headMoves().size()
        + batch.indexRows().size()
        + batch.states().size()
        + batch.dropped().size();
  }
}
