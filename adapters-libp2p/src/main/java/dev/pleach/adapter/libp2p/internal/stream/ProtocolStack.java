package dev.pleach.adapter.libp2p.internal.stream;

import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.noise.NoiseTransport;
import dev.pleach.adapter.libp2p.internal.yamux.Yamux;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Combines all protocols of one connection into one state machine. The inputs are raw bytes and
 * timestamps. The outputs are raw bytes, events and one final fault. The class uses no socket,
 * thread or clock, and throws no exception because of the peer's behaviour. Not thread-safe.
 *
 * <p>The caller first calls {@link #receive}, {@link #tick} or a command. The caller then calls
 * {@link #poll} until it returns 0, and repeats. Once {@link #fault} is present, {@link #poll} may
 * still return final bytes. After those, the caller must close the connection and call {@link
 * #end}.
 */
public final class ProtocolStack {
  /**
   * The buffer size that {@link #poll} needs: one encrypted message of maximum size, with its
   * prefix.
   */
  static final int POLL_BYTES_MAX = NoiseTransport.MESSAGE_BYTES_MAX + 2;

  /** Receives the events of the connection, synchronously within the call that causes them. */
  public interface Events extends Session.FaultListener {
    /**
     * Reports that the peer is authenticated and that streams can be opened. A fault thrown by this
     * method closes the connection.
     */
    void secured(PeerId remote) throws WireFault;
  }

  /** Creates the session when the peer is authenticated. */
  public interface SessionFactory {
    Session create(PeerId remote, NoiseTransport noise, long nowMillis);
  }

  /**
   * Present until the peer is authenticated. The keys and buffers of the upgrade are then released.
   */
  private Optional<Upgrade> upgrade;

  private final SessionFactory sessionFactory;
  private final Events events;
  private final long startedMillis;
  private final long setUpMillisMax;
  private byte[] pending = new byte[0];
  private int pendingFrom;
  private Optional<Session> session = Optional.empty();
  private Optional<WireFault> fault = Optional.empty();
  private boolean ended;

  public ProtocolStack(
      Upgrade upgrade,
      SessionFactory sessionFactory,
      Events events,
      long setUpMillisMax,
      long nowMillis) {
    this.upgrade = Optional.of(upgrade);
    this.sessionFactory = sessionFactory;
    this.events = events;
    this.setUpMillisMax = setUpMillisMax;
    this.startedMillis = nowMillis;
  }

  /** Processes bytes from the network. The buffer is fully consumed before this method returns. */
  void receive(ByteBuffer in, long nowMillis) {
    runGuarded(
        () -> {
          if (upgrade.isPresent()) {
            setUp(upgrade.get(), in, nowMillis);
          }
          if (session.isPresent()) {
            session.get().receive(in);
          }
        });
  }

  private void setUp(Upgrade currentUpgrade, ByteBuffer in, long nowMillis) throws WireFault {
    currentUpgrade.receive(in);
    if (currentUpgrade.isDone()) {
      byte[] last = currentUpgrade.poll();
      Session secured =
          sessionFactory.create(currentUpgrade.remote(), currentUpgrade.transport(), nowMillis);
      session = Optional.of(secured);
      upgrade = Optional.empty();
      // If an outbound connection is rejected here, the last handshake message is not sent, so the
      // peer never considers the connection authenticated.
      events.secured(currentUpgrade.remote());
      appendPending(last);
      secured.receivePlain(currentUpgrade.remainingPlaintext());
    }
  }

  /** Sets the time of the following commands and output. */
  void setTime(long nowMillis) {
    if (session.isPresent()) {
      session.get().setTime(nowMillis);
    }
  }

  long tickDueMillis() {
    return session.isPresent() ? session.get().tickDueMillis() : startedMillis + setUpMillisMax;
  }

  void tick(long nowMillis) {
    runGuarded(
        () -> {
          if (session.isPresent()) {
            session.get().tick(nowMillis);
          } else if (nowMillis - startedMillis >= setUpMillisMax) {
            throw WireFault.timeout("connection set-up", setUpMillisMax);
          }
        });
  }

  /** Opens a stream; see {@link Session#open}. Also returns false if the connection is not open. */
  boolean open(List<String> proposals, boolean eager, StreamHandler.Factory handler) {
    return fault.isEmpty() && session.isPresent() && session.get().open(proposals, eager, handler);
  }

  boolean isInUse() {
    return session.isPresent() && session.get().isInUse();
  }

  int openStreams() {
    return session.map(Session::openStreams).orElse(0);
  }

  /**
   * Writes the next bytes to send into {@code out}, which must have {@link #POLL_BYTES_MAX} bytes.
   *
   * @return the number of bytes written, or 0 if there is nothing to send
   */
  int poll(byte[] out) {
    if (upgrade.isPresent() && fault.isEmpty()) {
      appendPending(upgrade.get().poll());
    }
    if (pendingFrom < pending.length) {
      int count = Math.min(out.length, pending.length - pendingFrom);
      System.arraycopy(pending, pendingFrom, out, 0, count);
      pendingFrom += count;
      return count;
    }
    return session.map(open -> pollSession(open, out)).orElse(0);
  }

  private int pollSession(Session open, byte[] out) {
    try {
      return open.poll(out, 0);
    } catch (WireFault e) {
      fail(e);
      return 0;
    }
  }

  private void appendPending(byte[] more) {
    if (more.length > 0) {
      byte[] rest = Arrays.copyOfRange(pending, pendingFrom, pending.length);
      pending = PeerIds.concat(rest, more);
      pendingFrom = 0;
    }
  }

  /** Returns the reason why the connection has ended, or an empty optional if it has not ended. */
  Optional<WireFault> fault() {
    return fault;
  }

  /**
   * Queues a GoAway. The connection can be closed after {@link #poll} has returned the remaining
   * bytes.
   */
  void close(String reason) {
    if (fault.isEmpty()) {
      session.ifPresent(open -> open.goAway(Yamux.GO_AWAY_NORMAL));
      fault = Optional.of(new WireFault(WireFault.Kind.CLOSED, reason));
    }
  }

  /**
   * Notifies the handlers of all streams that the network connection has closed. Further calls have
   * no effect.
   */
  void end(String reason) {
    if (fault.isEmpty()) {
      fault = Optional.of(new WireFault(WireFault.Kind.CLOSED, reason));
    }
    if (!ended) {
      ended = true;
      session.ifPresent(open -> open.end(fault.orElseThrow().text()));
    }
  }

  /** An action that may fail because of the peer's behaviour. */
  interface Step {
    void run() throws WireFault;
  }

  private void runGuarded(Step step) {
    if (fault.isPresent()) {
      return;
    }
    try {
      step.run();
    } catch (WireFault e) {
      fail(e);
    }
  }

  /** Ends the connection because of a fault that this class or a higher layer detected. */
  void fail(WireFault e) {
    if (fault.isEmpty()) {
      fault = Optional.of(e);
      if (e.kind() != WireFault.Kind.CLOSED) {
        session.ifPresent(open -> open.goAway(Yamux.GO_AWAY_PROTOCOL_ERROR));
      }
    }
  }
}
