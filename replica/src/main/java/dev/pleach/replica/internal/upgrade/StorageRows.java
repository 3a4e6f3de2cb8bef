package dev.pleach.replica.internal.upgrade;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Converts the state of the logs in remote storages, whose current layout {@code StorageSyncState}
 * describes.
 *
 * <p>An earlier build must not read the next writes of this device, so the device needs a log with
 * a new name in each storage. Record names of level 2 have a suffix, so the device does not find
 * its last record, and begins a new log as after a lost record.
 */
final class StorageRows {
  private static final String TABLE = StoreSchema.Tables.REMOTE_STORAGES;

  /** The length of the part of a key that identifies a storage and a scope. */
  private static final int PREFIX_BYTES = 16;

  // The kinds of rows, which follow the prefix.
  private static final byte[] OWN_LOG = {0};
  private static final byte[] READ_PROGRESS = {1};
  private static final byte[] DOCUMENT = {2};
  private static final byte[] AFTER_ALL_KINDS = {(byte) 0xff};

  // The fields of a device's own log. The version is empty while the record is being written.
  private static final int RECORD = 3;
  private static final int VERSION = 4;

  private static final int SHORT_PROGRESS_FIELDS = 6;
  private static final Value NO_BYTES = Value.of(new byte[0]);

  private final UpgradeStore store;
  private final DocumentRows documents;

  private StorageRows(UpgradeStore store) {
    this.store = store;
    this.documents = new LocalStore(store, new ReplicaEvents()).rows();
  }

  static void convert(UpgradeStore store) {
    new StorageRows(store).run();
  }

  /** Skips the rows of the documents, which are most of the table. */
  private void run() {
    Optional<byte[]> next = firstKey(new byte[0], new byte[0]);
    while (next.isPresent()) {
      byte[] prefix = Arrays.copyOf(next.get(), PREFIX_BYTES);
      store.forEachRow(TABLE, RowKeys.concat(prefix, READ_PROGRESS), this::convertProgress);
      byte[] ownKey = RowKeys.concat(prefix, OWN_LOG);
      if (listsAbsentDocument(prefix)) {
        // A device without a log of its own discards the other rows, and reads all logs again.
        store.write(IndexRow.delete(TABLE, ownKey));
      } else {
        store
            .indexes()
            .get(TABLE, ownKey)
            .ifPresent(row -> cancelPendingRecord(ownKey, decode(row)));
      }
      store.reportProgress();
      next = firstKey(new byte[0], RowKeys.concat(prefix, AFTER_ALL_KINDS));
    }
  }

  private Optional<byte[]> firstKey(byte[] prefix, byte[] from) {
    List<byte[]> keys = new ArrayList<>();
    store.indexes().scan(TABLE, prefix, from, (key, _) -> !keys.add(key));
    return keys.stream().findFirst();
  }

  /** A short row lacks the request and the confirmation of its record. Both become empty. */
  private void convertProgress(byte[] key, byte[] row) {
    List<Value> fields = decode(row);
    if (fields.size() == SHORT_PROGRESS_FIELDS) {
      fields.addAll(List.of(Value.of(0), NO_BYTES, Value.of(0)));
      store.write(encode(key, fields));
    }
  }

  /**
   * Returns true if an earlier build has discarded a member log, but has kept the progress of
   * reading that member log from the storage. The member log is the only document of its scope.
   */
  private boolean listsAbsentDocument(byte[] prefix) {
    byte[] rows = RowKeys.concat(prefix, DOCUMENT);
    return firstKey(rows, rows)
        .map(key -> DocumentId.of(Arrays.copyOfRange(key, rows.length, key.length)))
        .filter(document -> documents.entry(document).isEmpty())
        .isPresent();
  }

  /** Without a version, the device would write its last record of level 1 under the new name. */
  private void cancelPendingRecord(byte[] key, List<Value> own) {
    if (own.get(VERSION).equals(Value.of("")) && !own.get(RECORD).equals(NO_BYTES)) {
      own.set(VERSION, Value.of("unknown"));
      store.write(encode(key, own));
    }
  }

  private static List<Value> decode(byte[] row) {
    Value list = DagCbor.decode(row, IndexRow.VALUE_BYTES_MAX).orThrow();
    return new ArrayList<>(((Value.ListValue) list).values());
  }

  private static IndexRow encode(byte[] key, List<Value> fields) {
    return IndexRow.put(TABLE, key, DagCbor.encode(Value.of(fields)));
  }
}
