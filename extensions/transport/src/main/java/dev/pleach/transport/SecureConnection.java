package dev.pleach.transport;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Ticker;
import dev.pleach.port.TransportListener;
import dev.pleach.transport.noise.NoiseException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the frames of one authenticated connection. The methods of {@link Connection} are
 * thread-safe. All other methods run on the event loop.
 *
 * <p>A heartbeat is an empty segment. Only the first acknowledgement of a segment shows that the
 * peer is alive, so replayed packets cannot keep a connection open.
 */
final class SecureConnection implements Connection {
  static final int FRAME_BYTES_MAX = 16_384;

  /** The heartbeat interval of a blocked sender, which may have missed an acknowledgement. */
  private static final long BLOCKED_HEARTBEAT_NANOS = 500_000_000L;

  private static final int FINAL_SEGMENTS_MAX = 2;
  private static final byte[] EMPTY = {};
  private static final Logger LOG = LoggerFactory.getLogger(MessageTransport.class);

  /** The segment length that every carrier supports. */
  private static final int SEGMENT_BYTES_MIN = 256 - PacketCipher.OVERHEAD_BYTES;

  /** The components that all connections of a transport share. */
  record Context(
      Scheduler loop,
      Ticker ticker,
      CarrierDriver carrier,
      int segmentBytes,
      Duration idleTimeout) {}

  private final Context context;
  private final PeerId remote;
  private final boolean isDialler;
  private final PacketCipher cipher;
  private final Consumer<SecureConnection> onClosed;
  private final long idleNanos;
  private final SendBuffer buffer;
  private final SendWindow sendWindow;
  private final ReceiveWindow receiveWindow = new ReceiveWindow();
  private final AtomicLong consumedBytes = new AtomicLong();
  private final AtomicBoolean isFlushQueued = new AtomicBoolean();
  private final AtomicBoolean isClosing = new AtomicBoolean();
  private Optional<ConnectionListener> listener = Optional.empty();
  private Scheduler.Cancellation timer = () -> {};
  private long deliveredBytes;
  private long reportedBytes;
  private long lastAckNanos;
  private boolean isAckDue;
  private boolean isPeerLimitKnown;
  private boolean isLimitAnnounced;
  private boolean hasWarnedOfLength;
  private boolean isClosed;

  SecureConnection(
      Context context,
      PeerId remote,
      boolean isDialler,
      PacketCipher cipher,
      Consumer<SecureConnection> onClosed) {
    this.context = context;
    this.remote = remote;
    this.isDialler = isDialler;
    this.cipher = cipher;
    this.onClosed = onClosed;
    this.idleNanos = context.idleTimeout().toNanos();
    this.buffer = new SendBuffer(context.segmentBytes());
    this.sendWindow = new SendWindow(this::transmit, idleNanos / 12);
  }

  long id() {
    return cipher.id();
  }

  /** Reports the connection. The first segment notifies the dialler of the acceptance. */
  void open(TransportListener owner) {
    lastAckNanos = context.ticker().nanos();
    sendWindow.send(EMPTY, lastAckNanos);
    requestFlush();
    callListener(() -> listener = Optional.of(owner.connected(this)));
  }

  @Override
  public PeerId remote() {
    return remote;
  }

  @Override
  public boolean isDialler() {
    return isDialler;
  }

  @Override
  public int frameBytesMax() {
    return FRAME_BYTES_MAX;
  }

  @Override
  public boolean send(byte[] frame) {
    if (frame.length == 0 || frame.length > FRAME_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a frame has 1 to " + FRAME_BYTES_MAX + " bytes, got " + frame.length);
    }
    if (isClosing.get()) {
      return false;
    }
    boolean isWritable = buffer.add(frame);
    if (buffer.isOverLimit()) {
      close("the sender did not wait for the connection to become writable");
    }
    requestFlush();
    return isWritable;
  }

  @Override
  public void consumed(int frameBytes) {
    consumedBytes.addAndGet(frameBytes);
    requestFlush();
  }

  @Override
  public void close(String reason) {
    if (isClosing.compareAndSet(false, true)) {
      context.loop().run(() -> closeNow(reason));
    }
  }

  void receive(Packet packet) throws NoiseException {
    receive(cipher.decrypt(packet));
  }

  void receive(PacketCipher.Content content) {
    if (content.sequence() == PacketCipher.CLOSE) {
      release("the peer closed the connection");
      return;
    }
    long now = context.ticker().nanos();
    if (sendWindow.acknowledge(content.ack(), now)) {
      lastAckNanos = now;
    }
    if (content.sequence() == PacketCipher.ACK_ONLY && !isPeerLimitKnown) {
      applyPeerLimit(content.segment());
    }
    if (!hasWarnedOfLength) {
      describeDroppedLength()
          .ifPresent(
              text -> {
                hasWarnedOfLength = true;
                LOG.warn("connection to {}: {}", remote, text);
              });
    }
    receiveWindow.accept(content).forEach(this::deliver);
    isAckDue |= content.sequence() >= 0;
    if (buffer.recordConsumed(content.ack().consumedBytes())) {
      callListener(() -> listener.ifPresent(ConnectionListener::writable));
    }
    requestFlush();
  }

