package dev.pleach.dag.sync.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.FaultCause;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.sync.internal.compare.ActiveScopeComparisons;
import dev.pleach.dag.sync.internal.compare.ScopeReconciler;
import dev.pleach.dag.sync.internal.documents.DocumentExchangeManager;
import dev.pleach.dag.sync.internal.documents.OriginalsTransfer;
import dev.pleach.dag.sync.internal.session.CreditCharge;
import dev.pleach.dag.sync.internal.session.Exchange;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import dev.pleach.dag.sync.internal.session.FrameReassembler;
import dev.pleach.dag.sync.internal.session.Outbox;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import dev.pleach.dag.sync.internal.session.SharedScopes;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Runs the head exchange protocol for scopes and documents over one connection to an authenticated
 * peer, without performing I/O.
 *
 * <p>The calling code, the <i>driver</i>, must:
 *
 * <ol>
 *   <li>call {@link #start} once;
 *   <li>after every input, call {@link #poll} until it returns empty, and perform the outputs in
 *       order before the next input (only {@link #blocked} may be called in between);
 *   <li>report external events ({@link #frame}, {@link #stored}, {@link #writable}), local changes
 *       ({@link #appended}, {@link #scopesChanged}, {@link #wish}) and the time ({@link #tick}).
 * </ol>
 *
 * <p>The following example uses the application's own transport, store and single thread. The
 * driver starts with {@code input(session::start)} and passes each received frame with {@code
 * input(now -> session.frame(frame, now))}.
 * <!-- PeerSessionExampleTest: driver -->
 *
 * <pre>{@code
 * void input(LongConsumer event) {
 *   event.accept(System.nanoTime());
 *   for (Optional<SessionOutput> next = session.poll(); next.isPresent(); next = session.poll()) {
 *     if (next.get() instanceof SessionOutput.Send send) {
 *       transport.send(send.frame());
 *     } else if (next.get() instanceof SessionOutput.Deliver blocks) {
 *       thread.execute(() -> input(now -> session.stored(store.take(blocks.delivery()), now)));
 *     } else if (next.get() instanceof SessionOutput.WakeAt wake) {
 *       long delay = wake.nanos() - System.nanoTime();
 *       thread.schedule(() -> input(session::tick), delay, NANOSECONDS);
 *     } else if (next.get() instanceof SessionOutput.Close) {
 *       transport.close();
 *     } else {
 *       observer.accept(next.get()); // what is in sync, what the peer did wrong
 *     }
 *   }
 * }
 * }</pre>
 *
 * <p>Times are nanoseconds on one monotonic clock. No input from a peer causes a method to throw.
 * No session state needs to survive a restart. Not thread-safe.
 */
public final class PeerSession {

  private static final int HELLOS_MAX = 30;

  /** The number of times that the HELLO retry delay doubles: 1, 2, 4 s. */
  private static final int HELLO_DOUBLINGS = 2;

  /** Sending is suspended if the peer reads none of the queued data for this long. */
  static final long STALL_NANOS = 60 * ExchangeTimers.SECOND;

  /** The next fragment of a message is considered lost after this time. */
  private static final long FRAGMENT_WAIT_NANOS = 2 * ExchangeTimers.SECOND;

  /**
   * The time for which the connection to a peer of another level stays open. A transport may drop
   * the frames of a closed connection, and the peer needs the local HELLO to explain the refusal.
   */
  private static final long REFUSAL_NANOS = 2 * ExchangeTimers.SECOND;

  private static final int FRAME_BYTES_MIN = 1_024;
  private static final long WAKE_MIN = 1_000_000L;

  private final SessionContext context;
  private final SharedScopes scopes;
  private final DocumentExchangeManager documents;
  private final OriginalsTransfer originals;
  private final ScopeReconciler scopeExchanges;
  private final ActiveScopeComparisons comparisons;
  private final FrameReassembler reassembler = new FrameReassembler();
  private final List<Timer> timers;
  private final IdleTick.Rounds rounds = new IdleTick.Rounds();
  private boolean isBlocked;
  private boolean hasPeerHello;
  private boolean isClosed;
  private int hellosSent;
  private long helloAt = Long.MAX_VALUE;
  private long digestAt = Long.MAX_VALUE;
  private long reportedWakeAt = Long.MAX_VALUE;

  /** The time at which the session closes, if the peer uses another protocol level. */
  private long refusalEndsAt = Long.MAX_VALUE;

  /** The last time at which the peer accepted a frame or nothing was queued. */
  private long lastReadAt;

  /** The deadline for the next fragment of a partially received message. */
  private long fragmentDeadline = Long.MIN_VALUE;

  /** Creates a session that retains no state about the peer across connections. */
  public PeerSession(
      SessionOptions options,
      PublicKey self,
      PublicKey remote,
      boolean isDialler,
      ReplicaView replica,
      LongSupplier random) {
    this(options, self, remote, isDialler, replica, random, ScopeMemory.NONE);
  }

  /**
   * Creates a session. Nothing is sent before {@link #start}.
   *
   * @param self the local peer key
   * @param remote the key of the peer, authenticated by the channel
   * @param isDialler true at exactly one of the two ends
   * @param random uniform 64-bit numbers that the peer cannot predict
   * @param memory the state that is retained about the peer across connections
   */
  public PeerSession(
      SessionOptions options,
      PublicKey self,
      PublicKey remote,
      boolean isDialler,
      ReplicaView replica,
      LongSupplier random,
      ScopeMemory memory) {
    context = new SessionContext(options, self, remote, isDialler, replica, random, memory);
    scopes = new SharedScopes(context, random);
    documents = new DocumentExchangeManager(context, scopes);
    originals = new OriginalsTransfer(context, scopes);
    context.outbox().addSource(originals);
    scopeExchanges = new ScopeReconciler(context, scopes, documents);
    comparisons = scopeExchanges.comparisons();
    timers = createTimers();
  }

  /** A timed event and its due time, which is {@code Long.MAX_VALUE} if it is not scheduled. */
  private record Timer(LongSupplier due, Runnable event) {}

  /** Creates all timers of the session. Timers that are due together fire in this order. */
  private List<Timer> createTimers() {
    return List.of(
        // The peer uses another protocol level.
        new Timer(() -> refusalEndsAt, () -> close("the peer uses another protocol level")),
        // The peer has not answered the HELLO.
        new Timer(() -> helloAt, () -> sendHello(List.of())),
        // Both sides periodically send their scope digests.
        new Timer(() -> digestAt, this::runAntiEntropyRound),
        // The peer has sent nothing for a long time.
        new Timer(context.faults()::silenceDeadline, context.faults()::onSilence),
        // The peer has read nothing for a long time.
        timeout(this::stallDeadline, _ -> suspend()),
        // A document exchange has received no answer.
        timeout(documents::retryAt, expired -> documents.retry(expired, isBusy())),
        // A queued document is due for its exchange.
        new Timer(documents::nextOpenAt, documents::openScheduled),
        // A scope comparison has received no answer.
        timeout(comparisons::retryAt, expired -> comparisons.retry(expired, isBusy())),
        // A scope comparison waits for the blocks in transit.
        timeout(scopeExchanges::awaitsTransferSince, _ -> scopeExchanges.compareAfterTransfer()),
        // The peer has not answered a probe.
        new Timer(context.link()::repeatAt, () -> context.link().repeatProbe(context.now())),
        // A deferred scope comparison is due.
        new Timer(scopeExchanges::compareAt, scopeExchanges::compareDue),
        // The search for the next frame was interrupted; poll resumes it.
        new Timer(context::interruptedAt, () -> {}));
  }

  /**
   * Creates a timer that fires only after the link monitor has confirmed the timeout.
   *
   * @param event receives the latest deadline that counts as expired
   */
  private Timer timeout(LongSupplier deadline, LongConsumer event) {
    LinkMonitor link = context.link();
    return new Timer(
        () -> link.nextCheckAt(deadline.getAsLong()),
        () -> {
          if (link.confirmTimeout(deadline.getAsLong(), context.now())) {
            event.accept(link.expiredUpTo(context.now()));
          }
        });
  }

  // ---- inputs ----

  /** Starts the session by sending HELLO. Call this method when the connection is open. */
  public void start(long nowNanos) {
    context.setNow(nowNanos);
    lastReadAt = nowNanos;
    context.faults().recordActivity();
    List<SharedScope> attached = scopeExchanges.scopesToSketchWithHello();
    sendHello(attached);
    scopeExchanges.sketches().attach(attached);
    digestAt = nextRoundAt();
  }

  /** Handles a frame that was received from the peer. */
  public void frame(byte[] frame, long nowNanos) {
    context.setNow(nowNanos);
    if (refusalEndsAt != Long.MAX_VALUE) {
      return;
    }
    context.faults().recordActivity();
    Decoded<FrameCodec.Frame> read = FrameCodec.read(frame);
    Decoded<Optional<byte[]>> reassembled =
        read instanceof Decoded.Ok<FrameCodec.Frame> ok
            ? reassembler.accept(ok.get())
            : new Decoded.Bad<>(read.refusal().orElse(""));
    if (frame.length > context.options().frameBytesMax()) {
      rejectMalformed("a frame of " + frame.length + " bytes");
    } else if (reassembled instanceof Decoded.Bad<Optional<byte[]>> bad) {
      rejectMalformed(bad.reason());
    } else {
      reassembled
          .orThrow()
          .ifPresentOrElse(
              this::handleMessage, () -> fragmentDeadline = nowNanos + FRAGMENT_WAIT_NANOS);
    }
    runPendingWork();
  }

  /**
   * Reports that the driver has handled a frame of the chunk protocol, so the peer is not silent.
   */
  public void chunkFrameReceived(long nowNanos) {
    context.setNow(nowNanos);
    context.faults().recordActivity();
  }

  /** Reports backpressure: {@link #poll} returns no frames until {@link #writable} is called. */
  public void blocked() {
    isBlocked = true;
  }

  /** Reports that the connection accepts frames again. */
  public void writable(long nowNanos) {
    context.setNow(nowNanos);
    isBlocked = false;
    runPendingWork();
  }

  /**
   * Reports that a delivery has been validated and stored.
   *
   * @throws IllegalArgumentException if no delivery with that number is pending
   */
  public void stored(DeliveryResult result, long nowNanos) {
    context.setNow(nowNanos);
    documents.onStored(result);
    runPendingWork();
  }

  /**
   * Reports newly durable blocks that came from a local commit or from another peer. Small blocks
   * are pushed, and an exchange transfers the rest. Nothing is sent if the peer does not share the
   * scope.
   *
   * @param blocks the blocks in topological order
   */
  public void appended(DocumentId document, List<SignedBlock> blocks, long nowNanos) {
    context.setNow(nowNanos);
    documents.onAppended(document, blocks);
    runPendingWork();
  }

  /** Reports that the set of joined scopes has changed. */
  public void scopesChanged(long nowNanos) {
    context.setNow(nowNanos);
    if (hasPeerHello) {
      scopeExchanges.scopesChanged();
    }
    runPendingWork();
  }

  /** Works like {@link #scopesChanged(long)}, but examines only the given scopes. */
  public void scopesChanged(Collection<ScopeId> changed, long nowNanos) {
    context.setNow(nowNanos);
    if (hasPeerHello) {
      scopeExchanges.scopesChanged(changed);
    }
    runPendingWork();
  }

  /**
   * Works like {@link #scopesChanged(long)}, but examines only the one scope that was joined or
   * left.
   */
  public void scopeChanged(ScopeId scope, long nowNanos) {
    scopesChanged(List.of(scope), nowNanos);
  }

  /**
   * Sends bytes to the peer's driver, with which the drivers agree on the documents that their
   * views of a scope list. Does nothing unless the peer shares the scope. The session does not
   * repeat the message.
   */
  public void subscribe(ScopeId scope, Value.ByteString body, long nowNanos) {
    context.setNow(nowNanos);
    scopes
        .find(scope)
        .ifPresent(
            shared -> {
              scopes.sendSubscribe(shared, body);
              shared.markChanged();
            });
    runPendingWork();
  }

  /** Reports that the view of a scope lists other documents, or that its flow limit has changed. */
  public void refresh(ScopeId scope, long nowNanos) {
    context.setNow(nowNanos);
    scopes.find(scope).ifPresent(scopeExchanges::refresh);
    runPendingWork();
  }

  /** Sends all blocks of a stored document that the view of its scope has just begun to list. */
  public void listed(DocumentId document, long nowNanos) {
    context.setNow(nowNanos);
    scopes.sharedScopeOf(document).ifPresent(scope -> documents.pushDocument(scope, document));
    runPendingWork();
  }

  /**
   * Sends a document before the other documents, if the document is queued for the peer at the next
   * push.
   */
  public void prioritize(DocumentId document) {
    documents.prioritize(document);
  }

  /** Limits the length of the frames of later messages, to no less than 1,024 bytes. */
  public void limitFrameBytes(int bytes) {
    context.outbox().limitFrameBytes(Math.max(FRAME_BYTES_MIN, bytes));
  }

  /** Schedules a document to be synced with the peer soon. */
  public void wish(DocumentId document, long nowNanos) {
    context.setNow(nowNanos);
    documents.schedule(document);
    runPendingWork();
  }

  /**
   * Requests the originals of blocks that this side has only as stubs. The originals that the peer
   * has arrive as ordinary deliveries, with their stored signatures; the peer does not report the
   * others. Does nothing unless the peer shares the scope and may send blocks in it.
   *
   * <p>The session does not repeat a request, and drops the part of a request that exceeds 512 KiB
   * of queued messages (about 16,000 blocks). The driver must request missing originals again.
   */
  public void requestOriginals(DocumentId document, List<Cid> blocks, long nowNanos) {
    context.setNow(nowNanos);
    originals.request(document, blocks);
    runPendingWork();
  }

  /**
   * Compares all shared scopes with the peer now. Emits {@link SessionOutput.ScopeInSync} for each
   * scope that is equal, either immediately or after its differences have been synced.
   */
  public void compare(long nowNanos) {
    compare(_ -> true, nowNanos);
  }

  /** Works like {@link #compare(long)}, but only for the shared scopes that match. */
  public void compare(Predicate<ScopeId> selected, long nowNanos) {
    context.setNow(nowNanos);
    scopeExchanges.compare(selected);
    runPendingWork();
  }

  /** Retries the documents that either side has refused, without waiting for their backoff. */
  public void retryRefused(long nowNanos) {
    context.setNow(nowNanos);
    documents.retryRefused();
    runPendingWork();
  }

  /**
   * Fires the timers that are due. Must be called at the time given by {@link
   * SessionOutput.WakeAt}, and may be called at any other time.
   */
  public void tick(long nowNanos) {
    context.setNow(nowNanos);
    reportedWakeAt = Long.MAX_VALUE;
    for (Timer timer : timers) {
      if (timer.due().getAsLong() <= nowNanos) {
        timer.event().run();
      }
    }
    runPendingWork();
  }

  // ---- outputs ----

  /** Returns the next output, or empty if there is none until the next input. */
  public Optional<SessionOutput> poll() {
    Optional<SessionOutput> output = context.nextOutput();
    if (output.isPresent()) {
      return output;
    }
    if (isClosed) {
      return Optional.empty();
    }
    if (!isBlocked) {
      Optional<byte[]> frame = context.outbox().nextFrame(context.now());
      if (frame.isEmpty()) {
        runPendingWork();
        frame = context.outbox().nextFrame(context.now());
      }
      if (frame.isPresent()) {
        lastReadAt = context.now();
        return frame.map(SessionOutput.Send::new);
      }
    }
    if (!context.outbox().hasBacklog()) {
      lastReadAt = context.now();
    }
    return context.nextOutput().or(this::nextWakeUp);
  }

  private Optional<SessionOutput> nextWakeUp() {
    long next = Long.MAX_VALUE;
    for (Timer timer : timers) {
      next = Math.min(next, timer.due().getAsLong());
    }
    if (next == reportedWakeAt || next == Long.MAX_VALUE) {
      return Optional.empty();
    }
    reportedWakeAt = next;
    // Postpone a time in the past slightly, or the driver would call tick in a busy loop.
    return Optional.of(new SessionOutput.WakeAt(Math.max(next, context.now() + WAKE_MIN)));
  }

  // ---- getters ----

  /** Returns the monitor that delays retries while data is in transit. */
  public LinkMonitor linkMonitor() {
    return context.link();
  }

  /** Returns the scopes that both sides have joined, according to the peer's claims. */
  public Set<ScopeId> sharedScopes() {
    return scopes.sharedIds();
  }

  /** Returns a live view of {@link #sharedScopes} instead of a copy. */
  public Set<ScopeId> sharedScopesView() {
    return scopes.liveIds();
  }

  /** Returns the scopes that have begun or ceased to be shared since the last call. */
  public List<ScopeId> takeSharingChanges() {
    return scopes.takeSharingChanges();
  }

  /** Returns true if the peer has sent a claim for a shared scope since both sides joined it. */
  public boolean isConfirmed(ScopeId scope) {
    return scopes.isConfirmed(scope);
  }

  /** Returns true if the peer has sent a HELLO of the same protocol level. */
  public boolean isGreeted() {
    return hasPeerHello;
  }

  /** Returns the directions in which both sides allow the blocks of a scope to be transferred. */
  public Flow flow(ScopeId scope) {
    return context.flow(scope);
  }

  /** Returns true if the last frame from {@link #poll} carries blocks that the peer lacks. */
  public boolean isSendingBlocks() {
    return context.outbox().isBulk();
  }

  /** Returns the number of open document exchanges. */
  public int openExchanges() {
    return documents.openCount();
  }

  /**
   * Returns the number of documents that are known to need syncing: those that are queued or being
   * synced, and at least as many as the peer has reported beyond the local number.
   */
  public int unsettledDocuments() {
    long missing = 0;
    for (SharedScope scope : scopes.active()) {
      if (scope.receives() && !scope.isEqual()) {
        long surplus = scope.peerClaim().documents() - scope.documents();
        missing += Math.max(0, Math.min(Integer.MAX_VALUE, surplus));
      }
    }
    return (int) Math.min(Integer.MAX_VALUE, Math.max(missing, documents.unsyncedCount()));
  }

  /** Returns true if there is no open exchange, no queued work and no pending delivery. */
  public boolean isIdle() {
    return documents.isIdle()
        && !originals.hasBulk()
        && comparisons.isIdle()
        && !context.outbox().hasBacklog();
  }

  // ---- implementation ----

  private boolean isBusy() {
    return isBlocked || context.now() < fragmentDeadline || context.outbox().hasBacklog();
  }

  private void runPendingWork() {
    resumeIfReadable();
    context.releaseDeferredCharges();
    documents.runPendingWork();
    scopeExchanges.compareIdleScopes();
    scopes.flushClaims();
  }

  private void runAntiEntropyRound() {
    digestAt = nextRoundAt();
    scopes.sendRoundClaims();
    scopeExchanges.sketches().audit();
  }

  private long nextRoundAt() {
    long interval = context.options().digestIntervalNanos();
    OptionalLong aligned =
        rounds.millisUntilNext(context.now(), context.replica().timeOfDay(), interval / 1_000_000);
    return context.now()
        + (aligned.isPresent() ? aligned.getAsLong() * 1_000_000 : context.randomize(interval));
  }

  private long stallDeadline() {
    boolean isWaiting = context.outbox().hasBacklog() && !context.outbox().isSuspended();
    return isWaiting ? lastReadAt + STALL_NANOS : Long.MAX_VALUE;
  }

  /** Drops all queued work for a peer that reads nothing. Sync restarts when the peer reads. */
  private void suspend() {
    context.outbox().suspend();
    documents.suspend();
    originals.clear();
    comparisons.suspend();
  }

  private void resumeIfReadable() {
    if (context.outbox().isSuspended() && !isBlocked && context.outbox().hasCredit()) {
      context.outbox().resume();
      lastReadAt = context.now();
      scopes.sendAllClaims();
    }
  }

  /** Sends HELLO, which announces that sketches of the given scopes follow. */
  private void sendHello(List<SharedScope> following) {
    SessionOptions options = context.options();
    boolean usesSketch = scopes.usesSketch();
    context
        .outbox()
        .sendControl(
            new Message.Hello(
                context.caps() | (hasPeerHello ? Message.CAP_GREETED : 0),
                options.frameBytesMax(),
                options.connectionWindowBytes(),
                scopes.ownNonce(),
                usesSketch ? List.of() : scopes.claimsForHello(),
                usesSketch ? Optional.of(scopes.claimSketch()) : Optional.empty(),
                PackedItems.ofNames(
                    following.stream().map(scope -> scope.ownTag().high()).toList()),
                context.replica().timeOfDay()));
    hellosSent++;
    boolean willRetry = !hasPeerHello && hellosSent < HELLOS_MAX;
    long delay = ExchangeTimers.SECOND << Math.min(hellosSent - 1, HELLO_DOUBLINGS);
    helloAt =
        willRetry ? context.now() + ExchangeTimers.jitter(delay, context.random()) : Long.MAX_VALUE;
  }

  private void handleMessage(byte[] bytes) {
    Decoded<Message> decoded = MessageCodec.decode(bytes);
    if (decoded instanceof Decoded.Bad<Message> bad) {
      rejectMalformed(bad.reason());
      return;
    }
    Message message = decoded.orThrow();
    if (message instanceof Message.OtherHello other) {
      onOtherLevel(other.level());
      return;
    }
    if (message instanceof Message.Hello hello && hello.nonce().equals(scopes.ownNonce())) {
      context.reportFault(
          SessionOutput.Severity.MINOR, FaultCause.CONFUSION, "sent this side's own HELLO back");
      return;
    }
    if (hasPeerHello && message instanceof Message.Hello hello) {
      onRepeatedHello(hello);
      return;
    }
    if (!hasPeerHello && message.type() != 0) {
      return;
    }
    boolean isFree = Outbox.isExempt(message.type(), bytes.length);
    chargeAndHandle(message, isFree ? 0 : bytes.length);
  }

  private void chargeAndHandle(Message message, int cost) {
    CreditCharge charge = new CreditCharge(context, cost);
    if (cost > 0 && !context.connection().window().recordReceived(cost)) {
      closeForFault(FaultCause.FLOOD, "sends more than it was granted");
      return;
    }
    Optional<Exchange> before = exchangeOf(message);
    handle(message, charge);
    Optional<Exchange> exchange = before.isPresent() ? before : exchangeOf(message);
    boolean isOfExchange =
        exchange.isPresent()
            && exchange.get().xid() == message.xid()
            && !(message instanceof Message.ScopeDiff); // SCOPE_DIFF ends its own exchange
    if (cost > 0 && isOfExchange && !charge.assignTo(exchange.orElseThrow())) {
      context.reportFault(
          SessionOutput.Severity.GRAVE, FaultCause.FLOOD, "passes the window of an exchange");
    }
    context.releaseOrDefer(charge);
  }

  private Optional<Exchange> exchangeOf(Message message) {
    return documents.exchange(message.xid()).or(() -> comparisons.exchange(message.xid()));
  }

  private void handle(Message message, CreditCharge charge) {
    if (context.outbox().isSuspended() && !isHandledWhileSuspended(message.type())) {
      return;
    }
    switch (message.type()) {
      case 0 -> onHello((Message.Hello) message);
      case 1 -> scopeExchanges.onDigests((Message.ScopeDigests) message);
      case 2 -> onCredit((Message.Credit) message);
      case 3 -> onError((Message.Err) message);
      case 4 -> onReset((Message.Reset) message);
      case 8 -> scopeExchanges.sketches().onScopeSketch((Message.ScopeSketch) message);
      case 9 -> scopeExchanges.onScopeMore((Message.ScopeMore) message);
      case 10 -> scopeExchanges.onScopeDiff((Message.ScopeDiff) message);
      case 11 -> scopeExchanges.onScopeList((Message.ScopeList) message);
      case 16 -> documents.onDocOpen((Message.DocOpen) message, charge);
      case 21 -> documents.onPack((Message.Pack) message, charge);
      case 17, 18, 19, 20, 22, 23, 24 -> documents.onMessage(message, charge);
      case 32 -> documents.onPush((Message.Push) message, charge);
      case 64 -> originals.onNeedOriginals((Message.NeedOriginals) message);
      case 65 -> scopes.onSubscribe((Message.Subscribe) message);
      default -> {
        // An optional message that this build does not know.
      }
    }
  }

  /** Returns true for control messages and incoming blocks, which are handled while suspended. */
  private static boolean isHandledWhileSuspended(int type) {
    return type <= 4 || type == 21 || type >= 32;
  }

  /** Resends HELLO if the peer has not received it yet, because it may have been lost. */
  private void onRepeatedHello(Message.Hello hello) {
    if ((hello.caps() & Message.CAP_GREETED) == 0 && hellosSent < HELLOS_MAX) {
      sendHello(List.of());
    }
  }

  private void onOtherLevel(long level) {
    if (hasPeerHello) {
      rejectMalformed("a second HELLO with the protocol level " + level);
    } else {
      refusalEndsAt = context.now() + REFUSAL_NANOS;
      context.output(new SessionOutput.OtherLevel(level));
    }
  }

  /** An ERR changes no state, because the timers retry the refused request. */
  private void onError(Message.Err error) {
    if (error.code() == ErrorCode.UNSUPPORTED.number()) {
      context.output(new SessionOutput.Unsupported(error.text()));
    }
  }

  private void onHello(Message.Hello hello) {
    if (hello.maxFrame() < FRAME_BYTES_MIN) {
      closeForFault(FaultCause.CONFUSION, "accepts only frames of " + hello.maxFrame() + " bytes");
      return;
    }
    hasPeerHello = true;
    helloAt = Long.MAX_VALUE;
    context.applyHello(hello.caps(), hello.maxFrame(), hello.credit());
    if (hello.timeOfDay() > 0) {
      context.memory().timeOfDay(hello.timeOfDay());
    }

    List<SharedScope> found = scopes.onHello(hello);
    // A sketch reveals which scopes differ; the listener decodes it first and sends their digests.
    hello
        .sketch()
        .ifPresent(claimSketch -> scopeExchanges.onClaimSketch(claimSketch, !context.isDialler()));
    scopes.sendNewClaims();
    hello.following().names().forEach(scopeExchanges::awaitSketch);
    scopeExchanges.compareAfterHello(found);
  }

  private void onCredit(Message.Credit credit) {
    if (credit.xid() == 0) {
      context.connection().grant(credit.bytes());
    } else {
      exchangeOf(credit)
          .filter(exchange -> exchange.xid() == credit.xid())
          .ifPresent(
              exchange -> {
                exchange.credit().grant(credit.bytes());
                context.outbox().onCreditGranted(exchange.credit());
                exchange.onCreditGranted(context.now());
              });
    }
  }

  private void onReset(Message.Reset reset) {
    if (!documents.onReset(reset)) {
      scopeExchanges.onReset(reset);
    }
  }

  private void rejectMalformed(String reason) {
    context.sendError(ErrorCode.GARBAGE, 0, "");
    context.reportMalformed(reason);
  }

  private void closeForFault(FaultCause cause, String reason) {
    context.reportFault(SessionOutput.Severity.GRAVE, cause, reason);
    close(reason);
  }

  private void close(String reason) {
    if (!isClosed) {
      isClosed = true;
      context.output(new SessionOutput.Close(reason));
    }
  }
}
