package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.ErrorCode;
import dev.pleach.dag.sync.Flow;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.ReplicaView;
import dev.pleach.dag.sync.ScopeMemory;
import dev.pleach.dag.sync.SessionOptions;
import dev.pleach.dag.sync.SessionOutput;
import dev.pleach.dag.sync.UnreadableDocumentException;
import dev.pleach.dag.sync.internal.pack.PackTarget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.LongSupplier;

/** State that all parts of one session share. */
public final class SessionContext {
  /** Requests for a document that cannot be read here before they are spaced out. */
  private static final int MENDED_FREE = 4;

  private static final int MENDED_MAX = 16_384;
  private static final long RTT_AT_FIRST = ExchangeTimers.SECOND / 4;

  /** Round trip time of a peer that is far away, by satellite for instance. */
  private static final long RTT_FAR = 3 * ExchangeTimers.SECOND / 4;

  private final SessionOptions options;
  private final PublicKey self;
  private final PublicKey remote;
  private final boolean isDialler;
  private final ReplicaView replica;
  private final LongSupplier random;
  private final Outbox outbox;
  private final ScopeMemory memory;

  /** True if the peer inflates packs. */
  private boolean isPeerInflating;

  private long peerCaps;

  private boolean isPeerReadingColumns;

  /** Documents, by doc8, that are here, cannot be read, and were asked of the peer. */
  private final Repeats<Long> mended = new Repeats<>(MENDED_FREE, MENDED_MAX);

  /** Counts what the peer does too often. */
  private final RepeatedFaults faults = new RepeatedFaults(this);

  /** Outputs that the driver has not taken yet. */
  private final Deque<SessionOutput> outputs = new ArrayDeque<>();

  /** Charges of messages dealt with while much waited for the peer: they are given back later. */
  private final Deque<Charge> dealtWith = new ArrayDeque<>();

  /** Credit of the connection; replaced once the peer has said what it grants. */
  private ExchangeCredit connection;

  /** The time of the input that is being handled. */
  private long now;

  /** Symbols of scopes' sketches that are held ready to be sent. */
  private int symbolsReady;

  /** Smoothed round trip time. */
  private long rtt = RTT_AT_FIRST;

  private boolean isRttMeasured;

  private long nextXid;

  public SessionContext(
      SessionOptions options,
      PublicKey self,
      PublicKey remote,
      boolean isDialler,
      ReplicaView replica,
      LongSupplier random,
      ScopeMemory memory) {
    this.memory = memory;
    this.options = options;
    this.self = self;
    this.remote = remote;
    this.isDialler = isDialler;
    this.replica = replica;
    this.random = random;
    this.nextXid = isDialler ? 1 : 2;
    this.connection = connectionOf(0);
    this.outbox = new Outbox(options.frameBytesMax(), connection);
  }

  private ExchangeCredit connectionOf(long granted) {
    return new ExchangeCredit(granted, options.connectionWindowBytes(), options.windowBytesMax());
  }

  /** An input came at this time, in nanoseconds. */
  public void at(long nowNanos) {
    now = nowNanos;
  }

  /** Returns the time of the input that is being handled. */
  public long now() {
    return now;
  }

  public SessionOptions options() {
    return options;
  }

  PublicKey self() {
    return self;
  }

  public PublicKey remote() {
    return remote;
  }

  public boolean isDialler() {
    return isDialler;
  }

  public ReplicaView replica() {
    return replica;
  }

  public LongSupplier random() {
    return random;
  }

  public Outbox outbox() {
    return outbox;
  }

  /** Returns now if the next frame was not looked for to the end, else the greatest long. */
  public long interruptedAt() {
    return outbox.isInterrupted() ? now : Long.MAX_VALUE;
  }

  public ScopeMemory memory() {
    return memory;
  }

  /** Returns the count of what the peer does too often. */
  public RepeatedFaults faults() {
    return faults;
  }

  /** Returns the credit of the connection. */
  public ExchangeCredit connection() {
    return connection;
  }

  /** True if a document that cannot be read here may be asked of the peer once more. */
  public boolean mayMend(long doc8) {
    return mended.mayDo(doc8, now);
  }

  public int symbolsReady() {
    return symbolsReady;
  }

  /** Counts symbols that are held ready from now on; a negative number, those that are no more. */
  public void symbolsHeld(int more) {
    symbolsReady += more;
  }

  /** The peer's greeting grants so much. */
  public void greeted(long caps, long peersFrameMax, long granted) {
    isPeerInflating = (caps & Message.CAP_DEFLATE) != 0;
    peerCaps = caps;
    isPeerReadingColumns = (caps & Message.CAP_COLUMNS) != 0;
    connection = connectionOf(granted);
    outbox.greeted(peersFrameMax, connection);
  }

  /** Returns true if the peer's greeting has this bit of {@code caps}. */
  public boolean peerHas(long cap) {
    return (peerCaps & cap) != 0;
  }

