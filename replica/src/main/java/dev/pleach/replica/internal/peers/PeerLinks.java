package dev.pleach.replica.internal.peers;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.SessionOutput;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.Direction;
import dev.pleach.replica.Offender;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.PoolPeer;
import dev.pleach.replica.Problem;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.Replicator;
import dev.pleach.replica.Thresholds;
import dev.pleach.replica.internal.chunk.ChunkFetcher;
import dev.pleach.replica.internal.partial.PartialSyncService;
import dev.pleach.replica.internal.scheduling.EngineExecutor;
import dev.pleach.replica.internal.scheduling.FairScheduler;
import dev.pleach.replica.internal.scheduling.Inbox;
import dev.pleach.replica.internal.scheduling.JobRunner;
import dev.pleach.replica.internal.scheduling.PeerBudget;
import dev.pleach.replica.internal.scheduling.TimeSliceResult;
import dev.pleach.replica.internal.scope.Selection;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.store.CommitEvent;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the links to all connected peers. Transport events are moved to the engine thread and
 * scheduled by {@link FairScheduler}. Blocks that become durable here are offered to every peer
 * except the one that sent them.
 *
 * <p>Must be used only on the engine thread, except for the transport listeners.
 */
public final class PeerLinks implements ReplicaEvents.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLinks.class);
  private static final int MAX_PEERS_LOGGED_AT_INFO = 16;

  private final ReplicaPorts ports;
  private final EngineExecutor executor;
  private final StoredReplica replica;
  private final PeerLink.BlockSink sink;
  private final Replicators replicators;
  private final Consumer<PeerId> onPeerRemoved;

  private final SyncStateCache syncStates;
  private final ChunkFetcher fetcher;
  private final Map<PeerId, PeerLink> links = new TreeMap<>();
  private final PeerFaultLog faultLog = new PeerFaultLog();
  private final DuplicatePeerDetector duplicates = new DuplicatePeerDetector();
  private final PoolManager pools;
  private final FairScheduler fairScheduler;
  private final ReplicationAcks acks;
  private final ScopeAdvertiser advertiser;
  private final PartialSyncService partial;
  private final UnfilteredLinks unfiltered;
  private final RequestExchange requests;
  private final PeerNotices notices;

  /** Supplies the scopes in which documents wait for the rest of a transaction. */
  private final Supplier<Set<ScopeId>> waitingScopes;

  private boolean isRecheckQueued;
  private boolean closed;

  public PeerLinks(
      ReplicaPorts ports,
      EngineExecutor executor,
      JobRunner jobs,
      StoredReplica replica,
      PeerLink.BlockSink sink,
      Replicators replicators,
      Consumer<PeerId> onPeerRemoved,
      ChunkFetcher fetcher,
      PeerClocks clocks,
      PartialSyncService partial,
      Supplier<Set<ScopeId>> waitingScopes,
      Thresholds thresholds) {
    this.waitingScopes = waitingScopes;
    this.notices = new PeerNotices(executor, links);
    this.ports = ports;
    this.executor = executor;
    this.replica = replica;
    this.sink = sink;
    this.replicators = replicators;
    this.onPeerRemoved = onPeerRemoved;
    this.fetcher = fetcher;
    this.advertiser = new ScopeAdvertiser(ports, executor, replica);
    this.partial = partial;
    this.unfiltered = new UnfilteredLinks(advertiser, partial);
    this.requests = new RequestExchange(ports, this::sendOnSideChannel);
    this.pools =
        new PoolManager(
            ports, links, this::closeLink, replicators, this::reconnectIfSelectionChanged);

    this.syncStates = new SyncStateCache(ports.store(), clocks, replica.events());
    this.acks = new ReplicationAcks(executor, jobs, ports.store(), replica, advertiser::linksFor);

    this.fairScheduler = new FairScheduler(ports.scheduler(), ports.ticker(), thresholds);
  }

  /** Starts to listen on every transport. */
  public void start() {
    syncStates.resume();
    replica.events().addListener(acks);
    for (Transport transport : ports.transports()) {
      transport.start(new TransportEvents());
    }
  }

  public ReplicationAcks acks() {
    return acks;
  }

  public RequestExchange requests() {
    return requests;
  }

  public PeerNotices notices() {
    return notices;
  }

  /** Returns true if a peer is connected and syncs a scope with this replica. */
  public boolean shares(PeerId peer, ScopeId scope) {
    PeerLink link = links.get(peer);
    return link != null && link.shares(scope);
  }

  private Optional<PeerLink> find(PeerId peer) {
    return Optional.ofNullable(links.get(peer));
  }

  /** Returns the state of a scope, or empty unless the peer is connected and syncs the scope. */
  public Optional<SharedScopeState> stateOf(PeerId peer, ScopeId scope) {
    return find(peer).flatMap(link -> link.stateOf(scope));
  }

  /** Returns true if this replica would sync a scope with a connected peer. */
  public boolean offers(PeerId peer, ScopeId scope) {
    return find(peer).flatMap(link -> link.visibleReplica().scope(scope)).isPresent();
  }

  public boolean sendsReports(PeerId peer) {
    return find(peer).filter(PeerLink::sendsReports).isPresent();
  }

  public boolean answersAboutDocuments(PeerId peer) {
    return find(peer).filter(PeerLink::answersAboutDocuments).isPresent();
  }

  public boolean usesCurrentRules(PeerId peer) {
    return find(peer).filter(PeerLink::usesCurrentRules).isPresent();
  }

  /** Returns true if a connected peer exchanges only member logs, because one side is no member. */
  public boolean isExcluded(PeerId peer) {
    return find(peer).filter(PeerLink::isExcluded).isPresent();
  }

  /** Returns true while the scopes that a peer has requested are being looked up. */
  public boolean isSearchingScopesFor(PeerId peer) {
    return find(peer).filter(advertiser::isSearching).isPresent();
  }

  public boolean hasHandshakes() {
    return links.values().stream().anyMatch(PeerLink::isInHandshake);
  }

  public long bytesFrom(PeerId peer) {
    return find(peer).map(link -> link.status().bytesIn()).orElse(0L);
  }

  /** Returns the connected peers that store a whole scope, and send this replica a subset. */
  public List<PeerId> peersServingSubscriptions(ScopeId scope) {
    return linksSharing(scope).stream()
        .filter(
            link ->
                link.flow(scope).takes()
                    && link.subscriptions().isSubscriber(scope)
                    && !link.subscriptions().isPeerPartial(scope))
        .map(PeerLink::peer)
        .toList();
  }

  public List<PeerId> peersSharing(ScopeId scope) {
    return linksSharing(scope).stream().map(PeerLink::peer).toList();
  }

  /** Returns the connected peers that have the same blocks in a scope as this replica. */
  public List<PeerId> peersInSync(ScopeId scope) {
    return peersWithNothingToSend(scope).stream()
        .filter(peer -> !Objects.requireNonNull(links.get(peer)).subscriptions().hasSubset(scope))
        .toList();
  }

  /**
   * Returns the connected peers that are in sync in those documents of a scope that both sides
   * share.
   */
  public List<PeerId> peersWithNothingToSend(ScopeId scope) {
    return linksSharing(scope).stream()
        .filter(link -> link.isInSync(scope))
        .map(PeerLink::peer)
        .toList();
  }

  /** Returns true if a peer is connected, and is in sync in all shared scopes. */
  public boolean hasNothingToTransfer(PeerId peer) {
    PeerLink link = links.get(peer);
    return link != null && link.hasNothingToTransfer();
  }

  /**
   * Returns true if a connection has subscriptions and no running exchange. Its scopes may differ.
   */
  public boolean isIdleWithSubscriptions(PeerId peer) {
    PeerLink link = links.get(peer);
    return link != null && link.isIdleWithSubscriptions();
  }

  /** Fetches a chunk from one connected peer. */
  public CompletableFuture<byte[]> fetchChunk(PeerId peer, Digest name) {
    return fetcher.fetchFrom(find(peer).flatMap(PeerLink::sideChannel).orElseThrow(), name);
  }

  private void sendOnSideChannel(PeerId peer, byte[] frame) {
    Optional.ofNullable(links.get(peer))
        .flatMap(PeerLink::sideChannel)
        .ifPresent(channel -> channel.sendOther(frame));
  }

  public PoolManager pools() {
    return pools;
  }

  public boolean isLinked(PeerId peer) {
    return links.containsKey(peer);
  }

  /** Returns false if the peer is connected but this replica does not receive the scope from it. */
  public boolean mayReceiveFrom(PeerId peer, ScopeId scope) {
    PeerLink link = links.get(peer);
    return link == null
        || link.shares(scope) && (link.flow(scope).takes() || link.isNegotiating(scope));
  }

  /**
   * Advertises scopes again to the affected peers after the permissions for those scopes have
   * changed.
   */
  public void readvertise(Collection<ScopeId> scopes) {
    List<PeerLink> affected = advertiser.linksFor(scopes);
    affected.forEach(PeerLink::scopesChanged);
    affected.forEach(PeerLink::compare);
  }

  /** Updates the links after a scope was joined or left. */
  public void scopeChanged(ScopeId scope) {

    advertiser.joined(scope);
    advertiser.linksFor(List.of(scope)).forEach(link -> link.scopeChanged(scope));
    advertiser.keepWithinBudget();
    notifyStateChanged();
  }

  /** Starts a comparison with each peer that may have one of these scopes. */
  public void compare(Collection<ScopeId> scopes) {
    advertiser.linksFor(scopes).forEach(PeerLink::compare);
  }

  public void compareAll() {
    all().forEach(PeerLink::compare);
  }

  /**
   * Reconnects to the peers whose selection of scopes has changed. A peer learns in the handshake
   * what is offered, and is not notified of scopes that are no longer offered.
   */
  public void reconnectIfSelectionChanged() {
    for (PeerLink link : all()) {
      PeerId peer = link.peer();
      if (links.get(peer) == link
          && !link.visibleReplica().selection().equals(replicators.selectionFor(peer))) {
        closeLink(peer);
        replicators.redialNow(peer);
      }
    }
  }

  /** Disconnects a peer on request. The peer is not redialled automatically. */
  public boolean disconnect(PeerId peer) {
    pools.stopDialling(peer);
    return closeLink(peer);
  }

  private boolean closeLink(PeerId peer) {
    PeerLink link = links.get(peer);
    if (link == null) {
      return false;
    }
    remove(link, "disconnected");
    link.close("disconnected");
    return true;
  }

  public void close() {
    closed = true;
    pools.close();
    acks.close();
    requests.close();
    all().forEach(link -> link.close("the replica closes"));
    links.clear();
  }

  /**
   * Returns true if a connected peer without subscriptions has sent all of its documents of a
   * scope.
   */
  public boolean hasAnyDelivered(ScopeId scope) {
    return linksSharing(scope).stream().anyMatch(link -> link.hasDelivered(scope));
  }

  /** Returns true if a peer has more documents of a scope, and has made progress since a time. */
  public boolean isAnySending(ScopeId scope, long sinceNanos) {
    return linksSharing(scope).stream()
        .anyMatch(
            link ->
                link.flow(scope).takes()
                    && !link.isInSync(scope)
                    && link.isWorthAwaiting(sinceNanos));
  }

  @Override
  public void replicatorDialEnded() {
    reconnectIfSelectionChanged();
    pools.onReplicatorDialled();
    notifyStateChanged();
  }

  private void notifyStateChanged() {
    replica.events().notifyListeners(ReplicaEvents.Listener::syncStateChanged);
  }

  /**
   * Returns true if some peer is in sync, and no other peer has made progress since a time without
   * being in sync.
   */
  public boolean areAllInSync(long sinceNanos) {
    boolean isAny = false;
    for (PeerLink link : links.values()) {
      PoolPeer.State state = link.poolState();
      if (state == PoolPeer.State.CONNECTED && link.isWorthAwaiting(sinceNanos)) {
        return false;
      }
      isAny = isAny || (state == PoolPeer.State.IN_SYNC && !link.isExcluded());
    }
    return isAny && !replicators.isFirstDial();
  }

  public List<PeerStatus> status() {
    return links.values().stream().map(PeerLink::status).toList();
  }

  /**
   * Returns the number of documents that are not known to be identical on a peer. See {@link
   * Replicator}.
   */
  public long unsyncedDocuments(PeerId peer, Selection selection) {
    PeerLink link = links.get(peer);
    return link == null || !link.isSharing()
        ? replica.changedSinceAgreed(peer.key(), selection)
        : link.unsyncedDocuments();
  }

  public List<Offender> offenders() {
    return faultLog.list();
  }

  @Override
  public void changed(CommitEvent change) {
    if (change.cause() == ChangeCause.COMMITTED) {
      committed(change.scope(), change.document(), change.added(), change.from());
    } else if (change.isRemoval() && !change.documents().isEmpty()) {
      linksSharing(change.scope()).forEach(link -> link.removed(change.scope()));
    } else if (change.cause() == ChangeCause.RELEASED && !isRecheckQueued) {
      isRecheckQueued = true;
      executor.run(this::recheckLinks);
    }
  }

  /** Reports the links that are in sync now that documents have stopped waiting. */
  private void recheckLinks() {
    isRecheckQueued = false;
    if (!closed) {
      List.copyOf(links.keySet()).forEach(pools::onLinkStateChanged);
      notifyStateChanged();
    }
  }

  private void committed(
      ScopeId scope, DocumentId document, List<SignedBlock> added, Optional<PeerId> from) {
    if (from.isEmpty()) {
      fairScheduler.recordLocalActivity();
      pools.onLocalWrite();
    }
    for (PeerLink link : unfiltered.of(scope)) {
      if (link.shares(scope) && from.filter(link.peer()::equals).isEmpty()) {
        offer(link, scope, document, added);
      }
    }
  }

  /** Returns the peers that retain erased data because they do not support erasures. */
  public List<PeerId> peersRetainingErasedData() {
    return links.values().stream().filter(PeerLink::retainsErasedData).map(PeerLink::peer).toList();
  }

  /**
   * Returns the peers that share a scope and retain purged values, because they accept no stubs.
   */
  public List<PeerId> peersRetainingPurgedValues() {
    return links.values().stream()
        .filter(PeerLink::retainsPurgedValues)
        .map(PeerLink::peer)
        .toList();
  }

  /**
   * Returns the documents that each linked peer cannot receive completely, because the peer does
   * not accept stubs and lacks a block that is a stub here.
   */
  public Map<PeerId, List<DocumentId>> documentsWithheldFromEarlierReleases() {
    Map<PeerId, List<DocumentId>> withheld = new TreeMap<>();
    links.forEach((peer, link) -> withheld.put(peer, link.withheldDocuments()));
    withheld.values().removeIf(List::isEmpty);
    return withheld;
  }

  /**
   * Requests the originals of stubs from every linked peer that shares the scope, accepts stubs and
   * may send to this replica. The originals arrive as ordinary deliveries. A peer without originals
   * does not answer, and the request is not repeated.
   */
  public void requestOriginals(ScopeId scope, DocumentId document, List<Cid> blocks) {
    linksSharing(scope).forEach(link -> link.requestOriginals(scope, document, blocks));
  }

  /**
   * Offers committed blocks to a link. The blocks are already durable, so a failure here is
   * rethrown in a separate task and does not look like a failed commit.
   */
  private void offer(PeerLink link, ScopeId scope, DocumentId document, List<SignedBlock> added) {
    try {
      link.appended(scope, document, added);
    } catch (RuntimeException e) {
      ports
          .scheduler()
          .run(
              () -> {
                throw e;
              });
    }
  }

  private List<PeerLink> linksSharing(ScopeId scope) {
    return advertiser.linksFor(List.of(scope)).stream().filter(link -> link.shares(scope)).toList();
  }

  private List<PeerLink> all() {
    return new ArrayList<>(links.values());
  }

  /**
   * Creates a session for a new connection. Refuses a peer that was expelled or has a penalty and
   * reconnects too soon.
   */
  private void connected(Connection connection, Inbox inbox) {
    PeerBudget budget = inbox.register();
    long now = ports.ticker().nanos();
    boolean isRefused = budget.isRefused(now);
    if (isRefused) {
      inbox.open(() -> refuse(connection));
      inbox.discard();
    } else {
      budget.onSessionStarted(now);
      inbox.open(() -> admit(connection, inbox, budget));
    }
  }

  private static Inbox.Handler refuse(Connection connection) {
    connection.close("comes again too soon");
    return new Inbox.IgnoringHandler(new TimeSliceResult());
  }

  private Inbox.Handler admit(Connection connection, Inbox inbox, PeerBudget budget) {
    Selection offers = replicators.initialSelectionFor(connection.remote(), connection.isDialler());
    PeerLink link =
        new PeerLink(
            ports,
            executor,
            inbox::runAfterQueuedFrames,
            connection,
            replica,
            offers,
            partial,
            sink,
            replicators,
            faultLog,
            syncStates,
            fetcher,
            new LinkEvents(inbox, budget));
    register(link, connection);
    return new ConnectionHandler(link);
  }

  /** Forwards the events of one link. */
  private final class LinkEvents implements PeerLink.Listener {
    private final Inbox inbox;
    private final PeerBudget budget;
    private boolean isHandshakeDone;

    LinkEvents(Inbox inbox, PeerBudget budget) {
      this.inbox = inbox;
      this.budget = budget;
    }

    @Override
    public void stepped(PeerLink link) {
      if (!isHandshakeDone && link.sideChannel().isPresent()) {
        isHandshakeDone = true;
        requests.onHandshake(link.peer());
      }
      onLinkStateChanged(link.peer());
    }

    @Override
    public void scopesRequested(PeerLink link, SessionOutput output) {
      advertiser.onScopesRequested(link, output);
    }

    @Override
    public void requestReceived(PeerLink link, byte[] frame) {
      requests.receive(link.peer(), frame);
      notices.receive(link.peer(), frame);
    }

    @Override
    public boolean hidesChanges(Set<ScopeId> scopes) {
      return waitingScopes.get().stream().anyMatch(scopes::contains);
    }

    @Override
    public void expelled() {
      budget.ban(ports.ticker().nanos());
    }

    @Override
    public void closed(PeerLink link) {
      advertiser.remove(link);
      inbox.discard();
      if (!closed) {
        replica.events().notifyListeners(any -> any.peerDisconnected(link.peer()));
      }
    }
  }

  private void register(PeerLink link, Connection connection) {
    if (closed) {
      link.close("the replica closes");
      return;
    }
    if (pools.isUnwanted(link.peer(), connection.isDialler())) {
      link.close("nobody wants this connection now");
      return;
    }
    PeerLink older = links.put(link.peer(), link);
    if (older != null) {
      duplicates.onDisconnected(link.peer(), ports.ticker().nanos());
      older.close("replaced by a newer connection");
    }
    if (!connection.isDialler() && duplicates.onConnected(link.peer(), ports.ticker().nanos())) {
      reportDuplicate(link.peer());
    }
    logConnectionEvent("connected to {}", link.peer());
    advertiser.add(link);
    pools.connected(link.peer());
    link.start();
    replicators.connected(link.peer());
  }

  private void reportDuplicate(PeerId peer) {
    String message =
        "two devices seem to use the same peer key, and displace each other; if a folder was copied,"
            + " delete keys/peer.key in one of the folders";
    LOG.warn("{}: {}", peer, message);
    replica
        .events()
        .report(Problem.of(Problem.Kind.RULE_BROKEN, message).withPeer(peer, Direction.BOTH));
  }

  /**
   * Logs a connection event. The level is debug on a node with many peers, where these lines would
   * dominate the log.
   */
  private void logConnectionEvent(String format, Object... arguments) {
    if (links.size() <= MAX_PEERS_LOGGED_AT_INFO) {
      LOG.info(format, arguments);
    } else {
      LOG.debug(format, arguments);
    }
  }

  private void onLinkStateChanged(PeerId peer) {
    pools.onLinkStateChanged(peer);
    notifyStateChanged();
  }

  private void onLinkEnded(PeerLink link, String reason) {
    link.onEnded();
    if (links.get(link.peer()) == link) {
      logConnectionEvent("connection to {} ended: {}", link.peer(), reason);
      duplicates.onDisconnected(link.peer(), ports.ticker().nanos());
      remove(link, reason);
    }
  }

  private void remove(PeerLink link, String reason) {
    links.remove(link.peer());
    onPeerRemoved.accept(link.peer());
    replicators.disconnected(link.peer(), reason);
    pools.disconnected(link.peer(), reason);
    notifyStateChanged();
  }

  /**
   * Moves the calls of a transport to the engine thread, and preserves their order for each
   * connection.
   */
  private final class TransportEvents implements TransportListener {
    @Override
    public ConnectionListener connected(Connection connection) {
      Inbox inbox = new Inbox(fairScheduler, connection);
      ports.scheduler().run(() -> PeerLinks.this.connected(connection, inbox));
      return inbox;
    }

    @Override
    public void addressesChanged() {
      ports.scheduler().run(pools::announceAddresses);
    }

    @Override
    public void networkChanged() {
      ports
          .scheduler()
          .run(
              () -> {
                replicators.networkChanged();
                pools.networkChanged();
              });
    }
  }

  /** Forwards the events of one connection to its link, on the engine thread. */
  private final class ConnectionHandler implements Inbox.Handler {
    private final PeerLink link;

    ConnectionHandler(PeerLink link) {
      this.link = link;
    }

    @Override
    public void frame(byte[] frame) {
      link.onFrame(frame);
    }

    @Override
    public boolean isBatching(int blocksMax) {
      return link.isBatching(blocksMax);
    }

    @Override
    public void endTimeSlice() {
      link.store();
    }

    @Override
    public void writable() {
      link.writable();
    }

    @Override
    public void closed(String reason) {
      onLinkEnded(link, reason);
    }

    @Override
    public TimeSliceResult sliceResult() {
      return link.sliceResult();
    }
  }
}
