package dev.pleach.adapter.libp2p.internal.stream;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.port.PeerId;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * One libp2p connection, which moves bytes between a {@link Carrier} and a {@link ProtocolStack}.
 * This class is the only place where the two interact. All methods run on the event loop of the
 * carrier, except that {@link #execute} and {@link #close} may be called from any thread.
 */
public final class Link implements ProtocolStack.Events {
  /** Messages of at least this size are flushed immediately. Smaller messages are batched. */
  private static final int FLUSH_BYTES = 32_768;

  /** The interval of ticks while work is pending. */
  public static final int TICK_MILLIS = 250;

  private static final ThreadLocal<byte[]> POLL =
      ThreadLocal.withInitial(() -> new byte[ProtocolStack.POLL_BYTES_MAX]);

  /**
   * The services that a link needs from its host. The methods are called on the link's event loop.
   */
  public interface Host {
    /** Creates the protocol stack for a new link. */
    ProtocolStack createStack(Link link, boolean dialer, Optional<PeerId> expected);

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
    void onInternalError(Link link, Throwable cause);
  }

  private final Host host;
  private final Carrier carrier;
  private final boolean dialer;
  private final ProtocolStack stack;
  private Optional<PeerId> remote = Optional.empty();
  private boolean isSending;
  private boolean closing;
  private boolean ended;

  public Link(Host host, Carrier carrier, boolean dialer, Optional<PeerId> expected) {
    this.host = host;
    this.carrier = carrier;
    this.dialer = dialer;
    this.stack = host.createStack(this, dialer, expected);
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
    return carrier.relayLink();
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
          runGuarded(task);
          sendPending();
        });
  }

  /** Opens a stream. Must be called on the event loop. */
  public boolean open(List<String> proposals, boolean eager, StreamHandler.Factory handler) {
    stack.setTime(host.nowMillis());
    return stack.open(proposals, eager, handler);
  }

  public int openStreams() {
    return stack.openStreams();
  }

  /** Sends a yamux GoAway and closes the link. The reason is only used locally and is not sent. */
  public void close(String reason) {
    execute(() -> stack.close(reason));
  }

  /** Closes the link like {@link #close}, unless a stream still needs the link. */
  public void closeIfUnused(String reason) {
    execute(
        () -> {
          if (!stack.isInUse()) {
            stack.close(reason); // In the same task, so that no stream can open in between.
          }
        });
  }

  /**
   * Closes the link because of a fault that a higher layer detected. Must be called on the event
   * loop.
   */
  public void fail(WireFault fault) {
    stack.fail(fault);
  }

  // ---- carrier events

  /**
   * Checks the timeouts, and returns the milliseconds until the next check. The carrier must also
   * call this method soon after each {@link Carrier#flush}.
   */
  public long tick() {
    runGuarded(() -> stack.tick(host.nowMillis()));
    sendPending();
    long now = host.nowMillis();
    return Math.max(TICK_MILLIS, Math.max(now, tickDueMillis()) - now);
  }

  /** Returns the time at which this link needs a tick, like {@link StreamHandler#tickDueMillis}. */
  public long tickDueMillis() {
    return stack.tickDueMillis();
  }

  /** Processes received bytes. The buffer is fully consumed before this method returns. */
  public void receive(ByteBuffer bytes) {
    if (!closing) {
      runGuarded(() -> stack.receive(bytes, host.nowMillis()));
      sendPending();
    }
  }

  /** Handles a carrier that has closed or failed. A failed carrier is closed by this method. */
  public void onCarrierClosed(WireFault cause) {
    end(cause);
    carrier.close();
  }

  /**
   * Runs a step. An exception from the step is an internal error, and closes only this connection.
   */
  private void runGuarded(Runnable step) {
    try {
      stack.setTime(host.nowMillis());
      step.run();
    } catch (RuntimeException e) {
      abort(e);
    }
  }

  /** Closes the link because of an internal error. */
  public void abort(Throwable cause) {
    host.onInternalError(this, cause);
    end(new WireFault(WireFault.Kind.CLOSED, "internal error: " + cause));
    carrier.close();
  }

  /** Sends pending output for as long as the carrier accepts it. */
  public void sendPending() {
    if (isSending || closing || !carrier.isOpen()) {
      return;
    }
    isSending = true;
    try {
      runGuarded(this::write);
      carrier.flush();
    } finally {
      isSending = false;
    }
    if (stack.fault().isPresent()) {
      finish(stack.fault().get());
    }
  }

  private void write() {
    byte[] scratch = POLL.get();
    while (carrier.isWritable()) {
      int size = stack.poll(scratch);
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
    carrier.flushAndClose();
  }

  private void end(WireFault fault) {
    if (!ended) {
      ended = true;
      WireFault first = stack.fault().orElse(fault);
      stack.end(first.text());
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
