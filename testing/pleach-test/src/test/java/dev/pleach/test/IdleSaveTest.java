package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests that the sync state of an idle device survives a kill. */
class IdleSaveTest {
  @Test
  void syncState_killAfterAFailedIdleSave_isUnchanged() {
    try (Team team = new Team(false)) {
      team.join("bob");
      team.collection(team.ann, "till").insertOne(Document.of("_id", "late"));
      team.connect();
      team.network.pass(Duration.ofMinutes(5));
      team.network.disconnectAll();
      var before = team.database(team.ann).syncState();
      team.ann.fillDisk();
      team.network.pass(Duration.ofSeconds(12));
      team.ann.freeDisk();
      team.network.pass(Duration.ofMinutes(2));
      team.ann.crash();
      team.ann.restart();
      assertThat(team.database(team.ann).syncState().isSaved()).isTrue();
      assertThat(team.database(team.ann).syncState().lastSync()).isEqualTo(before.lastSync());
    }
  }
}
