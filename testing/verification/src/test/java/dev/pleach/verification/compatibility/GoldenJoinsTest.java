package dev.pleach.verification.compatibility;

import static dev.pleach.verification.compatibility.GoldenData.TIMEOUT;
import static dev.pleach.verification.compatibility.GoldenData.database;
import static dev.pleach.verification.compatibility.GoldenData.documents;
import static dev.pleach.verification.compatibility.GoldenData.items;
import static dev.pleach.verification.compatibility.StoredDevices.SYNC_FOLDER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades the stores of builds that wrote no receipts for joins. */
@Tag("integration")
@Tag("long")
class GoldenJoinsTest {
  private static final Document FIRST = Document.of("_id", "first");
  private static final Document SECOND = Document.of("_id", "second");

  @TempDir private Path folder;

  @Test
  void join_stuckInAFolder_succeedsAfterTheUpgrade() throws IOException {
    try (StoredDevices devices = GoldenData.openAfterExpiry("stuck-join", folder)) {
      devices.isolateNewDevices();
      devices.start("laptop").syncThrough(SYNC_FOLDER);
      Pleach tablet = devices.start("tablet");
      tablet.syncThrough(SYNC_FOLDER);

      devices.await(() -> assertThat(syncAndGetJoinFailure(tablet)).isEmpty());
      devices.await(() -> assertThat(documents(tablet)).containsExactly(FIRST));
    }
  }

  @Test
  void join_logOfAFolderWasDiscarded_readsTheLogAgain() throws IOException {
    try (StoredDevices devices = GoldenData.open("discarded-log", folder)) {
      Pleach tablet = devices.start("tablet");
      tablet.syncThrough(SYNC_FOLDER);

      devices.await(
          () -> assertThat(syncAndGetJoinFailure(tablet)).contains("waiting for a member"));

      devices.isolateNewDevices();
      devices.start("phone").syncThrough(SYNC_FOLDER);
      devices.await(() -> assertThat(syncAndGetJoinFailure(tablet)).isEmpty());
    }
  }

  /** The new device knows nobody, and its inviter has not received the join of its only peer. */
  @ParameterizedTest
  @ValueSource(strings = {"expired-invite-c572e09d", "expired-invite-63308449"})
  void join_throughAMemberWhoseInviteHasExpired_syncsInBothDirections(String archive)
      throws IOException {
    try (StoredDevices devices = GoldenData.openAfterExpiry(archive, folder)) {
      Pleach member = devices.start("member");
      Pleach replacement = devices.start("replacement");
      replacement.join(Files.readString(folder.resolve("link.txt")));
      replacement.join(database(member).invite());

      devices.await(() -> assertThat(documents(replacement)).containsExactly(FIRST));
      devices.await(() -> assertThat(syncAndGetJoinFailure(replacement)).isEmpty());
      items(replacement).insertOne(SECOND);
      devices.await(() -> assertThat(documents(member)).containsExactlyInAnyOrder(FIRST, SECOND));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"admitted-guest-c572e09d", "admitted-guest-63308449"})
  void upgrade_ofTheAdmittingMember_letsOtherMembersAcceptTheJoin(String archive)
      throws IOException {
    try (StoredDevices devices = GoldenData.openAfterExpiry(archive, folder)) {
      Pleach guest = devices.start("guest");
      Pleach owner = devices.start("owner");
      owner.join(database(guest).invite());
      owner.sync(TIMEOUT);
      owner.sync(TIMEOUT);
      devices.stop(owner);

      Pleach cat = devices.start("cat");
      cat.join(database(guest).invite());

      devices.await(() -> assertThat(documents(cat)).containsExactly(FIRST));
    }
  }

  /** Returns an empty string if the device has joined. */
  private static String syncAndGetJoinFailure(Pleach device) {
    device.sync(Duration.ofSeconds(1));
    return database(device).members().joinFailure().orElse("");
  }
}
