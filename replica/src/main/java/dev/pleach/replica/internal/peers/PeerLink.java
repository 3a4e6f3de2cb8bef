package dev.pleach.replica.internal.peers;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Rejection;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.Delivery;
import dev.pleach.dag.sync.DeliveryResult;
import dev.pleach.dag.sync.Flow;
import dev.pleach.dag.sync.LinkMonitor;
import dev.pleach.dag.sync.PeerSession;
import dev.pleach.dag.sync.SessionOptions;
import dev.pleach.dag.sync.SessionOutput;
import dev.pleach.port.Connection;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StoreException;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.PoolPeer;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.chunk.ChunkExchange;
import dev.pleach.replica.internal.chunk.ChunkFetcher;
import dev.pleach.replica.internal.partial.LinkSubscriptions;
import dev.pleach.replica.internal.partial.PartialSyncService;
import dev.pleach.replica.internal.partial.SessionChannel;
import dev.pleach.replica.internal.scheduling.EngineExecutor;
import dev.pleach.replica.internal.scheduling.TimeSliceResult;
import dev.pleach.replica.internal.scope.SelectedReplica;
import dev.pleach.replica.internal.scope.Selection;
import dev.pleach.replica.internal.scope.StoredReplica;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the sync session over one connection to a peer. Must be used only on the engine thread. */
public final class PeerLink {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
  private static final int GRAVE_FAULTS_MAX = 3;

  /**
   * The maximum wait for the handshake. After this time, a pool treats the peer as one that shares
   * nothing.
   */
  private static final long HANDSHAKE_TIMEOUT_NANOS = 30_000_000_000L;

  /**
   * The maximum wait for progress. After this time, a pool no longer waits for this peer to be in
   * sync.
   */
  private static final long PROGRESS_TIMEOUT_NANOS = 60_000_000_000L;

  /** Replaces {@link #PROGRESS_TIMEOUT_NANOS} while a slow link delivers queued blocks. */
  private static final long TRANSFER_TIMEOUT_NANOS = 600_000_000_000L;

  /**
   * The number of bytes sent in one step that indicates that the peer is fetching blocks.
   * Keep-alive messages are shorter.
   */
  private static final int FETCHED_BYTES_MIN = 4_096;

  /**
   * The delay between a store failure and closing the connection. The store may be temporarily
   * unavailable, and a peer that is disconnected immediately would reconnect immediately.
   */
  private static final Duration STORE_FAILURE_CLOSE_DELAY = Duration.ofSeconds(10);

  /** Validates and stores the blocks that a peer has sent. */
  public interface BlockSink {
    /** Ingests deliveries, with one disk sync if possible, and returns the result of each. */
    List<DeliveryResult> receive(List<Delivery> deliveries, PeerId from);

    /**
     * Returns and clears the faults that were detected in a peer's deliveries since the last call.
     */
    default List<SessionOutput.PeerFault> drainFaults(PeerId from) {
      return List.of();
    }
  }

  /** Receives the events of one link. */
  interface Listener {
    /** Called after everything that may have changed the state of the link. */
    void stepped(PeerLink link);

    /** Called between two steps, when the peer requests the scopes that it wants to sync. */
    void scopesRequested(PeerLink link, SessionOutput output);

    /** Called with each frame of the request protocol. */
    void requestReceived(PeerLink link, byte[] frame);

    /** Called before the link is closed for a protocol violation. */
    void expelled();

    /** Returns true if a document in one of the scopes waits for the rest of a transaction. */
    boolean hidesChanges(Set<ScopeId> scopes);

    /** Called once, after the link has closed. */
    void closed(PeerLink link);
  }

  private final ReplicaPorts ports;
  private final Connection connection;
  private final StoredReplica replica;
  private final SelectedReplica visibleReplica;
  private final LinkSubscriptions subscriptions;

  /** The SUBSCRIBE message of the current frame, which is handled after the session's output. */
  private Optional<SessionOutput.Subscribed> subscribed = Optional.empty();

