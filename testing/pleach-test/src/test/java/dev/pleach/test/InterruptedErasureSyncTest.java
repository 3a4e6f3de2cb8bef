package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests an erasure on a device that has received a replacement, but not yet the earlier erasure.
 */
@Tag("long")
class InterruptedErasureSyncTest {
  private static final int FRAMES_MAX = 24;
  private static final Document REPLACEMENT = Document.of("_id", "new");

  @Test
  void eraseCollection_beforeAnotherErasureHasArrived_keepsTheNewCollection() {
    for (int frames = 1; frames <= FRAMES_MAX; frames++) {
      try (Team team = new Team(false)) {
        // An erasure list that both devices have needs more round trips than a new document.
        team.collection(team.ann, "bank").eraseById("x");
        TestDevice bob = team.join("bob");
        team.collection(team.ann, "bank").eraseById("y");
        team.database(bob).eraseCollection("till");
        team.database(bob).createCollection("till").insertOne(REPLACEMENT);
        team.network.meet(team.ann, bob, frames);
        if (team.database(team.ann).collectionNames().contains("till")
            && team.collection(team.ann, "till").findById("x").isPresent()) {
          team.database(team.ann).eraseCollection("till");
        }

        team.network.meet(team.ann, bob);

        assertThat(team.collection(bob, "till").findById("new"))
            .as("after %d frames", frames)
            .contains(REPLACEMENT);
      }
    }
  }
}
