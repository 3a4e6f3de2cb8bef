package dev.pleach.verification.compatibility;

import static dev.pleach.verification.compatibility.GoldenData.ITEMS;
import static dev.pleach.verification.compatibility.GoldenData.TIMEOUT;
import static dev.pleach.verification.compatibility.GoldenData.database;
import static dev.pleach.verification.compatibility.GoldenData.documents;
import static dev.pleach.verification.compatibility.GoldenData.items;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Pleach;
import dev.pleach.port.PeerId;
import dev.pleach.replica.SyncResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades stores with removals, and with writes that their builds should have hidden. */
@Tag("integration")
@Tag("long")
class GoldenRightsTest {
  private static final Document UNSENT = Document.of("_id", "unsent");
  private static final Document LATER = Document.of("_id", "later");
  private static final Document BAD = Document.of("_id", "bad");

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"revoked-erasure-c572e09d", "revoked-erasure-63308449"})
  void upgrade_afterAnErasureAndAPurgeWereRevoked_showsTheDocumentsOfTheOwner(String archive)
      throws IOException {
    List<Document> expected =
        List.of(Document.of("_id", "erased"), Document.of("_id", "purged", "state", "paid"));
    try (StoredDevices devices = GoldenData.open(archive, folder)) {
      Pleach owner = devices.start("owner");
      Pleach admin = devices.start("admin");

      assertThat(admin.sync(TIMEOUT).outcome()).isEqualTo(SyncResult.Outcome.COMPLETE);
      assertThat(database(admin).collectionState(ITEMS)).isEqualTo(CollectionState.HERE);
      assertThat(documents(admin)).containsExactlyInAnyOrderElementsOf(expected);
      assertThat(documents(owner)).containsExactlyInAnyOrderElementsOf(expected);
    }
  }

  @Test
  void upgrade_ofAWriterThatIgnoredTheRules_hidesItsForbiddenWrites() throws IOException {
    Document expected = Document.of("_id", "a", "price", 200, "note", "again");
    try (StoredDevices devices = GoldenData.open("forbidden-writes", folder)) {
      Pleach writer = devices.start("writer");

      devices.await(() -> assertThat(documents(writer)).containsExactly(expected));
    }
  }

  /** After the repeated removal, the lost phone meets only the other phone of its member. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "removed-phone-63308449",
        "removed-phone-ff9e5464",
        "recovered-phone-63308449",
        "recovered-phone-ff9e5464"
      })
  void removeDevice_afterARemovalByAnEarlierBuild_isFinal(String archive) throws IOException {
    try (StoredDevices devices = GoldenData.open(archive, folder)) {
      Pleach lost = devices.start("lost");
      lost.setOnline(false);
      Pleach other = devices.start("other");
      Pleach admin = devices.start("admin");
      database(admin).members().removeDevice(lost.replica().peerId());
      admin.sync(TIMEOUT);
      admin.setOnline(false);
      items(other).insertOne(UNSENT);
      items(lost).insertOne(BAD);
      database(lost).members().removeDevice(other.replica().peerId());

      devices.await(lost.replica().addReplicator(other.replica().listenAddresses().getFirst()));
      lost.setOnline(true);
      devices.await(
          () -> assertThat(database(lost).members().self().flatMap(Member::role)).isEmpty());
      items(other).insertOne(LATER);
      admin.setOnline(true);

      devices.await(
          () -> {
            for (Pleach device : List.of(admin, other, lost)) {
              assertThat(activeDevices(device))
                  .containsExactlyInAnyOrder(admin.replica().peerId(), other.replica().peerId());
            }
            assertThat(documents(admin)).containsExactlyInAnyOrder(UNSENT, LATER);
            assertThat(documents(other)).containsExactlyInAnyOrder(UNSENT, LATER);
          });
      assertThat(documents(lost)).containsExactly(BAD);
    }
  }

  private static List<PeerId> activeDevices(Pleach viewer) {
    return database(viewer).members().list().stream()
        .flatMap(member -> member.devices().stream())
        .filter(device -> !device.isOut())
        .map(Member.Device::peer)
        .toList();
  }
}
