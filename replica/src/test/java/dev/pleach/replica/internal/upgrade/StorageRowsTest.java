package dev.pleach.replica.internal.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.OfflineDevice;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the rows of early builds. {@code EarlierBuildLogsTest} upgrades real logs. */
class StorageRowsTest {
  private static final String TABLE = "storage";
  private static final int KIND_OFFSET = 16;

  private final InMemStorage storage = new InMemStorage();
  private final OfflineDevice writer = new OfflineDevice(storage::open);
  private final OfflineDevice reader = new OfflineDevice(storage::open);

  @Test
  void open_progressHasSixFields_readsTheNextRecord() {
    writeAndRead("a");
    List<IndexRow> shortRows =
        rows(reader.store()).stream()
            .filter(row -> row.key()[KIND_OFFSET] == 1)
            .map(row -> IndexRow.put(TABLE, row.key(), encode(fields(row).subList(0, 6))))
            .toList();
    assertThat(shortRows).isNotEmpty();
    commitAsEarlierBuild(reader.store(), shortRows);

    writeAndRead("b");

    assertThat(reader.fieldCount("list")).isEqualTo(2);
  }

  @Test
  void open_documentWasDiscardedButNotTheProgress_readsTheLogAgain() {
    writeAndRead("a");
    Store withoutDocument = InMemStore.create();
    commitAsEarlierBuild(withoutDocument, rows(reader.store()));
    reader.replaceStore(withoutDocument);

    reader.runSession(_ -> {});

    assertThat(reader.fieldCount("list")).isEqualTo(1);
  }

  @Test
  void open_upgradeIsRepeated_keepsThePrecedingLog() {
    writeAndRead("a");
    List<Value> own = fields(rows(writer.store()).getFirst());

    for (int i = 0; i < 2; i++) {
      commitAsEarlierBuild(writer.store(), List.of());
      writer.open().close();
    }

    List<IndexRow> rows = rows(writer.store());
    assertThat(fields(rows.getFirst()).getFirst()).isNotEqualTo(own.getFirst());
    assertThat(rows.getLast().key()[KIND_OFFSET]).isEqualTo((byte) 5);
    assertThat(fields(rows.getLast()))
        .containsExactly(own.get(0), own.get(2), own.get(3), own.get(4));
  }

  private void writeAndRead(String field) {
    writer.runSession(replica -> OfflineDevice.set(replica, "list", field, "1"));
    reader.runSession(_ -> {});
  }

  private static void commitAsEarlierBuild(Store store, List<IndexRow> rows) {
    store.commit(
        new Batch(List.of(), List.of(), rows, List.of(StateRecord.delete(StoreFormat.RECORD))));
  }

  private static List<IndexRow> rows(Store store) {
    List<IndexRow> rows = new ArrayList<>();
    byte[] all = {};
    store.indexes().scan(TABLE, all, all, (key, row) -> rows.add(IndexRow.put(TABLE, key, row)));
    return rows;
  }

  private static List<Value> fields(IndexRow row) {
    byte[] value = row.value().orElseThrow();
    return ((Value.ListValue) DagCbor.decode(value, value.length).orThrow()).values();
  }

  private static byte[] encode(List<Value> fields) {
    return DagCbor.encode(Value.of(fields));
  }
}
