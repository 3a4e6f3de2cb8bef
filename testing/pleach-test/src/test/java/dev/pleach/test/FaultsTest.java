package dev.pleach.test;

import static dev.pleach.test.ShopApp.add;
import static dev.pleach.test.ShopApp.count;
import static dev.pleach.test.ShopApp.shop;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Update;
import dev.pleach.port.StoreException;
import dev.pleach.simulator.CrashPoint;
import dev.pleach.simulator.ProcessEndedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that each simulated fault has the documented effect. */
@Tag("long")
class FaultsTest {
  private final TestNetwork network = TestNetwork.of(2);
  private final TestDevice ann = network.device("ann");
  private final TestDevice bob = network.device("bob");

  @BeforeEach
  void shareTheShop() {
    add(ann, 10);
    shop(bob);
    network.assertConverged();
  }

  @AfterEach
  void close() {
    network.close();
  }

  @Test
  void partition_separatesOnlyTheGroup_untilHealed() {
    TestDevice cat = network.device("cat");
    shop(cat);
    network.partition(ann, cat);
    add(ann, 1);

    network.assertConverged(ann, cat);
    assertThat(count(bob)).isEqualTo(10);
    network.heal();
    network.assertConverged();
  }

  @ParameterizedTest
  @CsvSource({"ann,bob,false", "ann,bob,true", "bob,ann,false", "bob,ann,true"})
  void start_beforeThePeerNoticesTheStop_connectsAgain(
      String writer, String restarted, boolean crashes) {
    add(network.device(writer), 1);
    if (crashes) {
      network.device(restarted).crash();
    }
    network.device(restarted).restart();

    network.assertConverged();
    assertThat(count(network.device(restarted))).isEqualTo(11);
  }

  @Test
  void meet_syncsOnlyThePair_andDisconnectsThePairAgain() {
    network.disconnectAll();
    TestDevice cat = network.device("cat");
    shop(cat);
    add(ann, 1);

    network.meet(ann, bob);
    add(ann, 1);
    network.settle();

    assertThat(List.of(count(ann), count(bob), count(cat))).containsExactly(12L, 11L, 0L);
  }

  @Test
  void meet_interrupted_deliversAnEditOnlyWithEnoughFrames() {
    network.disconnectAll();
    add(ann, 1);
    List<Long> counts = new ArrayList<>();

    for (int frames : new int[] {0, 2, 100}) {
      network.meet(ann, bob, frames);
      network.settle();
      counts.add(count(bob));
    }

    assertThat(counts).containsExactly(10L, 10L, 11L);
  }