  private final LinkProblemReporter problems;
  private final PeerSession session;
  private final LinkMonitor monitor;
  private final BlockSink sink;
  private final Replicators replicators;
  private final PeerFaultLog faultLog;
  private final SyncStateCache syncStates;
  private final ChunkFetcher fetcher;
  private final ChunkExchange chunks;
  private Scheduler.@Nullable Cancellation wakeTimer;
  private boolean isTickQueued;
  private boolean isLinkedEventQueued;
  private boolean isBlocked;
  private boolean isFailing;

  /** True while sending is suspended so that other work gets a time slice. */
  private boolean isYielding;

  private final Set<ScopeId> inSync = new HashSet<>();

  /**
   * The scopes that were last found equal to a claim from before the local join. The next claim of
   * the peer may differ, so only a new comparison confirms that such a scope is in sync.
   */
  private final Set<ScopeId> equalToStaleClaim = new HashSet<>();

  /** The scopes that were shared and then left. The peer does not answer a second join of them. */
  private final Set<ScopeId> leftScopes = new HashSet<>();

  private boolean open = true;
  private boolean isHandshakeDone;
  private final Instant connectedAt;
  private final long connectedNanos;
  private long progressNanos;

  /** True if the peer has violated the protocol, and no scope has been found in sync since then. */
  private boolean isSuspect;

  /** The received deliveries that are not stored yet. */
  private final List<Delivery> arrived = new ArrayList<>();

  private int arrivedBlocks;

  /**
   * The bytes of the frames received since blocks were last stored. After storing, the peer may
   * send this many bytes again.
   */
  private int arrivedBytes;

  private final TimeSliceResult sliceResult = new TimeSliceResult();
  private final AgreedStates agreed = new AgreedStates();
  private final RequestedOriginals requestedOriginals = new RequestedOriginals();
  private final Listener listener;
  private final Consumer<Runnable> runAfterQueuedFrames;
  private final EngineExecutor executor;
  private long bytesIn;
  private long bytesOut;
  private long blocksIn;
  private long faults;
  private int graveFaults;
  private Optional<String> lastFault = Optional.empty();

  /**
   * Creates a link that sends nothing until {@link #start} is called.
   *
   * @param runAfterQueuedFrames runs a task after the frames that are already queued, because the
   *     response that a timer is waiting for may be among them
   */
  PeerLink(
      ReplicaPorts ports,
      EngineExecutor executor,
      Consumer<Runnable> runAfterQueuedFrames,
      Connection connection,
      StoredReplica replica,
      Selection selection,
      PartialSyncService partial,
      BlockSink sink,
      Replicators replicators,
      PeerFaultLog faultLog,
      SyncStateCache syncStates,
      ChunkFetcher fetcher,
      Listener listener) {
    this.listener = listener;
    this.ports = ports;
    this.executor = executor;
    this.runAfterQueuedFrames = runAfterQueuedFrames;
    this.fetcher = fetcher;
    this.syncStates = syncStates;
    this.connection = connection;
    this.replica = replica;
    this.subscriptions = partial.newLink(new Channel());
    this.visibleReplica =
        new SelectedReplica(
            replica, selection, subscriptions, connection.remote().key(), ports.wallClock());
    this.problems = new LinkProblemReporter(connection.remote(), replica);
    this.connectedAt = Instant.ofEpochMilli(ports.wallClock().millis());
    this.sink = sink;
    this.replicators = replicators;
    this.faultLog = faultLog;
    this.connectedNanos = now();
    this.progressNanos = connectedNanos;
    this.isSuspect = faultLog.contains(peer());
    this.session =
        new PeerSession(
            SessionOptions.DEFAULT.withFrameBytesMax(connection.frameBytesMax()),
            ports.keys().peerKey().publicKey(),
            connection.remote().key(),
            connection.isDialler(),
            visibleReplica,
            () -> {
              byte[] bytes = new byte[Long.BYTES];
              ports.entropy().fill(bytes);
              return ByteBuffer.wrap(bytes).getLong();
            },
            new SubsetAwareMemory(connection.remote(), syncStates, subscriptions, replica));
    this.monitor = session.linkMonitor();
    monitor.probeWhile(() -> session.isPeerServingChunks() && !connection.isLossy());
    this.chunks =
        fetcher.newExchange(
            connection.remote(),
            connection.frameBytesMax(),
            monitor,
            ports.ticker(),
            () -> executor.run(() -> step(() -> {})),
            frame -> listener.requestReceived(this, frame));
  }

