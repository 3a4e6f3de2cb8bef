package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.simulator.CrashPoint;
import dev.pleach.simulator.ProcessEndedException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests deleting a database from a device and from a hosting node. */
@Tag("long")
class DeleteDatabaseTest {
  private static TestDevice startHost(Team team) {
    HostTerms terms =
        new HostTerms(
            (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), 1_000_000, 1);
    return team.network.device("host").onStart(pleach -> pleach.hostFor(terms));
  }

  private static long storedDocuments(Team team, TestDevice device, Set<ScopeId> scopes) {
    return scopes.stream()
        .mapToLong(scope -> team.network.await(device.pleach().replica().documents(scope)).size())
        .sum();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deleteDatabase_withUnsentChanges_deletesAfterTheyAreSent(boolean isPrivate) {
    try (Team team = new Team(isPrivate)) {
      TestDevice bob = team.join("bob");
      Set<ScopeId> scopes = team.database(bob).setName("shop").scopes();
      team.transfer(bob);

      assertThat(bob.pleach().deleteDatabase(team.id, UnsentChanges.KEEP)).isFalse();
      bob.restart();
      team.network.meet(team.ann, bob);

      assertThat(team.sum(team.ann, "bank")).isEqualTo(40);
      assertThat(storedDocuments(team, bob, scopes)).isEqualTo(isPrivate ? 1 : 0);
      assertThat(bob.pleach().deleteDatabase(team.id, UnsentChanges.KEEP)).isTrue();
      assertThat(bob.pleach().publicDatabase("shop").id()).isNotEqualTo(team.id);
      bob.pleach().joinDatabase(team.id);
      team.network.meet(team.ann, bob);
      assertThat(team.sum(bob, "bank")).isEqualTo(40);
    }
  }

  @Test
  void privateDatabase_nameOfAPendingDeletion_createsAnEmptyDatabase() {
    try (Team team = new Team(true)) {
      team.database(team.ann).setName("shop");
      assertThat(team.ann.pleach().deleteDatabase(team.id, UnsentChanges.KEEP)).isFalse();
      team.ann.restart();

      Database created = team.ann.pleach().privateDatabase("shop");

      assertThat(created.collectionNames()).isEmpty();
      assertThat(team.ann.pleach().pendingRemovals()).hasSize(1);
      assertThat(team.ann.pleach().deleteDatabase(team.id, UnsentChanges.DISCARD)).isTrue();
      assertThat(team.ann.pleach().privateDatabase("shop").id()).isEqualTo(created.id());
    }
  }

  @Test
  void joinDatabase_duringADeferredDeletion_cancelsTheDeletion() {
    try (Team team = new Team(false)) {
      assertThat(team.ann.pleach().deleteDatabase(team.id, UnsentChanges.KEEP)).isFalse();

      team.ann.pleach().joinDatabase(team.id);
      team.ann.pleach().leaveDatabase(team.id, UnsentChanges.DISCARD);
      team.ann.restart();
      team.network.settle();
      team.ann.pleach().joinDatabase(team.id);

      assertThat(team.sum(team.ann, "till")).isEqualTo(100);
    }
  }

  @Test
  void deleteDatabase_leftWithADroppedCollection_deletesEverythingOnlyWithDiscard() {
    try (Team team = new Team(false)) {
      Set<ScopeId> scopes = team.database(team.ann).scopes();
      team.database(team.ann).dropCollectionEverywhere("bank");
      team.ann.pleach().leaveDatabase(team.id, UnsentChanges.DISCARD);

      assertThat(team.ann.pleach().deleteDatabase(team.id, UnsentChanges.KEEP)).isFalse();
      assertThat(team.ann.pleach().deleteDatabase(team.id, UnsentChanges.DISCARD)).isTrue();

      assertThat(storedDocuments(team, team.ann, scopes)).isZero();
      assertThat(team.ann.diskContains(team.id.address())).isFalse();
    }
  }

  @ParameterizedTest
  @EnumSource
  void deleteDatabase_attachmentExistsOnlyHere_handsTheAttachmentOverUnlessDiscarding(
      UnsentChanges unsent) throws IOException {
    try (Team team = new Team(false)) {
      Pleach pleach = team.ann.pleach();
      Attachment photo =
          pleach.attachments().put(new ByteArrayInputStream(new byte[100_000]), "image/png");
      team.collection(team.ann, "till").insertOne(Document.of("photo", photo));
      TestDevice bob = team.join("bob");
      team.connect();

      assertThat(pleach.deleteDatabase(team.id, unsent)).isTrue();

      assertThat(pleach.usage().attachments()).isZero();
      assertThat(bob.pleach().attachments().isLocal(photo)).isEqualTo(unsent == UnsentChanges.KEEP);
    }
  }

  @Test
  void deleteDatabase_crashAtEachWrite_keepsAllDocumentsOrNone() {
    boolean isFinished = false;
    for (int write = 1; !isFinished; write++) {
      try (Team team = new Team(false)) {
        Set<ScopeId> scopes = team.database(team.ann).scopes();
        team.ann.crashAtWrite(write, CrashPoint.BEFORE_COMMIT);
        try {
          isFinished = team.ann.pleach().deleteDatabase(team.id, UnsentChanges.DISCARD);
        } catch (ProcessEndedException e) {
          team.ann.start();
        }
        team.network.recover();
        team.network.settle();

        if (team.ann.pleach().databaseCount() == 0) {
          assertThat(storedDocuments(team, team.ann, scopes)).isZero();
        } else {
          assertThat(team.sum(team.ann, "till") + team.sum(team.ann, "bank")).isEqualTo(100);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stopHostingAt_byTheSameUser_deletesTheCopyAndAllowsHostingAgain(boolean isPrivate) {
    try (Team team = new Team(isPrivate)) {
      TestDevice host = startHost(team);
      String address = host.address().text();
      Database database = team.database(team.ann);
      database.hostAt(address, "ann");
      host.restart();
      team.network.settle();
      assertThat(host.diskContains("till")).isEqualTo(!isPrivate);
      assertThatThrownBy(() -> database.stopHostingAt(address, "bob", UnsentChanges.DISCARD))
          .hasMessageContaining("another user");

      database.stopHostingAt(address, "ann", UnsentChanges.KEEP);
      database.stopHostingAt(address, "ann", UnsentChanges.KEEP);
      team.network.settle();

      assertThat(storedDocuments(team, host, database.scopes())).isZero();
      assertThat(host.pleach().hostedUsers()).isEmpty();
      database.hostAt(address, "ann");
      assertThat(storedDocuments(team, host, database.scopes()))
          .isEqualTo(storedDocuments(team, team.ann, database.scopes()));
    }
  }

  @Test
  void stopHostingAt_hostHasTheOnlyCopyOfACollection_isRefused() {
    try (Team team = new Team(false)) {
      String address = startHost(team).address().text();
      Database database = team.database(team.ann);
      database.hostAt(address, "ann");
      database.evictCollection("bank");

      assertThatThrownBy(() -> database.stopHostingAt(address, "ann", UnsentChanges.KEEP))
          .hasMessageContaining("sync all collections first");
    }
  }

  @Test
  void stopHostingAt_databaseOfTheOperator_isRefused() {
    try (Team team = new Team(false)) {
      TestDevice host = startHost(team);
      Database database =
          team.ann.pleach().joinDatabase(ApiBridge.createDatabase(host.pleach()).id());
      database.hostAt(host.address().text(), "ann");

      assertThatThrownBy(
              () -> database.stopHostingAt(host.address().text(), "ann", UnsentChanges.DISCARD))
          .hasMessageContaining("only the operator");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deleteDatabase_erasureAfterAPeerHasAcceptedOnlyTheCatalogue_ends(boolean isPrivate) {
    try (Team team = new Team(isPrivate)) {
      TestDevice bob = team.join("bob");
      TestDevice carl = team.join("carl", Role.WRITE, "till");
      team.transfer(bob);
      team.collection(bob, "bank").insertOne(Document.of("_id", "unsent"));
      assertThat(bob.pleach().deleteDatabase(team.id, UnsentChanges.KEEP)).isFalse();
      bob.restart();
      team.network.meet(bob, carl);
      team.network.meet(team.ann, carl);
      team.collection(team.ann, "bank").erase(Filter.eq("_id", "x"));

      team.connect();

      assertThat(team.collection(team.ann, "bank").findById("unsent")).isPresent();
      assertThat(bob.pleach().pendingRemovals()).isEmpty();
    }
  }
}
