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
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.commit.LocalCommitQueue;
import dev.pleach.replica.internal.kernel.commit.LocalEdit;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats the edits of a document in another document, because the first document is about to be
 * deleted or hidden.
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
    rebase(name, Tombstones.nextGeneration(name), seen, true);
  }

  /**
   * Rebases all local edits onto a document whose erasure was reverted, in a separate durable
   * commit. Does nothing if a new erasure has made the hidden document current again.
   *
   * @return false if this device may not write now
   */
  boolean rebaseAfterRevert(DocumentName hidden, DocumentName target) {
    if (local.tombstones().current(target).equals(hidden)) {
      return true;
    }
    // An earlier rebase was lost if the erasure has taken effect again in the meantime.
    boolean hasEarlierRebase =
        local.rows().tips(local.tombstones().current(target).documentId()).stream()
            .anyMatch(tip -> finder.isLocalAuthor(tip.author()));
    try {
      rebase(hidden, target, SeenBlockSet.NONE, hasEarlierRebase);
      return true;
    } catch (NotAllowedException e) {
      LOG.debug(
          "the edits of {} stay hidden, because this device may not write", hidden.documentId(), e);
      return false;
    }
  }

  private void rebase(
      DocumentName name, DocumentName target, SeenBlockSet seen, boolean skipsRebased) {
    DocumentId id = name.documentId();
    List<Block> history = finder.historyIfUnseen(id, seen);
    Set<Cid> unseen = finder.unseenLocalBlocks(history, seen);
    rebasedBlocks(id)
        .filter(_ -> skipsRebased)
        .ifPresent(before -> unseen.retainAll(before.unseen(history)));
    if (!unseen.isEmpty()) {
      commit(name, target, history, unseen);
    }
  }

  /** Returns the local blocks of a document that this device has rebased. */
  Optional<SeenBlockSet> rebasedBlocks(DocumentId document) {
    return local.store().states().get(REBASED_PREFIX + document.hex()).map(SeenBlockSet::new);
  }

  /** Rebases the given local blocks of a hidden incarnation, in a separate durable commit. */
  void rebaseOwn(RestoredDocument document, List<Block> blocks) {
    commit(
        document.hidden(),
        document.target(),
        finder.history(document.hidden().documentId()),
        cids(blocks));
  }

  /** Rebases blocks of other devices, and writes their {@link RebaseMarker} in the same commit. */
  void rebaseForOthers(RestoredDocument document, List<Block> blocks) {
    DocumentId hidden = document.hidden().documentId();
    Set<Cid> predecessors = new HashSet<>();
    blocks.forEach(block -> block.back().ifPresent(predecessors::add));
    List<Tip> tips =
        blocks.stream()
            .filter(block -> !predecessors.contains(block.cid()))
            .map(Block::tip)
            .toList();
    byte[] marker = new RebaseMarker(hidden, SeenBlockSet.of(tips, List.of())).toBytes();
    commits.commitNow(
        List.of(
            rebaseEdit(document.hidden(), document.target(), finder.history(hidden), cids(blocks)),
            new LocalEdit<>(
                ScopeMembership.erasureListName(document.list()),
                list -> list.appendErasure(marker),
                (_, created) -> created)),
        List.of());
  }

  private static Set<Cid> cids(List<Block> blocks) {
    return blocks.stream().map(Block::cid).collect(Collectors.toSet());
  }

  private void commit(
      DocumentName name, DocumentName target, List<Block> history, Set<Cid> unseen) {
    DocumentId id = name.documentId();
    List<Tip> localTips =
        local.rows().tips(id).stream().filter(tip -> finder.isLocalAuthor(tip.author())).toList();
    StateRecord done =
        StateRecord.put(REBASED_PREFIX + id.hex(), SeenBlockSet.of(localTips, history).bytes());
    commits.commitNow(List.of(rebaseEdit(name, target, history, unseen)), List.of(done));
    LOG.info("local edits of {} were rebased onto {}", id, target.documentId());
  }

  /** Returns the deletion of the state record of a document that is erased. */
  public static StateRecord deleteRecord(DocumentName name) {
    return StateRecord.delete(REBASED_PREFIX + name.documentId().hex());
  }

  private LocalEdit<?> rebaseEdit(
      DocumentName name, DocumentName target, List<Block> history, Set<Cid> unseen) {
    ScopeAccess access = scopes.access(name.scope());
    Set<Cid> excluded = access.excludedBlocks(local.blocks().history(name.documentId()));
    DocumentSnapshot with = mergeHistory(name, history, excluded::contains);
    DocumentSnapshot without =
        mergeHistory(name, history, cid -> excluded.contains(cid) || unseen.contains(cid));
    return LocalEdit.withCommitsOnly(
        new DocumentEdit(target, (editor, now) -> Transcript.redo(without, with, now, editor)));
  }

  private static DocumentSnapshot mergeHistory(
      DocumentName name, List<Block> history, Predicate<Cid> isExcluded) {
    EventGraph<Payload> graph = new EventGraph<>();
    history.forEach(block -> graph.append(block, Payload.of(block), !isExcluded.test(block.cid())));
    Crdt<DocumentState, Payload> crdt =
        DataType.of(ContainerType.of(name.rootType()).orElseThrow()).crdt();
    return crdt.advance(crdt.empty(), graph, 0).snapshot();
  }
}