  PeerId peer() {
    return connection.remote();
  }

  /** Returns the view of the replica that the peer sees over this connection. */
  SelectedReplica visibleReplica() {
    return visibleReplica;
  }

  /**
   * Returns the channel for frames outside the sync session, once the peer has reported that it
   * supports them.
   */
  Optional<ChunkExchange> sideChannel() {
    return Optional.of(chunks).filter(any -> open && session.isPeerServingChunks());
  }

  LinkSubscriptions subscriptions() {
    return subscriptions;
  }

  void start() {
    subscriptions.start();
    step(() -> session.start(now()));
  }

  /** Handles a received frame. Its blocks are buffered until {@link #store} is called. */
  void onFrame(byte[] frame) {
    arrivedBytes += frame.length;
    if (open) {
      bytesIn += frame.length;
      runGuarded(() -> receive(frame));
      subscribed.ifPresent(message -> runGuarded(() -> onSubscribed(message)));
    }
  }

  private void onSubscribed(SessionOutput.Subscribed message) {
    subscribed = Optional.empty();
    inSync.remove(message.scope());
    if (open && !subscriptions.receive(message.scope(), message.body())) {
      recordFault(SessionOutput.Cause.GARBAGE, "a malformed subscription");
    }
  }

  private void receive(byte[] frame) {
    monitor.recordReceived(frame, now());
    if (!ChunkExchange.isFrame(frame)) {
      session.frame(frame, now());
      return;
    }
    session.chunkFrameReceived(now());
    if (chunks.receive(frame)) {

      sliceResult.recordDelivery(1, 1); // requested chunk bytes count like blocks
    } else if (ChunkExchange.isRequest(frame)) {
      replica.events().notifyListeners(any -> any.chunkRequested(peer()));
    }
  }

  /**
   * Returns true if blocks are buffered and further frames can still share a disk sync with them.
   */
  boolean isBatching(int blocksMax) {
    return arrivedBlocks > 0 && arrivedBlocks < blocksMax && !executor.isTimeUp();
  }

  /**
   * Validates and stores the buffered blocks, and then sends the session's responses to the peer.
   */
  void store() {
    int bytes = arrivedBytes;
    arrivedBytes = 0;
    try {
      if (!arrived.isEmpty()) {
        runGuarded(this::storeArrived);
      }
    } finally {
      if (bytes > 0) {
        connection.consumed(bytes);
      }
    }
  }

  private void storeArrived() {
    while (open && !arrived.isEmpty()) {
      List<Delivery> deliveries = List.copyOf(arrived);
      arrived.clear();
      arrivedBlocks = 0;
      List<DeliveryResult> results = sink.receive(deliveries, peer());
      for (int i = 0; i < results.size(); i++) {
        onStored(deliveries.get(i), results.get(i));
      }
      drain();
    }
  }

  void writable() {
    isBlocked = false;
    if (!isYielding) {
      step(() -> session.writable(now()));
    }
  }

  /**
   * Passes an input to the session, performs the resulting outputs and stores the received blocks.
   */
  private void step(Runnable input) {
    runGuarded(input);
    store();
  }

  /**
   * Passes an input to the session and performs the resulting outputs. A session that is
   * interrupted by an exception is not continued: the connection is closed, and the next connection
   * starts a new session.
   */
  private void runGuarded(Runnable input) {
    if (isFailing) {
      return;
    }
    try {
      input.run();
      drain();
      boolean isFetching = sliceResult.bytesSent() >= FETCHED_BYTES_MIN;
      if (isFetching || sliceResult.madeProgress() || sliceResult.isDelivery()) {
        progressNanos = now();
      }
      listener.stepped(this);
    } catch (StoreException e) {
      LOG.error("peer {} cannot be served: {}", peer(), e.getMessage());
      isFailing = true;
      problems.reportStoreFailure(e);
      inSync.clear();
      ports.scheduler().runAfter(STORE_FAILURE_CLOSE_DELAY, () -> close("the store fails here"));
    } catch (RuntimeException e) {
      close("failure here");
      throw e;
    }
  }

