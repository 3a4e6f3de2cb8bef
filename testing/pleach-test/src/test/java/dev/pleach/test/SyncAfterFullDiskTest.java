package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class SyncAfterFullDiskTest {
  @Test
  void newDocuments_afterTheDiskWasFullForLong_arriveWithinHalfAMinute() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      Collection till = team.collection(bob, "till");
      team.connect();
      bob.fillDisk();
      for (int id = 0; id < 5; id++) {
        team.collection(team.ann, "till").insertOne(Document.of("_id", id));
      }
      // This document needs several packs.
      for (int field = 0; field < 3; field++) {
        byte[] bytes = new byte[100_000];
        new Random(field).nextBytes(bytes);
        team.collection(team.ann, "till")
            .updateOne(Filter.eq("_id", 0), Update.set("part" + field, bytes));
      }
      team.network.pass(Duration.ofMinutes(25));

      bob.freeDisk();
      team.network.pass(Duration.ofSeconds(30));

      assertThat(till.find(Filter.all()).toList())
          .hasSize(6)
          .isEqualTo(team.collection(team.ann, "till").find(Filter.all()).toList());
    }
  }
}
