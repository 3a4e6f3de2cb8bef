package dev.pleach.replica;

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
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests discovery and sync among many peers that initially know only one peer, on a network that
 * loses three in ten broadcast messages.
 */
class CrowdMeetsTest {
  private static final Topic TOPIC = new Topic("a secret of the hedge");
  private static final double LOSS = 0.3;

  private final HandTurnedLane lane = new HandTurnedLane();
  private final InMemNetwork network = InMemNetwork.on(lane::run);
  private final Random chance = new Random(1);

  /** A transport that delivers every frame but drops some broadcast messages. */
  private final class Lossy implements Transport, Broadcaster {
    private final Transport inner;
    private final Broadcaster messages;
    private final Set<Topic> topics = new HashSet<>();

    Lossy(Transport inner) {
      this.inner = inner;
      this.messages = inner.broadcaster().orElseThrow();
    }

    @Override
    public Subscription subscribe(Topic topic, Listener listener) {
      topics.add(topic);
      return messages.subscribe(
          topic,
          (from, message) -> {
            if (chance.nextDouble() >= LOSS) {
              listener.message(from, message);
            }
          });
    }

    @Override
    public void publish(Topic topic, byte[] message) {
      messages.publish(topic, message);
    }

    @Override
    public Optional<Broadcaster> broadcaster() {
      return Optional.of(this);
    }

    @Override
    public PeerId self() {
      return inner.self();
    }

    @Override
    public void start(TransportListener listener) {
      inner.start(listener);
    }

    @Override
    public List<PeerAddress> listenAddresses() {
      return inner.listenAddresses();
    }

    @Override
    public boolean canDial(PeerAddress address) {
      return inner.canDial(address);
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      return inner.dial(address);
    }

    @Override
    public void close() {
      inner.close();
    }
  }

  private final class Peer {
    final Lossy transport;
    final Replica replica;
    final ScopeSecret secret;

    Peer(int number, ScopeSecret secret) {
      Random random = new Random(number);
      KeyStore keys = InMemKeyStore.create(random::nextBytes);
      this.transport = new Lossy(network.transport(keys.peerKey()));
      this.secret = secret;
      this.replica =
          Replica.open(
              lane.ports(InMemStore.create(), keys, random, transport), ReplicaOptions.defaults());
      lane.await(replica.join(ScopeMembership.open(secret)));
      var unused = replica.meet(TOPIC);
    }

    DocumentName name(int number) {
      return ScopeMembership.open(secret).document(String.valueOf(number));
    }

    void count(int document) {
      lane.await(
          replica.edit(name(document), (editor, now) -> editor.addToCounter(Path.of("n"), 1)));
    }

    int links() {
      return lane.await(replica.status()).peers().size();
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
        lane.await(peers.get(i).replica.connect(peers.get(0).replica.listenAddresses().get(0)));
      }
    }
    lane.pass(Duration.ofSeconds(10));
    return peers;
  }

  private void noUpdateIsMissing(int peers, int updates) {
    List<Peer> all = peers(peers, true);
    lane.await(all.get(0).replica.closeAsync()); // Closes the bootstrap peer.
    List<Peer> left = all.subList(1, peers);
    for (int i = 0; i < updates; i++) {
      left.get(i % left.size()).count(i % 100);
    }
    lane.pass(Duration.ofSeconds(30));
    ReplicaRoots roots = lane.await(left.get(0).replica.roots());
    long sum = 0;
    for (int i = 0; i < 100; i++) {
      Value document =
          lane.await(left.get(0).replica.read(left.get(0).name(i).documentId()))
              .orElseThrow()
              .toValue();
      sum += ((Value.Int) ((Value.MapValue) document).entries().get("n")).big().longValue();
    }
    assertThat(sum).isEqualTo(updates);
    assertThat(left)
        .allSatisfy(peer -> assertThat(lane.await(peer.replica.roots())).isEqualTo(roots));
  }

  @Test
  @Tag("long")
  void messagesGetLost_noUpdateIsMissing() {
    noUpdateIsMissing(10, 300);
  }

  @Test
  @Tag("long")
  void messagesGetLost_ofTenThousandUpdatesNoneIsMissing() {
    noUpdateIsMissing(5, 10_000);
  }

  @Test
  @Tag("long")
  void hundredPeersWithTenThousandDocuments_haveOneTopicAndFewNeighbours() {
    List<Peer> hundred = peers(100, false);
    for (int i = 0; i < 10_000; i++) {
      hundred.get(i % 100).count(i);
    }
    lane.pass(Duration.ofMinutes(5));
    assertThat(hundred).allSatisfy(peer -> assertThat(peer.transport.topics).hasSize(1));
    assertThat(hundred.subList(1, 100))
        .allSatisfy(peer -> assertThat(peer.links()).isBetween(2, 17));
  }
}