  void appended(ScopeId scope, DocumentId document, List<SignedBlock> blocks) {
    if (flow(scope).sends()) {
      inSync.remove(scope);
    }
    step(() -> session.appended(document, blocks, now()));
  }

  /**
   * Records that documents of a scope were removed from the store, so the scope must be compared
   * again.
   */
  void removed(ScopeId scope) {
    inSync.remove(scope);
  }

  /** Returns true if the peer does not support erasures and shares a scope that has some. */
  boolean retainsErasedData() {
    return !session.isPeerErasing()
        && session.sharedScopes().stream()
            .map(ScopeMembership::erasureListName)
            .anyMatch(list -> replica.rows().entry(list.documentId()).isPresent());
  }

  /** Returns true if the peer shares a scope and does not accept stubs. */
  boolean retainsPurgedValues() {
    return isSharing() && !session.isPeerAcceptingStubs();
  }

  /** Returns the documents in which the peer lacks a stub that it does not accept. */
  List<DocumentId> withheldDocuments() {
    return session.withheldDocuments();
  }

  /** Requests the originals of stubs if the peer supports the request and may send in the scope. */
  void requestOriginals(ScopeId scope, DocumentId document, List<Cid> blocks) {
    if (open && session.isPeerAcceptingStubs() && flow(scope).takes()) {
      requestedOriginals.addAll(blocks);
      step(() -> session.requestOriginals(document, blocks, now()));
    }
  }

  void scopesChanged() {
    subscriptions.updateAll();
    Set<ScopeId> sharedBefore = session.sharedScopes();
    step(() -> session.scopesChanged(now()));
    sharedBefore.stream().filter(scope -> !shares(scope)).forEach(leftScopes::add);

    inSync.retainAll(session.sharedScopesView());
    equalToStaleClaim.retainAll(session.sharedScopesView());
  }

  void scopeChanged(ScopeId scope) {
    inSync.remove(scope);
    equalToStaleClaim.remove(scope);
    if (shares(scope)) {
      leftScopes.add(scope);
    }
    step(() -> session.scopeChanged(scope, now()));
  }

  Flow flow(ScopeId scope) {
    return session.flow(scope);
  }

  /** Makes the peer report its state of a document soon. */
  void requestDocumentState(DocumentId document) {
    step(() -> session.wish(document, now()));
  }

  boolean shares(ScopeId scope) {
    return session.sharedScopesView().contains(scope);
  }

  /**
   * Returns true if both sides have the same data in a scope, according to what the peer has
   * reported since both joined the scope.
   */
  boolean isInSync(ScopeId scope) {
    return inSync.contains(scope)
        && session.isConfirmed(scope)
        && !equalToStaleClaim.contains(scope);
  }

  /** Returns true if the peer stores the whole scope, and has sent all of its documents. */
  boolean hasDelivered(ScopeId scope) {
    return isInSync(scope)
        && flow(scope).takes()
        && !subscriptions.isSubscriber(scope)
        && !subscriptions.isPeerPartial(scope);
  }

  /** Returns the state of a scope, or empty unless both sides sync the scope. */
  Optional<SharedScopeState> stateOf(ScopeId scope) {
    return visibleReplica
        .scope(scope)
        .filter(any -> open && !isFailing && shares(scope))
        .map(
            view ->
                new SharedScopeState(
                    view.digest(),
                    flow(scope),
                    isInSync(scope),
                    !subscriptions.hasSubset(scope),
                    !subscriptions.isSubscriber(scope),
                    !subscriptions.isPeerPartial(scope)));
  }

  boolean sendsReports() {
    return session.isPeerSendingReports() && readsNotices() && session.isPeerServingChunks();
  }