  /** Uses the smaller message length of both sides. */
  private void applyPeerLimit(ByteBuffer announcement) {
    isPeerLimitKnown = true;
    if (announcement.remaining() >= Character.BYTES) {
      int peerBytes =
          Math.max(SEGMENT_BYTES_MIN, announcement.getChar() - PacketCipher.OVERHEAD_BYTES);
      buffer.setSegmentBytes(Math.min(context.segmentBytes(), peerBytes));
    }
  }

  /** Sends an acknowledgement, which also announces the longest message of the local carrier. */
  private void sendAcknowledgement() {
    isLimitAnnounced = true;
    char messageBytes = (char) (context.segmentBytes() + PacketCipher.OVERHEAD_BYTES);
    transmit(
        PacketCipher.ACK_ONLY, ByteBuffer.allocate(Character.BYTES).putChar(messageBytes).array());
  }

  private Optional<String> describeDroppedLength() {
    return sendWindow
        .droppedSegmentBytes()
        .map(
            bytes ->
                "the carrier drops messages of "
                    + (bytes + PacketCipher.OVERHEAD_BYTES)
                    + " bytes but delivers shorter messages; lower MessageCarrier.messageBytesMax");
  }

  private void deliver(byte[] frame) {
    deliveredBytes += frame.length;
    if (frame.length == 0 || frame.length > FRAME_BYTES_MAX) {
      closeNow("the peer sent a frame of " + frame.length + " bytes");
    } else if (deliveredBytes - consumedBytes.get() > SendBuffer.UNCONSUMED_BYTES_MAX) {
      closeNow("the peer ignored flow control");
    } else if (!isClosing.get()) {
      callListener(() -> listener.ifPresent(target -> target.frame(frame)));
    }
  }

  private void callListener(Runnable call) {
    try {
      call.run();
    } catch (RuntimeException e) {
      EventLoop.logFailure(e);
      close("the listener failed: " + e);
    }
  }

  private void requestFlush() {
    if (!isClosing.get() && isFlushQueued.compareAndSet(false, true)) {
      context.loop().run(this::flush);
    }
  }

  private void flush() {
    isFlushQueued.set(false);
    if (isClosed) {
      return;
    }
    long now = context.ticker().nanos();
    long sinceAck = now - lastAckNanos;
    if (sinceAck >= idleNanos) {
      closeNow(
          "the peer acknowledged nothing for "
              + context.idleTimeout().toMillis()
              + " ms"
              + describeDroppedLength().map(text -> "; " + text).orElse("")
              + context.carrier().lastFailure().map(failure -> "; " + failure).orElse(""));
      return;
    }
    if (isAckDue && !isLimitAnnounced) {
      sendAcknowledgement();
    }
    sendWindow.retransmitIfDue(now);
    while (sendWindow.canSend() && buffer.hasSegment()) {
      sendWindow.send(
          buffer.nextSegment(isPeerLimitKnown ? Packet.BYTES_MAX : SEGMENT_BYTES_MIN), now);
    }
    long heartbeat =
        Math.min(idleNanos / 3, buffer.isBlocked() ? BLOCKED_HEARTBEAT_NANOS : idleNanos);
    if (sendWindow.isEmpty() && sinceAck >= heartbeat) {
      sendWindow.send(EMPTY, now);
    }
    if (isAckDue || consumedBytes.get() - reportedBytes >= FRAME_BYTES_MAX / 4) {
      sendAcknowledgement();
    }
    long delay =
        sendWindow.isEmpty()
            ? heartbeat - sinceAck
            : Math.min(idleNanos - sinceAck, sendWindow.timeUntilRetransmission(now));
    timer.cancel();
    timer = context.loop().runAfter(Duration.ofNanos(delay), this::flush);
  }

  private long transmit(long sequence, byte[] segment) {
    long number = cipher.nextNumber();
    isAckDue = false;
    reportedBytes = consumedBytes.get();
    Acknowledgement ack = receiveWindow.acknowledgement(reportedBytes);
    context.carrier().send(remote, cipher.encrypt(ack, sequence, segment));
    return number;
  }

  /** Closes the connection. A peer that misses both notifications detects the close by timeout. */
  void closeNow(String reason) {
    if (!isClosed) {
      // The last frames often explain the close, so a short remainder is sent once.
      for (int i = 0; i < FINAL_SEGMENTS_MAX && buffer.hasSegment(); i++) {
        sendWindow.send(buffer.nextSegment(Packet.BYTES_MAX), context.ticker().nanos());
      }
      transmit(PacketCipher.CLOSE, EMPTY);
      transmit(PacketCipher.CLOSE, EMPTY);
      release(reason);
    }
  }

  private void release(String reason) {
    isClosed = true;
    isClosing.set(true);
    timer.cancel();
    onClosed.accept(this);
    callListener(() -> listener.ifPresent(target -> target.closed(reason)));
    listener = Optional.empty();
  }
}
