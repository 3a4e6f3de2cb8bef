package dev.pleach.benchmark.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the sizes of a store with known contents. */
class SizeTrackingStoreTest {
  @Test
  void commit_replacedAndDeletedRows_countOnlyInThePeak() {
    SizeTrackingStore store = new SizeTrackingStore(InMemStore.create(), Runnable::run);
    List<IndexRow> rows =
        List.of(
            IndexRow.put("a", new byte[1], new byte[99]),
            IndexRow.put("a", new byte[1], new byte[9]));

    store.commit(
        new Batch(List.of(), List.of(), rows, List.of(StateRecord.put("ab", new byte[5]))));
    store.commit(
        new Batch(List.of(), List.of(), List.of(IndexRow.delete("a", new byte[1])), List.of()));

    assertThat(store.size()).isEqualTo(7);
    assertThat(store.peakSize()).isEqualTo(17);
  }
}
