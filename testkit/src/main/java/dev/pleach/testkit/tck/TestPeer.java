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
  private final Witness witness;
  private final List<Ear> ears = new ArrayList<>();
  private volatile Runnable whileConnecting = () -> {};

  TestPeer(String name, Transport transport, Witness witness) {
    this.name = name;
    this.transport = transport;
    this.witness = witness;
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
    Check.that(
        !addresses.isEmpty(), "a started transport should have a listen address but has none");
    return addresses.get(0);
  }

  /** Sets an action that runs inside every later call of {@code connected}. */
  void whileConnecting(Runnable action) {
    whileConnecting = action;
  }

  @Override
  public ConnectionListener connected(Connection connection) {
    Ear ear = new Ear(witness, connection);
    synchronized (witness) {
      if (openEar(connection.remote()).isPresent()) {
        witness.breach(
            "T1: At most one connection is open between two peers: a second connection was"
                + " reported at "
                + name
                + " while the first had not closed");
      }
      if (connection.remote().equals(id())) {
        witness.breach(
            "T1: A dial of the local peer's own address fails: the transport connected to itself");
      }
      ears.add(ear);
      witness.hear();
    }
    whileConnecting.run();
    return ear;
  }

  Optional<Ear> openEar(PeerId remote) {
    synchronized (witness) {
      return ears.stream()
          .filter(ear -> ear.isOpen() && ear.connection().remote().equals(remote))
          .findFirst();
    }
  }

  int connectionCount() {
    synchronized (witness) {
      return ears.size();
    }
  }

  /** Waits for an open connection to the peer, and returns the listener of that connection. */
  Ear ear(TestPeer remote) {
    witness.await(
        "connection to " + remote + " reported at " + this, () -> openEar(remote.id()).isPresent());
    return openEar(remote.id()).orElseThrow();
  }

  /**
   * Dials a peer and waits for the result. The dial must return that peer, and the connection must
   * have been reported before the dial completes.
   */
  Ear dial(TestPeer remote) {
    awaitDial(remote, transport.dial(remote.address()).toCompletableFuture());
    return openEar(remote.id())
        .orElseThrow(
            () ->
                new AssertionError(
                    "T1: A connection is reported before dial completes: the dial of "
                        + remote
                        + " completed, and connected had not been called"));
  }

  /** Waits until the dial of a listening peer completes successfully. */
  void awaitDial(TestPeer remote, CompletableFuture<PeerId> dial) {
    witness.awaitEnd("end of the dial of " + remote + ", who listens", dial);
    try {
      Check.equal("the peer that was dialled", remote.id(), dial.join());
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
