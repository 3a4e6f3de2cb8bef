package dev.pleach.replica.internal.upgrade;

import dev.pleach.dag.DocumentName;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Indexes the purge records that a release without purges has stored like any other document. The
 * new rows mark the purges as unfinished, so the engine applies them after its start.
 */
final class PurgeRecordIndexer {
  private static final Logger LOG = LoggerFactory.getLogger(PurgeRecordIndexer.class);

  private PurgeRecordIndexer() {}

  static void run(UpgradeStore store) {
    Optional<byte[]> indexed = store.states().get(FormerSchema.INDEXED_PURGES);
    long indexedUpTo = indexed.map(value -> ByteBuffer.wrap(value).getLong()).orElse(0L);
    if (indexedUpTo != CommitSequence.read(store.indexes()).current()) {
      PurgeIndex purges = new LocalStore(store, new ReplicaEvents()).purges();
      try {
        store.forEachRow(
            StoreSchema.Tables.DOCUMENTS,
            new byte[0],
            (_, entry) -> index(store, purges, DocumentRows.readEntry(entry).name()));
      } catch (CorruptDataException e) {
        LOG.warn("the search for purge records has ended at a corrupt row: {}", e.getMessage());
      }
    }
    if (indexed.isPresent()) {
      store.write(StateRecord.delete(FormerSchema.INDEXED_PURGES));
    }
  }

  private static void index(UpgradeStore store, PurgeIndex purges, DocumentName name) {
    purges
        .read(name)
        .filter(record -> !isIndexed(purges, name, record))
        .ifPresent(
            record -> store.writeAtomically(List.of(), PurgeIndex.rowsFor(name, record.block())));
  }

  private static boolean isIndexed(PurgeIndex purges, DocumentName name, PurgeRecord record) {
    return purges.entries(new PurgeIndex.Target(name.scope(), record.target())).stream()
        .anyMatch(entry -> entry.id().equals(record.id()));
  }
}
