package dev.pleach.replica.internal.upgrade;

import dev.pleach.dag.DocumentId;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.internal.kernel.dial.ReplicatorRecord;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LogicalStore;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import dev.pleach.replica.internal.kernel.store.StoreSchema.Records;
import java.util.Arrays;

/** Rewrites the state records whose former layouts need no knowledge of the member log. */
final class ShortRecords {
  private static final int DIGEST_BYTES = 32;

  /** The length of the record of a retention without its position. */
  private static final int RETENTION_BYTES = 2 * Long.BYTES + 1;

  private ShortRecords() {}

  static void convert(UpgradeStore store) {
    convertReplicators(store);
    convertEvaluatedHeads(store);
    convertHiddenDocuments(store);
    convertEvictionCheckpoints(store);
    convertRetentions(store);
  }

  /**
   * Removes the position up to which a retention has purged, because earlier releases have skipped
   * the attachments of deleted documents.
   */
  private static void convertRetentions(UpgradeStore store) {
    store.forEachRecord(
        Records.RETENTION,
        (name, value) -> {
          if (value.length > RETENTION_BYTES) {
            store.write(StateRecord.put(name, Arrays.copyOf(value, RETENTION_BYTES)));
          }
        });
  }

  /** A single byte meant that everything is replicated. */
  private static void convertReplicators(UpgradeStore store) {
    store.forEachRecord(
        Records.REPLICATORS,
        (name, value) -> {
          if (value.length == 1) {
            PeerAddress address = new PeerAddress(name.substring(Records.REPLICATORS.length()));
            store.write(ReplicatorRecord.DEFAULT.toStateRecord(address));
          }
        });
  }

  /**
   * Adds the semantics version 0 to the heads of a member log. No release has that version, so the
   * engine evaluates the documents again when it has the keys.
   */
  private static void convertEvaluatedHeads(UpgradeStore store) {
    store.forEachRecord(
        Records.EVALUATED_MEMBER_LOGS,
        (name, value) -> {
          if (value.length > 0 && value.length % DIGEST_BYTES == 0) {
            store.write(StateRecord.put(name, Arrays.copyOf(value, value.length + Integer.BYTES)));
          }
        });
  }

  /** Adds the scope id to the record of a hidden document that is still stored. */
  private static void convertHiddenDocuments(UpgradeStore store) {
    DocumentRows rows = new DocumentRows(LogicalStore.of(store));
    store.forEachRecord(
        Records.HIDDEN_DOCUMENTS,
        (name, value) -> {
          if (value.length == Long.BYTES) {
            store.write(
                new StateRecord(
                    name,
                    rows.entry(DocumentId.parse(name.substring(Records.HIDDEN_DOCUMENTS.length())))
                        .map(entry -> RowKeys.concat(value, entry.name().scope().bytes()))));
          }
        });
  }

  /**
   * Deletes the checkpoints that end with a hash of the subscriptions. They are a cache, so the
   * engine checks the documents once more.
   */
  private static void convertEvictionCheckpoints(UpgradeStore store) {
    store.forEachRecord(
        Records.CHECKED_EVICTIONS,
        (name, value) -> {
          if (value.length != Long.BYTES) {
            store.write(StateRecord.delete(name));
          }
        });
  }
}
