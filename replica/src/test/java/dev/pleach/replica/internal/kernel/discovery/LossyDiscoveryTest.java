package dev.pleach.replica.internal.kernel.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.ForwardingTransport;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import dev.pleach.replica.ManualScheduler;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaRoots;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests discovery and sync among many peers that initially know only one peer, on a network that
 * loses three in ten broadcast messages.
 */
@Tag("extended")
class LossyDiscoveryTest {
  private static final Topic TOPIC = new Topic("a secret of the hedge");
  private static final double LOSS = 0.3;

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final Random lossRandom = new Random(1);

  /** A transport that delivers every frame but drops some broadcast messages. */
  private final class LossyTransport implements ForwardingTransport, Broadcaster {
    private final Transport inner;
    private final Broadcaster delegateBroadcaster;
    private final Set<Topic> topics = new HashSet<>();

    LossyTransport(Transport inner) {
      this.inner = inner;
      this.delegateBroadcaster = inner.broadcaster().orElseThrow();
    }

    @Override
    public Subscription subscribe(Topic topic, Listener listener) {
      topics.add(topic);
      return delegateBroadcaster.subscribe(
          topic,
          (from, message) -> {
            if (lossRandom.nextDouble() >= LOSS) {
              listener.message(from, message);
            }
          });
    }

    @Override
    public void publish(Topic topic, byte[] message) {
      delegateBroadcaster.publish(topic, message);
    }

    @Override
    public Optional<Broadcaster> broadcaster() {
      return Optional.of(this);
    }

    @Override
    public Transport inner() {
      return inner;
    }

    @Override
    public Optional<PeerDiscovery> discovery() {
      return Optional.empty();
    }
  }

  private final class Peer {
    final LossyTransport transport;
    final Replica replica;
    final ScopeSecret secret;

    Peer(int number, ScopeSecret secret) {
      Random random = new Random(number);
      KeyStore keys = InMemKeyStore.create(random::nextBytes);
      this.transport = new LossyTransport(network.transport(keys.peerKey()));
      this.secret = secret;
      this.replica =
          Replica.open(
              scheduler.ports(InMemStore.create(), keys, random, transport),
              ReplicaOptions.defaults());
      scheduler.await(replica.join(ScopeMembership.open(secret)));
      var _ = replica.discoverPeers(TOPIC);
    }

    DocumentName name(int number) {
      return ScopeMembership.open(secret).document(String.valueOf(number));
    }

    void increment(int document) {
      scheduler.await(
          replica.edit(name(document), (editor, now) -> editor.addToCounter(Path.of("n"), 1)));
    }

    int connectionCount() {
      return scheduler.await(replica.status()).peers().size();
    }
  }

  private static ScopeSecret secret(String name) {
    return DatabaseId.of(new byte[32]).scopeSecret(name);
  }

  private List<Peer> peers(int count, boolean isOneScope) {
    List<Peer> peers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      peers.add(new Peer(i, secret(isOneScope ? "all" : "of " + i)));
      if (i > 0) {
        scheduler.await(
            peers.get(i).replica.connect(peers.get(0).replica.listenAddresses().get(0)));
      }
    }
    scheduler.advance(Duration.ofSeconds(10));
    return peers;
  }

  private void assertNoUpdateIsLost(int peers, int updates) {
    List<Peer> all = peers(peers, true);
    scheduler.await(all.get(0).replica.closeAsync()); // Closes the bootstrap peer.
    List<Peer> remaining = all.subList(1, peers);
    for (int i = 0; i < updates; i++) {
      remaining.get(i % remaining.size()).increment(i % 100);
    }
    scheduler.advance(Duration.ofSeconds(30));
    ReplicaRoots roots = scheduler.await(remaining.get(0).replica.roots());
    long sum = 0;
    for (int i = 0; i < 100; i++) {
      Value document =
          scheduler
              .await(remaining.get(0).replica.read(remaining.get(0).name(i).documentId()))
              .orElseThrow()
              .toValue();
      sum += ((Value.Int) ((Value.MapValue) document).entries().get("n")).big().longValue();
    }
    assertThat(sum).isEqualTo(updates);
    assertThat(remaining)
        .allSatisfy(peer -> assertThat(scheduler.await(peer.replica.roots())).isEqualTo(roots));
  }

  @Test
  @Tag("long")
  void sync_broadcastsAreLost_losesNoUpdate() {
    assertNoUpdateIsLost(10, 300);
  }

  @Test
  @Tag("long")
  void sync_broadcastsAreLost_losesNoneOfTenThousandUpdates() {
    assertNoUpdateIsLost(5, 10_000);
  }

  @Test
  @Tag("long")
  void discovery_hundredPeersTenThousandDocuments_usesOneTopicAndFewConnections() {
    List<Peer> allPeers = peers(100, false);
    for (int i = 0; i < 10_000; i++) {
      allPeers.get(i % 100).increment(i);
    }
    scheduler.advance(Duration.ofMinutes(5));
    assertThat(allPeers).allSatisfy(peer -> assertThat(peer.transport.topics).hasSize(1));
    assertThat(allPeers.subList(1, 100))
        .allSatisfy(peer -> assertThat(peer.connectionCount()).isBetween(2, 17));
  }
}
