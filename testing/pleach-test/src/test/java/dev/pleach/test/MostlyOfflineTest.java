package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.port.Topic;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.SyncResult;
import dev.pleach.simulator.NetworkConditions;
import dev.pleach.simulator.SimulatedNetwork;
import dev.pleach.simulator.Timeline;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a device that is rarely online. */
@Tag("long")
@Tag("extended")
class MostlyOfflineTest {
  private static final int UPDATES_PER_DAY = 1_000;
  private static final int DOCUMENTS = 200;
  private static final int BYTES_PER_UPDATE_MAX = 150;

  private static SyncResult syncBriefly(Pleach pleach) {
    pleach.setOnline(true);
    SyncResult result = pleach.sync(Duration.ofSeconds(30));
    pleach.setOnline(false);
    return result;
  }

  @Test
  void device_onlineForThirtySecondsADay_staysCurrent() {
    try (Team team = new Team(false)) {
      TestDevice phone = team.join("phone");
      phone.pleach().setOnline(false);
      SimulatedNetwork wire = team.network.environment().network();
      wire.setConditions(
          NetworkConditions.ideal(Duration.ofMillis(100)).withBytesPerSecond(125_000));
      Collection till = team.collection(team.ann, "till");
      for (int day = 1; day <= 2; day++) {
        for (int i = 0; i < UPDATES_PER_DAY; i++) {
          till.updateOne(
              Filter.eq("_id", i % DOCUMENTS),
              Update.set("note", "day " + day + ", update " + i),
              UpdateOptions.upsert());
        }
        team.network.disconnectAll();
        team.network.pass(Duration.ofDays(1));
        team.network.heal();
        team.network.pass(Duration.ofSeconds(30));
        assertThat(team.collection(phone, "till").findById(0)).isNotEqualTo(till.findById(0));
        long bytesBefore = wire.traffic().bytes();
        Duration start = team.network.elapsed();

        assertThat(syncBriefly(phone.pleach()).outcome()).isEqualTo(SyncResult.Outcome.COMPLETE);

        long bytes = (wire.traffic().bytes() - bytesBefore) / UPDATES_PER_DAY;
        System.out.printf(
            "day %d: %d bytes per update, %d ms online%n",
            day, bytes, team.network.elapsed().minus(start).toMillis());
        assertThat(team.collection(phone, "till").find().toList()).isEqualTo(till.find().toList());
        assertThat(bytes).isLessThanOrEqualTo(BYTES_PER_UPDATE_MAX);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void device_idleAndOffline_runsNoTask(boolean isPrivate) {
    try (Team team = new Team(isPrivate)) {
      TestDevice phone = team.join("phone");
      phone
          .pleach()
          .replica()
          .replicate(
              new Topic("shop"), PoolOptions.defaults().withFixed(List.of(team.ann.address())));
      team.network.heal();
      team.network.settle();
      phone.pleach().setOnline(false);
      team.ann.stop();
      team.transfer(phone);
      team.network.pass(Duration.ofMinutes(16));
      Timeline timeline = team.network.environment().timeline();
      long events = timeline.eventsRun();

      team.network.pass(Duration.ofDays(7));

      assertThat(timeline.eventsRun()).isEqualTo(events);
      team.ann.start();
      assertThat(syncBriefly(phone.pleach()).isComplete()).isTrue();
      assertThat(team.sum(team.ann, "bank")).isEqualTo(40);
    }
  }
}
