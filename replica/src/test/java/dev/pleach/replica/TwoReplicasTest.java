package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.kernel.ingest.ReceiverFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests sync between two or three replicas that use the real head exchange protocol on one {@link
 * ManualScheduler}.
 */
@Tag("long")
class TwoReplicasTest {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final Peer alice = new Peer(1);
  private final Peer bob = new Peer(2);

  /** A device: the store and keys that survive a restart, and the currently running replica. */
  private final class Peer {
    private final Store store = InMemStore.create();
    private final Random random;
    private final KeyStore keys;
    private Transport transport;
    private Replica replica;

    Peer(int number) {
      random = new Random(number);
      keys = InMemKeyStore.create(random::nextBytes);
      transport = network.transport(id());
      replica = open();
    }

    PeerId id() {
      return new PeerId(keys.peerKey().publicKey());
    }

    private Replica open() {
      return Replica.open(
          scheduler.ports(store, keys, random, transport), ReplicaOptions.defaults());
    }

    void restart() {
      scheduler.await(replica.closeAsync());
      transport.close();
      scheduler.runUntilIdle();
      transport = network.transport(id());
      replica = open();
      scheduler.runUntilIdle();
    }

    PeerAddress address() {
      return replica.listenAddresses().get(0);
    }

    void set(String document, String field, Value value) {
      scheduler.await(
          replica.edit(
              Histories.name(document), (editor, now) -> editor.set(Path.of(field), value)));
    }

    void increment(String document) {
      scheduler.await(
          replica.edit(
              Histories.name(document),
              (editor, now) -> editor.increment(Path.of("n"), Value.of(1))));
    }

    Value read(String document) {
      return scheduler
          .await(replica.read(Histories.name(document).documentId()))
          .orElseThrow()
          .toValue();
    }

    ReplicaRoots roots() {
      return scheduler.await(replica.roots());
    }

    void join() {
      scheduler.await(replica.join(SCOPE));
    }
  }

  private void connect(Peer from, Peer to) {
    scheduler.await(from.replica.addReplicator(to.address()));
    scheduler.advance(Duration.ofSeconds(5));
  }

  private void assertConverged(Peer... peers) {
    for (Peer peer : peers) {
      assertThat(peer.roots()).isEqualTo(peers[0].roots());
      assertThat(StoreCheck.run(peer.store, blocks -> {}).findings()).isEmpty();
    }
  }

  @Test
  void defra1275_connect_syncsBothDirections() {
    alice.join();
    bob.join();
    alice.set("doc", "title", Value.of("hedge"));
    bob.set("doc", "done", Value.of(true));
    alice.increment("doc");
    bob.increment("doc");
    connect(bob, alice);
    assertConverged(alice, bob);
    assertThat(alice.read("doc"))
        .isEqualTo(
            Value.of(Map.of("title", Value.of("hedge"), "done", Value.of(true), "n", Value.of(2))));
  }

  @Test
  void roots_queriedAfterEachChange_equalRootsAfterRestart() {
    alice.join();
    for (String document : List.of("one", "two", "one", "three", "one")) {
      ReplicaRoots before = alice.roots();
      alice.increment(document);
      ReplicaRoots after = alice.roots();
      assertThat(after.stateRoot()).isNotEqualTo(before.stateRoot());
      assertThat(after.contentHash()).isNotEqualTo(before.contentHash());
      alice.restart();
      assertThat(alice.roots()).isEqualTo(after);
      assertThat(alice.roots()).isEqualTo(after);
    }
  }

  @Test
  void inSync_afterAnyCombinationOfChanges_isReportedOnBothSides() {
    alice.join();
    bob.join();
    connect(bob, alice);
    assertInSync("without documents");
    alice.increment("doc");
    scheduler.advance(Duration.ofSeconds(5));
    assertInSync("after a live push");
    List<Runnable> changes =
        List.of(
            () -> alice.increment("doc"),
            () -> bob.increment("doc"),
            () -> alice.increment("new to bob"),
            () -> bob.increment("new to alice"));
    for (int changeMask = 1; changeMask < 1 << changes.size(); changeMask++) {
      network.cut(alice.id(), bob.id());
      for (int i = 0; i < changes.size(); i++) {
        if ((changeMask >> i & 1) == 1) {
          changes.get(i).run();
        }
      }
      network.mend(alice.id(), bob.id());
      scheduler.advance(Duration.ofSeconds(5));
      assertInSync("after changes " + Integer.toBinaryString(changeMask));
    }
  }

  private void assertInSync(String when) {
    for (Peer peer : List.of(alice, bob)) {
      assertThat(scheduler.await(peer.replica.status()).peers())
          .as(when)
          .singleElement()
          .satisfies(status -> assertThat(status.isInSync()).as("%s", status).isTrue());
    }
    assertConverged(alice, bob);
  }

  @Test
  void connected_editsArriveLiveBothWays() {
    alice.join();
    bob.join();
    connect(bob, alice);
    List<DocumentChange> changes = new ArrayList<>();
    scheduler.await(bob.replica.subscribe(SCOPE.scopeId(), (id, state) -> {}, changes::add));
    for (int i = 0; i < 20; i++) {
      alice.increment("doc");
      bob.increment("doc");
    }
    scheduler.advance(Duration.ofSeconds(5));
    assertConverged(alice, bob);
    assertThat(alice.read("doc")).isEqualTo(Value.of(Map.of("n", Value.of(40))));
    assertThat(changes).hasSizeGreaterThanOrEqualTo(21);
    assertThat(changes).anyMatch(DocumentChange::isLocal).anyMatch(change -> !change.isLocal());
  }

