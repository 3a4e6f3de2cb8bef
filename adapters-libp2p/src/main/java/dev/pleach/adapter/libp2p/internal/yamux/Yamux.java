package dev.pleach.adapter.libp2p.internal.yamux;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes many streams over one ordered byte stream, as one side of a yamux 1.0.0 session. Not
 * thread-safe.
 *
 * <p>The header is big endian: version 0 (1 byte) ‖ type (1) ‖ flags (2) ‖ stream id (4) ‖ length
 * (4). The dialer uses odd stream ids from 1, and the listener uses even ids from 2.
 *
 * <p><b>Order of calls.</b> Pass received bytes to {@link #receive}, and then call {@link
 * #pollEvent} until it returns an empty optional. The commands ({@link #open}, {@link #write},
 * {@link #closeWrite}, {@link #reset}, {@link #consumed}) queue frames, and {@link #poll} returns
 * them. Frames without data come first. The streams then follow in round-robin order, each up to
 * its send credit. {@link #tick} supplies the current time.
 *
 * <p><b>Flow control.</b> A stream's window is replenished when its reader has consumed the bytes,
 * not when the bytes arrive, so a slow reader slows the sender. The body of a frame is delivered in
 * the fragments in which it arrives, and no memory is allocated for a declared length. After a
 * fault the session is unusable, and {@link #poll} returns only the final bytes for the peer.
 *
 * <p>Commands for a stream that has ended have no effect, because the peer may end a stream at any
 * time and the caller receives the event later.
 */
public final class Yamux {
  static final int HEADER_BYTES = 12;
  public static final int WINDOW_BYTES = 262_144;

  public static final int GO_AWAY_NORMAL = 0;
  public static final int GO_AWAY_PROTOCOL_ERROR = 1;

  static final int DATA = 0;
  static final int WINDOW_UPDATE = 1;
  static final int PING = 2;
  static final int GO_AWAY = 3;
  static final int SYN = 1;
  static final int ACK = 2;
  static final int FIN = 4;
  static final int RST = 8;

  /**
   * The maximum number of queued frames without data. A peer that exceeds the limit is sending
   * requests without reading the responses.
   */
  static final int UNSENT_CONTROL_FRAMES_MAX = 1_024;

  /**
   * The number of frames without data that each data frame, in either direction, adds to the
   * allowance.
   */
  private static final int ALLOWANCE_PER_DATA_FRAME = 2;

  private static final int ALLOWANCE_MAX = 65_536;

  /**
   * The minimum free space in which a data frame is started, if the stream has more data than fits.
   */
  private static final int FRAME_SPACE_MIN = 4_096;

  private record ControlFrame(int type, int flags, int stream, int length) {}

  private final Libp2pOptions options;
  private final Map<Integer, YamuxStream> streams = new HashMap<>();
  private final Queue<YamuxEvent> events = new ArrayDeque<>();
  private final Queue<ControlFrame> controls = new ArrayDeque<>();
  private final Queue<YamuxStream> ready = new ArrayDeque<>();
  private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);

  private final int ownParity;
  private int nextId;
  private int inboundStreams;
  private int unacknowledged;
  private int opened;
  private boolean hasPeerResponded;
  private boolean anyConsumed;
  private boolean goingAway;
  private long unread;

  private int bodyLeft;
  private int bodyStream;
  private int bodyFlags;

  private long allowance;
  private long allowanceMillis = Long.MIN_VALUE;

  public Yamux(boolean dialer, Libp2pOptions options) {
    this.options = options;
    this.ownParity = dialer ? 1 : 0;
    this.nextId = dialer ? 1 : 2;
    this.allowance = options.limit(Limit.CONTROL_FRAMES_PER_SECOND_MAX);
  }

  // ---- input

  public void receive(ByteBuffer in) throws WireFault {
    while (in.hasRemaining()) {
      if (bodyLeft > 0) {
        readBody(in);
      } else {
        readHeader(in);
      }
    }
  }

  /**
   * Refills the allowance of control frames. Call this method about once a second while {@link
   * #needsTick} is true.
   */
  public void tick(long nowMillis) {
    int perSecond = options.limit(Limit.CONTROL_FRAMES_PER_SECOND_MAX);
    if (allowanceMillis != Long.MIN_VALUE && allowance < perSecond) {
      long earned = Math.min(1_000, nowMillis - allowanceMillis) * perSecond / 1_000;
      allowance = Math.min(perSecond, allowance + earned);
    }
    allowanceMillis = nowMillis;
  }

  public boolean needsTick() {
    return allowance < options.limit(Limit.CONTROL_FRAMES_PER_SECOND_MAX);
  }

  /** Returns the next event, or an empty optional if there is none. */
  public Optional<YamuxEvent> pollEvent() {
    return Optional.ofNullable(events.poll());
  }

  // ---- commands

  /**
   * Opens a stream and returns its id. Returns an empty optional if a limit or a GoAway currently
   * prevents new streams.
   */
  public OptionalInt open() {
    boolean early = !hasPeerResponded && opened >= options.limit(Limit.EARLY_STREAMS_MAX);
    if (early
        || goingAway
        || unacknowledged >= options.limit(Limit.UNACKNOWLEDGED_STREAMS_MAX)
        || nextId < 0) {
      return OptionalInt.empty();
    }
    YamuxStream stream = new YamuxStream(nextId, false);
    nextId += 2;
    opened++;
    unacknowledged++;
    streams.put(stream.id, stream);
    controls.add(new ControlFrame(WINDOW_UPDATE, SYN, stream.id, 0));
    return OptionalInt.of(stream.id);
  }

  /**
   * Queues bytes. The backing array must not be changed afterwards.
   *
   * @return whether more bytes may be written now; if not, a WRITABLE event follows
   */
  public boolean write(int id, ByteBuffer bytes) {
    YamuxStream stream = streams.get(id);
    if (stream == null) {
      return true;
    }
    if (stream.finRequested) {
      throw new IllegalStateException("written after close");
    }
    stream.unsent.add(bytes);
    enqueue(stream);
    stream.blocked = stream.unsent.size() >= options.limit(Limit.STREAM_UNSENT_BYTES_HIGH);
    return !stream.blocked;
  }

  /** Returns the number of bytes that have been written but not yet returned by {@link #poll}. */
  public long unsent(int id) {
    YamuxStream stream = streams.get(id);
    return stream == null ? 0 : stream.unsent.size();
  }

  /** Sends FIN after the bytes that have been written. */
  public void closeWrite(int id) {
    YamuxStream stream = streams.get(id);
    if (stream != null) {
      stream.finRequested = true;
      enqueue(stream);
    }
  }

  public void reset(int id) {
    YamuxStream stream = streams.get(id);
    if (stream != null) {
      controls.add(new ControlFrame(WINDOW_UPDATE, RST, id, 0));
      removeStream(stream);
    }
  }

  /**
   * Reports that the reader of the stream has consumed this many bytes, which may then be granted
   * to the peer again.
   */
  public void consumed(int id, int count) {
    YamuxStream stream = streams.get(id);
    if (stream == null) {
      return;
    }
    if (count < 0 || count > stream.unread) {
      throw new IllegalStateException(count + " bytes consumed of " + stream.unread);
    }
    anyConsumed |= count > 0;
    stream.unread -= count;
    unread -= count;
    stream.ungranted += count;
    if (stream.ungranted >= WINDOW_BYTES / 2 && !stream.finReceived) {
      controls.add(new ControlFrame(WINDOW_UPDATE, 0, id, stream.ungranted));
      stream.receiveWindow += stream.ungranted;
      stream.ungranted = 0;
    }
    removeIfFinished(stream);
  }

  /** Sends a keep-alive ping. Any data that the peer sends afterwards counts as a response. */
  public void ping(int value) {
    controls.add(new ControlFrame(PING, SYN, 0, value));
  }

  public void goAway(int code) {
    goingAway = true;
    controls.add(new ControlFrame(GO_AWAY, 0, 0, code));
  }

  /** Returns the lowest bit of the ids of the streams that this side opens. */
  public int ownParity() {
    return ownParity;
  }

  /** Returns the number of open streams. Tests use this number to detect leaks. */
  public int openStreams() {
    return streams.size();
  }

  // ---- output

  /**
   * Writes as many complete frames into {@code out} as fit into {@code space}.
   *
   * @return the number of bytes written, or 0 if there is nothing to send
   */
  public int poll(byte[] out, int at, int space) {
    ByteBuffer buffer = ByteBuffer.wrap(out, at, space);
    while (!controls.isEmpty() && buffer.remaining() >= HEADER_BYTES) {
      ControlFrame control = controls.remove();
      putHeader(buffer, control.type, control.flags, control.stream, control.length);
    }
    while (controls.isEmpty() && !ready.isEmpty()) {
      YamuxStream stream = ready.element();
      if (!hasEnoughSpace(stream, buffer)) {
        break;
      }
      ready.remove();
      stream.queued = false;
      sendData(stream, buffer);
    }
    return buffer.position() - at;
  }

  private static boolean hasEnoughSpace(YamuxStream stream, ByteBuffer buffer) {
    long wanted = Math.min(stream.unsent.size(), stream.sendCredit);
    return buffer.remaining() >= HEADER_BYTES + Math.min(wanted, FRAME_SPACE_MIN);
  }

  private void sendData(YamuxStream stream, ByteBuffer out) {
    int size =
        (int)
            Math.min(
                Math.min(stream.unsent.size(), stream.sendCredit), out.remaining() - HEADER_BYTES);
    if (size > 0) {
      putHeader(out, DATA, 0, stream.id, size);
      stream.unsent.take(out.array(), out.arrayOffset() + out.position(), size);
      out.position(out.position() + size);
      stream.sendCredit -= size;
      increaseAllowance();
    }
    sendFin(stream, out);
    enqueue(stream);
    if (stream.blocked
        && stream.unsent.size() <= options.limit(Limit.STREAM_UNSENT_BYTES_HIGH) / 2) {
      stream.blocked = false;
      events.add(YamuxEvent.of(YamuxEvent.Kind.WRITABLE, stream.id));
    }
    removeIfFinished(stream);
  }

  /**
   * Sends FIN in a separate frame. The protocol allows FIN on a data frame, but js-libp2p (yamux
   * 8.0.1) processes the flags of a frame before its data, so its reader would end before receiving
   * the data.
   */
  private static void sendFin(YamuxStream stream, ByteBuffer out) {
    boolean due = stream.finRequested && !stream.finSent && stream.unsent.isEmpty();
    if (due && out.remaining() >= HEADER_BYTES) {
      putHeader(out, WINDOW_UPDATE, FIN, stream.id, 0);
      stream.finSent = true;
    }
  }

  private static void putHeader(ByteBuffer out, int type, int flags, int stream, int length) {
    out.put((byte) 0).put((byte) type).putShort((short) flags).putInt(stream).putInt(length);
  }

  private void enqueue(YamuxStream stream) {
    if (!stream.queued && stream.isReady()) {
      stream.queued = true;
      ready.add(stream);
    }
  }

  // ---- received frames

  private void readHeader(ByteBuffer in) throws WireFault {
    while (header.hasRemaining() && in.hasRemaining()) {
      header.put(in.get());
    }
    if (header.hasRemaining()) {
      return;
    }
    header.flip();
    int version = header.get();
    int type = header.get();
    int flags = header.getShort();
    int stream = header.getInt();
    int length = header.getInt();
    header.clear();
    if (version != 0 || type < DATA || type > GO_AWAY || (flags & ~0xf) != 0) {
      throw WireFault.malformed(
          "yamux: version " + version + ", type " + type + ", flags " + flags);
    }
    if (type != DATA || length == 0) {
      chargeControl(type, flags, stream);
    }
    switch (type) {
      case PING -> onPing(flags, stream, length);
      case GO_AWAY -> onGoAway(stream, length);
      default -> onStreamFrame(type, flags, stream, length);
    }
    if (controls.size() > UNSENT_CONTROL_FRAMES_MAX) {
      throw WireFault.tooMany("unsent yamux control frames", UNSENT_CONTROL_FRAMES_MAX);
    }
  }

  /**
   * Deducts one from the allowance for a frame without data. The first acknowledgement of an
   * outbound stream is exempt.
   */
  private void chargeControl(int type, int flags, int id) throws WireFault {
    YamuxStream stream = streams.get(id);
    boolean opening = stream != null && !stream.inbound && !stream.acknowledged;
    if (type == WINDOW_UPDATE && opening && (flags & ACK) != 0) {
      return;
    }
    if (--allowance < 0) {
      throw WireFault.tooMany(
          "yamux control frames per second in excess of the allowance for data",
          options.limit(Limit.CONTROL_FRAMES_PER_SECOND_MAX));
    }
  }

  private void increaseAllowance() {
    allowance = Math.min(ALLOWANCE_MAX, allowance + ALLOWANCE_PER_DATA_FRAME);
  }

  private void onPing(int flags, int id, int value) throws WireFault {
    if (id != 0 || flags != SYN && flags != ACK) {
      throw WireFault.malformed("yamux: ping with stream " + id + ", flags " + flags);
    }
    if (flags == SYN) {
      controls.add(new ControlFrame(PING, ACK, 0, value));
    }
  }

  private void onGoAway(int id, int code) throws WireFault {
    if (id != 0) {
      throw WireFault.malformed("yamux: GoAway on stream " + id);
    }
    goingAway = true;
    events.add(YamuxEvent.goAway(code & 0xffff_ffffL));
  }

  private void onStreamFrame(int type, int flags, int id, int length) throws WireFault {
    if (id == 0) {
      throw WireFault.malformed("yamux: data on stream 0");
    }
    if ((flags & SYN) != 0) {
      onSyn(id);
    }
    YamuxStream stream = streams.get(id);
    if (stream != null) {
      onResponse(stream, flags);
    }
    if (type == DATA) {
      beginBody(stream, flags, id, length);
    } else {
      if (stream != null) {
        onCredit(stream, length & 0xffff_ffffL);
      }
      onEnd(id, flags);
    }
  }

  private void onSyn(int id) throws WireFault {
    if (id < 0 || (id & 1) == ownParity || streams.containsKey(id)) {
      throw WireFault.malformed("yamux: the peer may not open stream " + id);
    }
    int max =
        anyConsumed
            ? options.limit(Limit.INBOUND_STREAMS_MAX)
            : options.limit(Limit.INBOUND_STREAMS_UNREAD_MAX);
    if (inboundStreams >= max || goingAway) {
      controls.add(new ControlFrame(WINDOW_UPDATE, RST, id, 0));
      return;
    }
    YamuxStream stream = new YamuxStream(id, true);
    stream.acknowledged = true;
    inboundStreams++;
    streams.put(id, stream);
    controls.add(new ControlFrame(WINDOW_UPDATE, ACK, id, 0));
    events.add(YamuxEvent.of(YamuxEvent.Kind.OPENED, id));
  }

  private void onResponse(YamuxStream stream, int flags) {
    if (!stream.inbound) {
      hasPeerResponded = true;
      if ((flags & ACK) != 0 && !stream.acknowledged) {
        stream.acknowledged = true;
        unacknowledged--;
      }
    }
  }

  private void onCredit(YamuxStream stream, long credit) {
    stream.sendCredit = Math.min(Integer.MAX_VALUE, stream.sendCredit + credit);
    enqueue(stream);
  }

  private void beginBody(@Nullable YamuxStream stream, int flags, int id, int length)
      throws WireFault {
    if (length < 0 || length > (stream == null ? WINDOW_BYTES : stream.receiveWindow)) {
      throw WireFault.tooLarge(
          "yamux: data exceeds the window: length", length & 0xffff_ffffL, WINDOW_BYTES);
    }
    if (stream != null) {
      if (stream.finReceived && length > 0) {
        throw WireFault.malformed("yamux: data after FIN on stream " + id);
      }
      stream.receiveWindow -= length;
    }
    if (length > 0) {
      increaseAllowance();
      bodyLeft = length;
      bodyStream = id;
      bodyFlags = flags;
    } else {
      onEnd(id, flags);
    }
  }

  private void readBody(ByteBuffer in) {
    int size = Math.min(in.remaining(), bodyLeft);
    ByteBuffer piece = in.slice().limit(size);
    in.position(in.position() + size);
    bodyLeft -= size;
    YamuxStream stream = streams.get(bodyStream);
    if (stream != null) {
      stream.unread += size;
      unread += size;
      events.add(YamuxEvent.data(stream.id, piece));
      resetFullestIfOverfull();
    }
    if (bodyLeft == 0) {
      onEnd(bodyStream, bodyFlags);
    }
  }

  private void resetFullestIfOverfull() {
    if (unread > options.limit(Limit.UNREAD_BYTES_MAX)) {
      YamuxStream fullest =
          streams.values().stream().max(Comparator.comparingInt(s -> s.unread)).orElseThrow();
      reset(fullest.id);
      events.removeIf(e -> e.stream() == fullest.id);
      events.add(YamuxEvent.of(YamuxEvent.Kind.RESET, fullest.id));
    }
  }

  private void onEnd(int id, int flags) {
    YamuxStream stream = streams.get(id);
    if (stream == null) {
      return;
    }
    if ((flags & RST) != 0) {
      removeStream(stream);
      events.add(YamuxEvent.of(YamuxEvent.Kind.RESET, id));
    } else if ((flags & FIN) != 0 && !stream.finReceived) {
      stream.finReceived = true;
      events.add(YamuxEvent.of(YamuxEvent.Kind.REMOTE_CLOSED, id));
      removeIfFinished(stream);
    }
  }

  private void removeIfFinished(YamuxStream stream) {
    if (stream.isFinished()) {
      removeStream(stream);
    }
  }

  private void removeStream(YamuxStream stream) {
    if (streams.remove(stream.id) == null) {
      return;
    }
    unread -= stream.unread;
    inboundStreams -= stream.inbound ? 1 : 0;
    unacknowledged -= stream.inbound || stream.acknowledged ? 0 : 1;
    ready.remove(stream);
    stream.unsent.clear();
  }
}
