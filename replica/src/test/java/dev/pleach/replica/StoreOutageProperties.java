package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.StoreCheck;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Tests that two replicas continue and converge when the servers of their stores become unavailable
 * at any call and later recover.
 */
@Tag("long")
class StoreOutageProperties {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);
  private static final int OUTAGES = 3;
  private static final int DOCUMENTS = 6;

  /** More edits than the minimum number of blocks for a pack. */
  private static final int MANY_EDITS = 70;

  @Property(tries = 20)
  void storeOutages_replicasContinueAndConverge(@ForAll Random random) {
    new Scenario(random).run();
  }

  @Tag("soak")
  @Property(tries = 300)
  void storeOutages_manyScenarios_replicasContinueAndConverge(@ForAll Random random) {
    new Scenario(random).run();
  }

  private static final class Scenario {
    private final ManualScheduler scheduler = new ManualScheduler();
    private final InMemNetwork network = InMemNetwork.on(scheduler::run);
    private final Random random;
    private long acknowledged;

    Scenario(Random random) {
      this.random = random;
    }

    private final class Peer {
      private final Store disk = InMemStore.create();
      private final StoreOutageSimulator server = new StoreOutageSimulator(disk);
      private final Replica replica;

      Peer() {
        KeyStore keys = InMemKeyStore.create(random::nextBytes);
        PeerId id = new PeerId(keys.peerKey().publicKey());
        replica =
            Replica.open(
                scheduler.ports(server.store(), keys, random, network.transport(id)),
                ReplicaOptions.defaults());
        scheduler.await(replica.join(SCOPE));
      }

      void write() {
        int edits = random.nextInt(10) == 0 ? MANY_EDITS : random.nextInt(4);
        String document = "document" + random.nextInt(DOCUMENTS);
        for (int i = 0; i < edits; i++) {
          replica
              .edit(Histories.name(document), (editor, now) -> editor.addToCounter(Path.of("n"), 1))
              .thenAccept(done -> acknowledged++);
          advance(Duration.ZERO);
        }
      }

      /** Returns the sum of the counters of all documents. */
      long sum() {
        long sum = 0;
        for (int i = 0; i < DOCUMENTS; i++) {
          sum +=
              scheduler
                  .await(replica.read(Histories.name("document" + i).documentId()))
                  .flatMap(state -> state.counter(Path.of("n")))
                  .map(Number::longValue)
                  .orElse(0L);
        }
        return sum;
      }
    }

    /**
     * Advances time, and ignores injected exceptions that escape from a task. A real engine thread
     * would log such exceptions.
     */
    private void advance(Duration time) {
      while (true) {
        try {
          scheduler.advance(time);
          return;
        } catch (StoreException e) {
          assertThat(e).hasMessageContaining("injected failure");
        }
      }
    }

    void run() {
      List<Peer> peers = List.of(new Peer(), new Peer());
      scheduler.await(
          peers.get(0).replica.addReplicator(peers.get(1).replica.listenAddresses().get(0)));
      advance(Duration.ofSeconds(5));
      for (int i = 0; i < OUTAGES; i++) {
        peers.forEach(Peer::write);
        StoreOutageSimulator failingServer = peers.get(random.nextInt(2)).server;
        failingServer.startOutageAfter(random.nextInt(200), random.nextBoolean());
        for (int wait = 0; wait < 5; wait++) {
          peers.forEach(Peer::write);
          advance(Duration.ofSeconds(random.nextInt(60)));
        }
        failingServer.endOutage();
        peers.forEach(Peer::write);
      }
      advance(Duration.ofMinutes(1));
      ReplicaRoots roots = scheduler.await(peers.get(0).replica.roots());
      for (Peer peer : peers) {
        ReplicaStatus status = scheduler.await(peer.replica.status());
        assertThat(scheduler.await(peer.replica.roots())).isEqualTo(roots);
        assertThat(peer.sum()).isGreaterThanOrEqualTo(acknowledged);
        assertThat(status.peers()).hasSize(1).allMatch(PeerStatus::isInSync);
        assertThat(status.documents())
            .isEqualTo(scheduler.await(peer.replica.documents(SCOPE.scopeId())).size());
        assertThat(status.offenders()).isEmpty();
        assertThat(StoreCheck.run(peer.disk, blocks -> {}).findings()).isEmpty();
      }
    }
  }
}
