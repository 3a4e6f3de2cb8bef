package dev.pleach.replica.internal.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StorageException;
import dev.pleach.port.Store;
import dev.pleach.replica.OfflineDevice;
import dev.pleach.replica.StandaloneReplica;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
  void open_lastRecordWasBeingWritten_doesNotWriteThatRecord() {
    writeAndRead("a");
    IndexRow row = rows(writer.store()).getFirst();
    List<Value> own = new ArrayList<>(fields(row));
    own.set(4, Value.of(""));
    own.set(5, Value.of(new byte[0]));
    commitAsEarlierBuild(writer.store(), List.of(IndexRow.put(TABLE, row.key(), encode(own))));
    var emptyStorage = new InMemStorage();
    OfflineDevice upgraded = new OfflineDevice(emptyStorage::open);
    upgraded.replaceStore(writer.store());

    upgraded.runSession(_ -> {});

    Value newLog = fields(rows(upgraded.store()).getFirst()).getFirst();
    assertThat(newLog).isNotEqualTo(own.getFirst());
  }

  @Test
  void sync_onlySourceIsTheOwnLogOfLevel1_marksTheNewLogUntilTheUploadEnds() {
    writeAndRead("a");
    String folder = StandaloneReplica.SCOPE.secret().storageFolder();
    NameSystem names = storage.open().names();
    for (String name : names.list(folder).keySet()) {
      byte[] record = names.read(name).orElseThrow().bytes();
      names.delete(name);
      var _ = names.write(name.replace("-needs-a-newer-pleach", ""), record, Optional.empty());
    }
    OfflineDevice interrupted = new OfflineDevice(() -> refusingRecordsIn(folder));
    interrupted.replaceStore(writer.store());

    interrupted.runSessionIgnoringSyncFailures(_ -> {});
    assertThat(names.list(folder + "-incomplete")).hasSize(1);

    writer.runSession(_ -> {});
    assertThat(names.list(folder + "-incomplete")).isEmpty();
  }

  private RemoteStorage refusingRecordsIn(String folder) {
    RemoteStorage opened = storage.open();
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (method.getName().equals("write")
              && arguments[0].toString().startsWith(folder + "/")) {
            throw new StorageException("the upload was interrupted");
          }
          return method.invoke(opened.names(), arguments);
        };
    Class<?>[] types = {NameSystem.class};
    var names = (NameSystem) Proxy.newProxyInstance(getClass().getClassLoader(), types, handler);
    return new RemoteStorage(opened.address(), opened.contents(), names);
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
