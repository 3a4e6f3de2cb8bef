package dev.pleach.adapter.libp2p.internal.stream;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.noise.NoiseTransport;
import dev.pleach.adapter.libp2p.internal.yamux.Yamux;
import dev.pleach.adapter.libp2p.internal.yamux.YamuxEvent;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * Runs the streams of a secured connection. The session decrypts messages, passes them to the
 * muxer, negotiates a protocol for each stream, and passes each stream's bytes to its handler. Not
 * thread-safe.
 */
public final class Session {
  /** The number of received bytes from which the peer may have more data in its buffers. */
  private static final int TRANSFER_BYTES_MIN = 4_096;

  private final PeerId remote;
  private final NoiseTransport noise;
  private final Map<String, StreamProtocol> protocols;
  private final Libp2pOptions options;
  private final FaultListener faultListener;
  private final Yamux yamux;
  private final LongUnaryOperator pingSchedule;
  private final Map<Integer, StreamState> streams = new HashMap<>();
  private final Queue<StreamState> waiting = new ArrayDeque<>();
  private boolean hasReceivedGoAway;
  private long nowMillis;
  private long lastReceivedMillis;
  private long pingSentMillis = Long.MIN_VALUE;
  private long lastSentMillis;
  private long bytesReceivedSinceSending;

  /** Receives the faults of streams that failed while the connection stays open. */
  public interface FaultListener {
    void streamFailed(String protocol, WireFault fault);
  }

  public Session(
      boolean dialer,
      PeerId remote,
      NoiseTransport noise,
      Map<String, StreamProtocol> protocols,
      Libp2pOptions options,
      FaultListener faultListener,
      LongUnaryOperator pingSchedule,
      long nowMillis) {
    this.remote = remote;
    this.noise = noise;
    this.protocols = protocols;
    this.options = options;
    this.faultListener = faultListener;
    this.yamux = new Yamux(dialer, options);
    this.pingSchedule = pingSchedule;
    this.nowMillis = nowMillis;
    this.lastReceivedMillis = nowMillis;
  }

  // ---- input

  /** Processes encrypted bytes. */
  void receive(ByteBuffer in) throws WireFault {
    if (in.hasRemaining()) {
      recordActivity(); // A complete message can take longer than the timeout on a slow link.
      bytesReceivedSinceSending += in.remaining();
    }
    Optional<ByteBuffer> plain = noise.decrypt(in);
    while (plain.isPresent()) {
      receivePlain(plain.get());
      plain = noise.decrypt(in);
    }
  }

  /** Processes muxer bytes that are already decrypted. */
  void receivePlain(ByteBuffer plain) throws WireFault {
    recordActivity();
    yamux.receive(plain);
    dispatch();
  }

  private void recordActivity() {
    lastReceivedMillis = nowMillis;
    pingSentMillis = Long.MIN_VALUE;
  }

  void tick(long millis) throws WireFault {
    nowMillis = millis;
    yamux.tick(millis);
    checkAlive();
    pingWhileReceiving();
    for (StreamState state : new ArrayList<>(streams.values())) {
      state.run(() -> state.tick());
    }
    openWaiting();
    dispatch();
    if (hasReceivedGoAway && !isInUse()) {
      throw closedByPeer();
    }
  }

  void setTime(long millis) {
    nowMillis = millis;
  }

  /** Returns the earliest deadline. Valid after a tick, until the next input or command. */
  long tickDueMillis() {
    long due = yamux.needsTick() ? nowMillis : keepAliveDueMillis();
    for (StreamState state : streams.values()) {
      due = Math.min(due, state.tickDueMillis());
    }
    return due;
  }

  /** Returns the time of the next ping, or the deadline for its response. */
  private long keepAliveDueMillis() {
    if (pingSentMillis == Long.MIN_VALUE) {
      return pingSchedule.applyAsLong(lastReceivedMillis);
    }
    // An early ping must not shorten the outage that a link survives.
    return Math.max(pingSentMillis, lastReceivedMillis + options.limit(Limit.SILENCE_MILLIS_MAX))
        + options.limit(Limit.ANSWER_MILLIS_MAX);
  }

  private void checkAlive() throws WireFault {
    if (nowMillis < keepAliveDueMillis()) {
      return;
    }
    if (pingSentMillis != Long.MIN_VALUE) {
      throw WireFault.timeout(
          "the response to a keep-alive ping", options.limit(Limit.ANSWER_MILLIS_MAX));
    }
    pingSentMillis = nowMillis;
    yamux.ping((int) nowMillis);
  }

  /**
   * Shows a peer that only sends that this side is alive. On a slow link, the peer's own ping waits
   * behind the peer's data for longer than the timeout.
   */
  private void pingWhileReceiving() {
    if (bytesReceivedSinceSending >= TRANSFER_BYTES_MIN
        && lastReceivedMillis - lastSentMillis >= options.limit(Limit.SILENCE_MILLIS_MAX) / 3) {
      recordSending();
      yamux.ping((int) nowMillis);
    }
  }

