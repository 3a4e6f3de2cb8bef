package dev.pleach.benchmark.support;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the counts of a store with known contents. */
class StoreMeterTest {
  private final StoreMeter meter = new StoreMeter();
  private final Store store = meter.wrap(InMemStore.create());

  @BeforeEach
  void writeRows() {
    List<IndexRow> rows =
        List.of(
            IndexRow.put("unknown", new byte[1], new byte[10]),
            IndexRow.put("unknown", new byte[2], new byte[20]),
            IndexRow.delete("empty", new byte[1]));
    store.commit(
        new Batch(List.of(), List.of(), rows, List.of(StateRecord.put("ab", new byte[5]))));
  }

  @Test
  void bytesByTable_tableThatTheEngineDoesNotDefine_isIncluded() {
    assertThat(meter.bytesByTable(store)).isEqualTo(Map.of("unknown", 33L, "(records)", 7L));
  }

  @Test
  void wrap_commitLookupAndScan_countsQueriesAndRows() {
    assertThat(store.states().get("ab")).isPresent();
    store.indexes().scan("unknown", new byte[0], new byte[0], (key, value) -> true);

    assertThat(meter.writtenRows()).isEqualTo(4);
    assertThat(meter.queries()).isEqualTo(2);
    assertThat(meter.reads()).isEqualTo(4);
  }
}
