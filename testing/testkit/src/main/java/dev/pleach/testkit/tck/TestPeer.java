package dev.pleach.testkit.tck;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Starts a transport under test and records its connections. All state is guarded by the lock of
 * the contract monitor.
 */
final class TestPeer implements TransportListener {
  private final String name;
  private final Transport transport;
  private final ContractMonitor monitor;
  private final List<RecordingConnectionListener> listeners = new ArrayList<>();
  private volatile Runnable connectAction = () -> {};

  TestPeer(String name, Transport transport, ContractMonitor monitor) {
    this.name = name;
    this.transport = transport;
    this.monitor = monitor;
    transport.start(this);
  }

  Transport transport() {
    return transport;
  }

  PeerId id() {
    return transport.self();
  }

  PeerAddress address() {
    List<PeerAddress> addresses = transport.listenAddresses();
    ContractAssertions.assertTrue(
        !addresses.isEmpty(), "a started transport should have a listen address but has none");
    return addresses.get(0);
  }

  /** Sets an action that runs inside every later call of {@code connected}. */
  void setConnectAction(Runnable action) {
    connectAction = action;
  }

  @Override
  public ConnectionListener connected(Connection connection) {
    RecordingConnectionListener listener = new RecordingConnectionListener(monitor, connection);
    synchronized (monitor) {
      if (findOpenConnection(connection.remote()).isPresent()) {
        monitor.recordViolation(
            "T1: At most one connection is open between two peers: a second connection was"
                + " reported at "
                + name
                + " while the first had not closed");
      }
      if (connection.remote().equals(id())) {
        monitor.recordViolation(
            "T1: A dial of the local peer's own address fails: the transport connected to itself");
      }
      listeners.add(listener);
      monitor.recordEvent();
    }
    connectAction.run();
    return listener;
  }

  Optional<RecordingConnectionListener> findOpenConnection(PeerId remote) {
    synchronized (monitor) {
      return listeners.stream()
          .filter(listener -> listener.isOpen() && listener.connection().remote().equals(remote))
          .findFirst();
    }
  }

  int connectionCount() {
    synchronized (monitor) {
      return listeners.size();
    }
  }

  /** Waits for an open connection to the peer, and returns the listener of that connection. */
  RecordingConnectionListener awaitConnection(TestPeer remote) {
    monitor.await(
        "connection to " + remote + " reported at " + this,
        () -> findOpenConnection(remote.id()).isPresent());
    return findOpenConnection(remote.id()).orElseThrow();
  }

  /**
   * Dials a peer and waits for the result. The dial must return that peer, and the connection must
   * have been reported before the dial completes.
   */
  RecordingConnectionListener dial(TestPeer remote) {
    awaitDial(remote, transport.dial(remote.address()).toCompletableFuture());
    return findOpenConnection(remote.id())
        .orElseThrow(
            () ->
                new AssertionError(
                    "T1: A connection is reported before dial completes: the dial of "
                        + remote
                        + " completed, and connected had not been called"));
  }

  /** Waits until the dial of a listening peer completes successfully. */
  void awaitDial(TestPeer remote, CompletableFuture<PeerId> dial) {
    monitor.awaitCompletion("end of the dial of " + remote + ", who listens", dial);
    try {
      ContractAssertions.assertEqual("the peer that was dialled", remote.id(), dial.join());
    } catch (CompletionException e) {
      throw new AssertionError(
          "the dial of " + remote + ", who listens, failed: " + e.getCause(), e);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