  private void recordSending() {
    lastSentMillis = nowMillis;
    bytesReceivedSinceSending = 0;
  }

  private static WireFault closedByPeer() {
    return new WireFault(WireFault.Kind.CLOSED, "the peer closed the connection");
  }

  // ---- commands

  /**
   * Opens a stream for one of the given protocols, which are in order of preference. If the peer
   * currently allows no more streams, the stream is opened later.
   *
   * @param eager whether the handler may write before the peer has agreed; only for a single
   *     proposal
   * @return false if the peer has sent GoAway or too many streams are waiting; in that case no
   *     handler is created
   */
  boolean open(List<String> proposals, boolean eager, StreamHandler.Factory handler) {
    if (hasReceivedGoAway || waiting.size() >= options.limit(Limit.WAITING_STREAMS_MAX)) {
      return false;
    }
    waiting.add(new StreamState(handler, proposals, eager));
    openWaiting();
    return true;
  }

  private void openWaiting() {
    while (!waiting.isEmpty()) {
      OptionalInt id = yamux.open();
      if (id.isEmpty()) {
        return;
      }
      StreamState state = waiting.remove();
      streams.put(id.getAsInt(), state);
      state.run(() -> state.begin(id.getAsInt()));
    }
  }

  /** Sends GoAway to the peer, after which no more streams are opened. */
  void goAway(int code) {
    yamux.goAway(code);
  }

  /**
   * Returns the number of streams that are open or waiting to be opened. Tests use this number to
   * detect leaks.
   */
  int openStreams() {
    return yamux.openStreams() + waiting.size();
  }

  /** Returns whether any stream needs the connection to stay open. */
  boolean isInUse() {
    long others =
        Stream.concat(streams.values().stream(), waiting.stream())
            .filter(state -> state.handler.isPresent() && !state.handler.get().keepsLinkOpen())
            .count();
    return openStreams() > others;
  }

  /** Notifies every handler that its stream has ended because the connection has closed. */
  void end(String reason) {
    List<StreamState> endedStreams = new ArrayList<>(streams.values());
    endedStreams.addAll(waiting);
    streams.clear();
    waiting.clear();
    endedStreams.forEach(state -> state.handler.ifPresent(handler -> handler.ended(reason)));
  }

  // ---- output

  /**
   * Writes one encrypted message of at most {@link NoiseTransport#MESSAGE_BYTES_MAX} + 2 bytes into
   * {@code out}.
   *
   * @return the number of bytes written, or 0 if there is nothing to send
   */
  int poll(byte[] out, int at) throws WireFault {
    int plain = yamux.poll(out, at + 2, NoiseTransport.PLAIN_BYTES_MAX);
    dispatch();
    if (plain > 0) {
      recordSending();
    }
    return plain == 0 ? 0 : noise.encrypt(out, at + 2, plain, out, at);
  }

  // ---- events

  private void dispatch() throws WireFault {
    Optional<YamuxEvent> next = yamux.pollEvent();
    while (next.isPresent()) {
      dispatch(next.get());
      next = yamux.pollEvent();
    }
    openWaiting();
  }

  private void dispatch(YamuxEvent event) throws WireFault {
    if (event.kind() == YamuxEvent.Kind.GO_AWAY) {
      onGoAway(event.value());
      return;
    }
    if (event.kind() == YamuxEvent.Kind.OPENED) {
      StreamState state = new StreamState(event.stream());
      streams.put(event.stream(), state);
      return;
    }
    StreamState state = streams.get(event.stream());
    if (state != null) {
      state.run(() -> state.on(event));
    }
  }

  private void onGoAway(long code) throws WireFault {
    if (code != Yamux.GO_AWAY_NORMAL) {
      throw new WireFault(WireFault.Kind.CLOSED, "the peer ended the session with code " + code);
    }
    hasReceivedGoAway = true;
    if (!isInUse()) {
      throw closedByPeer();
    }
  }

  /**
   * The state of one stream, which first negotiates its protocol and then delegates to its handler.
   */
  private final class StreamState implements MuxedStream {
    private final Negotiation negotiation;
    private final boolean eager;
    private Optional<StreamHandler> handler;
    private String protocol;
    private int id;
    private boolean agreed;
    private boolean opened;
    private boolean localClosed;
    private boolean remoteClosed;
    private long idleMillisMax;
    private final long sinceMillis = nowMillis;
    private long activeMillis = nowMillis;

    /** Creates an outbound stream. */
    StreamState(StreamHandler.Factory handler, List<String> proposals, boolean eager) {
      this.handler = Optional.of(handler.create(this));
      this.negotiation = Negotiation.dialer(proposals);
      this.protocol = proposals.get(0);
      this.eager = eager;
    }

    /** Creates an inbound stream. */
    StreamState(int id) {
      this.id = id;
      this.handler = Optional.empty();
      this.negotiation = Negotiation.listener(this::isOffered);
      this.protocol = "?";
      this.eager = false;
    }

