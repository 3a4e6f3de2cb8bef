package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Accounts;
import dev.pleach.dag.member.internal.AuthorRights;
import dev.pleach.dag.member.internal.Device;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.dag.walk.internal.Walk;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which device rebases the edits that a revoked erasure has hidden. A rebase is not
 * idempotent, so only one device may be responsible for an edit. That device is the author's device
 * while a rebase by that device can still arrive, and afterwards the first device of the first
 * owner. Must be used only on the engine thread.
 */
final class HiddenEdits {
  private final LocalStore local;
  private final Scopes scopes;
  private final UnseenEditFinder finder;
  private final LocalEditRebaser rebaser;

  HiddenEdits(LocalStore local, Scopes scopes, UnseenEditFinder finder, LocalEditRebaser rebaser) {
    this.local = local;
    this.scopes = scopes;
    this.finder = finder;
    this.rebaser = rebaser;
  }

  /**
   * Rebases the edits for which this device is responsible.
   *
   * @return a device for which other edits wait
   */
  Optional<PeerId> rebase(RestoredDocument document, LocalMemberLog log) {
    MemberState state = log.state();
    boolean isFirstOwner = firstOwnerDevice(state).equals(Optional.of(log.self()));
    boolean mayWrite = log.role().filter(Role::mayWrite).isPresent();
    List<Block> own = new ArrayList<>();
    List<Block> ofFormerDevices = new ArrayList<>();
    Optional<PeerId> awaited = Optional.empty();
    DocumentId hidden = document.hidden().documentId();
    boolean isDue = RevertedErasures.hasRecord(local, hidden);
    Map<PublicKey, Boolean> isResponsible = new HashMap<>();
    for (Block block : findPending(document, log, isDue)) {
      Optional<PublicKey> device = state.device(block.author());
      if (finder.isLocalAuthor(block.author())) {
        own.add(block);
      } else if (device
          .filter(
              key -> isResponsible.computeIfAbsent(key, _ -> mayStillRebase(key, document, log)))
          .isPresent()) {
        awaited = device.map(PeerId::new);
      } else if (isFirstOwner) {
        ofFormerDevices.add(block);
      } else {
        awaited = firstOwnerDevice(state).map(PeerId::new);
      }
    }
    if (!own.isEmpty() && mayWrite) {
      rebaser.rebaseOwn(document, own);
    }
    if (isDue && mayWrite) {
      RevertedErasures.deleteRecord(local, hidden);
    }
    if (!ofFormerDevices.isEmpty()) {
      rebaser.rebaseForOthers(document, ofFormerDevices);
    }
    return awaited;
  }

  /**
   * Returns true if a rebase by a device would take effect, although this device may not have
   * received the rebase yet. The writes of a device without a role count until an admin lists them.
   * Such a device has no rebase only if the device has signed out before learning of the
   * revocation.
   */
  private static boolean mayStillRebase(
      PublicKey device, RestoredDocument document, LocalMemberLog log) {
    MemberState state = log.state();
    ScopeId scope = document.name().scope();
    // A reader stays responsible, because a grant would give its own rebase effect.
    if (state.role(device).isPresent()) {
      return true;
    }
    Set<AuthorId> authors = new HashSet<>();
    state.members().stream()
        .flatMap(member -> member.devices().stream())
        .filter(one -> one.key().equals(device))
        .forEach(one -> authors.addAll(one.authors()));
    if (!authors.stream().allMatch(one -> state.counting(one, scope).isAll())) {
      return false;
    }
    MemberState known = log.log().afterLastEntryOf(authors::contains);
    AuthorRights eraser = known.rights(document.eraser(), document.list());
    return known.role(device).isPresent() || eraser.hasLostRole() || !eraser.writes().isAll();
  }

  private static Optional<PublicKey> firstOwnerDevice(MemberState state) {
    return state.members().stream()
        .flatMap(member -> member.devices().stream())
        .map(Device::key)
        .filter(key -> state.role(key).equals(Optional.of(Role.OWNER)))
        .findFirst();
  }

  /**
   * Returns the valid blocks of the hidden document that no device has rebased, in causal order.
   *
   * @param isDue true if this device has postponed its rebase, so that its writes to the restored
   *     document are no evidence of a rebase
   */
  private List<Block> findPending(RestoredDocument document, LocalMemberLog log, boolean isDue) {
    DocumentId hidden = document.hidden().documentId();
    if (local.name(hidden).isEmpty()) {
      return List.of();
    }
    List<Block> history = local.blocks().history(hidden);
    ScopeAccess access = scopes.access(document.hidden().scope());
    Set<Cid> revoked = access.revokedBlocks(history);
    Set<AuthorId> finished = new HashSet<>();
    local.rows().tips(hidden).stream()
        .filter(tip -> !(isDue && finder.isLocalAuthor(tip.author())))
        .filter(tip -> hasRebased(tip, document, log))
        .forEach(tip -> finished.add(tip.author()));
    List<Block> pending = new ArrayList<>(history);
    pending.removeIf(block -> revoked.contains(block.cid()) || finished.contains(block.author()));
    rebaser
        .rebasedBlocks(hidden)
        .ifPresent(rebased -> pending.removeIf(block -> rebased.contains(block.tip())));
    if (!pending.isEmpty()) {
      markersOf(document)
          .forEach(marker -> pending.removeIf(block -> marker.blocks().contains(block.tip())));
    }
    return Collections.unmodifiableList(pending);
  }

