package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that the upgraded store of a real earlier build equals a device that has only run the
 * current build.
 */
@Tag("integration")
@Tag("long")
class EarlierBuildUpgradeTest {
  private static final Document ERASED = Document.of("_id", "erased");
  private static final Document PURGED = Document.of("_id", "purged", "state", "open");

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(names = {"EARLIER", "RECENT"})
  void upgrade_afterAnErasureAndAPurgeWereRevoked_showsTheDocumentsOfTheOwner(Build build)
      throws IOException {
    List<Document> expected = List.of(ERASED, PURGED.with("state", "paid"));
    try (PeerProcess owner = start(Build.CURRENT, "owner")) {
      try (PeerProcess admin = start(build, "admin")) {
        owner.createDatabase(true);
        owner.insert(List.of(ERASED, PURGED));
        owner.update("purged", Document.parse("{\"$set\": {\"state\": \"paid\"}}"));
        admin.join(owner.request("inviteAdmin", "admin"));
        admin.awaitDocuments(expected);
        admin.sync();
        admin.setOnline(false);
        admin.request("erase", "erased");
        admin.request("purge");
        owner.request("grantTo", "admin", "WRITE");
        admin.setOnline(true);
        admin.awaitOwnRole("WRITE");
      }
      try (PeerProcess upgraded = start(Build.CURRENT, "admin")) {
        assertThat(upgraded.sync()).isEqualTo("COMPLETE HERE");
        assertThat(upgraded.documents()).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(owner.documents()).containsExactlyInAnyOrderElementsOf(expected);
      }
    }
  }

  @Test
  void sync_afterAnUpgradeWithoutTheInviter_isComplete() throws IOException {
    try (PeerProcess server = start(Build.CURRENT, "server")) {
      try (PeerProcess owner = start(Build.CURRENT, "owner");
          PeerProcess phone = start(Build.EARLIER, "phone")) {
        owner.createDatabase(true);
        server.join(owner.request("inviteAdmin", "server"));
        phone.join(owner.invite());
        phone.request("addReplicators", server.invite());
        server.sync();
        phone.sync();
      }
      try (PeerProcess upgraded = start(Build.CURRENT, "phone")) {
        assertThat(upgraded.sync()).isEqualTo("COMPLETE HERE");
      }
    }
  }

  @Test
  void sync_upgradedAdminWithoutTheHostOfItsInvite_isPartial() throws IOException {
    try (PeerProcess owner = start(Build.CURRENT, "owner")) {
      try (PeerProcess host = start(Build.CURRENT, "host");
          PeerProcess admin = start(Build.EARLIER, "admin")) {
        owner.createDatabase(true);
        owner.request("hostAt", host.request("host"));
        admin.join(owner.request("inviteAdmin", "admin"));
        admin.sync();
      }
      try (PeerProcess upgraded = start(Build.CURRENT, "admin")) {
        assertThat(upgraded.sync()).isEqualTo("PARTIAL HERE");
      }
    }
  }

  @Test
  void sync_upgradedSecondDeviceWithoutTheFirstDeviceAndAFormerHost_isComplete()
      throws IOException {
    try (PeerProcess host = start(Build.CURRENT, "host")) {
      try (PeerProcess owner = start(Build.CURRENT, "owner");
          PeerProcess formerHost = start(Build.CURRENT, "former host")) {
        owner.createDatabase(true);
        String formerAddress = formerHost.request("host");
        owner.request("hostAt", formerAddress);
        owner.request("hostAt", host.request("host"));
        try (PeerProcess phone = start(Build.EARLIER, "phone")) {
          phone.join(owner.request("inviteOwnDevice"));
          phone.sync();
        }
        owner.request("stopHostingAt", formerAddress);
        owner.sync();
      }
      try (PeerProcess upgraded = start(Build.CURRENT, "phone")) {
        assertThat(upgraded.sync()).isEqualTo("COMPLETE HERE");
      }
    }
  }

  private PeerProcess start(Build build, String name) throws IOException {
    return new PeerProcess(build, folder.resolve(name));
  }
}
