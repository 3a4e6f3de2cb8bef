package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.crdt.CopyMarker;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Accounts;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.dag.walk.internal.Walk;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Problem;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.access.RuleRecords;
import dev.pleach.replica.internal.kernel.commit.DocumentRemoval;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Copies the edits that a revoked erasure has hidden to the restored document.
 *
 * <p>Each copy lists its source blocks in a {@link CopyMarker}, so the restored document tells
 * which edits are still missing, and its merge skips a second copy. Later edits inside a skipped
 * copy are skipped with the copy. A device therefore copies the edits of another author only if
 * that author may no longer write them, and normally copies only after a sync.
 *
 * <p>The state record {@code rebase-due/<id of the hidden document>} exists from the revert until
 * this device has copied its edits. Must be used only on the engine thread.
 */
final class HiddenEdits {
  private static final String DUE_PREFIX = StoreSchema.Records.PENDING_REBASES;
  private static final int OWNER_REBASE_KIND = 2;

  private final LocalStore local;
  private final Scopes scopes;
  private final HistoryReader histories;
  private final UnseenEditFinder finder;
  private final LocalEditRebaser rebaser;
  private final ReplicaEvents events;
  private final Set<DocumentId> reportedCollisions = new HashSet<>();

  HiddenEdits(
      LocalStore local,
      Scopes scopes,
      UnseenEditFinder finder,
      LocalEditRebaser rebaser,
      ReplicaEvents events) {
    this.events = events;
    this.local = local;
    this.scopes = scopes;
    this.histories = new HistoryReader(local, scopes);
    this.finder = finder;
    this.rebaser = rebaser;
  }

  /** Adds the record for a document that a revert hides, if this device has edited the document. */
  void markDue(DocumentName hidden, DocumentRemoval revert) {
    if (hasLocalEdits(hidden.documentId())) {
      revert.put(StateRecord.put(DUE_PREFIX + hidden.documentId().hex(), new byte[0]));
    }
  }

  boolean hasLocalEdits(DocumentId document) {
    return local.rows().tips(document).stream().anyMatch(tip -> finder.isLocalAuthor(tip.author()));
  }

  /** Copies the edits of a hidden incarnation like {@link #copy}, and returns the other edits. */
  List<Block> restore(RestoredDocument document, boolean takesOver) {
    DocumentId hidden = document.hidden().documentId();
    String record = DUE_PREFIX + hidden.hex();
    boolean isDue = local.store().states().get(record).isPresent();
    List<Block> pending =
        findPending(document.hidden(), document.target(), !document.seen().hasSuffix(), isDue);
    if (!pending.isEmpty()) {
      List<Block> list =
          local.blocks().history(ScopeMembership.erasureListName(document.list()).documentId());
      Predicate<Block> takesEffect = scopes.access(document.list()).erasureFilter(() -> list);
      for (Block entry : list) {
        SeenBlockSet rebased =
            takesEffect.test(entry) ? rebasedByOwner(entry, hidden) : SeenBlockSet.NONE;
        pending.removeIf(block -> rebased.contains(block.tip()));
      }
    }
    List<Block> others = copy(document.hidden(), document.target(), pending, takesOver);
    if (isDue) {
      local.store().commit(Batch.ofStates(List.of(StateRecord.delete(record))));
    }
    return others;
  }

  /**
   * Reads the payload {@code [2, document id, blocks]} of an erasure list, in which an earlier
   * release has listed the blocks that an owner has copied.
   */
  private static SeenBlockSet rebasedByOwner(Block entry, DocumentId hidden) {
    return DagCbor.decodeLenient(
            entry.payload(),
            Block.PAYLOAD_BYTES_MAX,
            in -> {
              in.startList();
              long _ = in.int64("kind", OWNER_REBASE_KIND, OWNER_REBASE_KIND);
              DocumentId id = DocumentId.of(in.bytesOf("document id", hidden.bytes().length));
              SeenBlockSet blocks = new SeenBlockSet(in.bytes("blocks", Erasure.SEEN_BYTES_MAX));
              in.endList();
              return id.equals(hidden) ? blocks : SeenBlockSet.NONE;
            })
        .value()
        .orElse(SeenBlockSet.NONE);
  }

