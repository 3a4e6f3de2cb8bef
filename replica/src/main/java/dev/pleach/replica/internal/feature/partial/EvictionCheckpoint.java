package dev.pleach.replica.internal.feature.partial;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the commit up to which the documents of a partial scope are checked: the visible documents
 * are wanted, and the hidden documents are not. A crash can interrupt a check, so each start would
 * otherwise have to load all hidden documents. A change of the wanted documents must delete the
 * checkpoint. Must be used only on the engine thread.
 */
final class EvictionCheckpoint {
  private static final Logger LOG = LoggerFactory.getLogger(EvictionCheckpoint.class);
  private static final String RECORD = StoreSchema.Records.CHECKED_EVICTIONS;

  /** If this many documents have changed, all documents are checked in pages. */
  private static final int CHANGES_MAX = 1_024;

  private final LocalStore local;
  private final ScopeId scope;

  EvictionCheckpoint(LocalStore local, ScopeId scope) {
    this.local = local;
    this.scope = scope;
  }

  static StateRecord deletion(ScopeId scope) {
    return StateRecord.delete(RECORD + scope.hex());
  }

  /**
   * Returns the documents that have changed since the checkpoint, or empty if all documents need a
   * check.
   */
  Optional<List<DocumentId>> changedDocuments() {
    ChangeLog log = new ChangeLog(local.store().indexes());
    return local
        .store()
        .states()
        .get(RECORD + scope.hex())
        .filter(value -> value.length == Long.BYTES)
        .map(value -> ChangeLog.positionAfter(ByteBuffer.wrap(value).getLong()))
        .map(position -> log.changes(scope, position, CHANGES_MAX).documents())
        .filter(changed -> changed.size() < CHANGES_MAX);
  }

  /**
   * Records that all documents are checked. Writes nothing if the checkpoint already covers all
   * hidden documents.
   */
  void save() {
    try {
      if (changedDocuments()
          .map(changed -> changed.stream().anyMatch(local.hidden()::contains))
          .orElse(true)) {
        long commit = CommitSequence.read(local.store().indexes()).current();
        byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(commit).array();
        local.store().commit(Batch.ofStates(List.of(StateRecord.put(RECORD + scope.hex(), value))));
      }
    } catch (StoreException e) {
      LOG.debug("the documents are checked again at the next start", e);
    }
  }
}
