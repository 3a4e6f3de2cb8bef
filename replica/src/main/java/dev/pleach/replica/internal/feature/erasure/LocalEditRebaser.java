package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Crdt;
import dev.pleach.crdt.DataType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Payload;
import dev.pleach.crdt.Transcript;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.internal.kernel.commit.LocalCommitQueue;
import dev.pleach.replica.internal.kernel.commit.LocalEdit;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats the local edits of a document in its next history generation, because the document is
 * about to be deleted.
 *
 * <p>A state record named {@code carried/} and a document id in hexadecimal contains the {@link
 * SeenBlockSet} of the edits that are already rebased. The record is written with those edits. The
 * record outlives its document, because the edits must not be rebased twice if the document is
 * received again.
 *
 * <p>Must be used only on the engine thread.
 */
public final class LocalEditRebaser {
  private static final Logger LOG = LoggerFactory.getLogger(LocalEditRebaser.class);
  private static final String REBASED_PREFIX = StoreSchema.Records.REBASED_EDITS;

  private final LocalStore local;
  private final Scopes scopes;
  private final UnseenEditFinder finder;
  private final LocalCommitQueue commits;

  public LocalEditRebaser(
      LocalStore local, Scopes scopes, UnseenEditFinder finder, LocalCommitQueue commits) {
    this.local = local;
    this.scopes = scopes;
    this.finder = finder;
    this.commits = commits;
  }

  /**
   * Rebases the unseen local edits onto the next history generation, in a separate durable commit.
   *
   * @throws RuntimeException if the edits cannot be rebased now; the document must then be retained
   */
  public void rebase(DocumentName name, SeenBlockSet seen) {
    DocumentId id = name.documentId();
    List<Block> history = finder.historyIfUnseen(id, seen);
    Set<Cid> unseen = finder.unseenLocalBlocks(history, seen);
    rebasedBlocks(id).ifPresent(before -> unseen.retainAll(before.unseen(history)));
    if (unseen.isEmpty()) {
      return;
    }
    List<Tip> localTips =
        local.rows().tips(id).stream().filter(tip -> finder.isLocalAuthor(tip.author())).toList();
    StateRecord done =
        StateRecord.put(REBASED_PREFIX + id.hex(), SeenBlockSet.of(localTips, history).bytes());
    Set<Cid> excluded = scopes.access(name.scope()).excludedBlocks(local.blocks().history(id));
    DocumentSnapshot with = merge(name, history, excluded).snapshot();
    unseen.addAll(excluded);
    DocumentSnapshot without = merge(name, history, unseen).snapshot();
    commit(
        Tombstones.nextGeneration(name),
        (editor, now) -> Transcript.redo(without, with, now, editor),
        List.of(done));
  }

  /** Returns the local blocks of a document that this device has rebased. */
  Optional<SeenBlockSet> rebasedBlocks(DocumentId document) {
    return local.store().states().get(REBASED_PREFIX + document.hex()).map(SeenBlockSet::new);
  }

  void commit(DocumentName target, DocumentEdit.Edit edit, List<StateRecord> records) {
    commits.commitNow(List.of(LocalEdit.withCommitsOnly(new DocumentEdit(target, edit))), records);
    LOG.info("edits were rebased onto {}", target.documentId());
  }

  /** Returns the deletion of the state record of a document that is erased. */
  public static StateRecord deleteRecord(DocumentName name) {
    return StateRecord.delete(REBASED_PREFIX + name.documentId().hex());
  }

  static DocumentState merge(DocumentName name, List<Block> history, Set<Cid> excluded) {
    EventGraph<Payload> graph = new EventGraph<>();
    history.forEach(
        block -> graph.append(block, Payload.of(block), !excluded.contains(block.cid())));
    Crdt<DocumentState, Payload> crdt =
        DataType.of(ContainerType.of(name.rootType()).orElseThrow()).crdt();
    return crdt.advance(crdt.empty(), graph, 0);
  }
}
