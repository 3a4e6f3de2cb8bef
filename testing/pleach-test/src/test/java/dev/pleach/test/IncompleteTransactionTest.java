package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UndoResult;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WriteResult;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests transactions of which a part is lost or revoked. */
@Tag("long")
class IncompleteTransactionTest {
  @Test
  void demotion_whileACollectionIsDropped_losesNoPartOfATransaction() {
    try (Team team = new Team(true)) {
      TestDevice bob = team.join("bob");
      team.transfer(bob);
      team.database(bob).dropCollectionEverywhere("bank");
      team.network.meet(team.ann, bob);
      team.database(team.ann).members().grant("bob", Role.READ, List.of());
      team.database(team.ann).restoreCollection("bank");
      team.network.heal();
      team.network.settle();

      assertThat(team.sum(team.ann, "till")).isEqualTo(60);
      assertThat(team.sum(team.ann, "bank")).isEqualTo(40);
    }
  }

  @Test
  void lostPart_hidesTheDocumentOnlyUntilAPeerShowsIt() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      team.transfer(bob);
      team.database(bob).evictCollection("bank", UnsentChanges.DISCARD);
      team.database(bob).createCollection("bank");
      team.network.meet(team.ann, bob);

      TestDevice cat = team.join("cat");

      assertThat(team.sum(team.ann, "till")).isEqualTo(60);
      assertThat(team.sum(cat, "till")).isEqualTo(60);
      assertThat(team.network.elapsed()).isLessThan(Duration.ofHours(1));
    }
  }

  @Test
  void waitingDocument_isNotInSync_andIsNotReleasedByAPeerThatWaitsToo() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      TestDevice cat = team.join("cat");
      team.transfer(bob);
      team.database(bob).evictCollection("bank", UnsentChanges.DISCARD);
      team.database(bob).createCollection("bank");
      Replica replica = team.ann.pleach().replica();
      for (int frames = 1;
          team.network.await(replica.documentsAwaitingTransactions()).isEmpty();
          frames++) {
        assertThat(frames).isLessThan(100);
        team.network.meet(team.ann, bob, frames);
      }

      team.network.heal();
      team.network.partition(team.ann, cat);
      CompletableFuture<Void> inSync = replica.awaitInSync().toCompletableFuture();
      team.network.settle();

      assertThat(team.sum(cat, "till")).isEqualTo(100);
      assertThat(inSync).isNotDone();
      assertThat(team.network.await(replica.status()).peers())
          .isNotEmpty()
          .noneMatch(PeerStatus::isInSync);
      team.network.heal();
      team.network.await(inSync);
      assertThat(team.sum(team.ann, "till")).isEqualTo(60);
    }
  }

  @Test
  void revoke_withOnePartOfATransaction_revokesTheWholeTransaction() {
    try (Team team = new Team(true)) {
      TestDevice bob = team.join("bob");
      TestDevice phone = team.join("phone", Role.WRITE, "till");
      team.transfer(bob);
      team.network.meet(bob, phone);
      team.network.meet(team.ann, phone);

      team.database(team.ann).members().revoke("bob");
      TestDevice cat = team.join("cat");

      for (TestDevice device : List.of(team.ann, phone, cat)) {
        assertThat(team.sum(device, "till")).isEqualTo(100);
      }
      assertThat(team.sum(cat, "bank")).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void partInAnUndecidedCollection_waitsWhileAnotherPartIsRevoked(boolean arrivesFirst) {
    try (Team team = new Team(true)) {
      TestDevice bob = team.join("bob");
      TestDevice cat = team.join("cat");
      TestDevice phone = team.join("phone", Role.ADMIN, "bank");
      team.transfer(bob);
      team.database(phone).members().grant("bob", Role.READ, List.of());

      team.network.meet(cat, arrivesFirst ? bob : phone);
      team.network.meet(cat, arrivesFirst ? phone : bob);
      assertSums(team, cat, 100, 0);
      cat.restart();
      assertSums(team, cat, 100, 0);

      team.connect();
      assertSums(team, cat, 100, 0);
      assertThat(team.network.await(cat.pleach().replica().documentsAwaitingTransactions()))
          .isEmpty();
    }
  }

  @Test
  void revokedPart_hidesNoLocalWrite() {
    try (Team team = new Team(true)) {
      TestDevice bob = team.join("bob");
      TestDevice cat = team.join("cat");
      TestDevice phone = team.join("phone", Role.ADMIN, "bank");
      team.transfer(bob);
      team.network.meet(cat, bob);
      team.collection(cat, "till").updateOne(Filter.eq("_id", "x"), Update.inc("sum", 1));

      team.database(phone).members().revoke("bob");
      team.network.meet(cat, phone);
      assertSums(team, cat, 61, 0);
      team.connect();
      assertSums(team, cat, 101, 0);
    }
  }

  @Test
  void readmission_withOnePartOfATransaction_waitsForTheOtherPart() {
    try (Team team = new Team(true)) {
      TestDevice bob = team.join("bob");
      TestDevice phone = team.join("phone", Role.WRITE, "till");
      team.transfer(bob);
      team.network.meet(bob, phone);
      team.database(team.ann).members().revoke("bob");
      team.network.meet(team.ann, phone);

      team.database(team.ann).members().grant("bob", Role.WRITE, List.of());
      team.network.settle();
      assertSums(team, team.ann, 100, 0);
      team.connect();
      assertSums(team, team.ann, 60, 40);
    }
  }

  @Test
  void partThatArrivesBeforeItsKey_waitsForTheOtherPart() {
    try (Team team = new Team(true)) {
      TestDevice bob = team.join("bob");
      TestDevice phone = team.join("phone", Role.WRITE, "till");
      team.database(team.ann).members().grant("bob", Role.RELAY, List.of());
      team.transfer(team.ann);
      team.network.meet(team.ann, phone);
      team.network.meet(bob, phone);

      team.database(team.ann).members().grant("bob", Role.READ, List.of());
      team.network.meet(team.ann, phone);
      team.network.meet(bob, phone);
      assertSums(team, bob, 100, 0);
      team.connect();
      assertSums(team, bob, 60, 40);
    }
  }

  @Test
  void join_doesNotWaitForACollectionThatTheSenderDeclines() {
    try (Team team = new Team(false)) {
      team.transfer(team.ann);
      TestDevice phone = team.join("phone", Role.WRITE, "till");
      TestDevice cat = team.network.device("cat");
      cat.pleach().join(team.invite("cat", Role.WRITE));
      team.network.heal();
      team.network.partition(cat, phone);

      team.network.settle();

      assertThat(team.sum(cat, "till")).isEqualTo(60);
    }
  }

  private static void assertSums(Team team, TestDevice device, long till, long bank) {
    assertThat(List.of(team.sum(device, "till"), team.sum(device, "bank")))
        .containsExactly(till, bank);
  }

  @Test
  void revoke_withAWholeTransaction_keepsTheTransaction() {
    try (Team team = new Team(true)) {
      TestDevice bob = team.join("bob");
      team.transfer(bob);
      team.network.meet(team.ann, bob);

      team.database(team.ann).members().revoke("bob");
      team.network.settle();

      assertThat(team.sum(team.ann, "till")).isEqualTo(60);
      assertThat(team.sum(team.ann, "bank")).isEqualTo(40);
    }
  }

  /** Lets Ann receive Bob's writes to the till, but not his writes to the bank. */
  private static void sendOnlyTheTill(Team team, TestDevice bob) {
    team.database(bob).evictCollection("bank", UnsentChanges.DISCARD);
    team.database(bob).createCollection("bank");
    team.meetUntilWaiting(bob, team.ann);
  }

  @Test
  void revert_ofAWaitingCommit_isRefusedUntilTheWaitEnds() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      team.transfer(bob);
      WriteResult write =
          team.collection(bob, "till").updateOne(Filter.all(), Update.inc("sum", 7));
      sendOnlyTheTill(team, bob);

      assertThatThrownBy(() -> team.database(team.ann).revert(write))
          .hasMessageContaining("waits for the rest of a transaction");
      team.connect();
      assertThat(team.database(team.ann).revert(write).outcome()).isEqualTo(UndoResult.REVERTED);
      assertThat(team.sum(team.ann, "till")).isEqualTo(60);
    }
  }

  @Test
  void deletedIds_ignoresWaitingCommits() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      team.database(bob)
          .runInTransaction(
              tx -> {
                tx.collection("till").updateOne(Filter.all(), Update.set("sum", 1));
                tx.collection("till").insertOne(Document.of("_id", "new"));
                tx.collection("bank").insertOne(Document.of("_id", "new"));
              });
      sendOnlyTheTill(team, bob);
      Collection till = team.collection(team.ann, "till");
      till.importDocument(team.collection(bob, "till").exportDocument("new"));
      assertThat(team.network.await(team.ann.pleach().replica().documentsAwaitingTransactions()))
          .hasSize(2);

      assertThat(till.deletedIds(Filter.all())).isEmpty();
      assertThat(till.deletedIds(Filter.eq("_id", "new"))).isEmpty();
      till.deleteOne(Filter.eq("_id", "x"));
      assertThat(till.deletedIds(Filter.eq("sum", 100))).containsExactly(Value.of("x"));
      assertThat(till.erase(Filter.or(Filter.eq("sum", 100), Filter.eq("_id", "new"))))
          .isEqualTo(2);
    }
  }
}
