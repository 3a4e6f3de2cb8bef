package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.simulator.CrashPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the store of a release that has kept a revoked erasure in effect. */
class UpgradeTest {
  private final Team team = new Team(true);
  private final TestDevice bob = team.join("bob", Role.ADMIN, "*");
  private final TestDevice cat = team.join("cat");
  private final TestDevice dan = team.join("dan");

  @BeforeEach
  void storeTombstoneOfRevokedErasure() {
    team.collection(bob, "till").eraseById("x");
    team.network.meet(bob, cat);
    cat.stop();
    List<IndexRow> tombstones = new ArrayList<>();
    try (Store store = NetworkInspector.disk(cat).open()) {
      store
          .indexes()
          .scan(
              "erased",
              new byte[0],
              new byte[0],
              (key, value) -> tombstones.add(IndexRow.put("erased", key, value)));
    }
    cat.start();
    team.database(team.ann).evictCollection("till", UnsentChanges.DISCARD);
    team.database(team.ann).members().grant("bob", Role.WRITE, List.of());
    team.network.meet(team.ann, cat);
    cat.crash();
    try (Store store = NetworkInspector.disk(cat).open()) {
      List<StateRecord> outdated = new ArrayList<>();
      store
          .states()
          .forEach(
              "counted/",
              (name, value) -> outdated.add(StateRecord.put(name, withVersionZero(value))));
      store.commit(new Batch(List.of(), List.of(), tombstones, outdated));
    }
  }

  /** Returns the record as the upgrade leaves it: the digests, and the semantics version 0. */
  private static byte[] withVersionZero(byte[] record) {
    return Arrays.copyOf(Arrays.copyOf(record, record.length / 32 * 32), record.length);
  }

  @AfterEach
  void close() {
    team.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  @Tag("long")
  void start_killedDuringTheReevaluation_restoresTheDocument(int write) {
    cat.crashAtWrite(write, CrashPoint.AFTER_COMMIT);
    cat.start();
    team.network.pass(Duration.ofSeconds(1));
    cat.start();

    team.network.meet(cat, dan);

    assertThat(team.sum(cat, "till")).isEqualTo(100);
  }

  @Test
  void syncState_whileAFullDiskDelaysTheReevaluation_isIncomplete() {
    cat.fillDisk();
    cat.start();
    team.network.pass(Duration.ofSeconds(1));
    assertThat(team.database(cat).syncState().isComplete()).isFalse();

    cat.freeDisk();
    team.network.pass(Duration.ofSeconds(10));
    team.network.meet(cat, dan);

    assertThat(team.sum(cat, "till")).isEqualTo(100);
    assertThat(team.database(cat).syncState().isComplete()).isTrue();
  }
}