    private boolean isOffered(String name) {
      return protocols.containsKey(name);
    }

    /** Runs a step. If the step fails, the stream is reset and the connection stays open. */
    void run(ProtocolStack.Step step) {
      try {
        step.run();
      } catch (WireFault fault) {
        faultListener.streamFailed(protocol, fault);
        yamux.reset(id);
        remove(fault.text());
      }
    }

    private void remove(String reason) {
      if (streams.remove(id, this)) {
        handler.ifPresent(h -> h.ended(reason));
      }
    }

    void begin(int streamId) throws WireFault {
      id = streamId;
      yamux.write(id, ByteBuffer.wrap(negotiation.poll()));
      if (eager) {
        notifyOpened();
      }
    }

    private void notifyOpened() throws WireFault {
      opened = true;
      handler.orElseThrow().opened();
    }

    void on(YamuxEvent event) throws WireFault {
      activeMillis = nowMillis;
      switch (event.kind()) {
        case DATA -> onData(event.bytes());
        case REMOTE_CLOSED -> onRemoteClosed();
        case RESET -> remove("the peer reset the stream");
        case WRITABLE -> {
          if (opened) {
            handler.orElseThrow().writable();
          }
        }
        default -> throw new IllegalStateException("not a stream event: " + event.kind());
      }
    }

    private void onData(ByteBuffer bytes) throws WireFault {
      if (!agreed) {
        negotiate(bytes);
      }
      if (agreed && bytes.hasRemaining() && isAlive()) {
        handler.orElseThrow().data(bytes);
      }
    }

    private void negotiate(ByteBuffer bytes) throws WireFault {
      int before = bytes.remaining();
      negotiation.receive(bytes);
      yamux.consumed(id, before - bytes.remaining());
      byte[] response = negotiation.poll();
      if (response.length > 0) {
        yamux.write(id, ByteBuffer.wrap(response));
      }
      if (negotiation.agreed().isPresent()) {
        agreed = true;
        protocol = negotiation.agreed().get();
        if (handler.isEmpty()) {
          handler = Optional.of(accept());
        }
        if (!opened) {
          notifyOpened();
        }
      }
    }

    private StreamHandler accept() throws WireFault {
      StreamProtocol offered = protocols.get(protocol);
      if (offered == null) {
        throw new IllegalStateException("agreed on a protocol that is not offered: " + protocol);
      }
      long open = streams.values().stream().filter(s -> s != this && s.serves(protocol)).count();
      if (open >= offered.streamsMax()) {
        throw WireFault.tooMany("streams of " + protocol, offered.streamsMax());
      }
      idleMillisMax = offered.idleMillisMax();
      return offered.handler().create(this);
    }

    private boolean serves(String name) {
      return (id & 1) == inboundParity() && agreed && protocol.equals(name);
    }

    private void onRemoteClosed() throws WireFault {
      remoteClosed = true;
      if (!agreed) {
        throw WireFault.malformed("stream closed before its protocol was agreed");
      }
      handler.orElseThrow().remoteClosed();
      removeIfClosed();
    }

    private void removeIfClosed() {
      if (localClosed && remoteClosed) {
        streams.remove(id, this);
      }
    }

    private boolean isAlive() {
      return streams.get(id) == this;
    }

    long tickDueMillis() {
      long due = opened ? handler.orElseThrow().tickDueMillis() : Long.MAX_VALUE;
      if (!agreed) {
        return Math.min(due, sinceMillis + options.limit(Limit.STREAM_NEGOTIATION_MILLIS_MAX));
      }
      return idleMillisMax > 0 ? Math.min(due, activeMillis + idleMillisMax) : due;
    }

    void tick() throws WireFault {
      if (!agreed
          && nowMillis - sinceMillis >= options.limit(Limit.STREAM_NEGOTIATION_MILLIS_MAX)) {
        throw WireFault.timeout(
            "stream negotiation", options.limit(Limit.STREAM_NEGOTIATION_MILLIS_MAX));
      }
      if (agreed && idleMillisMax > 0 && nowMillis - activeMillis >= idleMillisMax) {
        throw WireFault.timeout("the idle period on a stream of " + protocol, idleMillisMax);
      }
      if (opened) {
        handler.orElseThrow().tick(nowMillis);
      }
    }

    @Override
    public PeerId remote() {
      return remote;
    }

    @Override
    public boolean write(ByteBuffer bytes) {
      return localClosed || yamux.write(id, bytes);
    }

    @Override
    public long unsent() {
      return yamux.unsent(id);
    }

    @Override
    public void consumed(int count) {
      yamux.consumed(id, count);
    }

    @Override
    public void closeWrite() {
      localClosed = true;
      yamux.closeWrite(id);
      removeIfClosed();
    }

    @Override
    public void reset() {
      yamux.reset(id);
      streams.remove(id, this);
    }
  }

  private int inboundParity() {
    return yamux.ownParity() ^ 1;
  }
}
