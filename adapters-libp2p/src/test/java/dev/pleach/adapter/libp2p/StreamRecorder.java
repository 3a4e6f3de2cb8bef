package dev.pleach.adapter.libp2p;

import dev.pleach.adapter.libp2p.internal.bytes.ByteQueue;
import dev.pleach.adapter.libp2p.internal.stream.MuxedStream;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Creates stream handlers for tests that send the given bytes as the window allows and record the
 * received bytes.
 */
public final class StreamRecorder {
  final ByteQueue received = new ByteQueue();
  private long expected = -1;
  public volatile boolean consumes = true;
  public volatile boolean remoteClosed;
  public volatile Optional<String> ended = Optional.empty();

  public byte[] received() {
    return received.take((int) received.size());
  }

  /** Returns a handler that sends the bytes and closes its side. */
  public StreamHandler sendAndClose(MuxedStream stream, byte[] bytes) {
    return new Handler(stream, bytes, true);
  }

  /**
   * Returns a handler that sends the bytes and closes its side after it has received the same
   * number of bytes.
   */
  StreamHandler sendAndAwaitEcho(MuxedStream stream, byte[] bytes) {
    expected = bytes.length;
    return new Handler(stream, bytes, false);
  }

  /** Returns a handler that sends the bytes and leaves its side open. */
  StreamHandler sendAndStayOpen(MuxedStream stream, byte[] bytes) {
    return new Handler(stream, bytes, false);
  }

  /** Returns a handler that sends nothing and leaves its side open. */
  public StreamHandler silent(MuxedStream stream) {
    return new Handler(stream, new byte[0], false);
  }

  private final class Handler implements StreamHandler {
    private final MuxedStream stream;
    private final byte[] bytes;
    private final boolean closes;

    Handler(MuxedStream stream, byte[] bytes, boolean closes) {
      this.stream = stream;
      this.bytes = bytes;
      this.closes = closes;
    }

    @Override
    public void opened() {
      if (bytes.length > 0) {
        stream.write(ByteBuffer.wrap(bytes));
      }
      if (closes) {
        stream.closeWrite();
      }
    }

    @Override
    public void data(ByteBuffer fragment) {
      int size = fragment.remaining();
      received.add(fragment);
      if (consumes) {
        stream.consumed(size);
      }
      if (received.size() == expected) {
        stream.closeWrite();
      }
    }

    @Override
    public void remoteClosed() {
      remoteClosed = true;
    }

    @Override
    public void ended(String reason) {
      ended = Optional.of(reason);
    }
  }
}
