package dev.pleach.benchmark.subscription;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.test.TestNetwork;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the benchmark notices a wrong collection. */
class JobsTest {
  @Test
  @Tag("long")
  void verify_unwantedMissingOrOutdatedJob_throws() {
    try (TestNetwork network = TestNetwork.of(1)) {
      Collection collection =
          network.device("a").pleach().publicDatabase("a").createCollection("jobs");
      Jobs jobs = new Jobs(3);
      jobs.insertInto(collection);
      jobs.changeOne(collection);
      jobs.verify("a", collection, Filter.all());

      assertThatThrownBy(() -> jobs.verify("a", collection, Jobs.MINE))
          .hasMessageContaining("unwanted");
      collection.deleteOne(Filter.eq("_id", "j1"));
      assertThatThrownBy(() -> jobs.verify("a", collection, Filter.all()))
          .hasMessageContaining("missing");
      collection.updateOne(Filter.eq("_id", "j2"), Update.set("open", false));
      assertThatThrownBy(() -> jobs.verify("a", collection, Filter.all()))
          .hasMessageContaining("j2 is outdated");
    }
  }
}
