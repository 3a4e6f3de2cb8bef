package dev.pleach.replica.internal.scope;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.sync.ReplicaView;
import dev.pleach.dag.sync.ScopeView;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.Direction;
import dev.pleach.replica.Position;
import dev.pleach.replica.Replicator;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.store.ChangeEvent;
import dev.pleach.replica.internal.store.Damage;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.Erased;
import dev.pleach.replica.internal.store.KeptVouchers;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.MovedDocuments;
import dev.pleach.replica.internal.store.ReplicaEvents;
import dev.pleach.replica.internal.store.StoreTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The replica as its sessions with peers read it: the store, and one tally per joined scope. For
 * the engine's lane alone.
 */
public final class StoredReplica implements ReplicaView {
  private final Store store;
  private final DocumentRows rows;
  private final MovedDocuments moved;
  private final LastAgreements agreements = new LastAgreements();
  private final KeptVouchers vouchers;
  private final Damage damage;
  private final Erased erased;

  private final SketchCache sketches = new SketchCache();
  private final KeptTallies tallies = new KeptTallies();
  private final SortedMap<ScopeId, JoinedScope> joined = new TreeMap<>();
  private final List<JoinedScope> sketchDue = new ArrayList<>();
  private final Scopes memberships;
  private final ReplicaEvents events;
  private final Set<ScopeId> memberLogs = new HashSet<>();
  private final BooleanSupplier isInDoubt;

  /**
   * Creates the view of a replica that has joined no scope yet.
   *
   * @param memberships decides which peers may know of which scopes
   * @param isInDoubt true while the store may contain a commit that the scope summaries lack
   */
  public StoredReplica(
      LocalStore local, Scopes memberships, ReplicaEvents events, BooleanSupplier isInDoubt) {
    this.store = local.store();
    this.rows = local.rows();
    this.moved = new MovedDocuments(store.indexes());
    this.vouchers = local.vouchers();
    this.damage = local.damage();
    this.erased = local.erased();
    this.memberships = memberships;
    this.events = events;
    this.isInDoubt = isInDoubt;
    events.listen(new HideDamaged());
  }

  /** Damaged documents have no part in their scopes. */
  private final class HideDamaged implements ReplicaEvents.Listener {
    @Override
    public void damaged(ScopeId id, DocumentId document) {
      Optional.ofNullable(joined.get(id)).ifPresent(scope -> scope.hide(document));
    }

    @Override
    public void changed(ChangeEvent change) {
      JoinedScope scope =
          change.cause() == ChangeCause.REPAIRED ? joined.get(change.scope()) : null;
      if (scope != null) {
        scope.show(change.document());
      }
    }
  }

  /** Returns what tells of everything that happens. */
  public ReplicaEvents events() {
    return events;
  }

  private long now() {
    return StoreTime.read(store.indexes()).now();
  }

  /** Returns true if some scope is not for every peer. */
  boolean isRestricted() {
    return closed > 0;
  }

  boolean isOffered(ScopeId scope, PublicKey peer) {
    return memberships.access(scope).isOffered(peer);
  }

  /** Takes up what the store remembers of peers. */
  public void resume() {
    agreements.resume(store);
    damage.resume();
    tallies.resume(store, now());
  }

  /**
   * Returns what spares the next start a look at every document; to be written last, when nothing
   * moves any more.
   */
  public List<StateRecord> tallies() {
    long now = now();
    return damage.isAny()
        ? List.of()
        : joined.values().stream()
            .map(scope -> KeptTallies.record(scope.id(), now, scope.kept()))
            .toList();
  }

  public DocumentRows rows() {
    return rows;
  }

  public Damage damage() {
    return damage;
  }

  public Erased erased() {
    return erased;
  }

  /** Returns the peers that had all that was here of a scope at a time of the store, or later. */
  public List<PeerId> agreedSince(ScopeId scope, long time) {
    return agreements.since(scope, time).stream().map(PeerId::new).toList();
  }

  /** True if blocks of a scope are needed to judge those of others. */
  boolean isMemberLog(ScopeId scope) {
    return memberLogs.contains(scope);
  }

  /**
   * Nothing is to move between a peer and this replica in a scope now.
   *
   * @param isSent false if that is so because nothing of it is sent to the peer
   */
  public void agreed(PeerId peer, ScopeId scope, boolean isSent) {
    if (isSent && !isInDoubt.getAsBoolean()) {
      agreements.agreed(peer.key(), scope, now());
      events.tell(any -> any.held(peer, scope));
    }
    events.tell(any -> any.agreed(scope));
  }

  /**
   * Returns how many documents have moved since a peer and this replica last had the same in their
   * scopes, up to {@link Replicator#BEHIND_MAX}.
   */
  public long movedSinceAgreed(PublicKey peer, Selection selection) {
    int count = 0;
    for (ScopeId scope : joined.keySet()) {
      int left = Replicator.BEHIND_MAX - count;
      if (selection.covers(scope) && selection.direction() != Direction.PULL && left > 0) {
        Position agreed =
            agreements.find(peer, scope).map(MovedDocuments::after).orElse(Position.START);
        count += moved.changes(scope, agreed, left).documents().size();
      }
    }
    return count;
  }

  /** Returns what is to be written of that with the next batch. */
  public List<StateRecord> takeUnwritten() {
    return agreements.takeUnwritten();
  }

  /** Scopes of closed databases. */
  private int closed;

  /** Begins to offer a scope; unless its tally was kept it is made by one scan of its documents. */
  public void join(ScopeMembership membership) {
    join(membership.scopeId(), membership);
  }

  /** As above, with the scope's id, of which very many are then kept only once. */
  public void join(ScopeId id, ScopeMembership membership) {
    if (!joined.containsKey(id)) {
      closed += membership.closedDatabase().isPresent() ? 1 : 0;
      if (membership.isMemberLog()) {
        memberLogs.add(id);
      }
      joined.put(
          id,
          new JoinedScope(
              store,
              rows,
              vouchers,
              damage,
              erased,
              sketches,
              id,
              membership.secret(),
              tallies.take(id)));
    }
  }

  public void leave(ScopeId id) {
    joined.remove(id);
    sketches.forget(id);
  }

  /** Notes that a document has moved; {@link #allMoved} comes after all of a batch. */
  public void moved(ScopeId id, DocumentId document, Frontier before, Frontier after) {
    JoinedScope scope = joined.get(id);
    if (scope != null) {
      scope.moved(document, before, after);
      if (scope.isSketchDue()) {
        sketchDue.add(scope);
      }
    }
  }

  /** All that has moved in the store is noted: it can be looked at again. */
  public void allMoved() {
    sketchDue.forEach(JoinedScope::sketch);
    sketchDue.clear();
  }

  @Override
  public Collection<? extends ScopeView> scopes() {
    return joined.values();
  }

  /** Returns the scopes in the order of their ids, from this one on. */
  public Collection<? extends ScopeView> scopesFrom(ScopeId first) {
    return joined.tailMap(first).values();
  }

  @Override
  public Optional<ScopeView> scope(ScopeId scope) {
    return Optional.ofNullable(joined.get(scope));
  }

  @Override
  public Optional<ScopeView> scopeOf(DocumentId document) {
    return rows.entry(document).flatMap(entry -> scope(entry.name().scope()));
  }
}
