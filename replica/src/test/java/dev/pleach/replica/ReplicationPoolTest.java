package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.Topic;
import dev.pleach.replica.internal.StoredMarks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link ReplicationPool} on a {@link ManualScheduler}. Tests whose names begin with {@code
 * rx} or {@code ywebrtc} cover bugs that other projects had. The number identifies the report in
 * RxDB, such as pull request 9125, or the issue in y-webrtc.
 */
@Tag("long")
class ReplicationPoolTest {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);
  private static final Topic TOPIC = new Topic("hedge");

  private boolean hidesDiscovery;
  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);

  /** A device with a pool, which records the events of the pool. */
  private final class Peer extends RecordingPoolListener {
    final Store store = InMemStore.create();
    final DialCountingTransport transport;
    final Replica replica;
    ReplicationPool pool;

    Peer(int number) {
      this(number, PoolOptions.defaults());
    }

    Peer(int number, PoolOptions options) {
      Random random = new Random(number);
      KeyStore keys = InMemKeyStore.create(random::nextBytes);
      transport =
          new DialCountingTransport(
              network.transport(new PeerId(keys.peerKey().publicKey())), hidesDiscovery);
      replica =
          Replica.open(scheduler.ports(store, keys, random, transport), ReplicaOptions.defaults());
      scheduler.await(replica.join(SCOPE));
      pool = replica.replicate(TOPIC, options);
      pool.subscribe(this);
    }

    PeerId id() {
      return replica.peerId();
    }

    PeerAddress address() {
      return replica.listenAddresses().get(0);
    }

    void set(String field, int value) {
      scheduler.await(
          replica.edit(
              Histories.name("doc"), (editor, now) -> editor.set(Path.of(field), Value.of(value))));
    }

    int connectionCount() {
      return scheduler.await(replica.status()).peers().size();
    }

    PoolStatus status() {
      return scheduler.await(pool.status());
    }

    PoolPeer.State stateOf(Peer other) {
      return status().peers().stream()
          .filter(one -> one.peer().equals(other.id()))
          .findFirst()
          .orElseThrow()
          .state();
    }
  }

  private List<Peer> peers(int count) {
    List<Peer> peers = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      peers.add(new Peer(i));
    }
    scheduler.advance(Duration.ofSeconds(5));
    return peers;
  }

  private void assertConverged(List<Peer> peers) {
    for (Peer peer : peers) {
      assertThat(scheduler.await(peer.replica.roots()))
          .isEqualTo(scheduler.await(peers.get(0).replica.roots()));
    }
  }

  @Test
  void threePeersOfATopic_converge() {
    List<Peer> three = peers(3);
    for (int i = 0; i < 3; i++) {
      three.get(i).set("field" + i, i);
    }
    scheduler.advance(Duration.ofSeconds(5));
    assertConverged(three);
    assertThat(three.get(0).status().connected()).isEqualTo(2);
    assertThat(three.get(0).stateOf(three.get(1))).isEqualTo(PoolPeer.State.IN_SYNC);
  }

  @Test
  void pause_peerEditsAndResumes_losesNothing() {
    List<Peer> three = peers(3);
    Peer bob = three.get(1);
    scheduler.await(bob.pool.pause());
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(three.get(0).status().connected()).isEqualTo(1);
    bob.set("alone", 1);
    three.get(0).set("meanwhile", 2);
    scheduler.await(bob.pool.resume());
    scheduler.advance(Duration.ofSeconds(5));
    assertConverged(three);
    assertThat(bob.status().connected()).isEqualTo(2);
  }

  @Test
  void awaitFirstPeerAndAwaitInSync_completeAfterPeerConnectsAndSyncs() {
    Peer alice = new Peer(1);
    alice.set("a", 1);
    CompletableFuture<PeerId> first = alice.pool.awaitFirstPeer().toCompletableFuture();
    CompletableFuture<Void> inSync = alice.pool.awaitInSync().toCompletableFuture();
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(first).isNotDone();
    assertThat(inSync).isNotDone();
    Peer bob = new Peer(2);
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(first).isCompletedWithValue(bob.id());
    assertThat(inSync).isCompleted();
    assertConverged(List.of(alice, bob));
  }

  @Test
  void ywebrtc54_inSyncEvent_firesOnceWhenHeadsAreEqual() {
    Peer alice = new Peer(1);
    alice.set("a", 1);
    Peer bob = new Peer(2);
    List<Boolean> equalWhenNotified = new ArrayList<>();
    bob.pool.subscribe(
        new PoolListener() {
          @Override
          public void changed(PoolPeer peer) {
            if (peer.state() == PoolPeer.State.IN_SYNC) {
              equalWhenNotified.add(
                  StoredMarks.logicalView(bob.store)
                      .heads()
                      .heads(Histories.name("doc").documentId())
                      .equals(
                          StoredMarks.logicalView(alice.store)
                              .heads()
                              .heads(Histories.name("doc").documentId())));
            }
          }
        });
    scheduler.advance(Duration.ofSeconds(10));
    assertThat(equalWhenNotified).containsExactly(true);
  }

  @Test
  void ywebrtc41_status_reportsWhetherDiscoveryIsReachable() {
    network.letMeet(false);
    Peer alice = new Peer(1);
    Peer bob = new Peer(2);
    scheduler.advance(Duration.ofSeconds(30));
    assertThat(alice.status().unreachable()).isPresent();
    assertThat(alice.status().peers()).isEmpty();
    network.letMeet(true);
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(alice.status().unreachable()).isEmpty();
    assertThat(alice.stateOf(bob)).isEqualTo(PoolPeer.State.IN_SYNC);
  }

  @Test
  void rx9125_signallingUnreachable_isNotReportedRepeatedly() {
    network.letMeet(false);
    Peer alice = new Peer(1);
    scheduler.advance(Duration.ofSeconds(1));
    int reported = alice.failures.size();
    assertThat(reported).isBetween(1, 2);
    alice.set("local", 1);
    scheduler.advance(Duration.ofMinutes(10));
    assertThat(alice.failures).as("the failure is not reported repeatedly").hasSize(reported);
    assertThat(alice.transport.dials).isZero();
  }

  @Test
  void rx9125_redialIsBounded() {
    List<Peer> two = peers(2);
    network.cut(two.get(0).id(), two.get(1).id());
    int before = two.get(0).transport.dials + two.get(1).transport.dials;
    scheduler.advance(Duration.ofMinutes(10));
    int one = two.get(0).transport.dials;
    int other = two.get(1).transport.dials;
    assertThat(Math.min(one, other)).as("only one side redials").isZero();
    assertThat(one + other - before).as("in ten minutes").isBetween(9, 14);
    network.mend(two.get(0).id(), two.get(1).id());
    scheduler.advance(Duration.ofMinutes(6));
    assertThat(two.get(0).stateOf(two.get(1))).isEqualTo(PoolPeer.State.IN_SYNC);
  }

  @Test
  void rx5342_unreachablePeer_doesNotBlockAwaitInSync() {
    List<Peer> three = peers(3);
    network.cut(three.get(0).id(), three.get(2).id());
    network.cut(three.get(1).id(), three.get(2).id());
    scheduler.advance(Duration.ofSeconds(60));
    three.get(0).set("a", 1);
    CompletableFuture<Void> inSync = three.get(0).pool.awaitInSync().toCompletableFuture();
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(inSync).isCompleted();
    assertConverged(three.subList(0, 2));
  }

  @Test
  void rx9125_requestToDeadPeerFails() {
    List<Peer> three = peers(3);
    three.get(0).set("a", 1);
    // The connection breaks while the update is in transit. The third peer forwards the update.
    network.cut(three.get(0).id(), three.get(1).id());
    scheduler.advance(Duration.ofSeconds(30));
    assertConverged(three);
    assertThat(three.get(0).failures).isNotEmpty();
  }

  @Test
  void rx9125_streamsDoNotMix() {
    List<Peer> five = peers(5);
    for (int round = 0; round < 20; round++) {
      five.get(round % 5).set("field" + round, round);
      if (round % 3 == 0) {
        network.cut(five.get(round % 5).id(), five.get((round + 2) % 5).id());
        scheduler.advance(Duration.ofMillis(100));
        network.mend(five.get(round % 5).id(), five.get((round + 2) % 5).id());
      }
    }
    scheduler.advance(Duration.ofSeconds(60));
    assertConverged(five);
    for (Peer peer : five) {
      assertThat(scheduler.await(peer.replica.status()).peers())
          .allSatisfy(status -> assertThat(status.faults()).isZero());
    }
  }

  @Test
  void rx9125_changeDuringFirstPull_converges() {
    for (int taskCount = 0; taskCount < 60; taskCount++) {
      ReplicationPoolTest fresh = new ReplicationPoolTest();
      Peer alice = fresh.new Peer(1);
      alice.set("before", 1);
      Peer bob = fresh.new Peer(2);
      fresh.scheduler.runTasks(taskCount); // Commits at each step of the first sync.
      alice.set("during", taskCount);
      bob.set("there", taskCount);
      fresh.scheduler.advance(Duration.ofSeconds(10));
      fresh.assertConverged(List.of(alice, bob));
    }
  }

  @Test
  void rx9125_signallingOutage_keepsConnectionsOpen() {
    List<Peer> two = peers(2);
    network.letMeet(false);
    scheduler.advance(Duration.ofSeconds(5));
    two.get(0).set("a", 1);
    scheduler.advance(Duration.ofSeconds(5));
    assertConverged(two);
    assertThat(two.get(1).status().connected()).isEqualTo(1);
    Peer carol = new Peer(3);
    network.letMeet(true);
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(carol.status().connected()).isEqualTo(2);
    assertConverged(List.of(two.get(0), two.get(1), carol));
  }

  @Test
  void rx9125_peerLeaves_notifiesListener() {
    List<Peer> two = peers(2);
    two.get(1).transport.close();
    scheduler.advance(Duration.ofSeconds(1));
    assertThat(two.get(0).departedPeers).containsExactly(two.get(1).id());
    assertThat(two.get(0).status().peers()).isEmpty();
  }

  @Test
  void rx9125_cancel_stopsSyncAndEvents() {
    List<Peer> two = peers(2);
    Peer alice = two.get(0);
    CompletableFuture<Void> never =
        new ReplicationPoolTest().new Peer(9).pool.awaitInSync().toCompletableFuture();
    assertThat(never).isNotDone();
    scheduler.await(alice.pool.cancel());
    final int eventCount =
        alice.changes.size() + alice.failures.size() + alice.departedPeers.size();
    final var roots = scheduler.await(alice.replica.roots());
    two.get(1).set("after", 1);
    scheduler.advance(Duration.ofMinutes(5));
    assertThat(scheduler.await(alice.replica.roots())).isEqualTo(roots);
    assertThat(alice.changes.size() + alice.failures.size() + alice.departedPeers.size())
        .isEqualTo(eventCount);
    assertThatThrownBy(() -> scheduler.await(alice.pool.awaitFirstPeer()))
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(PoolCancelledException.class);
    scheduler.await(alice.pool.cancel());
  }

  @Test
  void rx4088_cancelStopsRetries() {
    List<Peer> two = peers(2);
    network.cut(two.get(0).id(), two.get(1).id());
    scheduler.advance(Duration.ofSeconds(20));
    for (Peer peer : two) {
      scheduler.await(peer.pool.cancel());
    }
    int dials = two.get(0).transport.dials + two.get(1).transport.dials;
    scheduler.advance(Duration.ofMinutes(10));
    assertThat(two.get(0).transport.dials + two.get(1).transport.dials).isEqualTo(dials);
  }

  @Test
  void cancel_whileDialling_leavesNoConnection() {
    for (int taskCount = 0; taskCount < 12; taskCount++) {
      ReplicationPoolTest fresh = new ReplicationPoolTest();
      Peer one = fresh.new Peer(1);
      Peer other = fresh.new Peer(2);
      fresh.scheduler.runTasks(taskCount);
      fresh.scheduler.await(one.pool.cancel());
      fresh.scheduler.await(other.pool.cancel());
      fresh.scheduler.advance(Duration.ofSeconds(30));
      assertThat(fresh.scheduler.await(one.replica.status()).peers())
          .as("after " + taskCount)
          .isEmpty();
    }
  }

  @Test
  void cancel_whileDiallingFixedPeer_leavesNoConnection() {
    for (int taskCount = 0; taskCount < 12; taskCount++) {
      ReplicationPoolTest fresh = new ReplicationPoolTest();
      fresh.hidesDiscovery = true;
      Peer other = fresh.new Peer(2);
      Peer one = fresh.new Peer(1, PoolOptions.defaults().withFixed(List.of(other.address())));
      fresh.scheduler.runTasks(taskCount);
      fresh.scheduler.await(one.pool.cancel());
      fresh.scheduler.advance(Duration.ofMinutes(1));
      assertThat(fresh.scheduler.await(one.replica.status()).peers())
          .as("after " + taskCount)
          .isEmpty();
    }
  }

  @Test
  void listener_throws_doesNotAffectSyncOrOtherListeners() {
    Peer alice = new Peer(1);
    alice.pool.subscribe(
        new PoolListener() {
          @Override
          public void changed(PoolPeer peer) {
            throw new IllegalStateException("injected listener failure");
          }
        });
    Peer bob = new Peer(2);
    alice.set("a", 1);
    scheduler.advance(Duration.ofSeconds(5));
    assertConverged(List.of(alice, bob));
    assertThat(alice.stateOf(bob)).isEqualTo(PoolPeer.State.IN_SYNC);
    assertThat(alice.changes).isNotEmpty();
  }

  @Test
  void peerFilter_throws_admitsNoPeer() {
    hidesDiscovery = true;
    Peer alice =
        new Peer(
            1,
            PoolOptions.defaults()
                .withPeers(
                    peer -> {
                      throw new IllegalStateException("injected peer filter failure");
                    }));
    Peer bob = new Peer(2, PoolOptions.defaults().withFixed(List.of(alice.address())));
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(alice.status().peers()).isEmpty();
    assertThat(bob.stateOf(alice)).isEqualTo(PoolPeer.State.IN_SYNC);
  }

  @Test
  void fixedPeer_noTransportSupportsAddress_reportsAddress() {
    Peer one =
        new Peer(1, PoolOptions.defaults().withFixed(List.of(new PeerAddress("/nowhere/at/all"))));
    List<String> reported = one.failures;
    scheduler.advance(Duration.ofMinutes(1));
    assertThat(reported).singleElement().asString().contains("/nowhere/at/all");
  }

  @Test
  void rx9125_newerConnection_replacesOlderConnection() {
    List<Peer> two = peers(2);
    for (int round = 0; round < 100; round++) {
      network.cut(two.get(0).id(), two.get(1).id());
      network.mend(two.get(0).id(), two.get(1).id());
      if (round % 2 == 0) {
        var _ = two.get(round / 2 % 2).replica.connect(two.get(1 - round / 2 % 2).address());
      }
      two.get(round % 2).set("round", round);
      scheduler.advance(Duration.ofMillis(37L * round % 900));
    }
    scheduler.advance(Duration.ofSeconds(30));
    assertConverged(two);
    assertThat(two.get(0).status().connected()).isEqualTo(1);
    assertThat(scheduler.await(two.get(1).replica.status()).peers()).hasSize(1);
  }

  @Test
  void ywebrtc47_reopenAfterClose() {
    List<Peer> two = peers(2);
    Peer alice = two.get(0);
    ReplicationPool second = alice.replica.replicate(TOPIC, PoolOptions.defaults());
    scheduler.await(alice.pool.cancel());
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(scheduler.await(second.status()).connected())
        .as("the other pool stays connected")
        .isEqualTo(1);
    for (int i = 0; i < 100; i++) {
      scheduler.await(second.cancel());
      second = alice.replica.replicate(TOPIC, PoolOptions.defaults());
      scheduler.advance(Duration.ofMillis(i % 7));
    }
    scheduler.advance(Duration.ofSeconds(30));
    alice.set("a", 1);
    scheduler.advance(Duration.ofSeconds(5));
    assertConverged(two);
  }

  @Test
  void manyPeers_haveBoundedNeighboursAndConverge() {
    List<Peer> many = peers(20);
    scheduler.advance(Duration.ofSeconds(60));
    for (int i = 0; i < many.size(); i++) {
      many.get(i).set("field" + i, i);
    }
    scheduler.advance(Duration.ofSeconds(60));
    assertConverged(many);
    for (Peer peer : many) {
      assertThat(peer.status().connected()).isBetween(1L, 9L);
    }
  }

  @Test
  void rx7190_afterSync_becomesIdle() {
    List<Peer> six = peers(6);
    six.get(0).set("a", 1);
    scheduler.advance(Duration.ofSeconds(20));
    List<Long> before = new ArrayList<>();
    six.forEach(peer -> before.add(bytes(peer)));
    scheduler.advance(Duration.ofSeconds(20));
    List<Long> after = new ArrayList<>();
    six.forEach(peer -> after.add(bytes(peer)));
    for (int i = 0; i < 6; i++) {
      assertThat(after.get(i) - before.get(i)).as("only heartbeats are sent").isLessThan(500);
    }
  }

  private long bytes(Peer peer) {
    return scheduler.await(peer.replica.status()).peers().stream()
        .mapToLong(status -> status.bytesIn() + status.bytesOut())
        .sum();
  }

  @Test
  void peerFilter_rejectsPeer_doesNotDialPeer() {
    Peer alice = new Peer(1, PoolOptions.defaults().withPeers(peer -> false));
    Peer bob = new Peer(2, PoolOptions.defaults().withPeers(peer -> false));
    scheduler.advance(Duration.ofSeconds(30));
    assertThat(alice.status().peers()).isEmpty();
    assertThat(alice.transport.dials + bob.transport.dials).isZero();
  }

  @Test
  void pool_withoutDiscovery_includesEveryConnectedPeer() {
    hidesDiscovery = true;
    Peer alice = new Peer(1);
    Peer bob = new Peer(2, PoolOptions.defaults().withFixed(List.of(alice.address())));
    bob.set("a", 1);
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(alice.stateOf(bob)).isEqualTo(PoolPeer.State.IN_SYNC);
    assertThat(bob.stateOf(alice)).isEqualTo(PoolPeer.State.IN_SYNC);
    scheduler.await(bob.pool.pause());
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(alice.status().peers()).isEmpty();
    alice.set("b", 2);
    scheduler.await(bob.pool.resume());
    scheduler.advance(Duration.ofSeconds(5));
    assertConverged(List.of(alice, bob));
    alice.pool = alice.replica.replicate(new Topic("later"), PoolOptions.defaults());
    assertThat(alice.stateOf(bob))
        .as("the peer was connected before the pool was created")
        .isEqualTo(PoolPeer.State.IN_SYNC);
  }

  @Test
  void fixedPeers_needNoDiscovery() {
    network.letMeet(false);
    Peer alice = new Peer(1);
    Peer bob = new Peer(2, PoolOptions.defaults().withFixed(List.of(alice.address())));
    bob.set("a", 1);
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(bob.stateOf(alice)).isEqualTo(PoolPeer.State.IN_SYNC);
    assertConverged(List.of(alice, bob));
  }

  @Test
  void pause_otherPeersDial_staysDisconnectedUntilResumed() {
    hidesDiscovery = true;
    Peer alice = new Peer(1);
    Peer bob = new Peer(2, PoolOptions.defaults().withFixed(List.of(alice.address())));
    scheduler.advance(Duration.ofSeconds(5));
    scheduler.await(alice.pool.pause());
    scheduler.advance(Duration.ofSeconds(30));
    assertThat(alice.connectionCount()).isZero();
    scheduler.await(alice.pool.resume());
    scheduler.advance(Duration.ofSeconds(30));
    assertThat(alice.stateOf(bob)).isEqualTo(PoolPeer.State.IN_SYNC);
  }

  @Test
  void discovery_isInterrupted_leavesNoUntrackedConnection() {
    for (int taskCount = 0; taskCount < 40; taskCount++) {
      ReplicationPoolTest fresh = new ReplicationPoolTest();
      Peer dialling = fresh.new Peer(1);
      Peer other = fresh.new Peer(2);
      fresh.scheduler.runTasks(taskCount / 2);
      if (taskCount % 2 == 0) {
        fresh.scheduler.await(other.pool.pause());
      } else {
        fresh.network.letMeet(false);
      }
      fresh.scheduler.advance(Duration.ofSeconds(30));
      assertThat(dialling.status().connected())
          .as("" + taskCount)
          .isEqualTo(dialling.connectionCount());
      assertThat(taskCount % 2 == 0 ? other.connectionCount() : 0).as("" + taskCount).isZero();
    }
  }

  @Test
  void networkChange_redialsUnreachablePeerImmediately() {
    List<Peer> two = peers(2);
    network.cut(two.get(0).id(), two.get(1).id());
    scheduler.advance(Duration.ofMinutes(10));
    network.mend(two.get(0).id(), two.get(1).id());
    two.forEach(peer -> peer.transport.changeNetwork());
    scheduler.advance(Duration.ofMillis(100));
    assertThat(two.get(0).connectionCount()).isEqualTo(1);
  }

  @Test
  void setOnline_eitherPeerIsAlreadyOnline_redialsImmediately() {
    List<Peer> two = peers(2);
    for (Peer caller : two) {
      network.cut(two.get(0).id(), two.get(1).id());
      scheduler.advance(Duration.ofMinutes(10));
      network.mend(two.get(0).id(), two.get(1).id());

      scheduler.await(caller.replica.setOnline(true));
      scheduler.advance(Duration.ofMillis(100));

      assertThat(caller.connectionCount()).isEqualTo(1);
    }
  }

  @Test
  void write_onEitherPeer_triggersImmediateRedial() {
    List<Peer> two = peers(2);
    for (Peer writer : two) {
      network.cut(two.get(0).id(), two.get(1).id());
      scheduler.advance(Duration.ofHours(8));
      network.mend(two.get(0).id(), two.get(1).id());
      writer.set("morning", 1);
      scheduler.advance(Duration.ofSeconds(1));
      assertThat(two.get(0).stateOf(two.get(1))).isEqualTo(PoolPeer.State.IN_SYNC);
    }
  }

  @Test
  void redial_peerClosesImmediately_backsOff() {
    List<Peer> two = List.of(new Peer(1), new Peer(2));
    two.forEach(peer -> peer.onChange = other -> peer.replica.disconnect(other));
    scheduler.advance(Duration.ofMinutes(10));
    assertThat(two.get(0).transport.dials + two.get(1).transport.dials).isBetween(30, 65);
  }

  @Test
  void peerFilter_rejectsFixedPeer_disconnectsPeer() {
    hidesDiscovery = true;
    PoolOptions rejectAll = PoolOptions.defaults().withPeers(peer -> false);
    Peer bob = new Peer(2, rejectAll.withFixed(List.of(new Peer(1).address())));
    scheduler.advance(Duration.ofMinutes(1));
    assertThat(bob.connectionCount()).isZero();
    assertThat(bob.failures).isNotEmpty();
    assertThat(bob.transport.dials).isBetween(5, 9);
  }
}
