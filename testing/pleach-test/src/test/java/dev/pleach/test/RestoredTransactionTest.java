package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests transactions that reuse the positions of commits that a restore has discarded. */
@Tag("long")
class RestoredTransactionTest {
  private static final Filter X = Filter.eq("_id", "x");

  private final Team team = new Team(true);
  private final TestNetwork network = team.network;
  private final TestDevice ann = team.ann;
  private final TestDevice bob = team.join("bob");

  @AfterEach
  void close() {
    team.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"till", "bank"})
  void transaction_peerHasADiscardedCommit_staysWholeOverAnInterruptedLink(String collection) {
    team.transfer(bob);
    network.meet(bob, ann);
    DeviceSnapshot snapshot = bob.snapshot();
    team.collection(bob, collection).updateOne(X, Update.set("note", "discarded"));
    network.meet(bob, ann);
    bob.restore(snapshot);
    team.transfer(bob);

    for (int frames = 1; frames < 60 && team.sum(ann, "bank") == 40; frames++) {
      network.meet(bob, ann, frames);
      assertThat(team.sum(ann, "till") + team.sum(ann, "bank")).isEqualTo(100);
    }
    assertThat(team.sum(ann, "bank")).isEqualTo(80);
  }
}
