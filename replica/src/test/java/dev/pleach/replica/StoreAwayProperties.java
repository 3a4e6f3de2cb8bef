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
class StoreAwayProperties {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);
  private static final int OUTAGES = 3;
  private static final int DOCUMENTS = 6;

  /** More edits than the minimum number of blocks for a pack. */
  private static final int MANY_EDITS = 70;

  @Property(tries = 20)
  void storesGoAway_replicasGoOnAndEndEqual(@ForAll Random random) {
    new Story(random).tell();
  }

  @Tag("soak")
  @Property(tries = 300)
  void manyMoreStories_endSoAsWell(@ForAll Random random) {
    new Story(random).tell();
  }

  private static final class Story {
    private final HandTurnedLane lane = new HandTurnedLane();
    private final InMemNetwork network = InMemNetwork.on(lane::run);
    private final Random chance;
    private long acknowledged;

    Story(Random chance) {
      this.chance = chance;
    }

    private final class Peer {
      private final Store disk = InMemStore.create();
      private final AwayStore server = new AwayStore(disk);
      private final Replica replica;

      Peer() {
        KeyStore keys = InMemKeyStore.create(chance::nextBytes);
        PeerId id = new PeerId(keys.peerKey().publicKey());
        replica =
            Replica.open(
                lane.ports(server.store(), keys, chance, network.transport(id)),
                ReplicaOptions.defaults());
        lane.await(replica.join(SCOPE));
      }

      void write() {
        int edits = chance.nextInt(10) == 0 ? MANY_EDITS : chance.nextInt(4);
        String document = "document" + chance.nextInt(DOCUMENTS);
        for (int i = 0; i < edits; i++) {
          replica
              .edit(Histories.name(document), (editor, now) -> editor.addToCounter(Path.of("n"), 1))
              .thenAccept(done -> acknowledged++);
          pass(Duration.ZERO);
        }
      }

      /** Returns the sum of the counters of all documents. */
      long sum() {
        long sum = 0;
        for (int i = 0; i < DOCUMENTS; i++) {
          sum +=
              lane.await(replica.read(Histories.name("document" + i).documentId()))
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
    private void pass(Duration time) {
      while (true) {
        try {
          lane.pass(time);
          return;
        } catch (StoreException e) {
          assertThat(e).hasMessageContaining("injected failure");
        }
      }
    }

    void tell() {
      List<Peer> peers = List.of(new Peer(), new Peer());
      lane.await(peers.get(0).replica.addReplicator(peers.get(1).replica.listenAddresses().get(0)));
      pass(Duration.ofSeconds(5));
      for (int i = 0; i < OUTAGES; i++) {
        peers.forEach(Peer::write);
        AwayStore leaving = peers.get(chance.nextInt(2)).server;
        leaving.leaveAfter(chance.nextInt(200), chance.nextBoolean());
        for (int wait = 0; wait < 5; wait++) {
          peers.forEach(Peer::write);
          pass(Duration.ofSeconds(chance.nextInt(60)));
        }
        leaving.comeBack();
        peers.forEach(Peer::write);
      }
      pass(Duration.ofMinutes(1));
      ReplicaRoots roots = lane.await(peers.get(0).replica.roots());
      for (Peer peer : peers) {
        ReplicaStatus status = lane.await(peer.replica.status());
        assertThat(lane.await(peer.replica.roots())).isEqualTo(roots);
        assertThat(peer.sum()).isGreaterThanOrEqualTo(acknowledged);
        assertThat(status.peers()).hasSize(1).allMatch(PeerStatus::isInSync);
        assertThat(status.documents())
            .isEqualTo(lane.await(peer.replica.documents(SCOPE.scopeId())).size());
        assertThat(status.offenders()).isEmpty();
        assertThat(StoreCheck.run(peer.disk, blocks -> {}).findings()).isEmpty();
      }
    }
  }
}
