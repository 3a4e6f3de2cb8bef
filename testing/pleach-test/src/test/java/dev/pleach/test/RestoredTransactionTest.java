package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Diagnosis;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
  private final TestDevice phone = team.join("phone", Role.WRITE, "till");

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

  @Test
  void missingPart_discardedCommitHasItsPosition_isReported() {
    List<Problem.Kind> problems = new ArrayList<>();
    ann.pleach().watchProblems(problem -> problems.add(problem.kind()));

    deliverOnlyTheTillPart();

    assertThat(problems).contains(Problem.Kind.TRANSACTION_SPLIT);
    ann.restart();
    assertThat(ann.pleach().diagnose().writes())
        .filteredOn(write -> write.state() == Diagnosis.State.SPLIT)
        .hasSize(1);
  }

  @Test
  void revoke_discardedCommitHasThePositionOfAPart_revokesTheOtherPart() {
    deliverOnlyTheTillPart();

    team.database(ann).members().revoke("bob");
    network.settle();
    assertThat(team.sum(ann, "till")).isEqualTo(60);

    team.database(ann).members().acceptWrites("bob");
    network.settle();
    assertThat(team.sum(ann, "till")).isEqualTo(60);
  }

  @Test
  @Tag("extended")
  void revokedPart_keptCommitHasItsPosition_isReportedAndCanBeAccepted() {
    deliverOnlyTheTillPart();
    team.collection(bob, "till").updateOne(X, Update.set("note", "later"));
    network.meet(bob, phone);
    network.meet(phone, ann);
    team.database(ann).members().grant("bob", Role.READ, List.of());
    team.connect();

    assertThat(team.sum(ann, "bank")).isEqualTo(40);
    assertThat(ann.pleach().diagnose().writes())
        .filteredOn(write -> write.state() == Diagnosis.State.SPLIT)
        .hasSize(1);
    team.database(ann).members().acceptWrites("bob");
    network.settle();
    assertThat(List.of(team.sum(ann, "till"), team.sum(ann, "bank"))).containsExactly(20L, 80L);
  }

  /** Lets a phone without the bank carry a part of Bob's second transfer to Ann. */
  private void deliverOnlyTheTillPart() {
    team.transfer(bob);
    network.meet(bob, ann);
    DeviceSnapshot snapshot = bob.snapshot();
    team.collection(bob, "bank").updateOne(X, Update.set("note", "discarded"));
    network.meet(bob, ann);
    bob.restore(snapshot);
    team.transfer(bob);
    network.meet(bob, phone);
    network.meet(phone, ann);
    network.pass(Duration.ofMinutes(10));
    assertThat(List.of(team.sum(ann, "till"), team.sum(ann, "bank"))).containsExactly(20L, 40L);
  }
}
