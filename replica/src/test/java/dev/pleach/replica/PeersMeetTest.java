package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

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
import dev.pleach.port.Transport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests that peers that initially know only one peer discover each other through announcements on a
 * topic.
 */
class PeersMeetTest {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);
  private static final Topic TOPIC = new Topic("a secret of the hedge");

  private final HandTurnedLane lane = new HandTurnedLane();
  private final InMemNetwork network = InMemNetwork.on(lane::run);

  private final class Peer {
    final Random random;
    final KeyStore keys;
    final Store store = InMemStore.create();
    final Topic topic;
    Transport transport;
    Replica replica;
    ReplicationPool pool;

    Peer(int number, Topic topic) {
      this.random = new Random(number);
      this.keys = InMemKeyStore.create(random::nextBytes);
      this.topic = topic;
      this.transport = network.transport(keys.peerKey());
      open();
    }

    void open() {
      replica = Replica.open(lane.ports(store, keys, random, transport), ReplicaOptions.defaults());
      lane.await(replica.join(SCOPE));
      pool = replica.meet(topic);
    }

    /** Reopens the replica on the same store without a clean shutdown. */
    void restart() {
      transport.close();
      transport = network.transport(keys.peerKey());
      open();
    }

    PeerAddress address() {
      return replica.listenAddresses().get(0);
    }

    Set<PeerId> linked() {
      Set<PeerId> linked = new HashSet<>();
      lane.await(replica.status()).peers().forEach(peer -> linked.add(peer.peer()));
      return linked;
    }

    void connect(Peer other) {
      lane.await(replica.connect(other.address()));
    }
  }

  private List<Peer> peersWhoKnowTheFirst(int count) {
    List<Peer> peers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      peers.add(new Peer(i, TOPIC));
      if (i > 0) {
        peers.get(i).connect(peers.get(0));
      }
    }
    return peers;
  }

  private static int reached(List<Peer> peers, Peer without) {
    Set<PeerId> seen = new HashSet<>();
    Queue<Peer> next = new ArrayDeque<>();
    peers.stream().filter(peer -> peer != without).findFirst().ifPresent(next::add);
    while (!next.isEmpty()) {
      Peer peer = next.remove();
      if (seen.add(peer.replica.peerId())) {
        Set<PeerId> linked = peer.linked();
        peers.stream()
            .filter(one -> one != without && linked.contains(one.replica.peerId()))
            .forEach(next::add);
      }
    }
    return seen.size();
  }

  @Test
  void threeWhoKnowOne_areAllConnected() {
    List<Peer> three = peersWhoKnowTheFirst(3);
    lane.pass(Duration.ofSeconds(10));
    assertThat(three).allSatisfy(peer -> assertThat(peer.linked()).hasSize(2));
  }

  @Test
  void twentyWhoKnowOne_formAMeshWithinTenSeconds() {
    List<Peer> twenty = peersWhoKnowTheFirst(20);
    lane.pass(Duration.ofSeconds(10));
    assertThat(reached(twenty, twenty.get(0)))
        .as("peers reachable without the bootstrap peer")
        .isEqualTo(19);
    lane.pass(Duration.ofMinutes(2));
    assertThat(reached(twenty, twenty.get(0))).isEqualTo(19);
    assertThat(twenty.subList(1, 20))
        .allSatisfy(peer -> assertThat(peer.linked()).hasSizeBetween(2, 9));
  }

  @Test
  void nodeWithManyConnections_doesNotDialThoseWhoHaveLeft() {
    Peer node = new Peer(0, TOPIC);
    List<Peer> phones = List.of(new Peer(1, TOPIC), new Peer(2, TOPIC), new Peer(3, TOPIC));
    phones.forEach(phone -> phone.connect(node));
    for (int i = 4; i < 70; i++) {
      new Peer(i, new Topic("another " + i)).connect(node);
    }
    lane.pass(Duration.ofSeconds(10));

    phones.forEach(phone -> phone.transport.close());
    lane.pass(Duration.ofMinutes(1));

    assertThat(lane.await(node.pool.status()).peers())
        .hasSize(3)
        .allSatisfy(phone -> assertThat(phone.failures()).isZero());
  }

  @Test
  void oneUnderAnotherTopic_isNotFound() {
    Peer alice = new Peer(1, TOPIC);
    Peer bob = new Peer(2, TOPIC);
    Peer carol = new Peer(3, new Topic("another secret"));
    bob.connect(alice);
    carol.connect(alice);
    lane.pass(Duration.ofMinutes(5));
    assertThat(bob.linked()).containsExactly(alice.replica.peerId());
    assertThat(carol.linked()).containsExactly(alice.replica.peerId());
  }

  @Test
  void connectionLost_isMadeAgainByWhoeverIsToDial() {
    List<Peer> three = peersWhoKnowTheFirst(3);
    lane.pass(Duration.ofSeconds(10));
    PeerId one = three.get(1).replica.peerId();
    PeerId other = three.get(2).replica.peerId();
    network.cut(one, other);
    lane.pass(Duration.ofSeconds(10));
    assertThat(three.get(1).linked()).doesNotContain(other);
    network.mend(one, other);
    lane.pass(Duration.ofSeconds(30));
    assertThat(three.get(1).linked()).contains(other);
  }

  @Test
  void oneWhoLeaves_isDialledNoMore_andKeepsItsConnections() {
    List<Peer> three = peersWhoKnowTheFirst(3);
    lane.pass(Duration.ofSeconds(10));
    Peer first = three.get(0);
    lane.await(first.pool.cancel());
    lane.pass(Duration.ofSeconds(10));
    assertThat(first.linked()).as("the other peers opened these connections").hasSize(2);
    assertThat(lane.await(three.get(1).pool.status()).peers())
        .filteredOn(peer -> peer.peer().equals(first.replica.peerId()))
        .allMatch(peer -> !peer.isPresent());
  }

  @Test
  void allPoolsThatWereAskedForArePaused_theNodeIsAlone_untilOneGoesOn() {
    List<Peer> three = peersWhoKnowTheFirst(3);
    lane.pass(Duration.ofSeconds(10));
    Peer quiet = three.get(1);
    ReplicationPool asked = quiet.replica.replicate(new Topic("asked"), PoolOptions.defaults());
    lane.pass(Duration.ofSeconds(1));
    lane.await(asked.pause());
    lane.pass(Duration.ofMinutes(5));
    assertThat(quiet.linked()).isEmpty();
    lane.await(asked.resume());
    quiet.connect(three.get(0));
    lane.pass(Duration.ofSeconds(10));
    assertThat(quiet.linked()).hasSize(2);
  }

  @Test
  void updates_reachEverybodyOverTheMesh() {
    List<Peer> ten = peersWhoKnowTheFirst(10);
    lane.pass(Duration.ofSeconds(10));
    lane.await(ten.get(0).replica.closeAsync());
    for (int i = 1; i < ten.size(); i++) {
      int value = i;
      lane.await(
          ten.get(i)
              .replica
              .edit(
                  Histories.name("doc"),
                  (editor, now) -> editor.set(Path.of("field" + value), Value.of(value))));
    }
    lane.pass(Duration.ofSeconds(10));
    ReplicaRoots roots = lane.await(ten.get(1).replica.roots());
    assertThat(ten.subList(1, 10))
        .allSatisfy(peer -> assertThat(lane.await(peer.replica.roots())).isEqualTo(roots));
  }

  @Test
  void restartedPeer_findsThoseAgainWhomItHadDialled() {
    Peer alice = new Peer(1, TOPIC);
    Peer bob = new Peer(2, TOPIC);
    bob.connect(alice);
    lane.pass(Duration.ofSeconds(10));
    bob.restart();
    lane.pass(Duration.ofSeconds(5));
    assertThat(bob.linked()).containsExactly(alice.replica.peerId());
  }

  @Test
  void peerThatWasDialledBeforeThereWasATopic_isFoundAgain() {
    Peer alice = new Peer(1, TOPIC);
    Peer bob = new Peer(2, TOPIC);
    bob.transport.close();
    bob.transport = network.transport(bob.keys.peerKey());
    bob.replica =
        Replica.open(
            lane.ports(bob.store, bob.keys, bob.random, bob.transport), ReplicaOptions.defaults());
    lane.await(bob.replica.stayConnected(alice.address()));
    lane.pass(Duration.ofSeconds(1));
    lane.await(alice.pool.cancel()); // Otherwise Bob finds Alice at another address.
    bob.replica.meet(TOPIC);
    lane.pass(Duration.ofSeconds(1));
    bob.restart();
    lane.pass(Duration.ofSeconds(5));
    assertThat(bob.linked()).containsExactly(alice.replica.peerId());
  }

  @Test
  void peerThatSomebodyPartedFrom_isNotDialledAgain_alsoAfterARestart() {
    Peer alice = new Peer(1, TOPIC);
    Peer bob = new Peer(2, TOPIC);
    bob.connect(alice);
    lane.pass(Duration.ofSeconds(10));
    lane.await(alice.pool.cancel()); // Otherwise Alice dials Bob.
    lane.await(bob.replica.disconnect(alice.replica.peerId()));
    lane.pass(Duration.ofMinutes(10));
    assertThat(bob.linked()).isEmpty();
    bob.restart();
    lane.pass(Duration.ofMinutes(10));
    assertThat(bob.linked()).isEmpty();
  }

  @Test
  void deadAddresses_doNotHoldUpALiveOne() {
    Peer alice = new Peer(1, TOPIC);
    Peer bob = new Peer(2, TOPIC);
    bob.connect(alice);
    List<Peer> gone = new ArrayList<>();
    for (int i = 3; i < 40; i++) {
      gone.add(new Peer(i, new Topic("elsewhere")));
      bob.connect(gone.get(gone.size() - 1));
    }
    lane.pass(Duration.ofSeconds(10));
    gone.forEach(peer -> peer.transport.close());
    bob.restart();
    lane.pass(Duration.ofSeconds(12));
    assertThat(bob.linked()).containsExactly(alice.replica.peerId());
  }
}