  /**
   * Returns the valid edits of a hidden document that have no copy in effect, in causal order.
   *
   * @param mayBeUnmarked true if an earlier release may have copied edits without a marker
   * @param isDue true if this device has not copied its edits yet, so that its writes to the
   *     restored document are no evidence of a copy
   */
  List<Block> findPending(
      DocumentName hidden, DocumentName restored, boolean mayBeUnmarked, boolean isDue) {
    DocumentId id = hidden.documentId();
    DocumentName target = local.tombstones().current(restored);
    List<Block> history = histories.read(id);
    if (history.isEmpty() || target.equals(hidden)) {
      return new ArrayList<>();
    }
    List<Block> written = histories.read(target.documentId());
    Set<Cid> excluded = histories.hiddenBlocks(target.documentId());
    DocumentState state = LocalEditRebaser.merge(target, written, excluded);
    reportCollision(target, state);
    Set<Long> copied = CopyMarker.copiedSources(state);
    Set<Long> listed = new HashSet<>();
    written.forEach(block -> markerOf(block).ifPresent(marker -> listed.addAll(marker.sources())));
    List<Block> valid = written.stream().filter(one -> !excluded.contains(one.cid())).toList();
    Set<AuthorId> finished = new HashSet<>();
    for (Tip tip : local.rows().tips(id)) {
      if (mayBeUnmarked
          && !(isDue && finder.isLocalAuthor(tip.author()))
          && hasUnmarkedCopy(hidden, tip, valid)) {
        finished.add(tip.author());
      }
    }
    history.stream()
        .filter(block -> listed.contains(CopyMarker.keyOf(block.cid())))
        .forEach(block -> finished.remove(block.author()));
    // A recorded copy was lost if the erasure has taken effect again in the meantime.
    SeenBlockSet recorded =
        rebaser
            .rebasedBlocks(id)
            .filter(_ -> hasLocalEdits(target.documentId()))
            .orElse(SeenBlockSet.NONE);
    Set<Cid> revoked = histories.revokedBlocks(id);
    List<Block> pending = new ArrayList<>(history);
    pending.removeIf(
        block ->
            revoked.contains(block.cid())
                || copied.contains(CopyMarker.keyOf(block.cid()))
                || finished.contains(block.author())
                || recorded.contains(block.tip())
                || Payload.of(block).ops().isEmpty()
                // The sources of a copy are in a later hidden document, and are copied from there.
                || markerOf(block).isPresent());
    return pending;
  }

  private void reportCollision(DocumentName target, DocumentState state) {
    DocumentId id = target.documentId();
    if (CopyMarker.hasCollision(state) && reportedCollisions.add(id)) {
      String message =
          "two devices have restored the same edit of document "
              + id
              + " after a revoked erasure, so that edit may count twice, or a later edit may be"
              + " missing; compare the document with its history, and correct the document";
      events.report(
          Problem.of(Problem.Kind.REVOKED_ERASURE, message).withDocument(target.scope(), id));
    }
  }

  static Optional<CopyMarker> markerOf(Block opened) {
    return CopyMarker.in(Payload.of(opened));
  }

  /**
   * Returns true if the device of a hidden tip has written the restored document afterwards. An
   * earlier release writes no marker, but its copy precedes the other writes of the device.
   */
  private boolean hasUnmarkedCopy(DocumentName hidden, Tip tip, List<Block> written) {
    LocalMemberLog log = scopes.logOf(hidden.scope()).orElseThrow();
    Accounts accounts = new Accounts(log.state());
    DocumentId logId = log.name().documentId();
    List<Block> before =
        read(logId, read(hidden.documentId(), List.of(tip.cid())).get(0).fields().authority());
    return written.stream()
        .filter(
            block ->
                accounts.deviceOf(block.author()).equals(accounts.deviceOf(tip.author()))
                    && accounts.isRetired(block.author()) == accounts.isRetired(tip.author())
                    && markerOf(block).isEmpty())
        .map(block -> block.fields().authority())
        .distinct()
        .anyMatch(
            after ->
                !Walk.missing(
                        read(logId, after),
                        before,
                        Block.TOPOLOGICAL,
                        entry -> read(logId, entry.links()))
                    .isEmpty());
  }