  @Test
  void limitBandwidth_slowsTheSync_untilRecovered() {
    network.limitBandwidth(1_000);
    assertThat(timeToSend(20_000)).isBetween(Duration.ofSeconds(20), Duration.ofSeconds(60));
    network.settle();

    network.recover();
    assertThat(timeToSend(20_001)).isLessThan(Duration.ofSeconds(5));
    assertThatThrownBy(() -> network.limitBandwidth(0))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private Duration timeToSend(int bytes) {
    byte[] noise = new byte[bytes];
    new Random(bytes).nextBytes(noise);
    Duration start = network.elapsed();
    var write = shop(ann).collection("stock").insertOne(Document.of("noise", noise));
    assertThat(shop(ann).awaitPeers(write, 1, Duration.ofHours(1))).isTrue();
    return network.elapsed().minus(start);
  }

  @Test
  void failAfterNextWrite_throwsOnce_andKeepsTheWrite() {
    NetworkInspector.failAfterNextWrite(ann);

    assertThatThrownBy(() -> add(ann, 1))
        .isInstanceOf(StoreException.class)
        .matches(NetworkInspector::isInDoubtCommit);
    assertThat(NetworkInspector.cancelFailureAfterWrite(ann)).isFalse();
    add(ann, 2);
    network.assertConverged();
    assertThat(count(bob)).isEqualTo(13);
  }

  @Test
  void failAfterNextWrite_cancelledOrRecovered_hasNoEffect() {
    NetworkInspector.failAfterNextWrite(ann);
    assertThat(NetworkInspector.cancelFailureAfterWrite(ann)).isTrue();
    add(ann, 1);
    NetworkInspector.failAfterNextWrite(ann);
    network.recover();
    add(ann, 1);

    assertThat(count(ann)).isEqualTo(12);
  }

  @Test
  void frameDelayAndLoss_slowTheSync_andLoseNothing() {
    network.setFrameDelay(Duration.ofSeconds(1), Duration.ofSeconds(1));
    add(ann, 1);
    network.pass(Duration.ofMillis(999));
    assertThat(count(bob)).isEqualTo(10);

    network.setFrameLoss(0.99);
    add(ann, 1);
    network.pass(Duration.ofSeconds(5));
    assertThat(count(bob)).isEqualTo(11);
    network.recover();
    network.assertConverged();
    assertThat(count(bob)).isEqualTo(12);
  }

  @ParameterizedTest
  @CsvSource({"BEFORE_COMMIT, 10", "AFTER_COMMIT, 11"})
  void crashAtWrite_endsTheCall_andKeepsOnlyDurableWrites(CrashPoint point, long expected) {
    ann.crashAtWrite(1, point);

    assertThatThrownBy(() -> add(ann, 1)).isInstanceOf(ProcessEndedException.class);
    assertThatThrownBy(ann::pleach).hasMessage("ann has crashed; call start() first");
    ann.start();
    network.assertConverged();
    assertThat(count(bob)).isEqualTo(expected);
  }

  @Test
  void crashAtEachWrite_ofATransaction_leavesAllOrNothing() {
    shop(ann).createCollection("orders");
    network.disconnectAll();
    for (CrashPoint point : CrashPoint.values()) {
      for (int write = 1; ; write++) {
        ann.crashAtWrite(write, point);
        try {
          sellInOneTransaction(ann);
          break; // The operation has fewer writes.
        } catch (ProcessEndedException e) {
          ann.start();
          assertThat(count(ann) + shop(ann).collection("orders").countDocuments()).isEqualTo(10);
        }
      }
    }
    network.recover();
    network.assertConverged();
  }

  private static void sellInOneTransaction(TestDevice device) {
    shop(device)
        .runInTransaction(
            tx -> {
              tx.collection("stock").updateOne(ShopApp.SPADE, Update.inc("count", -1));
              tx.collection("orders").insertOne(Document.EMPTY);
            });
  }

  @Test
  void crash_invalidatesEarlierObjects_andRunsTheStartupCodeAgain() {
    List<Long> countsAtStart = new ArrayList<>();
    ann.onStart(pleach -> countsAtStart.add(count(ann)));
    Collection stale = ShopApp.stock(ann);
    add(ann, 1);

    ann.crash();
    ann.start();

    assertThatThrownBy(() -> stale.insertOne(Document.EMPTY))
        .isInstanceOf(ProcessEndedException.class);
    assertThat(countsAtStart).containsExactly(10L, 11L);
  }

  @Test
  void restore_losesOnlyUnsentWrites_andLaterWritesMerge() {
    DeviceSnapshot backup = ann.snapshot();
    add(ann, 1);
    network.settle();
    network.disconnectAll();
    add(ann, 100);

    ann.restore(backup);
    assertThat(count(ann)).isEqualTo(10);
    add(ann, 2);
    network.heal();

    network.assertConverged();
    assertThat(count(ann)).isEqualTo(13);
    assertThatThrownBy(() -> bob.restore(backup)).hasMessageContaining("snapshot is of ann");
  }

  @Test
  void restore_ofASnapshotWithEmptiedTables_lacksLaterWrites() {
    network.disconnectAll();
    shop(ann).eraseCollection("stock");
    DeviceSnapshot backup = ann.snapshot();
    add(ann, 1);

    ann.restore(backup);

    assertThat(count(ann)).isZero();
  }

  @Test
  void restore_ofARemovedMember_keepsItsDocumentsReadableAfterARestart() {
    Database annDatabase = ApiBridge.createPrivateDatabase(ann.pleach(), "ann");
    annDatabase.createCollection("jobs");
    TestDevice cat = network.device("cat");
    bob.pleach().join(annDatabase.members().invite(InviteTerms.of(Role.WRITE).withName("bob")));
    cat.pleach().join(annDatabase.members().invite(InviteTerms.of(Role.WRITE).withName("cat")));
    network.settle();
    network.disconnectAll();
    DeviceSnapshot backup = cat.snapshot();
    cat.pleach().database(annDatabase.id()).collection("jobs").insertOne(Document.of("_id", 1));
    network.meet(cat, bob);
    annDatabase.members().revoke("cat");

    cat.restore(backup);
    network.meet(cat, ann);
    network.meet(cat, bob); // Cat receives its own edit, and renews its author key.
    cat.restart();

    assertThat(cat.pleach().database(annDatabase.id()).collection("jobs").countDocuments())
        .isEqualTo(1);
  }

  @Test
  void copiedStore_isANewDevice_whoseEditsMerge() {
    network.disconnectAll();
    TestDevice duplicate = network.copy(ann, "twin");
    add(ann, 1);
    add(duplicate, 2);
    network.heal();

    network.assertConverged();
    assertThat(count(bob)).isEqualTo(13);
  }

  @Test
  void fullDisk_refusesWrites_untilFreed() {
    ann.fillDisk();
    assertThatThrownBy(() -> add(ann, 1)).isInstanceOf(StoreException.class);
    add(bob, 2);
    assertThatThrownBy(network::assertConverged).hasMessageContaining("ann: cannot write");
    ann.freeDisk();

    network.assertConverged();
    assertThat(count(ann)).isEqualTo(12);
  }

  @Test
  void wrongClock_decidesAConflict() {
    network.disconnectAll();
    ann.setClockOffset(Duration.ofDays(1));
    ShopApp.stock(ann).updateOne(ShopApp.SPADE, Update.set("by", "ann"));
    network.pass(Duration.ofHours(1));
    ShopApp.stock(bob).updateOne(ShopApp.SPADE, Update.set("by", "bob"));
    network.heal();

    network.assertConverged();
    assertThat(ShopApp.stock(bob).findById("spade").orElseThrow().text("by")).contains("ann");
    assertThat(Duration.between(bob.now(), ann.now())).isEqualTo(Duration.ofDays(1));
  }

  @Test
  void pass_ofDays_advancesTheClocks() {
    Duration before = network.elapsed();

    network.pass(Duration.ofDays(2));

    assertThat(network.elapsed().minus(before)).isEqualTo(Duration.ofDays(2));
  }
}
