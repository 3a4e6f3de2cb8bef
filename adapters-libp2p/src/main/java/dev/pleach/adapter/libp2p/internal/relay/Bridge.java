package dev.pleach.adapter.libp2p.internal.relay;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import dev.pleach.adapter.libp2p.internal.stream.WireStream;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Forwards bytes in both directions between the two streams of a relayed connection. A stream's
 * window is replenished only after the other stream has accepted the bytes, so a slow receiver
 * slows the sender. The two streams may run on different threads.
 */
final class Bridge {
  private final RelayMessage.Allowance allowance;
  private final AtomicBoolean over = new AtomicBoolean();
  private final Runnable ended;
  private final End dialler;
  private final End target;

  /**
   * Connects two streams. The caller must install each {@link End} as the handler of its stream.
   *
   * @param ended runs once, when the connection closes
   */
  Bridge(
      Link diallerLink,
      WireStream diallerStream,
      Link targetLink,
      WireStream targetStream,
      RelayMessage.Allowance allowance,
      Runnable ended) {
    this.allowance = allowance;
    this.ended = ended;
    this.dialler = new End(diallerLink, diallerStream);
    this.target = new End(targetLink, targetStream);
  }

  StreamHandler dialler() {
    return dialler;
  }

  StreamHandler target() {
    return target;
  }

  private void end() {
    if (over.compareAndSet(false, true)) {
      ended.run();
    }
  }

  /** The handler of one of the two streams. Its methods run on the thread of the stream's link. */
  private final class End implements StreamHandler {
    private final Link link;
    private final WireStream stream;
    private long carried;
    private long sinceMillis = Long.MIN_VALUE;
    private int owed;
    private boolean remoteClosed;
    private boolean localClosed;

    End(Link link, WireStream stream) {
      this.link = link;
      this.stream = stream;
    }

    private End other() {
      return this == dialler ? target : dialler;
    }

    @Override
    public void data(ByteBuffer bytes) throws WireFault {
      carried += bytes.remaining();
      if (carried > allowance.bytes() && allowance.bytes() < RelayMessage.Allowance.NONE) {
        throw WireFault.tooLarge(
            "the number of bytes relayed in one direction", carried, allowance.bytes());
      }
      other().link.execute(() -> other().pass(bytes));
    }

    private void pass(ByteBuffer bytes) {
      owed += bytes.remaining();
      if (stream.write(bytes)) {
        grant();
      }
    }

    private void grant() {
      int taken = owed;
      owed = 0;
      other().link.execute(() -> other().stream.consumed(taken));
    }

    @Override
    public void writable() {
      grant();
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
    public void tick(long nowMillis) throws WireFault {
      sinceMillis = sinceMillis == Long.MIN_VALUE ? nowMillis : sinceMillis;
      if (nowMillis - sinceMillis >= allowance.seconds() * 1_000) {
        throw WireFault.timeout("a relayed connection", allowance.seconds() * 1_000);
      }
    }

    @Override
    public void ended(String reason) {
      other().link.execute(other().stream::reset);
      end();
    }
  }
}
