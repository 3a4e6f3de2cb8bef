package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WatchStart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests watches while the disk becomes full during a revocation. */
@Tag("long")
class FailedRefreshTest {
  /** Returns a copy that keeps an outdated document if an event has a wrong earlier state. */
  private static List<Document> follow(Collection collection) {
    List<Document> copy = new ArrayList<>();
    collection.watch(
        Filter.all(),
        WatchStart.EXISTING,
        event -> {
          event.before().ifPresent(copy::remove);
          event.after().ifPresent(copy::add);
        });
    return copy;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void watch_startedBeforeOrDuringTheFailure_endsWithoutRevokedWrites(boolean startsBefore) {
    for (int commits = 2; commits <= 5; commits++) {
      try (Team team = new Team(true)) {
        TestDevice bob = team.join("bob");
        TestDevice cat = team.join("cat");
        team.transfer(bob);
        team.collection(bob, "till").insertOne(Document.of("_id", "revoked"));
        team.network.meet(bob, cat);
        Collection till = team.collection(cat, "till");
        List<Document> early = startsBefore ? follow(till) : List.of();
        team.database(team.ann).members().revoke("bob");
        int[] left = {commits};
        NetworkInspector.onCommit(
            team.network,
            (disk, batch) -> {
              if (disk.equals(NetworkInspector.disk(cat)) && --left[0] == 0) {
                cat.fillDisk();
              }
            });
        team.network.heal();
        team.network.partition(team.ann, cat);
        team.network.pass(Duration.ofMinutes(1));
        List<Document> copy = startsBefore ? early : follow(till);

        left[0] = -1;
        cat.freeDisk();
        till.updateOne(Filter.eq("_id", "x"), Update.set("seen", true));
        team.network.pass(Duration.ofMinutes(2));

        assertThat(copy)
            .containsExactly(Document.of("_id", "x", "sum", 100, "seen", true))
            .isEqualTo(till.find().toList());
      }
    }
  }
}