  boolean isRebasedByOwner(RestoredDocument document) {
    return local.name(document.hidden().documentId()).isPresent()
        && markersOf(document).findAny().isPresent();
  }

  private Stream<RebaseMarker> markersOf(RestoredDocument document) {
    DocumentId list = ScopeMembership.erasureListName(document.list()).documentId();
    List<Block> blocks = local.blocks().history(list);
    return blocks.stream()
        .filter(scopes.access(document.list()).erasureFilter(() -> blocks))
        .flatMap(block -> RebaseMarker.of(block).stream())
        .filter(marker -> marker.hidden().equals(document.hidden().documentId()));
  }

  /**
   * Returns true if an owner has rebased an edit, and the rebase that its author made before
   * learning of its removal has regained effect.
   */
  boolean isRebasedTwice(RestoredDocument document, LocalMemberLog log) {
    DocumentId hidden = document.hidden().documentId();
    if (!isRebasedByOwner(document)) {
      return false;
    }
    List<RebaseMarker> markers = markersOf(document).toList();
    Map<AuthorId, Tip> rebased = new HashMap<>();
    for (Block block : local.blocks().history(hidden)) {
      if (markers.stream().anyMatch(marker -> marker.blocks().contains(block.tip()))) {
        rebased.put(block.author(), block.tip());
      }
    }

    return rebased.values().stream()
        .anyMatch(
            tip ->
                laterWrites(tip, tip.author()::equals, document, log)
                    .anyMatch(
                        entries ->
                            !endsRole(
                                entries, state -> state.role(tip.author()).isPresent(), log)));
  }

  /**
   * Finds the valid writes of some authors to the restored document that have followed a hidden
   * block. Returns for each write the entries of the member log that were received in between.
   */
  private Stream<List<Block>> laterWrites(
      Tip hidden, Predicate<AuthorId> authors, RestoredDocument document, LocalMemberLog log) {
    List<Block> history = local.blocks().history(document.target().documentId());
    Set<Cid> excluded = scopes.access(document.target().scope()).excludedBlocks(history);
    List<Cid> before = authority(document.hidden().documentId(), hidden);
    return history.stream()
        .filter(block -> authors.test(block.author()) && !excluded.contains(block.cid()))
        .map(block -> block.fields().authority())
        .distinct()
        .map(after -> entriesBetween(before, after, log))
        .filter(entries -> !entries.isEmpty());
  }

  private static boolean endsRole(
      List<Block> entries, Predicate<MemberState> hasRole, LocalMemberLog log) {
    return entries.stream()
        .anyMatch(
            entry ->
                !hasRole.test(log.log().at(List.of(entry.cid())))
                    && hasRole.test(log.log().at(entry.links())));
  }

  /**
   * Returns true if the device of a hidden tip has written the restored document afterwards. An
   * author's rebase has no marker, but precedes the author's other writes to the restored document.
   */
  private boolean hasRebased(Tip hiddenTip, RestoredDocument document, LocalMemberLog log) {
    Accounts accounts = new Accounts(log.state());
    AuthorId editor = hiddenTip.author();
    return laterWrites(
            hiddenTip,
            author ->
                accounts.deviceOf(author).equals(accounts.deviceOf(editor))
                    && accounts.isRetired(author) == accounts.isRetired(editor),
            document,
            log)
        .findAny()
        .isPresent();
  }

  /**
   * Returns true if this device has had no role at some time after an edit of a hidden document, so
   * that an owner may have rebased the edit.
   */
  boolean mayBeRebasedByOwner(DocumentName hidden) {
    DocumentId id = hidden.documentId();
    LocalMemberLog log =
        scopes.require(hidden.scope()).closedDatabase().map(scopes.logs()::log).orElse(null);
    return log != null
        && local.rows().tips(id).stream()
            .filter(tip -> finder.isLocalAuthor(tip.author()))
            .map(tip -> entriesBetween(authority(id, tip), log.log().heads(), log))
            .anyMatch(
                entries -> endsRole(entries, state -> state.role(log.self()).isPresent(), log));
  }

  private List<Block> entriesBetween(List<Cid> earlier, List<Cid> later, LocalMemberLog log) {
    DocumentId id = log.name().documentId();
    return Walk.missing(
        read(id, later), read(id, earlier), Block.TOPOLOGICAL, entry -> read(id, entry.links()));
  }

  private List<Cid> authority(DocumentId document, Tip tip) {
    return local.blocks().require(document, tip.cid()).block().fields().authority();
  }

  private List<Block> read(DocumentId document, List<Cid> cids) {
    return cids.stream().map(cid -> local.blocks().require(document, cid).block()).toList();
  }
}
