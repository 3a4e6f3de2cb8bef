package dev.pleach.adapter.libp2p.internal.identify;

import dev.pleach.adapter.libp2p.internal.bytes.ByteQueue;
import dev.pleach.adapter.libp2p.internal.stream.MuxedStream;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import java.nio.ByteBuffer;

/**
 * Responds to {@code /ipfs/ping/1.0.0} by echoing each payload of 32 bytes, as often as the
 * initiator sends one.
 *
 * <p>The responder half-closes the stream when the initiator does. If the responder left its side
 * open, js-libp2p would close the entire connection, because js-libp2p pings on a new stream every
 * 10 s and allows only one such stream.
 */
public final class Ping implements StreamHandler {
  public static final String ID = "/ipfs/ping/1.0.0";
  public static final int BYTES = 32;

  private final ByteQueue received = new ByteQueue();
  private final MuxedStream stream;
  private boolean remoteClosed;

  public Ping(MuxedStream stream) {
    this.stream = stream;
  }

  @Override
  public void data(ByteBuffer bytes) {
    received.add(bytes);
    echo();
  }

  /** Echoes complete pings, and pauses while the peer does not read the responses. */
  private void echo() {
    while (received.size() >= BYTES && stream.unsent() < BYTES * 64L) {
      stream.write(ByteBuffer.wrap(received.take(BYTES)));
      stream.consumed(BYTES);
    }
    if (remoteClosed && received.size() < BYTES) {
      stream.closeWrite();
    }
  }

  @Override
  public void remoteClosed() {
    remoteClosed = true;
    echo();
  }

  @Override
  public long tickDueMillis() {
    return received.size() >= BYTES ? Long.MIN_VALUE : Long.MAX_VALUE;
  }

  @Override
  public void tick(long nowMillis) {
    echo();
  }

  @Override
  public void ended(String reason) {
    received.clear();
  }
}