  /** Returns the bits of {@code caps} that say what this side can do. */
  public long caps() {
    return Message.CAP_DEFLATE
        | Message.CAP_COLUMNS
        | Message.CAP_REPEATS
        | (replica().servesChunks() ? Message.CAP_CHUNKS : 0)
        | (replica().erases() ? Message.CAP_ERASES : 0)
        | replica().flow().map(SessionContext::capsOf).orElse(0L);
  }

  private static long capsOf(Flow flow) {
    return Message.CAP_FLOWS
        | (flow.sends() ? 0 : Message.CAP_SENDS_NONE)
        | (flow.takes() ? 0 : Message.CAP_TAKES_NONE);
  }

  /** Returns which way both sides let the blocks of a scope go. */
  public Flow flow(ScopeId scope) {
    Flow flow =
        replica
            .flow()
            .map(
                own ->
                    Flow.of(
                        own.takes() && !peerHas(Message.CAP_SENDS_NONE),
                        own.sends() && !peerHas(Message.CAP_TAKES_NONE)))
            .orElse(Flow.BOTH);
    return flow == Flow.BOTH || replica.isTwoWay(scope) ? Flow.BOTH : flow;
  }

  public PackTarget packTarget() {
    return new PackTarget(
        options.packBytesMax(),
        isPeerInflating,
        isPeerReadingColumns,
        peerHas(Message.CAP_REPEATS));
  }

  /** Returns a number for an exchange of this side: odd from the dialler. */
  public long newXid() {
    long xid = nextXid;
    // After 2^31 exchanges the numbers begin again; the old ones are long closed.
    nextXid = nextXid + 2 > 0xffff_ffffL ? (isDialler ? 1 : 2) : nextXid + 2;
    return xid;
  }

  /** True for numbers that the peer gives. */
  public boolean isPeersXid(long xid) {
    return xid != 0 && (xid % 2 == 0) == isDialler;
  }

  public long rtt() {
    return rtt;
  }

  /**
   * Returns the round trip time by which messages are repeated. A peer whose own is not known yet
   * may be far away, and blocks that are asked for twice are sent twice.
   */
  public long rttAtMost() {
    return isRttMeasured ? rtt : RTT_FAR;
  }

  public void rttMeasured(long nanos) {
    rtt = isRttMeasured ? rtt + (nanos - rtt) / 4 : nanos;
    isRttMeasured = true;
  }

  public void output(SessionOutput output) {
    outputs.addLast(output);
  }

  /** Takes what the driver is to do next. */
  public Optional<SessionOutput> nextOutput() {
    return Optional.ofNullable(outputs.pollFirst());
  }

  /** No honest peer sends that. */
  public void garbage(String reason) {
    fault(SessionOutput.Severity.GRAVE, SessionOutput.Cause.GARBAGE, reason);
  }

  public void fault(SessionOutput.Severity severity, SessionOutput.Cause cause, String reason) {
    output(new SessionOutput.PeerFault(severity, cause, reason));
  }

  public void err(ErrorCode code, long xid, String text) {
    outbox.control(new Message.Err(code.number(), xid, text));
  }

  public void resetExchange(long xid, ErrorCode code) {
    outbox.control(new Message.Reset(xid, code.number()));
  }

  /** The peer will send so much: it is granted in advance, within the bounds of the windows. */
  public void expect(Optional<Exchange> exchange, long bytes) {
    long granted = connection.window().widen(bytes);
    if (granted > 0) {
      outbox.control(new Message.Credit(0, granted));
    }
    exchange.ifPresent(
        own -> {
          long more = own.credit().window().widen(bytes);
          if (more > 0) {
            outbox.control(new Message.Credit(own.xid(), more));
          }
        });
  }

  /**
   * A message has been dealt with. Its bytes are given back to the peer, unless much waits for it:
   * a peer that does not take what it asked for is not to ask for more.
   */
  public void dealtWith(Charge charge) {
    if (outbox.isFull()) {
      dealtWith.addLast(charge);
    } else {
      charge.release();
    }
  }

  /** Gives credit back that was held while much waited for the peer. */
  public void giveBack() {
    while (!dealtWith.isEmpty() && !outbox.isFull()) {
      dealtWith.removeFirst().release();
    }
  }

  /** Runs what reads a document; returns false if what is here of it cannot be read. */
  public static boolean isReadable(Runnable reading) {
    try {
      reading.run();
      return true;
    } catch (UnreadableDocumentException e) {
      return false; // whoever threw it knows which, and why
    }
  }

  /** Returns a delay of half to one and a half of this. */
  public long aboutAsLongAs(long nanos) {
    return nanos / 2 + Long.remainderUnsigned(random.getAsLong(), Math.max(1, nanos));
  }

  public boolean isSelfSmaller() {
    return self.compareTo(remote) < 0;
  }
}
