package dev.pleach.adapter.libp2p.internal.relay;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.MuxedStream;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Forwards bytes in both directions between the two streams of a relayed connection. A stream's
 * window is replenished only after the other stream has accepted the bytes, so a slow receiver
 * slows the sender. The two streams may run on different threads.
 */
final class StreamBridge {
  private final RelayMessage.CircuitLimits limits;
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final Runnable onClosed;
  private final Endpoint dialler;
  private final Endpoint target;

  /**
   * Connects two streams. The caller must install each {@link Endpoint} as the handler of its
   * stream.
   *
   * @param onClosed runs once, when the connection closes
   */
  StreamBridge(
      Link diallerLink,
      MuxedStream diallerStream,
      Link targetLink,
      MuxedStream targetStream,
      RelayMessage.CircuitLimits limits,
      Runnable onClosed) {
    this.limits = limits;
    this.onClosed = onClosed;
    this.dialler = new Endpoint(diallerLink, diallerStream);
    this.target = new Endpoint(targetLink, targetStream);
  }

  StreamHandler dialler() {
    return dialler;
  }

  StreamHandler target() {
    return target;
  }

  private void end() {
    if (isClosed.compareAndSet(false, true)) {
      onClosed.run();
    }
  }

  /** The handler of one of the two streams. Its methods run on the thread of the stream's link. */
  private final class Endpoint implements StreamHandler {
    private final Link link;
    private final MuxedStream stream;
    private long relayedBytes;
    private long sinceMillis = Long.MIN_VALUE;
    private int unacknowledgedBytes;
    private boolean remoteClosed;
    private boolean localClosed;

    Endpoint(Link link, MuxedStream stream) {
      this.link = link;
      this.stream = stream;
    }

    private Endpoint other() {
      return this == dialler ? target : dialler;
    }

    @Override
    public void data(ByteBuffer bytes) throws WireFault {
      relayedBytes += bytes.remaining();
      if (relayedBytes > limits.bytes() && limits.bytes() < RelayMessage.CircuitLimits.UNLIMITED) {
        throw WireFault.tooLarge(
            "the number of bytes relayed in one direction", relayedBytes, limits.bytes());
      }
      other().link.execute(() -> other().forward(bytes));
    }

    private void forward(ByteBuffer bytes) {
      unacknowledgedBytes += bytes.remaining();
      if (stream.write(bytes)) {
        grantWindow();
      }
    }

    private void grantWindow() {
      int grantedBytes = unacknowledgedBytes;
      unacknowledgedBytes = 0;
      other().link.execute(() -> other().stream.consumed(grantedBytes));
    }

    @Override
    public void writable() {
      grantWindow();
    }

    @Override
    public void remoteClosed() {
      remoteClosed = true;
      other().link.execute(other()::closeWrite);
      endIfClosed();
    }

    private void closeWrite() {
      localClosed = true;
      stream.closeWrite();
      endIfClosed();
    }

    private void endIfClosed() {
      if (remoteClosed && localClosed) {
        end();
      }
    }

    @Override
    public long tickDueMillis() {
      return sinceMillis + limits.seconds() * 1_000;
    }

    @Override
    public void tick(long nowMillis) throws WireFault {
      sinceMillis = sinceMillis == Long.MIN_VALUE ? nowMillis : sinceMillis;
      if (nowMillis - sinceMillis >= limits.seconds() * 1_000) {
        throw WireFault.timeout("a relayed connection", limits.seconds() * 1_000);
      }
    }

    @Override
    public void ended(String reason) {
      other().link.execute(other().stream::reset);
      end();
    }
  }
}
