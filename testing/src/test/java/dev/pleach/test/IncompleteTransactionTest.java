package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests transactions of which a part is lost or revoked. */
class IncompleteTransactionTest {
  @Test
  void demotion_whileACollectionIsDropped_losesNoPartOfATransaction() {
    try (Team team = new Team(true)) {
      TestDevice bob = team.join("bob");
      team.transfer(bob);
      team.database(bob).dropCollectionEverywhere("bank");
      team.network.meet(team.ann, bob);
      team.database(team.ann).members().grant("bob", Role.READ, List.of());
      team.database(team.ann).createCollection("bank");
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
}
