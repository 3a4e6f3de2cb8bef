package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.ReplicaRoots;
import dev.pleach.replica.ReplicaStatus;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Two test nodes, Alice and Bob, that share one collection and sync only on request. Not
 * thread-safe.
 */
final class Pair implements AutoCloseable {
  private static final long SENT_AWAY_NANOS = 1_200_000_000L;

  private final ExecutorService wires = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(wires);
  private final Node alice = new Node(network);
  private final Node bob = new Node(network);
  private final Collection hers;
  private final Collection his;
  private long dialledNanos;

  Pair() {
    Database database = alice.pleach().createDatabase();
    hers = database.createCollection("c");
    his = bob.join(database).createCollection("c");
    part();
  }

  Collection hers() {
    return hers;
  }

  Collection his() {
    return his;
  }

  Node alice() {
    return alice;
  }

  Node bob() {
    return bob;
  }

  private void part() {
    network.cut(alice.peerId(), bob.peerId());
  }

  /**
   * Connects the nodes until their histories are equal, disconnects the nodes, and asserts that
   * their contents are equal.
   */
  void meet() {
    network.mend(alice.peerId(), bob.peerId());
    connect();
    awaitEqualHistories();
    part();
    assertThat(roots(alice).contentHash()).isEqualTo(roots(bob).contentHash());
    assertThat(his.find().toList()).isEqualTo(hers.find().toList());
  }

  /** Connects the nodes, and reconnects the nodes whenever the connection ends. */
  void connectForGood() {
    network.mend(alice.peerId(), bob.peerId());
    alice.follow(bob);
  }

  private void connect() {
    dialledNanos = System.nanoTime();
    alice
        .pleach()
        .replica()
        .connect(bob.pleach().replica().listenAddresses().get(0))
        .handle((peer, failure) -> peer)
        .toCompletableFuture()
        .join();
  }

  /**
   * Dials again if the nodes are not connected. A peer that recently used much engine time and
   * reconnects immediately is rejected for one second. On a busy machine this can happen to any
   * peer.
   */
  private void connectAgainIfApart() {
    if (status(alice).peers().isEmpty() && System.nanoTime() - dialledNanos > SENT_AWAY_NANOS) {
      connect();
    }
  }

  private void awaitEqualHistories() {
    // Computing the roots reads every document, so the roots are compared only after both nodes
    // report that they are in sync.
    await("both nodes are in sync")
        .untilAsserted(
            () -> {
              boolean areInSync = isInSync(alice) && isInSync(bob);
              if (!areInSync) {
                connectAgainIfApart();
              }
              assertThat(areInSync).as(() -> status(alice) + "; " + status(bob)).isTrue();
            });
    await("the state roots are equal")
        .until(() -> roots(alice).stateRoot().equals(roots(bob).stateRoot()));
  }

  private static ReplicaStatus status(Node node) {
    return node.pleach().replica().status().toCompletableFuture().join();
  }

  private static boolean isInSync(Node node) {
    List<PeerStatus> peers = status(node).peers();
    return !peers.isEmpty() && peers.get(0).isInSync();
  }

  private static ReplicaRoots roots(Node node) {
    return node.pleach().replica().roots().toCompletableFuture().join();
  }

  @Override
  public void close() {
    alice.close();
    bob.close();
    wires.shutdown();
  }
}
