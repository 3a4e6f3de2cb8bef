package dev.pleach.adapter.libp2p.internal.stream;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.port.PeerId;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Moves bytes between one {@link Carrier} and one {@link Wire}: the only place where the two meet.
 * All of it runs on the event loop of the carrier; {@link #execute} and {@link #close} may be
 * called from any thread.
 */
public final class Link implements Wire.Events {
  /** Messages from this size on are sent at once; smaller ones together. */
  private static final int FLUSH_BYTES = 32_768;

  private static final ThreadLocal<byte[]> POLL =
      ThreadLocal.withInitial(() -> new byte[Wire.POLL_BYTES_MAX]);

  /** What a link asks of its surroundings, on its event loop. */
  public interface Host {
    /** The protocols stack of a new link. */
    Wire wire(Link link, boolean dialer, Optional<PeerId> expected);

    long nowMillis();

    /** The peer is proven; a fault refuses it. */
    void secured(Link link) throws WireFault;

    void streamFailed(Link link, String protocol, WireFault fault);

    /** The link is over; said exactly once, also for links that were never secured. */
    void ended(Link link, WireFault fault);

    /** Our own mistake. */
    void broken(Link link, Throwable cause);
  }

  private final Host host;
  private final Carrier carrier;
  private final boolean dialer;
  private final Wire wire;
  private Optional<PeerId> remote = Optional.empty();
  private boolean pumping;
  private boolean closing;
  private boolean ended;

  public Link(Host host, Carrier carrier, boolean dialer, Optional<PeerId> expected) {
    this.host = host;
    this.carrier = carrier;
    this.dialer = dialer;
    this.wire = host.wire(this, dialer, expected);
  }

  public boolean isDialer() {
    return dialer;
  }

  /** The proven peer. */
  public PeerId remote() {
    return remote.orElseThrow(() -> new IllegalStateException("the peer is not proven yet"));
  }

  public boolean isSecured() {
    return remote.isPresent();
  }

  /** Where the other end of the socket is; of a relayed link, that of the relay. */
  public InetSocketAddress socketAddress() {
    return carrier.socketAddress();
  }

  /** Our own end of that socket. */
  public InetSocketAddress localAddress() {
    return carrier.localAddress();
  }

  /** Whether a relay carries it, who may limit it. */
  public boolean isRelayed() {
    return relay().isPresent();
  }

  /** The link to the relay that carries this one, if one does. */
  public Optional<Link> relay() {
    return carrier.below();
  }

  /** A few words for a log line. */
  public String name() {
    return remote.map(PeerId::toString).orElse("a stranger")
        + (isRelayed() ? " by the relay at " : " at ")
        + socketAddress();
  }

  /**
   * Runs a task on the event loop and sends what it gave rise to.
   *
   * @return false if the event loop has ended: the task is dropped
   */
  public boolean execute(Runnable task) {
    return carrier.execute(
        () -> {
          guard(task);
          pump();
        });
  }

  /** Opens a stream; only on the event loop. */
  public boolean open(List<String> proposals, boolean eager, StreamHandler.Factory handler) {
    return wire.open(proposals, eager, handler);
  }

  public int openStreams() {
    return wire.openStreams();
  }

  /** Says goodbye and closes; the reason is for our own log. */
  public void close(String reason) {
    execute(() -> wire.close(reason));
  }

  /** The same unless there are streams that it is needed for. */
  public void closeIfUnused(String reason) {
    execute(
        () -> {
          if (!wire.isHeld()) {
            wire.close(reason); // in the same step, or a stream might be opened in between
          }
        });
  }

  /** Ends the link for a fault that was found above it; only on the event loop. */
  public void fail(WireFault fault) {
    wire.fail(fault);
  }

  // ---- what the carrier tells

  /** Time passes; called about four times a second, among thousands of links every other second. */
  public void tick() {
    guard(() -> wire.tick(host.nowMillis()));
    pump();
  }

  /** Bytes came; they are used before this returns. */
  public void receive(ByteBuffer bytes) {
    if (!closing) {
      guard(() -> wire.receive(bytes, host.nowMillis()));
      pump();
    }
  }

  /** The carrier is closed, or has failed; then it is closed here. */
  public void lost(WireFault why) {
    end(why);
    carrier.close();
  }

  /** Runs a step of ours; what it throws is a mistake of ours and costs this connection alone. */
  private void guard(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      breakOff(e);
    }
  }

  /** Ends the link over a mistake of ours. */
  public void breakOff(Throwable cause) {
    host.broken(this, cause);
    end(new WireFault(WireFault.Kind.CLOSED, "an error of ours: " + cause));
    carrier.close();
  }

  /** Sends what there is to send, as far as the carrier takes it. */
  public void pump() {
    if (pumping || closing || !carrier.isOpen()) {
      return;
    }
    pumping = true;
    try {
      guard(this::write);
      carrier.flush();
    } finally {
      pumping = false;
    }
    if (wire.fault().isPresent()) {
      finish(wire.fault().get());
    }
  }

  private void write() {
    byte[] scratch = POLL.get();
    while (carrier.isWritable()) {
      int size = wire.poll(scratch);
      if (size == 0) {
        return;
      }
      carrier.write(scratch, size);
      if (size >= FLUSH_BYTES) {
        carrier.flush(); // so that the other side opens this one while we seal the next
      }
    }
  }

  /** The wire is over: the last words are on their way, so close behind them. */
  private void finish(WireFault fault) {
    closing = true;
    end(fault);
    carrier.finish();
  }

  private void end(WireFault fault) {
    if (!ended) {
      ended = true;
      WireFault first = wire.fault().orElse(fault);
      wire.end(first.text());
      host.ended(this, first);
    }
  }

  // ---- events of the wire

  @Override
  public void secured(PeerId peer) throws WireFault {
    remote = Optional.of(peer);
    host.secured(this);
  }

  @Override
  public void streamFailed(String protocol, WireFault fault) {
    host.streamFailed(this, protocol, fault);
  }
}
