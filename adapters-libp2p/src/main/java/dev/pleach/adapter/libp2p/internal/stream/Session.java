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
import java.util.stream.Stream;

/**
 * Runs the streams of a secured connection. The session decrypts messages, passes them to the
 * muxer, negotiates a protocol for each stream, and passes each stream's bytes to its handler. Not
 * thread-safe.
 */
public final class Session {
  private final PeerId remote;
  private final NoiseTransport noise;
  private final Map<String, StreamProtocol> protocols;
  private final Libp2pOptions options;
  private final Faults faults;
  private final Yamux yamux;
  private final Map<Integer, Slot> slots = new HashMap<>();
  private final Queue<Slot> waiting = new ArrayDeque<>();
  private boolean peerSaidGoodbye;
  private long nowMillis;
  private long heardMillis;
  private long askedMillis = Long.MIN_VALUE;

  /** Receives the faults of streams that failed while the connection stays open. */
  public interface Faults {
    void streamFailed(String protocol, WireFault fault);
  }

  public Session(
      boolean dialer,
      PeerId remote,
      NoiseTransport noise,
      Map<String, StreamProtocol> protocols,
      Libp2pOptions options,
      Faults faults,
      long nowMillis) {
    this.remote = remote;
    this.noise = noise;
    this.protocols = protocols;
    this.options = options;
    this.faults = faults;
    this.yamux = new Yamux(dialer, options);
    this.nowMillis = nowMillis;
    this.heardMillis = nowMillis;
  }

  // ---- input

  /** Processes encrypted bytes. */
  void receive(ByteBuffer in) throws WireFault {
    Optional<ByteBuffer> plain = noise.decrypt(in);
    while (plain.isPresent()) {
      receivePlain(plain.get());
      plain = noise.decrypt(in);
    }
  }

  /** Processes muxer bytes that are already decrypted. */
  void receivePlain(ByteBuffer plain) throws WireFault {
    heardMillis = nowMillis;
    askedMillis = Long.MIN_VALUE;
    yamux.receive(plain);
    dispatch();
  }

  void tick(long millis) throws WireFault {
    nowMillis = millis;
    yamux.tick(millis);
    checkAlive();
    for (Slot slot : new ArrayList<>(slots.values())) {
      slot.run(() -> slot.tick());
    }
    openWaiting();
    dispatch();
    if (peerSaidGoodbye && !isHeld()) {
      throw goodbye();
    }
  }

  private void checkAlive() throws WireFault {
    boolean silent = nowMillis - heardMillis >= options.limit(Limit.SILENCE_MILLIS_MAX);
    if (silent && askedMillis == Long.MIN_VALUE) {
      askedMillis = nowMillis;
      yamux.ping((int) nowMillis);
    } else if (silent && nowMillis - askedMillis >= options.limit(Limit.ANSWER_MILLIS_MAX)) {
      throw WireFault.timeout(
          "the response to a keep-alive ping", options.limit(Limit.ANSWER_MILLIS_MAX));
    }
  }

  private static WireFault goodbye() {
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
    if (peerSaidGoodbye || waiting.size() >= options.limit(Limit.WAITING_STREAMS_MAX)) {
      return false;
    }
    waiting.add(new Slot(handler, proposals, eager));
    openWaiting();
    return true;
  }

