package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests a pool in which one member of the topic connects to every peer but never sends a frame. */
class SilentMemberTest implements PeerDiscovery.Listener {
  private static final Topic TOPIC = new Topic("hedge");

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final Transport silent = network.transport(new PeerId(keys(9).peerKey().publicKey()));

  private static KeyStore keys(int number) {
    return InMemKeyStore.create(new Random(number)::nextBytes);
  }

  private ReplicationPool pool(int number) {
    KeyStore keys = keys(number);
    Transport transport = network.transport(new PeerId(keys.peerKey().publicKey()));
    Replica replica =
        Replica.open(scheduler.ports(keys, number, transport), ReplicaOptions.defaults());
    scheduler.await(replica.join(ScopeMembership.open(Histories.SECRET)));
    return replica.replicate(TOPIC, PoolOptions.defaults());
  }

  @Test
  void awaitInSync_memberNeverSendsHandshake_eventuallyCompletes() {
    silent.start(connection -> new NoOpConnectionListener());
    PeerDiscovery.Gathering topicMembership = silent.discovery().orElseThrow().join(TOPIC, this);
    ReplicationPool alice = pool(1);
    CompletableFuture<Void> inSync = alice.awaitInSync().toCompletableFuture();
    pool(2);
    scheduler.advance(Duration.ofSeconds(10));
    assertThat(inSync).as("the silent peer may still send its handshake").isNotDone();
    scheduler.advance(Duration.ofSeconds(50));
    assertThat(scheduler.await(alice.status()).connected()).isEqualTo(2);
    assertThat(inSync).isCompleted();
    topicMembership.close();
  }

  @Override
  public void found(PeerId peer, PeerAddress address) {
    var _ = silent.dial(address);
  }

  @Override
  public void lost(PeerId peer) {}

  @Override
  public void reachable(boolean isReachable, String reason) {}
}
