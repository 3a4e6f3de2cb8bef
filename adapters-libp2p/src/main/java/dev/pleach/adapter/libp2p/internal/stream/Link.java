package dev.pleach.adapter.libp2p.internal.stream;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.port.PeerId;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * One libp2p connection, which moves bytes between a {@link Carrier} and a {@link Wire}. This class
 * is the only place where the two interact. All methods run on the event loop of the carrier,
 * except that {@link #execute} and {@link #close} may be called from any thread.
 */
public final class Link implements Wire.Events {
  /** Messages of at least this size are flushed immediately. Smaller messages are batched. */
  private static final int FLUSH_BYTES = 32_768;

  private static final ThreadLocal<byte[]> POLL =
      ThreadLocal.withInitial(() -> new byte[Wire.POLL_BYTES_MAX]);

  /**
   * The services that a link needs from its host. The methods are called on the link's event loop.
   */
  public interface Host {
    /** Creates the protocol stack for a new link. */
    Wire wire(Link link, boolean dialer, Optional<PeerId> expected);

    long nowMillis();

    /** Reports that the peer is authenticated. The host throws a fault to reject the peer. */
    void secured(Link link) throws WireFault;

    void streamFailed(Link link, String protocol, WireFault fault);

    /**
     * Reports that the link has closed. Called exactly once, even for links that were never
     * secured.
     */
    void ended(Link link, WireFault fault);

    /** Reports an internal error, as opposed to an error of the peer. */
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

  /** Returns the authenticated peer. */
  public PeerId remote() {
    return remote.orElseThrow(() -> new IllegalStateException("the peer is not authenticated yet"));
  }

  public boolean isSecured() {
    return remote.isPresent();
  }

  /**
   * Returns the remote address of the socket. For a relayed link, this is the address of the relay.
   */
  public InetSocketAddress socketAddress() {
    return carrier.socketAddress();
  }

  /** Returns the local address of the socket. */
  public InetSocketAddress localAddress() {
    return carrier.localAddress();
  }

  /** Returns whether the link goes through a relay, which may limit the link. */
  public boolean isRelayed() {
    return relay().isPresent();
  }

  /** Returns the link to the relay that carries this link, if there is one. */
  public Optional<Link> relay() {
    return carrier.below();
  }

  /** Returns a short description of the link for log lines. */
  public String name() {
    return remote.map(PeerId::toString).orElse("an unauthenticated peer")
        + (isRelayed() ? " through the relay at " : " at ")
        + socketAddress();
  }

  /**
   * Runs a task on the event loop, and then sends the output that the task has produced.
   *
   * @return false if the event loop has stopped, in which case the task is dropped
   */
  public boolean execute(Runnable task) {
    return carrier.execute(
        () -> {
          guard(task);
          pump();
        });
  }

  /** Opens a stream. Must be called on the event loop. */
  public boolean open(List<String> proposals, boolean eager, StreamHandler.Factory handler) {
    return wire.open(proposals, eager, handler);
  }

  public int openStreams() {
    return wire.openStreams();
  }

  /** Sends a yamux GoAway and closes the link. The reason is only used locally and is not sent. */
  public void close(String reason) {
    execute(() -> wire.close(reason));
  }

  /** Closes the link like {@link #close}, unless a stream still needs the link. */
  public void closeIfUnused(String reason) {
    execute(
        () -> {
          if (!wire.isHeld()) {
            wire.close(reason); // In the same task, so that no stream can open in between.
          }
        });
  }

  /**
   * Closes the link because of a fault that a higher layer detected. Must be called on the event
   * loop.
   */
  public void fail(WireFault fault) {
    wire.fail(fault);
  }

  // ---- carrier events

  /**
   * Checks the timeouts. Called about four times a second, or every two seconds if there are
   * thousands of links.
   */
  public void tick() {
    guard(() -> wire.tick(host.nowMillis()));
    pump();
  }

  /** Processes received bytes. The buffer is fully consumed before this method returns. */
  public void receive(ByteBuffer bytes) {
    if (!closing) {
      guard(() -> wire.receive(bytes, host.nowMillis()));
      pump();
    }
  }

  /** Handles a carrier that has closed or failed. A failed carrier is closed by this method. */
  public void lost(WireFault why) {
    end(why);
    carrier.close();
  }

  /**
   * Runs a step. An exception from the step is an internal error, and closes only this connection.
   */
  private void guard(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      breakOff(e);
    }
  }

  /** Closes the link because of an internal error. */
  public void breakOff(Throwable cause) {
    host.broken(this, cause);
    end(new WireFault(WireFault.Kind.CLOSED, "internal error: " + cause));
    carrier.close();
  }

  /** Sends pending output for as long as the carrier accepts it. */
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
        carrier.flush(); // The peer can decrypt this message while we encrypt the next.
      }
    }
  }

  /** Closes the carrier after the final bytes, once the protocol stack has terminated. */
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

  // ---- protocol stack events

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