  boolean answersAboutDocuments() {
    return sendsReports() && session.isPeerReportingDocuments();
  }

  /**
   * Returns true while a scope is suspended until the peer has applied the subscriptions of this
   * device.
   */
  boolean isNegotiating(ScopeId scope) {
    return session.isPeerServingSubscriptions() && subscriptions.flowLimit(scope) == Flow.NONE;
  }

  boolean usesCurrentRules() {
    return session.isPeerUsingCurrentRules();
  }

  /**
   * Returns true if all shared scopes belong to private databases in which one of the two sides is
   * no member.
   */
  boolean isExcluded() {
    return isSharing()
        && session.sharedScopesView().stream()
            .noneMatch(scope -> replica.areBothMembers(scope, peer().key()));
  }

  boolean isInHandshake() {
    return !isHandshakeDone && now() - connectedNanos < HANDSHAKE_TIMEOUT_NANOS;
  }

  /** Returns true if the peer reads {@link PeerNotices}, which came with the support for stubs. */
  boolean readsNotices() {
    return session.isPeerAcceptingStubs();
  }

  private boolean isInSync() {
    return hasNothingToTransfer()
        && leftScopes.containsAll(equalToStaleClaim)
        && !listener.hidesChanges(session.sharedScopesView());
  }

  boolean isIdleWithSubscriptions() {
    return session.isIdle() && !subscriptions.isEmpty();
  }

  boolean hasNothingToTransfer() {
    Set<ScopeId> shared = session.sharedScopesView();
    return session.isIdle() && inSync.size() >= shared.size() && inSync.containsAll(shared);
  }

  void compare() {
    step(() -> session.compare(now()));
  }

  void close(String reason) {
    if (open) {
      onEnded();
      connection.close(reason);
    }
  }

  /** Cleans up after the connection has ended. */
  void onEnded() {
    if (open) {
      flushSyncState();
    }
    boolean wasOpen = open;
    open = false;
    if (wakeTimer != null) {
      wakeTimer.cancel();
    }
    if (wasOpen) {
      subscriptions.close();
      fetcher.disconnected(chunks);
      listener.closed(this);
    }
  }

  private void flushSyncState() {
    try {
      syncStates.flush();
    } catch (StoreException e) {
      LOG.warn("cannot store the sync state of {}: {}", peer(), e.getMessage());
    }
  }

  /**
   * Performs all outputs of the session before its next input, and then sends chunk frames. Output
   * that does not fit into the current time slice is sent in later ones.
   */
  private void drain() {
    while (open) {
      if (!isBlocked && !isYielding && executor.isTimeUp()) {
        isYielding = true;
        session.blocked();
        runAfterQueuedFrames.accept(this::resumeSending);
      }
      long began = now();
      Optional<SessionOutput> next = session.poll();
      if (next.isPresent()) {
        perform(next.get());
        if (next.get() instanceof SessionOutput.Send && session.isSendingBlocks()) {
          sliceResult.recordServingTime(now() - began);
        }
      } else {
        // The answer to a probe must follow the acknowledgements of the buffered blocks.
        boolean mustWait = isBlocked || isYielding || !arrived.isEmpty();
        Optional<byte[]> frame = mustWait ? Optional.empty() : chunks.nextFrame();
        if (frame.isEmpty()) {
          return;
        }
        send(frame.get());
      }
    }
  }

  private void resumeSending() {
    isYielding = false;
    if (open && !isBlocked) {
      step(() -> session.writable(now()));
    }
  }

