package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.UnsentChanges;
import org.junit.jupiter.api.Test;

/** Tests a collection that a device creates directly after deleting and joining a database. */
class CreationAfterDeletionTest {
  @Test
  void createCollection_beforeTheFirstSyncRenewsTheAuthorKey_becomesComplete() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      team.collection(bob, "till").insertOne(Document.of("_id", "unsent"));
      assertThat(bob.pleach().deleteDatabase(team.id, UnsentChanges.KEEP)).isFalse();
      team.network.meet(bob, team.ann);

      bob.pleach().joinDatabase(team.id).createCollection("new").insertOne(Document.of("_id", 1));
      team.connect();

      assertThat(team.database(bob).syncState().incompleteCollections()).isEmpty();
      assertThat(team.database(team.ann).syncState().incompleteCollections()).isEmpty();
    }
  }
}
