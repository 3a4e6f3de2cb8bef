package dev.pleach.replica.internal.peers;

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
import dev.pleach.replica.Offender;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.PoolPeer;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.Replicator;
import dev.pleach.replica.UnknownScopeException;
import dev.pleach.replica.internal.chunk.ChunkFetcher;
import dev.pleach.replica.internal.scope.SelectedReplica;
import dev.pleach.replica.internal.scope.Selection;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.store.ChangeEvent;
import dev.pleach.replica.internal.store.ReplicaEvents;
import dev.pleach.replica.internal.turns.EngineExecutor;
import dev.pleach.replica.internal.turns.Inbox;
import dev.pleach.replica.internal.turns.JobRunner;
import dev.pleach.replica.internal.turns.PeerAccount;
import dev.pleach.replica.internal.turns.TurnResult;
import dev.pleach.replica.internal.turns.Turns;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the links to all connected peers. Transport events are moved to the engine thread and
 * scheduled by {@link Turns}. Blocks that become durable here are offered to every peer except the
 * one that sent them.
 *
 * <p>Must be used only on the engine thread, except for the transport listeners.
 */
public final class PeerLinks implements ReplicaEvents.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLinks.class);
  private static final int PEERS_TOLD_MAX = 16;

  private final ReplicaPorts ports;
  private final EngineExecutor lane;
  private final StoredReplica replica;
  private final PeerLink.BlockSink sink;
  private final Replicators replicators;
  private final Consumer<PeerId> forget;
  private final PeerClocks clocks;
  private final PeerMemories memories;
  private final ChunkFetcher fetches;
  private final Map<PeerId, PeerLink> links = new TreeMap<>();
  private final Offenders offenders = new Offenders();
  private final Pools pools;
  private final Turns turns;
  private final Receipts receipts;
  private final Audiences audiences;
  private final RequestExchange requests;
  private final SyncWaits awaitSync = new SyncWaits();
  private final ScopeWaits awaitScopes = new ScopeWaits();
  private boolean closed;

  public PeerLinks(
      ReplicaPorts ports,
      EngineExecutor lane,
      JobRunner jobs,
      StoredReplica replica,
      PeerLink.BlockSink sink,
      Replicators replicators,
      Consumer<PeerId> forget,
      ChunkFetcher fetches,
      PeerClocks clocks) {
    this.ports = ports;
    this.lane = lane;
    this.replica = replica;
    this.sink = sink;
    this.replicators = replicators;
    this.forget = forget;
    this.fetches = fetches;
    this.audiences = new Audiences(ports, lane, replica);
    this.requests = new RequestExchange(ports, this::sendBeside);
    this.pools = new Pools(ports, links, this::end, replicators);
    this.clocks = clocks;
    this.memories = new PeerMemories(ports.store(), clocks, replica.events());
    this.receipts = new Receipts(lane, jobs, ports.store(), replica, audiences::of);

    this.turns = new Turns(ports.scheduler(), ports.ticker());
  }

  /** Starts to listen on every transport. */
  public void start() {
    memories.resume();
    replica.events().listen(receipts);
    for (Transport transport : ports.transports()) {
      transport.start(new Gate());
    }
  }

  public Receipts receipts() {
    return receipts;
  }

  public RequestExchange requests() {
    return requests;
  }

  private void sendBeside(PeerId peer, byte[] frame) {
    Optional.ofNullable(links.get(peer))
        .flatMap(PeerLink::beside)
        .ifPresent(way -> way.sendOther(frame));
  }

  public Pools pools() {
    return pools;
  }

  public boolean isLinked(PeerId peer) {
    return links.containsKey(peer);
  }

  /** Returns false if the peer is connected but this replica does not receive the scope from it. */
  public boolean mayBring(PeerId peer, ScopeId scope) {
    PeerLink link = links.get(peer);
    return link == null || link.shares(scope) && link.flow(scope).takes();
  }

  /**
   * Advertises scopes again to the affected peers after the permissions for those scopes have
   * changed.
   */
  public void offerAgain(Collection<ScopeId> scopes) {
    List<PeerLink> concerned = audiences.of(scopes);
    concerned.forEach(PeerLink::scopesChanged);
    concerned.forEach(PeerLink::compare);
  }

  /** Updates the links after a scope was joined or left. */
  public void scopeChanged(ScopeId scope) {
    if (replica.scope(scope).isEmpty()) {
      awaitScopes.fail(scope, new UnknownScopeException(scope));
    }
    audiences.joined(scope);
    audiences.of(List.of(scope)).forEach(link -> link.scopeChanged(scope));
    audiences.keepWithinBudget();
  }

  /** Starts a comparison with each peer that may have one of these scopes. */
  public void compare(Collection<ScopeId> scopes) {
    audiences.of(scopes).forEach(PeerLink::compare);
  }

  public void compareAll() {
    all().forEach(PeerLink::compare);
  }

  /**
   * Reconnects to the peers whose selection of scopes has changed. A peer learns in the handshake
   * what is offered, and is not notified of scopes that are no longer offered.
   */
  public void reselect() {
    for (PeerLink link : all()) {
      PeerId peer = link.peer();
      if (links.get(peer) == link && !link.shown().selection().equals(replicators.offers(peer))) {
        end(peer);
        replicators.dialAnew(peer);
      }
    }
  }

  /** Disconnects a peer on request. The peer is not redialled automatically. */
  public boolean disconnect(PeerId peer) {
    pools.part(peer);
    return end(peer);
  }

  private boolean end(PeerId peer) {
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
    receipts.close();
    requests.close();
    all().forEach(link -> link.close("the replica closes"));
    links.clear();
    awaitSync.fail(new ReplicaClosedException());
    awaitScopes.fail(new ReplicaClosedException());
  }

  /**
   * Returns a future that completes when the replica is in sync, as defined for a pool, with all
   * connected peers and the peers of all replicators.
   */
  public CompletableFuture<Void> inSync() {
    CompletableFuture<Void> result = awaitSync.add(ports.ticker().nanos());
    checkSync();
    return result;
  }

  /**
   * Returns a future that completes once a peer or a remote storage has delivered all of a scope,
   * and no peer has more.
   */
  public CompletableFuture<Void> inSync(ScopeId scope) {
    if (replica.scope(scope).isEmpty()) {
      throw new UnknownScopeException(scope);
    }
    CompletableFuture<Void> result = awaitScopes.add(scope, ports.ticker().nanos());
    agreed(scope);
    checkSync();
    return result;
  }

  @Override
  public void agreed(ScopeId scope) {
    if (awaitScopes.isAwaited(scope)
        && sharing(scope).stream()
            .anyMatch(link -> link.isInSync(scope) && link.flow(scope).takes())) {
      awaitScopes.given(scope);
    }
  }

  /**
   * Records that everything that other devices have written of a scope to a remote storage has been
   * received.
   */
  public void readFromStorage(ScopeId scope) {
    awaitScopes.given(scope);
    checkSync();
  }

  private boolean isMoreComing(ScopeId scope, long sinceNanos) {
    return sharing(scope).stream()
        .anyMatch(
            link ->
                link.flow(scope).takes()
                    && !link.isInSync(scope)
                    && link.isWorthAwaiting(sinceNanos));
  }

  @Override
  public void replicatorDialEnded() {
    reselect();
    pools.dutyDialled();
    checkSync();
  }

  private void checkSync() {
    awaitSync.check(this::isInSync);
    awaitScopes.check(this::isMoreComing);
  }

  private boolean isInSync(long sinceNanos) {
    boolean isAny = false;
    for (PeerLink link : links.values()) {
      PoolPeer.State state = link.poolState();
      if (state == PoolPeer.State.CONNECTED && link.isWorthAwaiting(sinceNanos)) {
        return false;
      }
      isAny |= state == PoolPeer.State.IN_SYNC;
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
  public long behind(PeerId peer, Selection selection) {
    PeerLink link = links.get(peer);
    return link == null || !link.isSharing()
        ? replica.movedSinceAgreed(peer.key(), selection)
        : link.behind();
  }

  public List<Offender> offenders() {
    return offenders.list();
  }

  @Override
  public void changed(ChangeEvent change) {
    if (change.cause() == ChangeCause.COMMITTED) {
      committed(change.scope(), change.document(), change.added(), change.from());
    } else if (change.isRemoval() && !change.documents().isEmpty()) {
      sharing(change.scope()).forEach(link -> link.removed(change.scope()));
    }
  }

  private void committed(
      ScopeId scope, DocumentId document, List<SignedBlock> added, Optional<PeerId> from) {
    if (from.isEmpty()) {
      turns.ownWork();
      pools.written();
    }
    for (PeerLink link : sharing(scope)) {
      if (from.filter(link.peer()::equals).isEmpty()) {
        offer(link, scope, document, added);
      }
    }
  }

  /** Returns the peers that retain erased data because they do not support erasures. */
  public List<PeerId> keepingErased() {
    return links.values().stream().filter(PeerLink::keepsErased).map(PeerLink::peer).toList();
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

  private List<PeerLink> sharing(ScopeId scope) {
    return audiences.of(List.of(scope)).stream().filter(link -> link.shares(scope)).toList();
  }

  private List<PeerLink> all() {
    return new ArrayList<>(links.values());
  }

  /**
   * Creates a session for a new connection. Refuses a peer that was expelled or has a penalty and
   * reconnects too soon.
   */
  private void connected(Connection connection, Inbox inbox) {
    PeerAccount account = inbox.begin();
    long now = ports.ticker().nanos();
    boolean isRefused = account.isRefused(now);
    if (isRefused) {
      inbox.open(() -> refuse(connection));
      inbox.discard();
    } else {
      account.admitted(now);
      inbox.open(() -> admit(connection, inbox, account));
    }
  }

  private static Inbox.Handler refuse(Connection connection) {
    connection.close("comes again too soon");
    return new Inbox.Nobody(new TurnResult());
  }

  private Inbox.Handler admit(Connection connection, Inbox inbox, PeerAccount account) {
    Selection offers = replicators.offersAtFirst(connection.remote(), connection.isDialler());
    PeerLink link =
        new PeerLink(
            ports,
            lane,
            inbox::runBehind,
            connection,
            replica,
            new SelectedReplica(replica, offers, connection.remote().key(), ports.wallClock()),
            sink,
            replicators,
            offenders,
            memories,
            fetches,
            new LinkEvents(inbox, account));
    begin(link, connection);
    return new Ear(link);
  }

  /** Forwards the events of one link. */
  private final class LinkEvents implements PeerLink.Listener {
    private final Inbox inbox;
    private final PeerAccount account;
    private boolean isHandshakeDone;

    LinkEvents(Inbox inbox, PeerAccount account) {
      this.inbox = inbox;
      this.account = account;
    }

    @Override
    public void stepped(PeerLink link) {
      if (!isHandshakeDone && link.beside().isPresent()) {
        isHandshakeDone = true;
        requests.greeted(link.peer());
      }
      moved(link.peer());
    }

    @Override
    public void scopesRequested(PeerLink link, SessionOutput output) {
      audiences.heard(link, output);
    }

    @Override
    public void requestReceived(PeerLink link, byte[] frame) {
      requests.take(link.peer(), frame);
    }

    @Override
    public void expelled() {
      account.thrownOut(ports.ticker().nanos());
    }

    @Override
    public void closed(PeerLink link) {
      audiences.remove(link);
      inbox.discard();
    }
  }

  private void begin(PeerLink link, Connection connection) {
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
      older.close("replaced by a newer connection");
    }
    tell("connected to {}", link.peer());
    audiences.add(link);
    pools.connected(link.peer());
    link.start();
    replicators.connected(link.peer());
  }

  /**
   * Logs a connection event. The level is debug on a node with many peers, where these lines would
   * dominate the log.
   */
  private void tell(String format, Object... arguments) {
    if (links.size() <= PEERS_TOLD_MAX) {
      LOG.info(format, arguments);
    } else {
      LOG.debug(format, arguments);
    }
  }

  private void moved(PeerId peer) {
    pools.moved(peer);
    checkSync();
  }

  private void ended(PeerLink link, String reason) {
    link.ended();
    if (links.get(link.peer()) == link) {
      tell("connection to {} ended: {}", link.peer(), reason);
      remove(link, reason);
    }
  }

  private void remove(PeerLink link, String reason) {
    links.remove(link.peer());
    forget.accept(link.peer());
    replicators.disconnected(link.peer(), reason);
    pools.disconnected(link.peer(), reason);
    checkSync();
  }

  /**
   * Moves the calls of a transport to the engine thread, and preserves their order for each
   * connection.
   */
  private final class Gate implements TransportListener {
    @Override
    public ConnectionListener connected(Connection connection) {
      Inbox inbox = new Inbox(turns, connection);
      ports.scheduler().run(() -> PeerLinks.this.connected(connection, inbox));
      return inbox;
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
  private final class Ear implements Inbox.Handler {
    private final PeerLink link;

    Ear(PeerLink link) {
      this.link = link;
    }

    @Override
    public void frame(byte[] frame) {
      link.frame(frame);
    }

    @Override
    public boolean isGathering() {
      return link.isGathering();
    }

    @Override
    public void turnEnds() {
      link.store();
    }

    @Override
    public void writable() {
      link.writable();
    }

    @Override
    public void closed(String reason) {
      ended(link, reason);
    }

    @Override
    public TurnResult turnResult() {
      return link.turnResult();
    }
  }
}
