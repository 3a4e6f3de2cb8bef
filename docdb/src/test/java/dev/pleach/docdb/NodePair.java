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
import java.util.stream.Stream;

/**
 * Two test nodes, Alice and Bob, that share one collection and sync only on request. Not
 * thread-safe.
 */
public final class NodePair implements AutoCloseable {
  private static final long REDIAL_DELAY_NANOS = 1_200_000_000L;

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final Node alice = new Node(network);
  private final Node bob = new Node(network);
  private final Collection aliceCollection;
  private final Collection bobCollection;
  private long lastDialNanos;

  public NodePair() {
    Database database = alice.pleach().createDatabase();
    aliceCollection = database.createCollection("c");
    bobCollection = bob.join(database).createCollection("c");
    disconnect();
  }

  public Collection aliceCollection() {
    return aliceCollection;
  }

  public Collection bobCollection() {
    return bobCollection;
  }

  public Node alice() {
    return alice;
  }

  public Node bob() {
    return bob;
  }

  private void disconnect() {
    network.cut(alice.peerId(), bob.peerId());
  }

  /**
   * Connects the nodes until their histories are equal, disconnects the nodes, and asserts that
   * their contents are equal.
   */
  public void sync() {
    network.mend(alice.peerId(), bob.peerId());
    connect();
    RootPair roots = awaitEqualHistories();
    disconnect();
    // The status of a peer describes the stored blocks, and erasures are applied afterwards.
    Stream.of(alice, bob)
        .forEach(node -> node.pleach().replica().erasures().obeyed().toCompletableFuture().join());
    assertThat(roots.alice().contentHash()).isEqualTo(roots.bob().contentHash());
    assertThat(bobCollection.find().toList()).isEqualTo(aliceCollection.find().toList());
  }

  /** Connects the nodes, and reconnects the nodes whenever the connection ends. */
  public void connectPermanently() {
    network.mend(alice.peerId(), bob.peerId());
    alice.replicateWith(bob);
  }

  private void connect() {
    lastDialNanos = System.nanoTime();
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
  private void reconnectIfDisconnected() {
    if (status(alice).peers().isEmpty() && System.nanoTime() - lastDialNanos > REDIAL_DELAY_NANOS) {
      connect();
    }
  }

  private record RootPair(ReplicaRoots alice, ReplicaRoots bob) {}

  /**
   * Returns the roots that have shown equal histories. Later roots can differ again for a moment,
   * for example while one node stores and deletes the purge record of an erased document.
   */
  private RootPair awaitEqualHistories() {
    // Computing the roots reads every document, so the roots are compared only after both nodes
    // report that they are in sync.
    await("both nodes are in sync")
        .untilAsserted(
            () -> {
              boolean areInSync = isInSync(alice) && isInSync(bob);
              if (!areInSync) {
                reconnectIfDisconnected();
              }
              assertThat(areInSync).as(() -> status(alice) + "; " + status(bob)).isTrue();
            });
    return await("the state roots are equal")
        .until(
            () -> new RootPair(roots(alice), roots(bob)),
            roots -> roots.alice().stateRoot().equals(roots.bob().stateRoot()));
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
    networkExecutor.shutdown();
  }
}
