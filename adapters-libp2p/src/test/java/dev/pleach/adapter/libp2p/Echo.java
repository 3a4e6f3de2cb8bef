package dev.pleach.adapter.libp2p;

import dev.pleach.adapter.libp2p.internal.bytes.ByteQueue;
import dev.pleach.adapter.libp2p.internal.stream.MuxedStream;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import java.nio.ByteBuffer;

/**
 * Echoes the received bytes, and consumes them only as fast as it can send them. Closes its side
 * when the peer does.
 */
public final class Echo implements StreamHandler {
  static final String ID = "/pleach/test/echo/1";

  private final MuxedStream stream;
  private final ByteQueue buffered = new ByteQueue();
  private boolean remoteClosed;

  public Echo(MuxedStream stream) {
    this.stream = stream;
  }

  @Override
  public void opened() {}

  @Override
  public void data(ByteBuffer bytes) {
    buffered.add(bytes);
    sendBuffered();
  }

  private void sendBuffered() {
    boolean more = true;
    while (more && !buffered.isEmpty()) {
      byte[] chunk = buffered.take((int) Math.min(buffered.size(), 65_536));
      more = stream.write(ByteBuffer.wrap(chunk));
      stream.consumed(chunk.length);
    }
    if (remoteClosed && buffered.isEmpty()) {
      stream.closeWrite();
    }
  }

  @Override
  public void writable() {
    sendBuffered();
  }

  @Override
  public void remoteClosed() {
    remoteClosed = true;
    sendBuffered();
  }

  @Override
  public void ended(String reason) {
    buffered.clear();
  }
}
