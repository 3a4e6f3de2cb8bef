package dev.pleach.dag.sync;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.sync.internal.compare.ScopeComparisons;
import dev.pleach.dag.sync.internal.compare.ScopeExchanges;
import dev.pleach.dag.sync.internal.documents.DocumentExchanges;
import dev.pleach.dag.sync.internal.session.Charge;
import dev.pleach.dag.sync.internal.session.Exchange;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import dev.pleach.dag.sync.internal.session.Outbox;
import dev.pleach.dag.sync.internal.session.Reassembly;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import dev.pleach.dag.sync.internal.session.SharedScopes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The whole head exchange over one connection to one proven peer: scopes and documents, without
 * I/O.
 *
 * <p>How to drive it:
 *
 * <ol>
 *   <li>call {@link #start} once;
 *   <li>after every input call {@link #poll} until it is empty, and do what it says in that order,
 *       before the next input ({@link #blocked} alone may come in between);
 *   <li>hand in what arrives ({@link #frame}, {@link #stored}, {@link #writable}), what happens
 *       here ({@link #appended}, {@link #scopesChanged}, {@link #wish}), and the time ({@link
 *       #tick}).
 * </ol>
 *
 * <p>An example, with a transport, a store and one thread of the program's own. It begins with
 * {@code input(session::start)}; a frame that arrives comes in by {@code input(now ->
 * session.frame(frame, now))}.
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
 * <p>Times are nanoseconds on one clock that never goes back. Nothing a peer sends makes a method
 * throw. Nothing of the session needs to survive a restart. For one thread at a time.
 */
public final class PeerSession {
  private static final long PROTO = 1;
  private static final int HELLOS_MAX = 30;

  /** The wait for an answer to a greeting is doubled so often: 1, 2, 4 s. */
  private static final int HELLO_DOUBLINGS = 2;

  /** A peer that takes nothing of what waits for it for so long is left alone until it does. */
  static final long DEAF_NANOS = 60 * ExchangeTimers.SECOND;

  /** After a part of a message the next one comes within so long, or is lost. */
  private static final long REST_NANOS = 2 * ExchangeTimers.SECOND;

  private static final int FRAME_BYTES_MIN = 1_024;
  private static final long WAKE_MIN = 1_000_000L;

  private final SessionContext context;
  private final SharedScopes scopes;
  private final DocumentExchanges documents;
  private final ScopeExchanges scopeExchanges;
  private final ScopeComparisons comparisons;
  private final Reassembly reassembly = new Reassembly();
  private final List<Timer> timers;
  private boolean isBlocked;
  private boolean isGreeted;
  private boolean isClosed;
  private int hellosSent;
  private long helloAt = Long.MAX_VALUE;
  private long digestAt = Long.MAX_VALUE;
  private long wakeSaid = Long.MAX_VALUE;

  /** When the peer last took something, or nothing waited for it. */
  private long takenAt;

  /** Until when the rest of a message is waited for, of which a part came last. */
  private long restUntil = Long.MIN_VALUE;

  /** Begins a session that remembers nothing of the peer. */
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
   * Begins a session; nothing is sent before {@link #start}.
   *
   * @param self this side's peer key
   * @param remote the other side's peer key, proven by the channel
   * @param isDialler true at exactly one of the two ends
   * @param random uniform 64-bit numbers, unpredictable to the peer
   * @param memory what is remembered of the peer from one connection to the next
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
    documents = new DocumentExchanges(context, scopes);
    scopeExchanges = new ScopeExchanges(context, scopes, documents);
    comparisons = scopeExchanges.comparisons();
    timers = timers();
  }

  /**
   * An event that time alone brings about: when it is due, or the greatest long, and what it is.
   */
  private record Timer(LongSupplier due, Runnable event) {}

  /** All timers of a session; those that are due at one time go off in this order. */
  private List<Timer> timers() {
    return List.of(
        // The peer has not answered the greeting.
        new Timer(() -> helloAt, () -> sendHello(List.of())),
        // Both sides tell each other from time to time what they have.
        new Timer(() -> digestAt, this::compareRound),
        // The peer has said nothing for long.
        new Timer(context.faults()::silentAt, context.faults()::silent),
        // The peer has read nothing for long.
        new Timer(this::deafAt, this::suspend),
        // The exchange of a document has got no answer.
        new Timer(documents::retryAt, () -> documents.retry(isBusy())),
        // A document waits for its exchange.
        new Timer(documents::wishAt, documents::openWished),
        // The comparison of a scope has got no answer.
        new Timer(comparisons::retryAt, () -> comparisons.retry(isBusy())),
        // A scope was to be compared later.
        new Timer(scopeExchanges::compareAt, scopeExchanges::compareDue),
        // The next frame was not looked for to the end: poll goes on.
        new Timer(context::interruptedAt, () -> {}));
  }

  // ---- inputs ----

  /** The connection is open: greet the peer. */
  public void start(long nowNanos) {
    context.at(nowNanos);
    takenAt = nowNanos;
    context.faults().heard();
    List<SharedScope> attached = scopeExchanges.worthAttaching();
    sendHello(attached);
    scopeExchanges.sketches().attach(attached);
    digestAt = nowNanos + context.aboutAsLongAs(context.options().digestIntervalNanos());
  }

  /** A frame arrived. */
  public void frame(byte[] frame, long nowNanos) {
    context.at(nowNanos);
    context.faults().heard();
    Decoded<FrameCodec.Frame> read = FrameCodec.read(frame);
    Decoded<Optional<byte[]>> whole =
        read instanceof Decoded.Ok<FrameCodec.Frame> ok
            ? reassembly.take(ok.get())
            : new Decoded.Bad<>(read.refusal().orElse(""));
    if (frame.length > context.options().frameBytesMax()) {
      garbage("a frame of " + frame.length + " bytes");
    } else if (whole instanceof Decoded.Bad<Optional<byte[]>> bad) {
      garbage(bad.reason());
    } else {
      whole.orThrow().ifPresentOrElse(this::message, () -> restUntil = nowNanos + REST_NANOS);
    }
    settle();
  }

  /**
   * The connection takes no more frames for now; {@link #poll} gives none until {@link #writable}.
   */
  public void blocked() {
    isBlocked = true;
  }

  /** The connection takes frames again. */
  public void writable(long nowNanos) {
    context.at(nowNanos);
    isBlocked = false;
    settle();
  }

  /**
   * A delivery has been judged and stored.
   *
   * @throws IllegalArgumentException if no delivery of that number is under way
   */
  public void stored(DeliveryResult result, long nowNanos) {
    context.at(nowNanos);
    documents.stored(result);
    settle();
  }

  /**
   * Blocks became durable here that this peer did not send: local commits, or another peer's. Small
   * ones are pushed, the rest is left to an exchange. Nothing is sent if the peer does not share
   * the scope.
   *
   * @param blocks in topological order
   */
  public void appended(DocumentId document, List<SignedBlock> blocks, long nowNanos) {
    context.at(nowNanos);
    documents.appended(document, blocks);
    settle();
  }

  /**
   * Does nothing.
   *
   * @deprecated a fork is not told of: each side sees it in the blocks
   */
  @Deprecated
  public void convicted(DocumentId document, AuthorId author, long nowNanos) {}

  /** The set of joined scopes changed. */
  public void scopesChanged(long nowNanos) {
    context.at(nowNanos);
    if (isGreeted) {
      scopeExchanges.scopesChanged();
    }
    settle();
  }

  /** As {@link #scopesChanged}, if one scope alone was joined or left: no other is looked at. */
  public void scopeChanged(ScopeId scope, long nowNanos) {
    context.at(nowNanos);
    if (isGreeted) {
      scopeExchanges.scopeChanged(scope);
    }
    settle();
  }

  /** Bring a document into agreement with the peer soon. */
  public void wish(DocumentId document, long nowNanos) {
    context.at(nowNanos);
    documents.wish(document);
    settle();
  }

  /**
   * Compare all shared scopes with the peer now; {@link SessionOutput.ScopeInSync} comes for each
   * that is equal, at once or after its differences have been dealt with.
   */
  public void compare(long nowNanos) {
    context.at(nowNanos);
    scopeExchanges.compare();
    settle();
  }

  /** The time has come that {@link SessionOutput.WakeAt} named, or any other. */
  public void tick(long nowNanos) {
    context.at(nowNanos);
    wakeSaid = Long.MAX_VALUE;
    for (Timer timer : timers) {
      if (timer.due().getAsLong() <= nowNanos) {
        timer.event().run();
      }
    }
    settle();
  }

  // ---- outputs ----

  /** Returns the next thing to be done, or empty if there is nothing until the next input. */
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
        settle();
        frame = context.outbox().nextFrame(context.now());
      }
      if (frame.isPresent()) {
        takenAt = context.now();
        return frame.map(SessionOutput.Send::new);
      }
    }
    if (!context.outbox().hasBacklog()) {
      takenAt = context.now();
    }
    return context.nextOutput().or(this::wake);
  }

  private Optional<SessionOutput> wake() {
    long next = Long.MAX_VALUE;
    for (Timer timer : timers) {
      next = Math.min(next, timer.due().getAsLong());
    }
    if (next == wakeSaid || next == Long.MAX_VALUE) {
      return Optional.empty();
    }
    wakeSaid = next;
    // A time that has passed is put off by a moment, or the driver would tick on and on.
    return Optional.of(new SessionOutput.WakeAt(Math.max(next, context.now() + WAKE_MIN)));
  }

  // ---- getters ----

  /** Returns the scopes that both sides have joined, as far as the peer has said. */
  public Set<ScopeId> sharedScopes() {
    return scopes.sharedIds();
  }

  /** As {@link #sharedScopes}, without a copy: a view that follows the session. */
  public Set<ScopeId> sharedScopesView() {
    return scopes.liveIds();
  }

  /** Returns true if the peer has spoken of a shared scope since both have it, not just before. */
  public boolean isConfirmed(ScopeId scope) {
    return scopes.isConfirmed(scope);
  }

  /** Returns true if the peer has said that it may be asked for chunks. */
  public boolean isPeerServingChunks() {
    return context.peerHas(Message.CAP_CHUNKS);
  }

  /** Returns which way both sides let the blocks of a scope go, as far as the peer has said. */
  public Flow flow(ScopeId scope) {
    return context.flow(scope);
  }

  /** Returns true if the peer has said that it obeys erasures. */
  public boolean isPeerErasing() {
    return context.peerHas(Message.CAP_ERASES);
  }

  /**
   * Returns true if the frame that {@link #poll} gave last brings the peer blocks that it lacks.
   */
  public boolean isSendingBlocks() {
    return context.outbox().isBulk();
  }

  /** Returns the number of exchanges of documents that are open. */
  public int openExchanges() {
    return documents.openCount();
  }

  /** Returns the number of documents that wait to be brought into agreement or are on the way. */
  public int unsettledDocuments() {
    return documents.unsettledCount();
  }

  /** Returns true if nothing is under way: no exchange, no queue, no delivery awaited. */
  public boolean isIdle() {
    return documents.isIdle() && comparisons.isIdle() && !context.outbox().hasBacklog();
  }

  // ---- details ----

  private boolean isBusy() {
    return isBlocked || context.now() < restUntil || context.outbox().hasBacklog();
  }

  private void settle() {
    listenAgain();
    context.giveBack();
    documents.settle();
    scopeExchanges.settle();
    scopes.sayWaiting();
  }

  private void compareRound() {
    digestAt = context.now() + context.aboutAsLongAs(context.options().digestIntervalNanos());
    scopes.sayRound();
    scopeExchanges.sketches().audit();
  }

  private long deafAt() {
    boolean isWaiting = context.outbox().hasBacklog() && !context.outbox().isMute();
    return isWaiting ? takenAt + DEAF_NANOS : Long.MAX_VALUE;
  }

  /** Drops all that waits for a peer that reads nothing; the two begin anew once it does. */
  private void suspend() {
    context.outbox().mute();
    documents.suspend();
    comparisons.suspend();
  }

  private void listenAgain() {
    if (context.outbox().isMute() && !isBlocked && context.outbox().isOpen()) {
      context.outbox().unmute();
      takenAt = context.now();
      scopes.sayAll();
    }
  }

  /** Greets; sketches of these scopes follow. */
  private void sendHello(List<SharedScope> following) {
    SessionOptions options = context.options();
    boolean areMany = scopes.areMany();
    context
        .outbox()
        .control(
            new Message.Hello(
                PROTO,
                context.caps() | (isGreeted ? Message.CAP_GREETED : 0),
                options.frameBytesMax(),
                options.connectionWindowBytes(),
                scopes.ownNonce(),
                scopes.form(),
                areMany ? List.of() : scopes.claimsForHello(),
                areMany ? Optional.of(scopes.claimSketch()) : Optional.empty(),
                PackedItems.ofNames(
                    following.stream().map(scope -> scope.ownTag().high()).toList()),
                context.replica().timeOfDay()));
    hellosSent++;
    boolean isAgain = !isGreeted && hellosSent < HELLOS_MAX;
    long delay = ExchangeTimers.SECOND << Math.min(hellosSent - 1, HELLO_DOUBLINGS);
    helloAt =
        isAgain ? context.now() + ExchangeTimers.jitter(delay, context.random()) : Long.MAX_VALUE;
  }

  private void message(byte[] bytes) {
    Decoded<Message> decoded = MessageCodec.decode(bytes);
    if (decoded instanceof Decoded.Bad<Message> bad) {
      garbage(bad.reason());
      return;
    }
    Message message = decoded.orThrow();
    if (message instanceof Message.Hello hello && hello.nonce().equals(scopes.ownNonce())) {
      context.fault(
          SessionOutput.Severity.MINOR, SessionOutput.Cause.CONFUSION, "greets with our greeting");
      return;
    }
    if (isGreeted && message instanceof Message.Hello hello) {
      greetedAgain(hello);
      return;
    }
    if (!isGreeted && message.type() != 0) {
      return;
    }
    boolean isFree = Outbox.isExempt(message.type(), bytes.length);
    charged(message, isFree ? 0 : bytes.length);
  }

  private void charged(Message message, int cost) {
    Charge charge = new Charge(context, cost);
    if (cost > 0 && !context.connection().window().arrived(cost)) {
      close(SessionOutput.Cause.FLOOD, "sends more than it was granted");
      return;
    }
    Optional<Exchange> before = exchangeOf(message);
    handle(message, charge);
    Optional<Exchange> exchange = before.isPresent() ? before : exchangeOf(message);
    boolean isItsOwn =
        exchange.isPresent()
            && exchange.get().xid() == message.xid()
            && !(message instanceof Message.ScopeDiff); // it ends the exchange that it is of
    if (cost > 0 && isItsOwn && !charge.belongsTo(exchange.orElseThrow())) {
      context.fault(
          SessionOutput.Severity.GRAVE,
          SessionOutput.Cause.FLOOD,
          "passes the window of an exchange");
    }
    context.dealtWith(charge);
  }

  private Optional<Exchange> exchangeOf(Message message) {
    return documents.exchange(message.xid()).or(() -> comparisons.exchange(message.xid()));
  }

  private void handle(Message message, Charge charge) {
    if (context.outbox().isMute() && !isHeardWhileDeaf(message.type())) {
      return;
    }
    switch (message.type()) {
      case 0 -> greeted((Message.Hello) message);
      case 1 -> scopeExchanges.digests((Message.ScopeDigests) message);
      case 2 -> credit((Message.Credit) message);
      case 3 -> {
        // Refusals are for the log alone; the timers deal with what was refused.
      }
      case 4 -> wasReset((Message.Reset) message);
      case 8 -> scopeExchanges.sketches().scopeSketch((Message.ScopeSketch) message);
      case 9 -> scopeExchanges.scopeMore((Message.ScopeMore) message);
      case 10 -> scopeExchanges.scopeDiff((Message.ScopeDiff) message);
      case 11 -> scopeExchanges.scopeList((Message.ScopeList) message);
      case 16 -> documents.docOpen((Message.DocOpen) message, charge);
      case 21 -> documents.pack((Message.Pack) message, charge);
      case 17, 18, 19, 20, 22, 23, 24 -> documents.message(message, charge);
      case 32 -> documents.push((Message.Push) message, charge);
      case 12 -> scopeExchanges.sketches().scopeTrie((Message.ScopeTrie) message);
      default -> {
        // A number of a later protocol, or of an earlier one, is skipped.
      }
    }
  }

  /** While the peer reads nothing, only control messages and incoming blocks are handled. */
  private static boolean isHeardWhileDeaf(int type) {
    return type <= 4 || type == 21 || type >= 32;
  }

  /** A peer that has not heard our greeting yet asks for it; it may have been lost. */
  private void greetedAgain(Message.Hello hello) {
    if ((hello.caps() & Message.CAP_GREETED) == 0 && hellosSent < HELLOS_MAX) {
      sendHello(List.of());
    }
  }

  private void greeted(Message.Hello hello) {
    if (hello.proto() != PROTO || hello.maxFrame() < FRAME_BYTES_MIN) {
      context.err(ErrorCode.UNSUPPORTED, 0, "protocol " + hello.proto());
      close(
          SessionOutput.Cause.CONFUSION,
          "speaks protocol " + hello.proto() + " in frames of " + hello.maxFrame());
      return;
    }
    isGreeted = true;
    helloAt = Long.MAX_VALUE;
    context.greeted(hello.caps(), hello.maxFrame(), hello.credit());
    if (hello.timeOfDay() > 0) {
      context.memory().timeOfDay(hello.timeOfDay());
    }
    if (hello.form() > Message.FORMS_MASKED + Message.FORM_SKETCH) {
      context.err(ErrorCode.UNSUPPORTED, 0, "HELLO of form " + hello.form());
    }
    List<SharedScope> found = scopes.greeted(hello);
    // A sketch shows that scopes differ; the listener sees it first and says their digests.
    hello.sketch().ifPresent(many -> scopeExchanges.claimed(many, !context.isDialler()));
    scopes.sayRest();
    hello.following().names().forEach(scopeExchanges::awaitSketch);
    scopeExchanges.compareAfterHello(found);
  }

  private void credit(Message.Credit credit) {
    if (credit.xid() == 0) {
      context.connection().granted(credit.bytes());
    } else {
      exchangeOf(credit)
          .filter(exchange -> exchange.xid() == credit.xid())
          .ifPresent(
              exchange -> {
                exchange.credit().granted(credit.bytes());
                context.outbox().granted(exchange.credit());
                exchange.granted(context.now());
              });
    }
  }

  private void wasReset(Message.Reset reset) {
    if (!documents.wasReset(reset)) {
      scopeExchanges.wasReset(reset);
    }
  }

  private void garbage(String reason) {
    context.err(ErrorCode.GARBAGE, 0, "");
    context.garbage(reason);
  }

  private void close(SessionOutput.Cause cause, String reason) {
    isClosed = true;
    context.fault(SessionOutput.Severity.GRAVE, cause, reason);
    context.output(new SessionOutput.Close(reason));
  }
}
