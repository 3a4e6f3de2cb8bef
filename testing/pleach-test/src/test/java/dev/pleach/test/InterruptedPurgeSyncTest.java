package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what a device shows of a purged document whose history has arrived only in part. */
@Tag("long")
class InterruptedPurgeSyncTest {
  private static final Filter X = Filter.eq("_id", "x");

  private final Team team = new Team(true);
  private final TestDevice bob = team.join("bob");

  @AfterEach
  void close() {
    team.close();
  }

  private Optional<Document> readOnBob() {
    return team.collection(bob, "till").findById("x");
  }

  private int countCommitsOnBob() {
    var document = team.collection(bob, "till").documentId("x");
    return team.network.await(bob.pleach().replica().history(document)).size();
  }

  /** Writes and purges a history of several batches, whose last commit sets the sum. */
  private Collection purgeLongHistory() {
    Collection till = team.collection(team.ann, "till");
    for (int i = 0; i < 6; i++) {
      till.updateOne(X, Update.set("sum", i));
      till.updateOne(X, Update.set("text" + i, LargeDocumentTest.words(150_000, i)));
    }
    till.updateOne(X, Update.set("sum", 7));
    till.purgeHistory(X);
    return till;
  }

  private void syncUntilStubsArrive() {
    for (int frames = 1; countCommitsOnBob() <= 1; frames++) {
      assertThat(frames).isLessThan(100);
      team.network.meet(team.ann, bob, frames);
    }
    assertThat(countCommitsOnBob())
        .isLessThan(team.collection(team.ann, "till").history("x").size());
  }

  @Test
  void sync_isInterruptedAmongTheStubs_showsTheFormerVersionUntilTheRestArrives() {
    Collection till = purgeLongHistory();

    syncUntilStubsArrive();

    assertThat(readOnBob()).contains(Document.of("_id", "x", "sum", 100));
    bob.restart();
    assertThat(readOnBob()).contains(Document.of("_id", "x", "sum", 100));
    team.network.meet(team.ann, bob);
    assertThat(readOnBob().equals(till.findById("x"))).isTrue();
    assertThat(bob.pleach().purgeWarnings()).isEmpty();
  }

  @Test
  void sync_neverContinues_showsTheRemainingValuesAfterADayWithAWarning() {
    purgeLongHistory();
    syncUntilStubsArrive();
    List<Problem.Kind> problems = new ArrayList<>();
    var _ = bob.pleach().watchProblems(problem -> problems.add(problem.kind()));

    team.network.pass(Duration.ofHours(26));

    assertThat(readOnBob().orElseThrow().fields()).containsKey("text0");
    assertThat(bob.pleach().purgeWarnings()).isNotEmpty();
    assertThat(problems).doesNotContain(Problem.Kind.TRANSACTION_SPLIT);
  }
}
