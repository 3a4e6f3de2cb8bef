package dev.pleach.replica.internal.kernel.dial;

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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when {@link Replicators} redials peers that are absent or whose connections end. */
class ReplicatorsTest {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);

  private static KeyStore keys(int number) {
    return InMemKeyStore.create(new Random(number)::nextBytes);
  }

  private Transport transport(KeyStore keys) {
    return network.transport(new PeerId(keys.peerKey().publicKey()));
  }

  /** Closes a connection immediately, like a peer at its capacity or a proxy without a backend. */
  private ConnectionListener closeImmediately(Connection connection) {
    scheduler.run(() -> connection.close("no room"));
    return new NoOpConnectionListener();
  }

  @Test
  void redial_peerClosesEachConnectionImmediately_backsOff() {
    Transport full = transport(keys(9));
    full.start(this::closeImmediately);
    KeyStore keys = keys(1);
    DialCountingTransport dials = new DialCountingTransport(transport(keys), true);
    Replica replica = Replica.open(scheduler.ports(keys, 1, dials), ReplicaOptions.defaults());
    scheduler.await(replica.addReplicator(full.listenAddresses().get(0)));
    scheduler.advance(Duration.ofMinutes(10));
    assertThat(dials.dials).isBetween(10, 65);
    int before = dials.dials;
    dials.changeNetwork();
    scheduler.advance(Duration.ofMillis(1));
    assertThat(dials.dials).as("immediately after a network change").isEqualTo(before + 1);
  }

  @Test
  void setOnline_alreadyOnline_redialsAndNotifiesTheTransport() {
    Transport full = transport(keys(9));
    full.start(this::closeImmediately);
    KeyStore keys = keys(1);
    DialCountingTransport dials = new DialCountingTransport(transport(keys), true);
    Replica replica = Replica.open(scheduler.ports(keys, 1, dials), ReplicaOptions.defaults());
    scheduler.await(replica.addReplicator(full.listenAddresses().get(0)));
    scheduler.advance(Duration.ofMinutes(10));
    int before = dials.dials;

    scheduler.await(replica.setOnline(true));

    assertThat(dials.dials).isEqualTo(before + 1);
    assertThat(dials.onlineCalls).containsExactly(true);
  }

  /** Many short connections, as on an unreliable network, must not cause a long delay. */
  @Test
  void redial_peerWasRecentlyConnected_happensWithinSeconds() {
    KeyStore keys = keys(1);
    Replica local =
        Replica.open(scheduler.ports(keys, 1, transport(keys)), ReplicaOptions.defaults());
    KeyStore remoteKeys = keys(9);
    Replica remote =
        Replica.open(
            scheduler.ports(remoteKeys, 9, transport(remoteKeys)), ReplicaOptions.defaults());
    scheduler.await(local.addReplicator(remote.listenAddresses().get(0)));
    for (int i = 0; i < 100; i++) {
      scheduler.advance(Duration.ofSeconds(1));
      scheduler.await(remote.disconnect(local.peerId()));
    }
    network.cut(local.peerId(), remote.peerId());
    scheduler.advance(Duration.ofSeconds(4)); // long enough for a dial to fail
    network.mend(local.peerId(), remote.peerId());
    scheduler.advance(Duration.ofSeconds(5));
    assertThat(scheduler.await(local.status()).peers()).hasSize(1);
  }

  /** A scenario in which Bob cannot reach his only peer, Alice, for eight hours. */
  private final class LongOutage {
    final KeyStore keys = keys(1);
    final KeyStore remoteKeys = keys(9);
    final DialCountingTransport dials = new DialCountingTransport(transport(keys), false);
    final Replica bob = Replica.open(scheduler.ports(keys, 1, dials), ReplicaOptions.defaults());
    final Replica alice =
        Replica.open(
            scheduler.ports(remoteKeys, 9, transport(remoteKeys)), ReplicaOptions.defaults());

    LongOutage() {
      scheduler.await(bob.join(SCOPE));
      scheduler.await(alice.join(SCOPE));
      scheduler.await(bob.addReplicator(alice.listenAddresses().get(0)));
      scheduler.advance(Duration.ofMinutes(1));
      network.cut(alice.peerId(), bob.peerId());
      scheduler.advance(Duration.ofHours(8));
    }

    void write() {
      scheduler.await(
          bob.edit(Histories.NAME, (editor, now) -> editor.addToCounter(Path.of("letters"), 1)));
    }

    boolean isConnected() {
      return !scheduler.await(bob.status()).peers().isEmpty();
    }
  }

  @Test
  void redial_peerIsOffline_happensEveryFewMinutes() {
    LongOutage outage = new LongOutage();
    assertThat(outage.dials.dials).as("in eight hours").isBetween(85, 125);
    network.mend(outage.alice.peerId(), outage.bob.peerId());
    scheduler.advance(Duration.ofMinutes(6));
    assertThat(outage.isConnected()).isTrue();
  }

  @Test
  void redial_afterLocalWrite_happensImmediately() {
    LongOutage outage = new LongOutage();
    network.mend(outage.alice.peerId(), outage.bob.peerId());
    outage.write();
    scheduler.advance(Duration.ofSeconds(1));
    assertThat(outage.isConnected()).isTrue();
  }

  /**
   * Alice is discovered as on a local network. The pool filters her out, so only the replicator can
   * dial her.
   */
  @Test
  void redial_peerIsDiscovered_happensImmediately() {
    LongOutage outage = new LongOutage();
    network.mend(outage.alice.peerId(), outage.bob.peerId());
    Topic topic = new Topic("hedge");
    outage.bob.replicate(topic, PoolOptions.defaults().withPeers(peer -> false));
    scheduler.advance(Duration.ofSeconds(1));
    assertThat(outage.isConnected()).isFalse();
    outage.alice.replicate(topic, PoolOptions.defaults().withPeers(peer -> false));
    scheduler.advance(Duration.ofSeconds(1));
    assertThat(outage.isConnected()).isTrue();
  }

  @Test
  @Tag("long")
  void redial_manyWrites_happensAtMostFourTimesPerMinute() {
    LongOutage outage = new LongOutage();
    int before = outage.dials.dials;
    for (int keystroke = 0; keystroke < 3_000; keystroke++) {
      outage.write();
      scheduler.advance(Duration.ofMillis(200));
    }
    assertThat(outage.dials.dials - before).as("in ten minutes").isBetween(35, 42);
    network.mend(outage.alice.peerId(), outage.bob.peerId());
    outage.write();
    scheduler.advance(Duration.ofSeconds(16));
    assertThat(outage.isConnected()).as("soon after the last write").isTrue();
  }

  /**
   * Simulates two devices that run on copies of one directory and keep displacing each other's
   * connections.
   */
  @Test
  @Tag("long")
  void redial_shortConnections_waitsSecondsUntilOneIsStable() {
    KeyStore keys = keys(1);
    DialCountingTransport dials = new DialCountingTransport(transport(keys), true);
    Replica local = Replica.open(scheduler.ports(keys, 1, dials), ReplicaOptions.defaults());
    KeyStore remoteKeys = keys(9);
    Replica remote =
        Replica.open(
            scheduler.ports(remoteKeys, 9, transport(remoteKeys)), ReplicaOptions.defaults());
    scheduler.await(local.addReplicator(remote.listenAddresses().get(0)));
    for (int second = 0; second < 600; second++) {
      scheduler.advance(Duration.ofSeconds(1));
      scheduler.await(remote.disconnect(local.peerId()));
    }
    assertThat(dials.dials).isBetween(100, 320);
    scheduler.advance(Duration.ofMinutes(2));
    int before = dials.dials;
    scheduler.await(remote.disconnect(local.peerId()));
    scheduler.advance(Duration.ofSeconds(2));
    assertThat(dials.dials).isEqualTo(before + 1);
  }
}
