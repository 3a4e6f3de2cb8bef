package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.docdb.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a repeated removal is final on the devices of earlier releases. Only the admin device
 * that repeats the removal runs the current build.
 */
@Tag("integration")
@Tag("long")
class EarlierBuildRemovalTest {
  private static final Document UNSENT = Document.of("_id", "unsent");
  private static final Document LATER = Document.of("_id", "later");
  private static final Document BAD = Document.of("_id", "bad");

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(names = {"RECENT", "SINGLE_REMOVAL"})
  void removeDevice_afterTheRemovalByTheMember_isFinal(Build build) throws IOException {
    try (PeerProcess lost = start(build, "lost");
        PeerProcess other = start(build, "other");
        PeerProcess admin = start(Build.CURRENT, "admin")) {
      admin.createDatabase(true);
      lost.join(admin.invite());
      other.join(lost.request("inviteOwnDevice"));
      lost.request("inviteOwnDevice");
      other.request("addReplicators", admin.request("share"));
      awaitDevices(admin, admin, lost, other);
      lost.setOnline(false);
      other.request("removeDevice", lost.request("peerId"));
      awaitDevices(admin, admin, other);

      assertFinal(admin, lost, other);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"RECENT", "SINGLE_REMOVAL"})
  @Tag("extended")
  void removeDevice_afterARecoveryOnANewPhone_isFinal(Build build) throws IOException {
    try (PeerProcess lost = start(build, "lost");
        PeerProcess other = start(build, "other");
        PeerProcess admin = start(Build.CURRENT, "admin")) {
      String recoveryLink = lost.request("createRecoverable");
      other.join(lost.request("inviteOwnDevice"));
      awaitDevices(lost, lost, other);
      lost.setOnline(false);
      other.request("removeDevice", lost.request("peerId"));
      admin.request("addReplicators", other.request("share"));
      admin.join(recoveryLink);
      awaitDevices(other, admin, other);

      assertFinal(admin, lost, other);
    }
  }

  /** Repeats the removal, and lets the lost phone meet only the other phone of its member. */
  private static void assertFinal(PeerProcess admin, PeerProcess lost, PeerProcess other)
      throws IOException {
    admin.request("removeDevice", lost.request("peerId"));
    admin.sync();
    admin.setOnline(false);
    other.insert(List.of(UNSENT));
    lost.insert(List.of(BAD));
    lost.request("removeDevice", other.request("peerId"));

    lost.request("addReplicators", other.request("share"));
    lost.setOnline(true);
    lost.awaitOwnRole("");
    other.insert(List.of(LATER));
    admin.setOnline(true);

    for (PeerProcess peer : List.of(admin, other, lost)) {
      awaitDevices(peer, admin, other);
    }
    admin.awaitDocuments(List.of(UNSENT, LATER));
    other.awaitDocuments(List.of(UNSENT, LATER));
    assertThat(lost.documents()).containsExactly(BAD);
  }

  private static void awaitDevices(PeerProcess viewer, PeerProcess... expected) throws IOException {
    List<String> ids = new ArrayList<>();
    for (PeerProcess peer : expected) {
      ids.add(peer.request("peerId"));
    }
    await()
        .untilAsserted(
            () ->
                assertThat(viewer.request("activeDevices").split("\t"))
                    .containsExactlyInAnyOrderElementsOf(ids));
  }

  private PeerProcess start(Build build, String name) throws IOException {
    return new PeerProcess(build, folder.resolve(name));
  }
}