  @Test
  void manyDocuments_reachALateJoiner() {
    alice.join();
    for (int i = 0; i < 500; i++) {
      alice.set("doc" + i, "n", Value.of(i));
    }
    connect(bob, alice);
    bob.join();
    scheduler.advance(Duration.ofSeconds(30));
    assertConverged(alice, bob);
    assertThat(bob.read("doc499")).isEqualTo(Value.of(Map.of("n", Value.of(499))));
  }

  @Test
  void defraRs1154_retryRedials() {
    alice.join();
    bob.join();
    PeerAddress before = alice.address();
    connect(bob, alice);
    network.cut(alice.id(), bob.id());
    scheduler.runUntilIdle();
    alice.set("doc", "a", Value.of(1));
    bob.set("doc", "b", Value.of(2));
    scheduler.advance(Duration.ofSeconds(3));
    network.mend(alice.id(), bob.id());
    scheduler.advance(Duration.ofSeconds(40));
    assertConverged(alice, bob);
    assertThat(scheduler.await(bob.replica.status()).replicators())
        .singleElement()
        .satisfies(replicator -> assertThat(replicator.isConnected()).isTrue())
        .satisfies(replicator -> assertThat(replicator.address()).isEqualTo(before));
  }

  @Test
  void restart_resumesReplicatorsAndScopes() {
    alice.join();
    bob.join();
    connect(bob, alice);
    bob.restart();
    alice.set("doc", "a", Value.of(1));
    scheduler.advance(Duration.ofSeconds(40));
    assertConverged(alice, bob);
  }

  @Test
  void defra4010_chainOfPeers_forwardsEdits() {
    Peer carol = new Peer(3);
    alice.join();
    bob.join();
    carol.join();
    connect(bob, alice);
    connect(carol, bob);
    alice.increment("doc");
    carol.increment("doc");
    scheduler.advance(Duration.ofSeconds(5));
    assertConverged(alice, bob, carol);
  }

  @Test
  void scopeNotJoined_receivesNothingAndReportsDenied() {
    alice.join();
    alice.set("secret", "a", Value.of(1));
    connect(bob, alice);
    assertThat(scheduler.await(bob.replica.status()).documents()).isZero();
    assertThat(scheduler.await(bob.replica.status()).replicators())
        .singleElement()
        .satisfies(r -> assertThat(r.lastError().orElse("")).contains("DENIED"));
    bob.join();
    scheduler.advance(Duration.ofSeconds(30));
    assertConverged(alice, bob);
  }

  @Test
  void largeDocument_isTransferredCompletelyInPacks() {
    alice.join();
    String text = "x".repeat(20_000);
    for (int i = 0; i < 60; i++) {
      alice.set("doc", "f" + i, Value.of(text + i));
    }
    bob.join();
    connect(bob, alice);
    scheduler.advance(Duration.ofSeconds(30));
    assertConverged(alice, bob);
  }

  /**
   * Adds a document to a peer's store in which every author has one block, and the given range of
   * authors has forked by writing a second block with the first sequence number.
   */
  private static void fork(Peer peer, int firstForker, int lastForker) {
    SignedBlock honest = new Histories(Histories.NAME).next(1);
    List<SignedBlock> blocks = new ArrayList<>(List.of(honest));
    for (int author = 1_000; author < 2_200; author++) {
      blocks.add(new Histories(Histories.NAME).next(author));
      if (author >= firstForker && author < lastForker) {
        blocks.add(new Histories(Histories.NAME).next(author, honest));
      }
    }
    new ReceiverFixture(peer.store, ReplicaOptions.defaults()).deliver(blocks);
    peer.restart();
  }

  @Test
  void manyForkedAuthors_differentOnEachSide_converge() {
    fork(alice, 1_000, 1_600);
    fork(bob, 1_600, 2_200);
    alice.join();
    bob.join();
    connect(bob, alice);
    scheduler.advance(Duration.ofMinutes(10));
    assertConverged(alice, bob);
    assertThat(scheduler.await(alice.replica.status()).convicted()).isEqualTo(1_200);
  }

  @Test
  void idleConnection_sendsFewBytes() {
    alice.join();
    bob.join();
    alice.set("doc", "a", Value.of(1));
    connect(bob, alice);
    scheduler.advance(Duration.ofMinutes(2));
    long before = bytes(bob);
    scheduler.advance(Duration.ofMinutes(60));
    assertThat(bytes(bob) - before).as("bytes of an idle hour").isLessThan(60 * 400);
    assertThat(scheduler.await(bob.replica.status()).peers())
        .singleElement()
        .satisfies(peer -> assertThat(peer.isInSync()).isTrue());
  }

  private long bytes(Peer peer) {
    return scheduler.await(peer.replica.status()).peers().stream()
        .mapToLong(p -> p.bytesIn() + p.bytesOut())
        .sum();
  }

  @Test
  void awaitInSync_replicator_completesWhenBothHaveAll() {
    alice.join();
    bob.join();
    alice.set("a", "n", Value.of(1));
    CompletableFuture<Void> inSync = bob.replica.awaitInSync().toCompletableFuture();
    scheduler.runUntilIdle();
    assertThat(inSync).isNotDone();

    connect(bob, alice);

    assertThat(inSync).isCompleted();
    assertThat(bob.read("a")).isEqualTo(alice.read("a"));
    scheduler.await(bob.replica.awaitInSync()); // Completes immediately.
  }

  @Test
  void awaitInSync_replicaCloses_fails() {
    CompletableFuture<Void> inSync = bob.replica.awaitInSync().toCompletableFuture();
    scheduler.runUntilIdle();
    scheduler.await(bob.replica.closeAsync());

    assertThatThrownBy(inSync::join).hasCauseInstanceOf(ReplicaClosedException.class);
  }
}