  /**
   * Copies the given edits for which this device is responsible, in separate durable commits.
   *
   * @param takesOver true to include the edits that their authors may no longer write
   * @return the other edits
   * @throws NotAllowedException if this device may not write the copy
   */
  List<Block> copy(
      DocumentName hidden, DocumentName target, List<Block> pending, boolean takesOver) {
    Map<AuthorId, Boolean> isResponsible = new HashMap<>();
    if (takesOver) {
      findForbidden(hidden, target, pending).forEach(author -> isResponsible.put(author, true));
    }
    List<Block> selected = new ArrayList<>();
    List<Block> others = new ArrayList<>();
    for (Block block : pending) {
      boolean isSelected =
          isResponsible.computeIfAbsent(
              block.author(),
              author ->
                  finder.isLocalAuthor(author)
                      || (takesOver && needsTakeover(author, hidden.scope(), target.scope())));
      (isSelected ? selected : others).add(block);
    }
    for (int from = 0; from < selected.size(); from += CopyMarker.SOURCES_MAX) {
      copyFirst(hidden, target, selected.subList(from, selected.size()));
    }
    return others;
  }

  /** Returns the writers whose own copy the stored rules would refuse. */
  private List<AuthorId> findForbidden(
      DocumentName hidden, DocumentName target, List<Block> edits) {
    if (edits.isEmpty() || !scopes.access(target.scope()).hasRules()) {
      return List.of();
    }
    LocalMemberLog log = scopes.logOf(target.scope()).orElseThrow();
    RuleRecords rules = RuleRecords.of(log.state());
    Optional<Value> id =
        LocalEditRebaser.merge(hidden, histories.read(hidden.documentId()), Set.of())
            .snapshot()
            .get(Path.of("_id"));
    boolean isUpdate = local.name(local.tombstones().current(target).documentId()).isPresent();
    return edits.stream()
        .filter(block -> rules.forbidsCopy(log, target.scope(), block, id, isUpdate))
        .map(Block::author)
        .toList();
  }

  /**
   * Returns true if an author may no longer write. While a collection is undecided, an admin may
   * still revoke the author's edits, and a copy would escape that revocation.
   */
  private boolean needsTakeover(AuthorId author, ScopeId hidden, ScopeId restored) {
    MemberState state = scopes.logOf(restored).orElseThrow().state();
    return !state.mayWrite(author, restored) && !state.rights(author, hidden).isUndecided();
  }

  /** Copies as many of the first edits as one marker can list. */
  private void copyFirst(DocumentName hidden, DocumentName target, List<Block> edits) {
    List<Block> sources = edits.subList(0, Math.min(edits.size(), CopyMarker.SOURCES_MAX));
    List<Block> history = histories.read(hidden.documentId());
    Set<Cid> excluded = histories.revokedBlocks(hidden.documentId());
    edits.subList(sources.size(), edits.size()).forEach(later -> excluded.add(later.cid()));
    DocumentSnapshot with = LocalEditRebaser.merge(hidden, history, excluded).snapshot();
    sources.forEach(source -> excluded.add(source.cid()));
    DocumentSnapshot without = LocalEditRebaser.merge(hidden, history, excluded).snapshot();
    CopyMarker marker =
        new CopyMarker(
            rankOf(sources, target),
            sources.stream().map(source -> CopyMarker.keyOf(source.cid())).toList());
    rebaser.commit(
        target,
        (editor, now) -> {
          if (with.exists() || now.exists()) {
            marker.redo(without, with, now, editor);
          }
        },
        List.of());
  }

  private int rankOf(List<Block> sources, DocumentName target) {
    if (scopes.access(target.scope()).hasRules()
        && scopes.logOf(target.scope()).orElseThrow().role().filter(Role::mayInvite).isEmpty()) {
      return CopyMarker.UNPRIVILEGED;
    }
    return sources.stream().allMatch(source -> finder.isLocalAuthor(source.author()))
        ? CopyMarker.OWN
        : CopyMarker.TAKEOVER;
  }

  private List<Block> read(DocumentId document, List<Cid> cids) {
    return cids.stream().map(cid -> local.blocks().require(document, cid).block()).toList();
  }
}
