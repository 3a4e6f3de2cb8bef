package dev.pleach.replica.internal.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.crdt.Path;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import dev.pleach.replica.DialCountingTransport;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ManualScheduler;
import dev.pleach.replica.NoOpConnectionListener;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ScopeMembership;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests when {@link Replicators} redials peers that are absent or whose connections end. */
class ReplicatorsTest {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);

  private final ManualScheduler lane = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(lane::run);

  private static KeyStore keys(int number) {
    return InMemKeyStore.create(new Random(number)::nextBytes);
  }

  private Transport transport(KeyStore keys) {
    return network.transport(new PeerId(keys.peerKey().publicKey()));
  }

  /** Closes a connection immediately, like a peer at its capacity or a proxy without a backend. */
  private ConnectionListener closeAtOnce(Connection connection) {
    lane.run(() -> connection.close("no room"));
    return new NoOpConnectionListener();
  }

  @Test
  void peerThatClosesEachConnectionAtOnce_isDialledLessAndLessOften() {
    Transport full = transport(keys(9));
    full.start(this::closeAtOnce);
    KeyStore keys = keys(1);
    DialCountingTransport dials = new DialCountingTransport(transport(keys), true);
    Replica replica = Replica.open(lane.ports(keys, 1, dials), ReplicaOptions.defaults());
    lane.await(replica.addReplicator(full.listenAddresses().get(0)));
    lane.advance(Duration.ofMinutes(10));
    assertThat(dials.dials).isBetween(10, 65);
    int before = dials.dials;
    dials.changeNetwork();
    lane.advance(Duration.ofMillis(1));
    assertThat(dials.dials).as("immediately after a network change").isEqualTo(before + 1);
  }

  /** Many short connections, as on an unreliable network, must not cause a long delay. */
  @Test
  void peerThatWasThereAMomentAgo_isDialledAgainWithinSeconds() {
    KeyStore keys = keys(1);
    Replica here = Replica.open(lane.ports(keys, 1, transport(keys)), ReplicaOptions.defaults());
    KeyStore others = keys(9);
    Replica there =
        Replica.open(lane.ports(others, 9, transport(others)), ReplicaOptions.defaults());
    lane.await(here.addReplicator(there.listenAddresses().get(0)));
    for (int i = 0; i < 100; i++) {
      lane.advance(Duration.ofSeconds(1));
      lane.await(there.disconnect(here.peerId()));
    }
    network.cut(here.peerId(), there.peerId());
    lane.advance(Duration.ofSeconds(4)); // long enough for a dial to fail
    network.mend(here.peerId(), there.peerId());
    lane.advance(Duration.ofSeconds(5));
    assertThat(lane.await(here.status()).peers()).hasSize(1);
  }

  /** A scenario in which Bob cannot reach his only peer, Alice, for eight hours. */
  private final class Night {
    final KeyStore keys = keys(1);
    final KeyStore others = keys(9);
    final DialCountingTransport dials = new DialCountingTransport(transport(keys), false);
    final Replica bob = Replica.open(lane.ports(keys, 1, dials), ReplicaOptions.defaults());
    final Replica alice =
        Replica.open(lane.ports(others, 9, transport(others)), ReplicaOptions.defaults());

    Night() {
      lane.await(bob.join(SCOPE));
      lane.await(alice.join(SCOPE));
      lane.await(bob.addReplicator(alice.listenAddresses().get(0)));
      lane.advance(Duration.ofMinutes(1));
      network.cut(alice.peerId(), bob.peerId());
      lane.advance(Duration.ofHours(8));
    }

    void write() {
      lane.await(
          bob.edit(Histories.NAME, (editor, now) -> editor.addToCounter(Path.of("letters"), 1)));
    }

    boolean isConnected() {
      return !lane.await(bob.status()).peers().isEmpty();
    }
  }

  @Test
  void peerThatIsAway_isDialledEachFewMinutes() {
    Night night = new Night();
    assertThat(night.dials.dials).as("in eight hours").isBetween(85, 125);
    network.mend(night.alice.peerId(), night.bob.peerId());
    lane.advance(Duration.ofMinutes(6));
    assertThat(night.isConnected()).isTrue();
  }

  @Test
  void write_bringsADialAtOnce() {
    Night night = new Night();
    network.mend(night.alice.peerId(), night.bob.peerId());
    night.write();
    lane.advance(Duration.ofSeconds(1));
    assertThat(night.isConnected()).isTrue();
  }

  /**
   * Alice is discovered as on a local network. The pool filters her out, so only the replicator can
   * dial her.
   */
  @Test
  void peerThatIsSeen_isDialledAtOnce() {
    Night night = new Night();
    network.mend(night.alice.peerId(), night.bob.peerId());
    Topic topic = new Topic("hedge");
    night.bob.replicate(topic, PoolOptions.defaults().withPeers(peer -> false));
    lane.advance(Duration.ofSeconds(1));
    assertThat(night.isConnected()).isFalse();
    night.alice.replicate(topic, PoolOptions.defaults().withPeers(peer -> false));
    lane.advance(Duration.ofSeconds(1));
    assertThat(night.isConnected()).isTrue();
  }

  @Test
  void manyWrites_bringNoMoreThanFourDialsAMinute() {
    Night night = new Night();
    int before = night.dials.dials;
    for (int letter = 0; letter < 3_000; letter++) {
      night.write();
      lane.advance(Duration.ofMillis(200));
    }
    assertThat(night.dials.dials - before).as("in ten minutes").isBetween(35, 42);
    network.mend(night.alice.peerId(), night.bob.peerId());
    night.write();
    lane.advance(Duration.ofSeconds(16));
    assertThat(night.isConnected()).as("soon after the last write").isTrue();
  }

  /**
   * Simulates two devices that run on copies of one directory and keep displacing each other's
   * connections.
   */
  @Test
  void connectionThatNeverLasts_isMadeEachFewSeconds_andAtOnceAfterOneThatDid() {
    KeyStore keys = keys(1);
    DialCountingTransport dials = new DialCountingTransport(transport(keys), true);
    Replica here = Replica.open(lane.ports(keys, 1, dials), ReplicaOptions.defaults());
    KeyStore others = keys(9);
    Replica there =
        Replica.open(lane.ports(others, 9, transport(others)), ReplicaOptions.defaults());
    lane.await(here.addReplicator(there.listenAddresses().get(0)));
    for (int second = 0; second < 600; second++) {
      lane.advance(Duration.ofSeconds(1));
      lane.await(there.disconnect(here.peerId()));
    }
    assertThat(dials.dials).isBetween(100, 320);
    lane.advance(Duration.ofMinutes(2));
    int before = dials.dials;
    lane.await(there.disconnect(here.peerId()));
    lane.advance(Duration.ofSeconds(2));
    assertThat(dials.dials).isEqualTo(before + 1);
  }
}