  private void perform(SessionOutput output) {
    problems.onOutput(output);
    if (output instanceof SessionOutput.Send send) {
      send(send.frame());
    } else if (output instanceof SessionOutput.Deliver deliver) {
      arrived.add(deliver.delivery());
      subscriptions.onReceived(deliver.delivery().scope(), deliver.delivery().document());
      arrivedBlocks += deliver.delivery().records().size();
    } else if (output instanceof SessionOutput.WakeAt at) {
      wakeAt(at.nanos());
    } else if (output instanceof SessionOutput.ScopeInSync scope) {
      onScopeEqual(scope.scope());
    } else if (output instanceof SessionOutput.Subscribed message) {
      subscribed = Optional.of(message);
    } else if (output instanceof SessionOutput.DocumentInSync same) {
      if (agreed.recordIfChanged(same.document(), same.heads())) {
        sliceResult.recordAgreement();
      }
    } else if (output instanceof SessionOutput.PeerScopes scopes) {
      isHandshakeDone = true;
      if (session.isPeerServingChunks()) {
        fetcher.connected(chunks);
      }
      replicators.onHandshake(peer(), scopes.shared().isEmpty());
      queueLinkedEvent();
    } else if (output instanceof SessionOutput.PeerFault fault) {
      onFault(fault);
    } else if (output instanceof SessionOutput.ExchangeFailed failed) {
      LOG.debug("exchange of {} with {}: {}", failed.document(), peer(), failed.code());
    } else if (output instanceof SessionOutput.Close closing) {
      LOG.info("closing the connection to {}: {}", peer(), closing.reason());
      expel(closing.reason());
    } else if (output instanceof SessionOutput.ScopesNamed
        || output instanceof SessionOutput.AllScopesWanted) {
      runAfterQueuedFrames.accept(() -> listener.scopesRequested(this, output));
    }
  }

  /**
   * Notifies the listeners in a separate task, because a listener may pass input to the session.
   */
  private void queueLinkedEvent() {
    if (!isLinkedEventQueued && isSharing() && session.isPeerAcceptingStubs()) {
      isLinkedEventQueued = true;
      executor.run(this::publishLinkedEvent);
    }
  }

  private void onScopeEqual(ScopeId scope) {
    if (!subscriptions.onEqual(scope)) {
      inSync.remove(scope);
      return;
    }
    isSuspect = false;
    if (session.isConfirmed(scope)) {
      equalToStaleClaim.remove(scope);
    } else {
      equalToStaleClaim.add(scope);
    }
    if (inSync.add(scope)) {
      sliceResult.recordAgreement();
    }
    replica.recordAgreement(peer(), scope, flow(scope).sends() && !subscriptions.hasSubset(scope));
  }

  private void publishLinkedEvent() {
    isLinkedEventQueued = false;
    if (open) {
      replica.events().notifyListeners(any -> any.peerLinked(peer()));
    }
  }

  private void send(byte[] frame) {
    bytesOut += frame.length;
    monitor.recordSent(frame, now());
    sliceResult.recordSent(frame.length);
    if (!connection.send(frame)) {
      isBlocked = true;
      session.blocked();
    }
  }

  private void onStored(Delivery delivery, DeliveryResult result) {
    blocksIn += result.added();
    int useful = Math.max(result.added(), requestedOriginals.removeDelivered(delivery));
    sliceResult.recordDelivery(delivery.records().size(), useful);
    if (result.added() > 0) {
      inSync.remove(delivery.scope());
      fetcher.recordProvider(chunks);
    }
    result.rejections().stream()
        .filter(Rejection::isSendersFault)
        .forEach(bad -> recordFault(SessionOutput.Cause.BAD_BLOCKS, bad.reason()));
    for (SessionOutput.PeerFault fault : sink.drainFaults(peer())) {
      recordFault(fault.cause(), fault.reason());
      problems.reportFault(fault);
    }
    problems.onStored(result);
    session.stored(result, now());
  }

  private void wakeAt(long nanos) {
    if (wakeTimer != null) {
      wakeTimer.cancel();
    }
    wakeTimer =
        ports.scheduler().runAfter(Duration.ofNanos(Math.max(0, nanos - now())), this::onWakeTimer);
  }

  private void onWakeTimer() {
    wakeTimer = null;
    if (open && !isTickQueued) {
      isTickQueued = true;
      runAfterQueuedFrames.accept(this::tick);
    }
  }

  private void tick() {
    isTickQueued = false;
    if (open) {
      step(() -> session.tick(now()));
    }
  }

