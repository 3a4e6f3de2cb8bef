package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.docdb.Document;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests joins with earlier builds, which write no receipts, after their invites have expired. */
@Tag("integration")
@Tag("long")
class EarlierBuildJoinTest {
  private static final int AFTER_EXPIRY = 8;
  private static final Document FIRST = Document.of("_id", "first");
  private static final Document SECOND = Document.of("_id", "second");

  @TempDir private Path folder;

  @Test
  void join_stuckInAFolderOfTheRecentBuild_succeedsAfterTheUpgrade() throws IOException {
    String shared = Files.createDirectory(folder.resolve("shared")).toString();
    try (PeerProcess phone = start(Build.RECENT, "phone", 0);
        PeerProcess laptop = start(Build.RECENT, "laptop", 0)) {
      phone.createDatabase(true);
      phone.insert(List.of(FIRST));
      phone.request("syncThrough", shared);
      String link = phone.request("inviteAdmin", "laptop");
      phone.sync();
      laptop.join(link);
      laptop.request("syncThrough", shared);
      laptop.sync();
    }
    try (PeerProcess laptop = start(Build.RECENT, "laptop", AFTER_EXPIRY)) {
      laptop.request("syncThrough", shared);
      String link = laptop.invite();
      laptop.setOnline(false);
      laptop.request("syncAndGetJoinFailure");
      try (PeerProcess tablet = start(Build.RECENT, "tablet", AFTER_EXPIRY)) {
        tablet.request("syncThrough", shared);
        tablet.request("startJoin", link);
        await().until(() -> tablet.request("syncAndGetJoinFailure").contains("no such invite"));
      }

      try (PeerProcess tablet = start(Build.CURRENT, "tablet", AFTER_EXPIRY)) {
        tablet.request("syncThrough", shared);
        await()
            .until(
                () -> {
                  laptop.request("syncAndGetJoinFailure");
                  return tablet.request("syncAndGetJoinFailure").isEmpty();
                });
        tablet.request("awaitCollection");
        tablet.awaitDocuments(List.of(FIRST));
      }
    }
  }

  @Test
  @Tag("extended")
  void join_recentBuildHasDiscardedTheLogOfAFolder_succeedsAfterTheUpgrade() throws IOException {
    String shared = Files.createDirectory(folder.resolve("shared")).toString();
    String link;
    try (PeerProcess phone = start(Build.RECENT, "phone", 0)) {
      phone.createDatabase(true);
      link = phone.invite();
      phone.request("syncThrough", shared);
      phone.sync();
    }
    try (PeerProcess tablet = start(Build.RECENT, "tablet", 0)) {
      tablet.request("syncThrough", shared);
      tablet.request("startJoin", link);
      await().until(() -> tablet.request("syncAndGetJoinFailure").contains("waiting for a member"));
      tablet.request("startJoin", link);
      assertThat(tablet.request("syncAndGetJoinFailure")).contains("no member");
    }

    try (PeerProcess tablet = start(Build.CURRENT, "tablet", 0)) {
      tablet.request("syncThrough", shared);
      await().until(() -> tablet.request("syncAndGetJoinFailure").contains("waiting for a member"));
    }
  }

  /** The new device knows nobody, and its inviter has not received the join of its only peer. */
  @ParameterizedTest
  @CsvSource({
    "RECENT, RECENT, CURRENT",
    "CURRENT, CURRENT, RECENT",
    "CURRENT, RECENT, CURRENT",
    "RECENT, CURRENT, RECENT",
    "EARLIER, EARLIER, CURRENT",
    "CURRENT, CURRENT, EARLIER",
    "CURRENT, EARLIER, CURRENT",
    "EARLIER, CURRENT, EARLIER"
  })
  @Tag("extended")
  void join_throughAMemberWhoseInviteHasExpired_syncsInBothDirections(
      Build ownersBuild, Build membersBuild, Build newBuild) throws IOException {
    String link;
    try (PeerProcess owner = start(ownersBuild, "owner", 0);
        PeerProcess member = start(membersBuild, "member", 0)) {
      owner.createDatabase(true);
      owner.insert(List.of(FIRST));
      link = owner.request("inviteOwnDevice");
      member.join(owner.invite());
      member.awaitDocuments(List.of(FIRST));
    }
    try (PeerProcess member = start(membersBuild, "member", AFTER_EXPIRY);
        PeerProcess replacement = start(newBuild, "replacement", AFTER_EXPIRY)) {
      replacement.request("startJoin", link);
      replacement.join(member.request("share"));
      replacement.awaitDocuments(List.of(FIRST));
      await().until(() -> replacement.request("syncAndGetJoinFailure").isEmpty());
      replacement.insert(List.of(SECOND));
      member.awaitDocuments(List.of(FIRST, SECOND));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"EARLIER", "RECENT"})
  @Tag("extended")
  void upgrade_ofTheAdmittingMember_letsOtherMembersAcceptTheJoin(Build build) throws IOException {
    try (PeerProcess owner = start(build, "owner", 0)) {
      owner.createDatabase(true);
      try (PeerProcess cat = start(Build.CURRENT, "cat", 0)) {
        cat.join(owner.invite());
        assertThat(cat.sync()).startsWith("COMPLETE");
      }
      try (PeerProcess guest = start(build, "guest", 0)) {
        guest.join(owner.invite());
        guest.sync();
        guest.insert(List.of(FIRST));
      }
    }
    try (PeerProcess guest = start(build, "guest", AFTER_EXPIRY)) {
      try (PeerProcess owner = start(Build.CURRENT, "owner", AFTER_EXPIRY)) {
        owner.request("startJoin", guest.request("share"));
        owner.sync();
        owner.sync();
      }
      try (PeerProcess cat = start(Build.CURRENT, "cat", AFTER_EXPIRY)) {
        cat.request("startJoin", guest.request("share"));
        cat.awaitDocuments(List.of(FIRST));
      }
    }
  }

  private PeerProcess start(Build build, String name, int days) throws IOException {
    return new PeerProcess(build, folder.resolve(name), days);
  }
}
