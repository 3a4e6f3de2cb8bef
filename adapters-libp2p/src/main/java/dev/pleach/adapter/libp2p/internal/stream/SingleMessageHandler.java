package dev.pleach.adapter.libp2p.internal.stream;

import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.bytes.VarintMessageDecoder;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Waits for one message on a stream, and can then transfer the stream to another handler. */
public abstract class SingleMessageHandler implements StreamHandler {
  /** The maximum size of the message, including its prefix. */
  public static final int BYTES_MAX = 4_096;

  private static final int MILLIS_MAX = 10_000;

  protected final MuxedStream stream;
  private final String description;
  private final VarintMessageDecoder received;
  private Optional<StreamHandler> next = Optional.empty();
  private boolean isMessageReceived;
  private long sinceMillis = Long.MIN_VALUE;

  /**
   * Creates the handler.
   *
   * @param description the name of the message, for error messages
   */
  protected SingleMessageHandler(MuxedStream stream, String description) {
    this.stream = stream;
    this.description = description;
    this.received = new VarintMessageDecoder(description, BYTES_MAX);
  }

  /** Handles the message. */
  protected abstract void onMessage(byte[] message) throws WireFault;

  /** Reports that the stream has ended without being transferred to another handler. */
  protected void failed(String reason) {}

  protected final void send(byte[] message) {
    stream.write(ByteBuffer.wrap(Varint.prefixed(message)));
  }

  /**
   * Transfers the stream to another handler, together with the bytes received after the message.
   */
  protected final void transferTo(StreamHandler handler) throws WireFault {
    next = Optional.of(handler);
    handler.opened();
    byte[] rest = received.takeRemaining();
    if (rest.length > 0) {
      handler.data(ByteBuffer.wrap(rest));
    }
  }

  @Override
  public void data(ByteBuffer bytes) throws WireFault {
    if (next.isPresent()) {
      next.get().data(bytes);
      return;
    }
    long before = received.size() + bytes.remaining();
    received.add(bytes);
    Optional<byte[]> message = isMessageReceived ? Optional.empty() : received.next();
    if (message.isPresent()) {
      isMessageReceived = true;
      stream.consumed((int) (before - received.size()));
      onMessage(message.get());
    }
  }

  @Override
  public void remoteClosed() throws WireFault {
    if (next.isPresent()) {
      next.get().remoteClosed();
    } else if (!isMessageReceived) {
      throw WireFault.malformed("the stream was closed without a message");
    } else {
      stream.closeWrite();
    }
  }

  @Override
  public void writable() throws WireFault {
    if (next.isPresent()) {
      next.get().writable();
    }
  }

  @Override
  public long tickDueMillis() {
    return next.isPresent() ? next.get().tickDueMillis() : sinceMillis + MILLIS_MAX;
  }

  @Override
  public void tick(long nowMillis) throws WireFault {
    if (next.isPresent()) {
      next.get().tick(nowMillis);
      return;
    }
    sinceMillis = sinceMillis == Long.MIN_VALUE ? nowMillis : sinceMillis;
    if (nowMillis - sinceMillis >= MILLIS_MAX) {
      throw WireFault.timeout(description, MILLIS_MAX);
    }
  }

  @Override
  public void ended(String reason) {
    next.ifPresentOrElse(handler -> handler.ended(reason), () -> failed(reason));
  }
}
