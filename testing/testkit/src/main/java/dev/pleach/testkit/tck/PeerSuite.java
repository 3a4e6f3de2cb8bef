package dev.pleach.testkit.tck;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Transport;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/**
 * The base class of the transport suites, which provides up to three peers and a monitor of all
 * their events.
 */
abstract class PeerSuite extends ContractSuite {
  static final List<String> NAMES = List.of("Alice", "Bob", "Carol");

  final ContractMonitor monitor = new ContractMonitor(this::idleTimeout);
  final List<TestPeer> peers = new ArrayList<>();
  private final List<TestPeer> namedPeers = new ArrayList<>();

  /** Creates a transport that has not been started. The suite closes the transport. */
  protected abstract Transport create(SigningKey key);

  /** Returns the timeout for waiting for an expected event while no other event occurs. */
  IdleTimeout idleTimeout() {
    return IdleTimeout.withDefaultDuration();
  }

  @AfterEach
  void closeAndCheckViolations() {
    peers.forEach(peer -> peer.transport().close());
    monitor.checkNoViolation();
  }

  final TestPeer alice() {
    return namedPeer(1);
  }

  final TestPeer bob() {
    return namedPeer(2);
  }

  final TestPeer carol() {
    return namedPeer(3);
  }

  /**
   * Returns the peer with the given number. Peers are started on first use, always in the same
   * order.
   */
  private TestPeer namedPeer(int number) {
    while (namedPeers.size() < number) {
      namedPeers.add(startPeer(namedPeers.size() + 1));
    }
    return namedPeers.get(number - 1);
  }

  /** Starts the peer with the given number, from 1 to 3. */
  final TestPeer startPeer(int number) {
    TestPeer peer = new TestPeer(NAMES.get(number - 1), create(Samples.key(number)), monitor);
    peers.add(peer);
    return peer;
  }
}
