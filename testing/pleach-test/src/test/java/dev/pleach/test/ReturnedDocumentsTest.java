package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Members;
import dev.pleach.replica.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that admins learn which documents return because an erasure is revoked. */
@Tag("long")
class ReturnedDocumentsTest {
  private final Team team = new Team(true);
  private final TestDevice ann = team.ann;
  private final TestDevice bob = team.join("bob", Role.ADMIN, "*");

  @AfterEach
  void close() {
    team.close();
  }

  private Members members() {
    return team.database(ann).members();
  }

  private List<Problem> watch(TestDevice device) {
    List<Problem> problems = new ArrayList<>();
    var _ =
        device
            .pleach()
            .replica()
            .watchProblems(
                Runnable::run,
                problem -> {
                  if (problem.kind() == Problem.Kind.REVOKED_ERASURE) {
                    problems.add(problem);
                  }
                });
    team.network.pass(Duration.ofSeconds(5));
    return problems;
  }

  private void demoteBob() {
    members().grant("bob", Role.WRITE, List.of());
    team.connect();
    team.network.pass(Duration.ofSeconds(5));
  }

  @Test
  void demotion_revokesErasures_reportsEachCollectionUntilAnAdminErasesAgain() {
    TestDevice eve = team.join("eve", Role.ADMIN, "*");
    team.collection(ann, "till")
        .insertMany(List.of(Document.of("_id", "y"), Document.of("_id", "z")));
    team.network.meet(ann, bob);
    team.collection(bob, "till").eraseById("z");
    team.network.meet(ann, bob);
    team.collection(bob, "till").eraseById("x");
    team.collection(bob, "till").eraseById("y");
    team.network.meet(bob, eve);
    List<List<Problem>> reports = List.of(watch(ann), watch(eve));

    demoteBob();

    for (List<Problem> problems : reports) {
      assertThat(problems).extracting(Problem::count).containsExactly(2L);
      assertThat(problems.get(0).scope()).contains(team.database(ann).scope("till").scopeId());
      assertThat(problems.get(0).message()).contains("till", "'bob'");
    }
    assertThat(watch(bob)).isEmpty();
    assertThat(members().revokedWrites("bob"))
        .isEqualTo(Map.of("till", List.of(Value.of("x"), Value.of("y"))));

    team.collection(ann, "till").eraseById("x");
    ann.restart();
    assertThat(watch(ann)).extracting(Problem::count).containsExactly(1L);
    team.collection(ann, "till").eraseById("y");
    team.connect();
    assertThat(watch(eve)).isEmpty();
    assertThat(members().revokedWrites("bob")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void acceptWrites_afterARemoval_keepsTheDataAndEndsTheProblem(boolean isWholeCollection) {
    TestDevice cat = team.join("cat");
    if (isWholeCollection) {
      team.database(bob).eraseCollection("till");
    } else {
      team.collection(bob, "till").eraseById("x");
    }
    team.network.meet(bob, cat);
    members().revoke("bob");
    team.connect();
    assertThat(watch(ann))
        .extracting(Problem::scope)
        .containsExactly(Optional.of(team.database(ann).scope("till").scopeId()));
    assertThat(members().revokedWrites("bob"))
        .isEqualTo(Map.of("till", isWholeCollection ? List.of() : List.of(Value.of("x"))));

    members().acceptWrites("bob");
    team.connect();

    assertThat(watch(ann)).isEmpty();
    assertThat(members().revokedWrites("bob")).isEmpty();
    assertThat(team.sum(cat, "till")).isEqualTo(team.sum(ann, "till")).isEqualTo(100);
  }

  @Test
  void demotion_beforeTheFirstErasureArrives_reportsTheErasure() {
    List<Problem> problems = watch(ann);
    team.collection(bob, "till").eraseById("x");

    demoteBob();

    assertThat(problems).hasSize(1);
  }

  @Test
  void demotion_afterTheErasureHasArrived_reportsNothing() {
    team.collection(bob, "till").eraseById("x");
    team.network.meet(ann, bob);

    demoteBob();

    assertThat(watch(ann)).isEmpty();
    assertThat(members().revokedWrites("bob")).isEmpty();
  }
}
