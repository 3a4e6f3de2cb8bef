package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplacementTest {
  @ParameterizedTest
  @ValueSource(strings = {"note", "details.note"})
  void replaceOne_withAnUnchangedFieldInConflict_keepsTheConflictAndAConcurrentEdit(String path) {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      Collection ofAnn = team.collection(team.ann, "till");
      Collection ofBob = team.collection(bob, "till");
      ofAnn.updateOne(Filter.all(), Update.set(path, "a"));
      ofBob.updateOne(Filter.all(), Update.set(path, "b"));
      team.network.meet(team.ann, bob);
      Document replacement = ofAnn.findById("x").orElseThrow();
      ofAnn.updateOne(Filter.all(), Update.set("details.draft", true));
      ofBob.updateOne(Filter.all(), Update.set(path, "edited"));
      team.network.pass(Duration.ofSeconds(2));

      ofAnn.replaceOne(Filter.all(), replacement);

      assertThat(ofAnn.conflicts("x", path)).hasSize(2);
      team.network.meet(team.ann, bob);
      assertThat(ofAnn.conflicts("x", path)).containsExactly(Value.of("edited"));
    }
  }
}
