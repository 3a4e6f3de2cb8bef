package dev.pleach.adapter.libp2p.internal.relay;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.Carrier;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.MuxedStream;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;

/**
 * Carries a link to another peer on a stream to a relay. Runs on the thread of the underlying link
 * to the relay.
 */
final class StreamCarrier implements Carrier, StreamHandler {
  /** The number of ticks within which the peer must close its side of the stream. */
  private static final int CLOSING_TICKS_MAX = 8;

  private final MuxedStream stream;
  private final Link relayLink;
  private final Link link;
  private boolean open;
  private boolean writable = true;
  private int closingTicks;

  StreamCarrier(MuxedStream stream, Link relayLink, Function<Carrier, Link> linkFactory) {
    this.stream = stream;
    this.relayLink = relayLink;
    this.link = linkFactory.apply(this);
  }

  // ---- StreamHandler methods

  @Override
  public void opened() {
    open = true;
    link.sendPending();
  }

  @Override
  public void data(ByteBuffer bytes) {
    int size = bytes.remaining();
    link.receive(bytes);
    stream.consumed(size);
  }

  @Override
  public void remoteClosed() {
    stream.closeWrite();
    ended("the connection was lost");
  }

  @Override
  public void writable() {
    writable = true;
    // Defer the call, because the underlying link is in the middle of sending.
    relayLink.execute(link::sendPending);
  }

  @Override
  public long tickDueMillis() {
    return open ? link.tickDueMillis() : Long.MIN_VALUE;
  }

  @Override
  public void tick(long nowMillis) {
    if (open) {
      link.tick();
    } else if (++closingTicks > CLOSING_TICKS_MAX) {
      stream.reset();
    }
  }

  @Override
  public void ended(String reason) {
    open = false;
    link.onCarrierClosed(new WireFault(WireFault.Kind.CLOSED, reason));
  }

  // ---- Carrier methods

  @Override
  public InetSocketAddress socketAddress() {
    return relayLink.socketAddress();
  }

  @Override
  public InetSocketAddress localAddress() {
    return relayLink.localAddress();
  }

  @Override
  public Optional<Link> relayLink() {
    return Optional.of(relayLink);
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public boolean isWritable() {
    return writable;
  }

  @Override
  public void write(byte[] bytes, int size) {
    writable = stream.write(ByteBuffer.wrap(Arrays.copyOf(bytes, size)));
  }

  @Override
  public void flush() {} // The underlying link flushes when its current task ends.

  @Override
  public void flushAndClose() {
    open = false;
    stream.closeWrite();
  }

  @Override
  public void close() {
    if (open) {
      open = false;
      stream.reset();
    }
  }

  @Override
  public boolean execute(Runnable task) {
    return relayLink.execute(task);
  }
}
