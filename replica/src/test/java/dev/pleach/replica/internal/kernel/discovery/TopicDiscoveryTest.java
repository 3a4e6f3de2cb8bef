package dev.pleach.replica.internal.kernel.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ManualScheduler;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaRoots;
import dev.pleach.replica.ReplicationPool;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.SealedBroadcaster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that peers that initially know only one peer discover each other through announcements on a
 * topic.
 */
@Tag("long")
class TopicDiscoveryTest {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);
  private static final Topic TOPIC = new Topic("a secret of the hedge");

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);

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
      replica =
          Replica.open(scheduler.ports(store, keys, random, transport), ReplicaOptions.defaults());
      scheduler.await(replica.join(SCOPE));
      pool = replica.discoverPeers(topic);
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

    Set<PeerId> connectedPeers() {
      Set<PeerId> connectedPeers = new HashSet<>();
      scheduler.await(replica.status()).peers().forEach(peer -> connectedPeers.add(peer.peer()));
      return connectedPeers;
    }

    void connect(Peer other) {
      scheduler.await(replica.connect(other.address()));
    }
  }

  private List<Peer> peersConnectedToFirst(int count) {
    List<Peer> peers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      peers.add(new Peer(i, TOPIC));
      if (i > 0) {
        peers.get(i).connect(peers.get(0));
      }
    }
    return peers;
  }

  private static int countReachable(List<Peer> peers, Peer excluded) {
    Set<PeerId> seen = new HashSet<>();
    Queue<Peer> next = new ArrayDeque<>();
    peers.stream().filter(peer -> peer != excluded).findFirst().ifPresent(next::add);
    while (!next.isEmpty()) {
      Peer peer = next.remove();
      if (seen.add(peer.replica.peerId())) {
        Set<PeerId> connectedPeers = peer.connectedPeers();
        peers.stream()
            .filter(one -> one != excluded && connectedPeers.contains(one.replica.peerId()))
            .forEach(next::add);
      }
    }
    return seen.size();
  }

  @Test
  void discovery_threePeersWithOneBootstrapPeer_connectsAll() {
    List<Peer> three = peersConnectedToFirst(3);
    scheduler.advance(Duration.ofSeconds(10));
    assertThat(three).allSatisfy(peer -> assertThat(peer.connectedPeers()).hasSize(2));
  }

  @Test
  void discovery_twentyPeersWithOneBootstrapPeer_formsMeshWithinTenSeconds() {
    List<Peer> twenty = peersConnectedToFirst(20);
    scheduler.advance(Duration.ofSeconds(10));
    assertThat(countReachable(twenty, twenty.get(0)))
        .as("peers reachable without the bootstrap peer")
        .isEqualTo(19);
    scheduler.advance(Duration.ofMinutes(2));
    assertThat(countReachable(twenty, twenty.get(0))).isEqualTo(19);
    assertThat(twenty.subList(1, 20))
        .allSatisfy(peer -> assertThat(peer.connectedPeers()).hasSizeBetween(2, 9));
  }

  @Test
  void discovery_nodeHasManyConnections_doesNotRedialDepartedPeers() {
    Peer node = new Peer(0, TOPIC);
    List<Peer> phones = List.of(new Peer(1, TOPIC), new Peer(2, TOPIC), new Peer(3, TOPIC));
    phones.forEach(phone -> phone.connect(node));
    for (int i = 4; i < 70; i++) {
      new Peer(i, new Topic("another " + i)).connect(node);
    }
    scheduler.advance(Duration.ofSeconds(10));

    phones.forEach(phone -> phone.transport.close());
    scheduler.advance(Duration.ofMinutes(1));

    assertThat(scheduler.await(node.pool.status()).peers())
        .hasSize(3)
        .allSatisfy(phone -> assertThat(phone.failures()).isZero());
  }

  @Test
  void discovery_peerUsesAnotherTopic_doesNotFindPeer() {
    Peer alice = new Peer(1, TOPIC);
    Peer bob = new Peer(2, TOPIC);
    Peer carol = new Peer(3, new Topic("another secret"));
    bob.connect(alice);
    carol.connect(alice);
    scheduler.advance(Duration.ofMinutes(5));
    assertThat(bob.connectedPeers()).containsExactly(alice.replica.peerId());
    assertThat(carol.connectedPeers()).containsExactly(alice.replica.peerId());
  }

  @Test
  void discovery_connectionIsLost_reconnects() {
    List<Peer> three = peersConnectedToFirst(3);
    scheduler.advance(Duration.ofSeconds(10));
    PeerId one = three.get(1).replica.peerId();
    PeerId other = three.get(2).replica.peerId();
    network.cut(one, other);
    scheduler.advance(Duration.ofSeconds(10));
    assertThat(three.get(1).connectedPeers()).doesNotContain(other);
    network.mend(one, other);
    scheduler.advance(Duration.ofSeconds(30));
    assertThat(three.get(1).connectedPeers()).contains(other);
  }

  @Test
  void cancel_peerLeavesTopic_isNoLongerDialledButStaysConnected() {
    List<Peer> three = peersConnectedToFirst(3);
    scheduler.advance(Duration.ofSeconds(10));
    Peer first = three.get(0);
    scheduler.await(first.pool.cancel());
    scheduler.advance(Duration.ofSeconds(10));
    assertThat(first.connectedPeers()).as("the other peers opened these connections").hasSize(2);
    assertThat(scheduler.await(three.get(1).pool.status()).peers())
        .filteredOn(peer -> peer.peer().equals(first.replica.peerId()))
        .allMatch(peer -> !peer.isPresent());
  }

  @Test
  void discovery_allExplicitPoolsArePaused_disconnectsUntilOneResumes() {
    List<Peer> three = peersConnectedToFirst(3);
    scheduler.advance(Duration.ofSeconds(10));
    Peer pausedPeer = three.get(1);
    ReplicationPool explicitPool =
        pausedPeer.replica.replicate(new Topic("asked"), PoolOptions.defaults());
    scheduler.advance(Duration.ofSeconds(1));
    scheduler.await(explicitPool.pause());
    scheduler.advance(Duration.ofMinutes(5));
    assertThat(pausedPeer.connectedPeers()).isEmpty();
    scheduler.await(explicitPool.resume());
    pausedPeer.connect(three.get(0));
    scheduler.advance(Duration.ofSeconds(10));
    assertThat(pausedPeer.connectedPeers()).hasSize(2);
  }

  @Test
  void updates_reachAllPeersOverMesh() {
    List<Peer> ten = peersConnectedToFirst(10);
    scheduler.advance(Duration.ofSeconds(10));
    scheduler.await(ten.get(0).replica.closeAsync());
    for (int i = 1; i < ten.size(); i++) {
      int value = i;
      scheduler.await(
          ten.get(i)
              .replica
              .edit(
                  Histories.name("doc"),
                  (editor, now) -> editor.set(Path.of("field" + value), Value.of(value))));
    }
    scheduler.advance(Duration.ofSeconds(10));
    ReplicaRoots roots = scheduler.await(ten.get(1).replica.roots());
    assertThat(ten.subList(1, 10))
        .allSatisfy(peer -> assertThat(scheduler.await(peer.replica.roots())).isEqualTo(roots));
  }

  @Test
  void restart_reconnectsToPreviouslyDialledPeers() {
    Peer alice = new Peer(1, TOPIC);
    Peer bob = new Peer(2, TOPIC);
    bob.connect(alice);
    scheduler.advance(Duration.ofSeconds(10));
    bob.restart();
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(bob.connectedPeers()).containsExactly(alice.replica.peerId());
  }

  @Test
  void restart_peerWasDialledBeforeDiscoveryStarted_reconnects() {
    Peer alice = new Peer(1, TOPIC);
    Peer bob = new Peer(2, TOPIC);
    bob.transport.close();
    bob.transport = network.transport(bob.keys.peerKey());
    bob.replica =
        Replica.open(
            scheduler.ports(bob.store, bob.keys, bob.random, bob.transport),
            ReplicaOptions.defaults());
    scheduler.await(bob.replica.stayConnected(alice.address()));
    scheduler.advance(Duration.ofSeconds(1));
    scheduler.await(alice.pool.cancel()); // Otherwise Bob finds Alice at another address.
    bob.replica.discoverPeers(TOPIC);
    scheduler.advance(Duration.ofSeconds(1));
    bob.restart();
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(bob.connectedPeers()).containsExactly(alice.replica.peerId());
  }

  @Test
  void disconnect_peerIsNotRedialledEvenAfterRestart() {
    Peer alice = new Peer(1, TOPIC);
    Peer bob = new Peer(2, TOPIC);
    bob.connect(alice);
    scheduler.advance(Duration.ofSeconds(10));
    scheduler.await(alice.pool.cancel()); // Otherwise Alice dials Bob.
    scheduler.await(bob.replica.disconnect(alice.replica.peerId()));
    scheduler.advance(Duration.ofMinutes(10));
    assertThat(bob.connectedPeers()).isEmpty();
    bob.restart();
    scheduler.advance(Duration.ofMinutes(10));
    assertThat(bob.connectedPeers()).isEmpty();
  }

  @Test
  void restart_manyUnreachableAddresses_doNotDelayReachablePeer() {
    Peer alice = new Peer(1, TOPIC);
    Peer bob = new Peer(2, TOPIC);
    bob.connect(alice);
    List<Peer> departed = new ArrayList<>();
    for (int i = 3; i < 40; i++) {
      departed.add(new Peer(i, new Topic("elsewhere")));
      bob.connect(departed.get(departed.size() - 1));
    }
    scheduler.advance(Duration.ofSeconds(10));
    departed.forEach(peer -> peer.transport.close());
    bob.restart();
    scheduler.advance(Duration.ofSeconds(12));
    assertThat(bob.connectedPeers()).containsExactly(alice.replica.peerId());
  }

  @Test
  void discovery_linkEndsAfterQuietHours_reconnectsAndLaterForgetsThePeer() {
    List<Peer> three = peersConnectedToFirst(3);
    scheduler.advance(Duration.ofHours(2));
    assertThat(scheduler.await(three.get(1).pool.status()).peers())
        .hasSize(2)
        .allMatch(peer -> peer.isPresent());
    PeerId one = three.get(1).replica.peerId();
    PeerId other = three.get(2).replica.peerId();
    network.cut(one, other);
    scheduler.advance(Duration.ofSeconds(5));
    network.mend(one, other);
    scheduler.advance(Duration.ofSeconds(30));
    assertThat(three.get(1).connectedPeers()).contains(other);
    three.get(2).transport.close();
    scheduler.advance(Duration.ofMinutes(6));
    assertThat(scheduler.await(three.get(1).pool.status()).peers()).hasSize(1);
  }

  @Test
  void announcements_connectedMember_areRarelyRepeated() {
    Peer alice = new Peer(1, TOPIC);
    Peer bob = new Peer(2, new Topic("another secret"));
    bob.connect(alice);
    scheduler.advance(Duration.ofSeconds(10));
    Broadcaster sealed =
        new SealedBroadcaster(
            bob.transport.broadcaster().orElseThrow(),
            bob.replica.peerId(),
            TOPIC.text().getBytes(StandardCharsets.UTF_8),
            bob.random::nextBytes);
    List<PeerId> senders = new ArrayList<>();
    sealed.subscribeToHints(new Topic("peers"), (from, message) -> senders.add(from));
    sealed.publish(new Topic("peers"), new Announcement(List.of(bob.address()), true).encode());
    scheduler.advance(Duration.ofHours(1));
    assertThat(senders).hasSizeBetween(1, 10);
  }
}