  private void openWaiting() {
    while (!waiting.isEmpty()) {
      OptionalInt id = yamux.open();
      if (id.isEmpty()) {
        return;
      }
      Slot slot = waiting.remove();
      slots.put(id.getAsInt(), slot);
      slot.run(() -> slot.begin(id.getAsInt()));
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
  boolean isHeld() {
    long others =
        Stream.concat(slots.values().stream(), waiting.stream())
            .filter(slot -> slot.handler.isPresent() && !slot.handler.get().holdsLink())
            .count();
    return openStreams() > others;
  }

  /** Notifies every handler that its stream has ended because the connection has closed. */
  void end(String reason) {
    List<Slot> gone = new ArrayList<>(slots.values());
    gone.addAll(waiting);
    slots.clear();
    waiting.clear();
    gone.forEach(slot -> slot.handler.ifPresent(handler -> handler.ended(reason)));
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
    return plain == 0 ? 0 : noise.encrypt(out, at + 2, plain, out, at);
  }

  // ---- events

  private void dispatch() throws WireFault {
    Optional<YamuxEvent> next = yamux.event();
    while (next.isPresent()) {
      dispatch(next.get());
      next = yamux.event();
    }
    openWaiting();
  }

  private void dispatch(YamuxEvent event) throws WireFault {
    if (event.kind() == YamuxEvent.Kind.GO_AWAY) {
      onGoAway(event.value());
      return;
    }
    if (event.kind() == YamuxEvent.Kind.OPENED) {
      Slot slot = new Slot(event.stream());
      slots.put(event.stream(), slot);
      return;
    }
    Slot slot = slots.get(event.stream());
    if (slot != null) {
      slot.run(() -> slot.on(event));
    }
  }

  private void onGoAway(long code) throws WireFault {
    if (code != Yamux.GO_AWAY_NORMAL) {
      throw new WireFault(WireFault.Kind.CLOSED, "the peer ended the session with code " + code);
    }
    peerSaidGoodbye = true;
    if (!isHeld()) {
      throw goodbye();
    }
  }

  /**
   * The state of one stream, which first negotiates its protocol and then delegates to its handler.
   */
  private final class Slot implements WireStream {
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
    Slot(StreamHandler.Factory handler, List<String> proposals, boolean eager) {
      this.handler = Optional.of(handler.create(this));
      this.negotiation = Negotiation.dialer(proposals);
      this.protocol = proposals.get(0);
      this.eager = eager;
    }

    /** Creates an inbound stream. */
    Slot(int id) {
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
    void run(Wire.Step step) {
      try {
        step.run();
      } catch (WireFault fault) {
        faults.streamFailed(protocol, fault);
        yamux.reset(id);
        leave(fault.text());
      }
    }

    private void leave(String reason) {
      if (slots.remove(id, this)) {
        handler.ifPresent(h -> h.ended(reason));
      }
    }

    void begin(int streamId) throws WireFault {
      id = streamId;
      yamux.write(id, ByteBuffer.wrap(negotiation.poll()));
      if (eager) {
        tellOpened();
      }
    }

    private void tellOpened() throws WireFault {
      opened = true;
      handler.orElseThrow().opened();
    }

    void on(YamuxEvent event) throws WireFault {
      activeMillis = nowMillis;
      switch (event.kind()) {
        case DATA -> onData(event.bytes());
        case REMOTE_CLOSED -> onRemoteClosed();
        case RESET -> leave("the peer reset the stream");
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
      byte[] answer = negotiation.poll();
      if (answer.length > 0) {
        yamux.write(id, ByteBuffer.wrap(answer));
      }
      if (negotiation.agreed().isPresent()) {
        agreed = true;
        protocol = negotiation.agreed().get();
        if (handler.isEmpty()) {
          handler = Optional.of(accept());
        }
        if (!opened) {
          tellOpened();
        }
      }
    }

    private StreamHandler accept() throws WireFault {
      StreamProtocol offered = protocols.get(protocol);
      if (offered == null) {
        throw new IllegalStateException("agreed on a protocol that is not offered: " + protocol);
      }
      long open = slots.values().stream().filter(s -> s != this && s.serves(protocol)).count();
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
      leaveIfClosed();
    }

    private void leaveIfClosed() {
      if (localClosed && remoteClosed) {
        slots.remove(id, this);
      }
    }

    private boolean isAlive() {
      return slots.get(id) == this;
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
      leaveIfClosed();
    }

    @Override
    public void reset() {
      yamux.reset(id);
      slots.remove(id, this);
    }
  }

  private int inboundParity() {
    return yamux.ownParity() ^ 1;
  }
}
