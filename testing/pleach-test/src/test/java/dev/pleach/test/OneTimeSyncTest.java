package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Direction;
import dev.pleach.replica.MissingData;
import dev.pleach.replica.Replica;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import dev.pleach.simulator.SimulatedNetwork;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code Pleach.sync}. */
@Tag("long")
class OneTimeSyncTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sync_onASlowNetwork_transfersNewCollectionsBothWays(boolean isPrivate) {
    try (Team team = new Team(isPrivate)) {
      TestDevice bob = team.join("bob");
      team.database(bob).createCollection("ofBob").insertOne(Document.of("_id", 1));
      team.database(team.ann).createCollection("ofAnn").insertOne(Document.of("_id", 1));
      team.network.setFrameDelay(Duration.ofMillis(300), Duration.ofMillis(400));
      team.network.heal();

      SyncResult result = bob.pleach().sync(TIMEOUT);
      team.network.disconnectAll();

      assertThat(result.outcome()).isEqualTo(SyncResult.Outcome.COMPLETE);
      assertThat(result.synced()).containsExactly(team.ann.peerId());
      assertThat(team.collection(bob, "ofAnn").countDocuments()).isOne();
      assertThat(team.collection(team.ann, "ofBob").countDocuments()).isOne();
    }
  }

  @ParameterizedTest
  @EnumSource
  void sync_onAnIdleConnection_completesOnlyIfThePeerAnswers(Direction direction) {
    try (Team team = new Team(false)) {
      Pleach bob = team.join("bob").pleach();
      team.network.await(bob.replica().addReplicator(team.ann.address(), direction));
      team.network.heal();
      team.network.settle();
      for (int i = 0; i < 5; i++) {
        assertThat(bob.sync(Duration.ofSeconds(2)).outcome())
            .isEqualTo(SyncResult.Outcome.COMPLETE);
      }

      team.network.environment().network().loseIf((from, to, frame) -> true);

      assertThat(bob.sync(TIMEOUT).outcome()).isEqualTo(SyncResult.Outcome.NO_PEER);
    }
  }

  @Test
  void sync_absentPeer_isReportedWithAndWithoutAFolder() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      assertThat(bob.pleach().sync(TIMEOUT).outcome()).isEqualTo(SyncResult.Outcome.NO_PEER);
      team.database(team.ann).createCollection("new").insertOne(Document.of("_id", 1));
      team.ann.pleach().syncThrough("folder:shared");
      assertThat(team.ann.pleach().sync(TIMEOUT).isComplete()).isTrue();
      bob.pleach().syncThrough("folder:shared");
      assertThat(bob.pleach().sync(TIMEOUT).isComplete())
          .as("the invite's address is a hint")
          .isTrue();
      team.network.await(bob.pleach().replica().addReplicator(team.ann.address()));

      SyncResult result = bob.pleach().sync(TIMEOUT);

      assertThat(result.outcome()).isEqualTo(SyncResult.Outcome.PARTIAL);
      assertThat(result.unreachable()).containsOnlyKeys(team.ann.address().text());
      assertThat(team.collection(bob, "new").countDocuments()).isOne();
    }
  }

  @Test
  void sync_peerCannotStoreAWrite_namesThePeerAndTheCollection() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      team.network.heal();
      team.network.settle();
      team.ann.fillDisk();
      team.collection(bob, "till").insertOne(Document.of("_id", 1));

      SyncResult result = bob.pleach().sync(TIMEOUT);

      assertThat(result.outcome()).isEqualTo(SyncResult.Outcome.PARTIAL);
      assertThat(result.unreachable()).containsValue(SyncReason.QUOTA.remedy());
      assertThat(result.unfinished().get(0).scopes())
          .contains(team.database(bob).scope("till").scopeId());
    }
  }

  @Test
  void sync_incompleteTransaction_namesTheWaitingDocument() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      team.transfer(bob);
      team.database(bob).evictCollection("bank", UnsentChanges.DISCARD);
      team.database(bob).createCollection("bank");
      DocumentId till = team.collection(team.ann, "till").documentId("x");
      Replica replica = team.ann.pleach().replica();
      for (int frames = 1; team.network.await(replica.missingData(till)).isEmpty(); frames++) {
        assertThat(frames).isLessThan(100);
        team.network.meet(team.ann, bob, frames);
      }

      assertThat(team.ann.pleach().sync(TIMEOUT).waiting())
          .containsExactly(
              new MissingData(
                  till, List.of(), true, List.of(team.database(bob).scope("bank").scopeId())));
    }
  }

  @Test
  void missingData_newestUpdateArrivesFirst_namesItsParentUntilAnotherPeerSendsTheAncestors() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      TestDevice cat = team.join("cat");
      team.network.heal();
      team.network.settle();
      SimulatedNetwork wire = team.network.environment().network();
      team.network.partition(bob);
      Collection till = team.collection(team.ann, "till");
      int updates = 10_000;
      for (int i = 1; i < updates; i++) {
        till.updateOne(Filter.all(), Update.inc("sum", 1));
      }
      team.network.pass(Duration.ofMinutes(10));
      List<Cid> parent = till.heads("x");
      // Only Bob's handshakes arrive, so Bob receives live updates but cannot request their
      // ancestors.
      Set<PeerId> greeted = new HashSet<>();
      wire.loseIf((from, to, frame) -> from.equals(bob.peerId()) && !greeted.add(to));
      team.network.heal();
      team.network.await(bob.pleach().replica().connect(team.ann.address()));
      team.network.pass(Duration.ofSeconds(1));
      till.updateOne(Filter.all(), Update.inc("sum", 1));
      team.network.pass(Duration.ofSeconds(1));
      Replica replica = bob.pleach().replica();

      assertThat(
              team.network
                  .await(replica.missingData(till.documentId("x")))
                  .map(MissingData::ancestors))
          .contains(parent);
      assertThat(team.sum(bob, "till")).isEqualTo(100);

      team.network.partition(bob, cat);
      wire.loseIf((from, to, frame) -> false);
      team.network.pass(Duration.ofMinutes(2));

      assertThat(team.network.await(replica.missingData(till.documentId("x")))).isEmpty();
      assertThat(team.sum(bob, "till")).isEqualTo(100 + updates);
    }
  }
}
