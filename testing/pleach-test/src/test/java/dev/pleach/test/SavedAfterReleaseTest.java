package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Filter;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.Update;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the status of a device whose saved document receives a part of a transaction. The document
 * is released when the other part arrives, after the peer has confirmed the document's collection.
 * The application has no status listener, so its first query reads the change log.
 */
@Tag("long")
class SavedAfterReleaseTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration LATENCY = Duration.ofMillis(200);
  private static final String FOLDER = "folder:/cloud/team";
  private static final Filter ACCOUNT = Filter.eq("_id", "x");

  private final Team team = new Team(true);
  private final TestDevice ann = team.ann;
  private final TestDevice bob = team.join("bob");

  /** The bank's part follows large edits, whose transfer takes several round trips. */
  @BeforeEach
  void writeTransactionWhileAnnIsOffline() {
    Random random = new Random(1);
    byte[] statement = new byte[100_000];
    for (int i = 0; i < 15; i++) {
      random.nextBytes(statement);
      team.collection(bob, "bank").updateOne(ACCOUNT, Update.set("statement", statement));
    }
    team.transfer(bob);
    ann.restart();
    team.network.setFrameDelay(LATENCY, LATENCY);
    team.network.heal();
  }

  @AfterEach
  void close() {
    team.close();
  }

  private SyncState state() {
    return team.database(ann).syncState();
  }

  @Test
  void syncState_afterCompleteSync_isSaved() {
    SyncResult result = ann.pleach().sync(TIMEOUT);

    assertThat(team.sum(ann, "till")).isEqualTo(60);
    assertThat(result.isComplete() && result.isDelivered()).as("%s", result).isTrue();
    assertThat(state().isSaved()).as("%s", state()).isTrue();
  }

  @Test
  void syncState_crashAfterCompleteSync_isSaved() {
    assertThat(ann.pleach().sync(TIMEOUT).isComplete()).isTrue();
    team.network.disconnectAll();
    ann.crash();
    ann.start();

    assertThat(state().isSaved()).as("%s", state()).isTrue();
  }

  @Test
  void syncState_afterBackgroundSync_isSaved() {
    receiveInBackground();

    assertThat(state().isSaved()).as("%s", state()).isTrue();
  }

  @Test
  void syncState_offlineEditAfterBackgroundSync_isNotSaved() {
    receiveInBackground();
    team.collection(ann, "till").updateOne(ACCOUNT, Update.inc("sum", 1));

    assertThat(state().unsentDocuments()).isEqualTo(1);
  }

  @Test
  void syncState_confirmingMemberIsRemoved_isNotSaved() {
    receiveInBackground();
    team.database(ann).members().revoke("bob");

    assertThat(state().unsentDocuments()).isGreaterThanOrEqualTo(2);
  }

  /** A pass over a folder reads and confirms one collection after the other. */
  @Test
  void syncState_afterPassOverFolder_isSaved() {
    team.network.disconnectAll();
    team.network.cloudFolder(FOLDER);
    bob.pleach().syncThrough(FOLDER);
    ann.pleach().syncThrough(FOLDER);
    team.network.pass(Duration.ofMinutes(20));
    ann.stop();
    team.transfer(bob);
    team.network.pass(Duration.ofMinutes(1));
    ann.start();
    ann.pleach().syncThrough(FOLDER);
    for (int i = 0; team.sum(ann, "till") != 20; i++) {
      assertThat(i).isLessThan(1000);
      team.network.pass(Duration.ofMillis(500));
    }

    assertThat(state().isSaved()).as("%s", state()).isTrue();
  }

  private void receiveInBackground() {
    team.network.pass(Duration.ofSeconds(20));
    team.network.disconnectAll();
    assertThat(team.sum(ann, "till")).isEqualTo(60);
  }
}
