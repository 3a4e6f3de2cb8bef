package dev.pleach.testkit.asserting;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.ForwardingTransport;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Wraps a transport and checks that its callers follow the contract. The rules are:
 *
 * <ul>
 *   <li>{@code start} is called once, before {@code dial} and before {@code close}.
 *   <li>Every frame has a valid length.
 *   <li>At most {@link #CONTROL_FRAMES_MAX} frames are sent on a blocked connection until the
 *       connection becomes writable.
 *   <li>{@code consumed} reports no more bytes than were received.
 * </ul>
 *
 * <p>A violation throws {@link AssertionError} to the caller. The violation is also recorded in
 * {@link #breaches}, because a caller on another thread may swallow the error. Thread-safe.
 */
public final class AssertingTransport implements ForwardingTransport {
  /**
   * The maximum number of frames that may be sent on a blocked connection. The contract of the port
   * calls this "a few".
   */
  public static final int CONTROL_FRAMES_MAX = 16;

  private final Transport transport;
  private final List<String> breaches = new ArrayList<>();
  private boolean started;
  private boolean closed;

  private AssertingTransport(Transport transport) {
    this.transport = transport;
  }

  /** Wraps a transport to check its callers. */
  public static AssertingTransport around(Transport transport) {
    return new AssertingTransport(transport);
  }

  /** Returns the contract violations recorded so far. */
  public List<String> breaches() {
    synchronized (breaches) {
      return List.copyOf(breaches);
    }
  }

  AssertionError recordViolation(String message) {
    synchronized (breaches) {
      breaches.add(message);
    }
    return new AssertionError(message);
  }

  @Override
  public Transport inner() {
    return transport;
  }

  @Override
  public void start(TransportListener listener) {
    synchronized (this) {
      if (started || closed) {
        throw recordViolation("the transport is started twice or after it was closed");
      }
      started = true;
    }
    transport.start(
        new TransportListener() {
          @Override
          public ConnectionListener connected(Connection connection) {
            AssertingConnection wrapped =
                new AssertingConnection(AssertingTransport.this, connection);
            return wrapped.wrapListener(listener.connected(wrapped));
          }

          @Override
          public void networkChanged() {
            listener.networkChanged();
          }

          @Override
          public void addressesChanged() {
            listener.addressesChanged();
          }
        });
  }

  @Override
  public CompletionStage<PeerId> dial(PeerAddress address) {
    synchronized (this) {
      if (!started) {
        throw recordViolation("dial of " + address + " before start");
      }
    }
    return transport.dial(address);
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    transport.close();
  }
}
