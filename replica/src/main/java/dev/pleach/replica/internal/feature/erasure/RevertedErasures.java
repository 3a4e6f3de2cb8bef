package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.internal.kernel.commit.DocumentRemoval;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the local edits that a reverted erasure would hide. After an erasure, edits go to the next
 * incarnation of a document. If the erasure loses its effect, the erased name is current again, so
 * each device rebases its own edits onto that name. Must be used only on the engine thread.
 *
 * <p>The state record {@code rebase-due/<id of the hidden document>} contains the idHash (32 bytes)
 * of the restored name. The record is written with the revert, and deleted with the rebase.
 */
final class RevertedErasures {
  private static final Logger LOG = LoggerFactory.getLogger(RevertedErasures.class);
  private static final String RECORD = StoreSchema.Records.PENDING_REBASES;

  private final LocalStore local;
  private final Scopes scopes;
  private final UnseenEditFinder finder;
  private final LocalEditRebaser rebaser;
  private final HiddenEdits hiddenEdits;

  /** Maps each hidden document to the idHash of its restored name. */
  private final Map<DocumentId, Digest> pending = new LinkedHashMap<>();

  RevertedErasures(
      LocalStore local, Scopes scopes, UnseenEditFinder finder, LocalEditRebaser rebaser) {
    this.local = local;
    this.scopes = scopes;
    this.finder = finder;
    this.rebaser = rebaser;
    this.hiddenEdits = new HiddenEdits(local, scopes, finder, rebaser);
  }

  /** Reads the stored records. */
  void reload() {
    local
        .store()
        .states()
        .forEach(
            RECORD,
            (name, value) ->
                pending.put(DocumentId.parse(name.substring(RECORD.length())), Digest.of(value)));
  }

  /** Adds the record for a document that a revert hides, if this device has edited the document. */
  void add(DocumentName hidden, DocumentName restored, DocumentRemoval revert) {
    if (local.rows().tips(hidden.documentId()).stream()
        .anyMatch(tip -> finder.isLocalAuthor(tip.author()))) {
      revert.put(StateRecord.put(RECORD + hidden.documentId().hex(), restored.idHash().bytes()));
    }
  }

  boolean isIdle() {
    return pending.isEmpty();
  }

  /**
   * Rebases one document. The record of a scope that is not joined or not writable waits for the
   * next reload. An owner may have rebased the edits of a device that was removed in the meantime,
   * so such a device leaves its edits and their record to the {@link RestoredDocumentChecker}.
   */
  void step() {
    DocumentId document = pending.keySet().iterator().next();
    Optional<DocumentName> hidden = local.name(document);
    if (hidden.isEmpty() || scopes.find(hidden.get().scope()).isPresent()) {
      finder.refreshAuthors();
      Digest restored = Objects.requireNonNull(pending.get(document));
      if (hidden.map(name -> rebase(name, restored)).orElse(true)) {
        deleteRecord(local, document);
      }
    }
    pending.remove(document);
  }

  /** Returns true if this device has still to rebase its edits of a hidden document. */
  static boolean hasRecord(LocalStore local, DocumentId hidden) {
    return local.store().states().get(RECORD + hidden.hex()).isPresent();
  }

  static void deleteRecord(LocalStore local, DocumentId hidden) {
    local.store().commit(Batch.ofStates(List.of(StateRecord.delete(RECORD + hidden.hex()))));
  }

  private boolean rebase(DocumentName hidden, Digest restored) {
    try {
      return !hiddenEdits.mayBeRebasedByOwner(hidden)
          && rebaser.rebaseAfterRevert(
              hidden, new DocumentName(hidden.scope(), hidden.rootType(), restored));
    } catch (CorruptDataException | IllegalArgumentException e) {
      LOG.error("the edits in the hidden document {} cannot be rebased", hidden.documentId(), e);
      return true;
    }
  }
}
