package dev.pleach.verification.compatibility;

import static dev.pleach.verification.compatibility.HostedPhoneProgram.ANY_PORT;
import static dev.pleach.verification.compatibility.HostedPhoneProgram.open;
import static dev.pleach.verification.compatibility.HostedPhoneProgram.openHost;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.NotHostedException;
import dev.pleach.docdb.Pleach;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.Problem;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a phone and its host from the earlier build, in both orders. The two builds refuse each
 * other, and the phone's unsent write arrives once both devices are upgraded.
 */
@Tag("integration")
@Tag("long")
class EarlierPeerTest {
  private static final Duration WAIT = Duration.ofMinutes(1);

  @TempDir private Path folder;
  private PeerProcess earlier;
  private String hostAddress;
  private String recoveryLink;

  @BeforeEach
  void startEarlierDevices() throws IOException {
    earlier =
        new PeerProcess(
            Build.EARLIER,
            HostedPhoneProgram.class,
            folder.resolve("host").toString(),
            folder.resolve("phone").toString());
    hostAddress = earlier.request("hostAddress");
    recoveryLink = earlier.request("recoveryLink");
  }

  @AfterEach
  void stopEarlierDevices() {
    if (earlier != null) {
      earlier.close();
    }
  }

  private Pleach upgradeHost() throws IOException {
    earlier.request("closeHost");
    return openHost(folder.resolve("host"), hostAddress.replaceFirst("/p2p/.*", ""));
  }

  private Pleach upgradePhone() throws IOException {
    earlier.request("closePhone");
    return open(folder.resolve("phone"), ANY_PORT);
  }

  @Test
  void hostIsUpgradedFirst_phoneSavesNothingUntilItsUpgrade() throws IOException {
    try (Pleach host = upgradeHost()) {
      assertThat(earlier.request("sync")).isEqualTo("NO_PEER, saved: false");
      await().until(() -> earlier.request("problems").contains("speaks protocol 2"));
      assertReportsOlderPeer(host);

      try (Pleach phone = upgradePhone()) {
        await().until(() -> phone.privateDatabase("db").syncState().isSaved());
        assertThat(refusalsOf(host)).isEmpty();
      }
      assertHostHasBothNotes();
    }
  }

  @Test
  void phoneIsUpgradedFirst_phoneAsksForTheUpgradeOfTheHostAndThenDelivers() throws IOException {
    try (Pleach phone = upgradePhone()) {
      Database database = phone.privateDatabase("db");
      assertReportsOlderPeer(phone);
      assertThat(database.syncState().reason()).contains(SyncReason.OLDER_PEER);
      SyncResult result = database.sync(Duration.ofSeconds(3));
      assertThat(result.outcome()).isEqualTo(SyncResult.Outcome.NO_PEER);
      assertThat(result.unreachable().values())
          .singleElement()
          .asString()
          .endsWith("upgrade the peer");
      assertThat(database.syncState().isSaved()).isFalse();
      assertThatThrownBy(() -> phone.privateDatabase("other").hostAt(hostAddress, "token"))
          .isInstanceOf(NotHostedException.class)
          .hasMessageEndingWith("upgrade the peer");

      try (Pleach _ = upgradeHost()) {
        assertThat(database.sync(WAIT).outcome()).isEqualTo(SyncResult.Outcome.COMPLETE);
        phone.setOnline(false);
        assertHostHasBothNotes();
      }
    }
  }

  private static List<String> refusalsOf(Pleach device) {
    return device.replica().ongoingProblems().stream()
        .filter(ongoing -> ongoing.problem().kind() == Problem.Kind.INCOMPATIBLE_PEER)
        .map(ongoing -> ongoing.problem().message())
        .toList();
  }

  private static void assertReportsOlderPeer(Pleach device) {
    await().until(() -> !refusalsOf(device).isEmpty());
    assertThat(refusalsOf(device)).singleElement().asString().endsWith("upgrade the peer");
    assertThat(device.replica().status().toCompletableFuture().join().offenders()).isEmpty();
  }

  /** Recovers the database on a new device, which can reach only the host. */
  private void assertHostHasBothNotes() {
    try (Pleach fresh = open(folder.resolve("fresh"), ANY_PORT)) {
      Database recovered = fresh.join(recoveryLink);
      fresh.replica().addReplicator(new PeerAddress(hostAddress)).toCompletableFuture().join();
      Collection notes = recovered.awaitCollection("notes", WAIT);
      await()
          .until(() -> notes.findById("sent").isPresent() && notes.findById("unsent").isPresent());
    }
  }
}
