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
abstract class PeerSuite extends Suite {
  static final List<String> NAMES = List.of("Alice", "Bob", "Carol");

  final Witness witness = new Witness(this::silence);
  final List<TestPeer> peers = new ArrayList<>();
  private final List<TestPeer> named = new ArrayList<>();

  /** Creates a transport that has not been started. The suite closes the transport. */
  protected abstract Transport create(SigningKey key);

  /** Returns the timeout for waiting for an expected event while no other event occurs. */
  Patience silence() {
    return Patience.begin();
  }

  @AfterEach
  void closeAndJudge() {
    peers.forEach(peer -> peer.transport().close());
    witness.judge();
  }

  final TestPeer alice() {
    return named(1);
  }

  final TestPeer bob() {
    return named(2);
  }

  final TestPeer carol() {
    return named(3);
  }

  /**
   * Returns the peer with the given number. Peers are started on first use, always in the same
   * order.
   */
  private TestPeer named(int number) {
    while (named.size() < number) {
      named.add(peer(named.size() + 1));
    }
    return named.get(number - 1);
  }

  /** Starts the peer with the given number, from 1 to 3. */
  final TestPeer peer(int number) {
    TestPeer peer = new TestPeer(NAMES.get(number - 1), create(Samples.key(number)), witness);
    peers.add(peer);
    return peer;
  }
}