  private void onFault(SessionOutput.PeerFault fault) {
    recordFault(fault.cause(), fault.reason());
    if (fault.severity() == SessionOutput.Severity.GRAVE && ++graveFaults >= GRAVE_FAULTS_MAX) {
      expel("repeated faults: " + fault.reason());
    }
  }

  /** Closes the connection because of grave faults. Must not be used for any other reason. */
  private void expel(String reason) {
    listener.expelled();
    close(reason);
  }

  private void recordFault(SessionOutput.Cause cause, String reason) {
    faults++;
    isSuspect = true;
    sliceResult.recordViolation();
    lastFault = Optional.of(reason);
    faultLog.recordFault(peer(), cause, reason);
  }

  private long now() {
    return ports.ticker().nanos();
  }

  /** Returns the accumulated outcome of this link's steps since the outcome was last cleared. */
  TimeSliceResult sliceResult() {
    return sliceResult;
  }

  boolean isDialler() {
    return connection.isDialler();
  }

  /**
   * Returns the state of this link as pools report it. The link can be in sync only after the
   * handshake.
   */
  PoolPeer.State poolState() {
    if (isInHandshake()) {
      return PoolPeer.State.CONNECTED;
    }
    if (!isSharing()) {
      return PoolPeer.State.NOTHING_SHARED;
    }
    return isInSync() ? PoolPeer.State.IN_SYNC : PoolPeer.State.CONNECTED;
  }

  /**
   * Returns false if the peer has violated the protocol and has not been in sync since, or if it
   * has made no progress during one minute of waiting, or ten minutes if blocks are in transit. A
   * dishonest peer could claim forever to have more data.
   */
  boolean isWorthAwaiting(long sinceNanos) {
    boolean isInTransit = monitor.isAwaitingProbe(now()) && monitor.isTransferring(now());
    long timeout = isInTransit ? TRANSFER_TIMEOUT_NANOS : PROGRESS_TIMEOUT_NANOS;
    return !isSuspect && now() - Math.max(sinceNanos, progressNanos) < timeout;
  }

  /**
   * Returns true if the peer has reported that it has joined at least one of the offered scopes.
   */
  boolean isSharing() {
    return !session.sharedScopesView().isEmpty();
  }

  /** Returns the number of documents that are being synchronized. */
  long unsyncedDocuments() {
    return session.unsettledDocuments();
  }

  PeerStatus status() {
    Set<ScopeId> shared = session.sharedScopes();
    return new PeerStatus(
        peer(),
        connection.isDialler(),
        shared,
        session.openExchanges(),
        isInSync() && !isExcluded(),
        bytesIn,
        bytesOut,
        blocksIn,
        faults,
        lastFault,
        connection.route(),
        connectedAt,
        unsyncedDocuments());
  }

  private final class Channel implements SessionChannel {
    @Override
    public PeerId peer() {
      return connection.remote();
    }

    @Override
    public boolean shares(ScopeId scope) {
      return open && PeerLink.this.shares(scope) && replica.scope(scope).isPresent();
    }

    @Override
    public boolean isPeerServingSubscriptions() {
      return session.isPeerServingSubscriptions();
    }

    @Override
    public Flow flow(ScopeId scope) {
      return session.flow(scope);
    }

    @Override
    public void send(ScopeId scope, Value.ByteString body) {
      input(scope, () -> session.subscribe(scope, body, now()));
    }

    @Override
    public void refresh(ScopeId scope) {
      input(scope, () -> session.refresh(scope, now()));
    }

    @Override
    public void pushBlocks(ScopeId scope, DocumentId document, List<SignedBlock> blocks) {
      appended(scope, document, blocks);
    }

    @Override
    public void pushDocument(ScopeId scope, DocumentId document) {
      if (flow(scope).sends()) {
        input(scope, () -> session.listed(document, now()));
      }
    }

    /** Stores no received blocks, so that no commit changes the subsets during the call. */
    private void input(ScopeId scope, Runnable input) {
      if (shares(scope)) {
        inSync.remove(scope);
        runGuarded(input);
      }
    }
  }
}
