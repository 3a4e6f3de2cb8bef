package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.RemovalReason;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the logout of the writer Bob after the owner Ann has evicted a collection, so that only
 * ordinary members such as Cat can take Bob's copy.
 */
@Tag("long")
class LogoutAfterEvictionTest extends AlbumFixture {
  private static final Duration LONG_WAIT = Duration.ofMinutes(30);

  private final DatabaseId id = create(true);
  private final TestDevice cat = addMember("cat", Role.WRITE);
  private final TestDevice bob = addMember("bob", Role.WRITE);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logout_ownerAndMemberAreConnected_completesInTheCall(boolean hasPendingEviction) {
    evictOnOwner("notes");
    notes(bob).insertOne(Document.of("_id", "bob"));
    if (hasPendingEviction) {
      assertThat(database(bob).evictCollection("notes", UnsentChanges.KEEP)).isFalse();
    }
    signOut(bob);

    assertThat(delete(bob)).isTrue();

    assertThat(notes(cat).countDocuments()).isEqualTo(2);
    assertThat(state(cat).isSaved()).as("the status of the last holder").isFalse();
  }

  @Test
  void logout_ownerHasNeverSyncedTheCollection_lastHolderIsNotSaved() {
    database(ann).setSyncedCollections(List.of("notes", "album"));
    database(bob).createCollection("diary").insertOne(Document.of("_id", "bob"));
    network.settle();
    signOut(bob);

    assertThat(delete(bob)).isTrue();

    assertThat(database(cat).collection("diary").countDocuments()).isOne();
    assertThat(state(cat).isSaved()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logout_ownerHasEverything_memberStaysSaved(boolean isOwnerOffline) {
    TestDevice reader = addMember("reader", Role.READ);
    notes(bob).insertOne(Document.of("_id", "bob"));
    network.settle();
    signOut(reader);
    if (isOwnerOffline) {
      ann.stop();
    }

    assertThat(delete(reader)).isTrue();
    network.pass(TIMEOUT);

    assertThat(state(cat).isSaved()).isTrue();
  }

  @Test
  void logout_onlyThisDeviceHasThePhotos_handsThePhotosToTheMember() throws IOException {
    List<Attachment> photos = addPhotos(bob, 2);
    network.settle();
    evictOnOwner("album");
    signOut(bob);
    assertThat(countLocal(cat, photos)).isZero();

    delete(bob);
    network.pass(TIMEOUT);

    assertThat(reasons(bob)).isEmpty();
    assertThat(countLocal(bob, photos)).isZero();
    assertThat(countLocal(cat, photos)).isEqualTo(2);
    assertThat(state(cat).unsentAttachments()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logout_ownerIsOffline_waitsForTheOwnerOrAStoragePeer(boolean namesPeer) {
    evictOnOwner("notes");
    signOut(bob);
    ann.stop();

    assertThat(delete(bob)).isFalse();
    network.pass(LONG_WAIT);
    assertThat(reasons(bob)).containsExactly(RemovalReason.STORAGE_PEER_NEEDED);

    if (namesPeer) {
      bob.pleach().setStoragePeers(Set.of(cat.peerId()));
    } else {
      ann.start();
    }
    network.pass(TIMEOUT);
    assertThat(reasons(bob)).isEmpty();
    assertThat(notes(cat).findById("first")).isPresent();
  }

  @Test
  void logout_anotherAdminIsOffline_waitsForThatAdmin() {
    evictOnOwner("notes");
    TestDevice dan = addMember("dan", Role.ADMIN);
    signOut(bob);
    dan.stop();

    assertThat(delete(bob)).isFalse();
    network.pass(LONG_WAIT);
    assertThat(reasons(bob)).containsExactly(RemovalReason.STORAGE_PEER_NEEDED);

    dan.start();
    network.pass(TIMEOUT);
    assertThat(reasons(bob)).isEmpty();
    assertThat(notes(dan).findById("first")).isPresent();
  }

  @Test
  void logout_ownerRemovesTheMemberAfterAnswering_keepsTheCopy() {
    evictOnOwner("notes");
    signOut(bob);
    cat.stop();
    assertThat(delete(bob)).isFalse();
    network.pass(TIMEOUT);
    network.disconnectAll();
    database(ann).members().removeDevice(cat.peerId());
    ann.stop();

    cat.start();
    network.heal();
    network.pass(LONG_WAIT);
    assertThat(reasons(bob)).containsExactly(RemovalReason.STORAGE_PEER_NEEDED);

    ann.start();
    network.pass(LONG_WAIT);
    assertThat(reasons(bob)).containsExactly(RemovalReason.STORAGE_PEER_NEEDED);
  }

  @Test
  void logout_connectedMemberLacksAWrite_keepsTheCopy() {
    evictOnOwner("notes");
    DeviceSnapshot withoutWrite = cat.snapshot();
    notes(bob).insertOne(Document.of("_id", "bob"));
    signOut(bob);
    bob.stop();
    cat.restore(withoutWrite);
    network.settle();
    bob.start();
    network.settle();

    assertThat(delete(bob)).isFalse();
    network.pass(LONG_WAIT);

    assertThat(notes(cat).findById("bob")).isEmpty();
    assertThat(reasons(bob)).containsExactly(RemovalReason.NO_ACCESS);
  }

  @Test
  void logout_lastTwoHoldersAtOnce_deletesNeitherCopy() {
    evictOnOwner("notes");
    signOut(bob);
    signOut(cat);

    assertThat(delete(bob)).isFalse();
    assertThat(delete(cat)).isFalse();
    network.pass(LONG_WAIT);

    assertThat(reasons(bob)).containsExactly(RemovalReason.NO_ACCESS);
    assertThat(reasons(cat)).containsExactly(RemovalReason.NO_ACCESS);
  }

  @Test
  void logout_memberHasAcceptedTheLastCopy_memberKeepsTheCopyAtItsOwnLogout() {
    evictOnOwner("notes");
    signOut(bob);
    assertThat(delete(bob)).isTrue();
    signOut(cat);

    assertThat(delete(cat)).isFalse();
    network.pass(LONG_WAIT);

    assertThat(reasons(cat)).containsExactly(RemovalReason.NO_ACCESS);
  }

  @Test
  void logout_anotherOwnerDeviceKeepsTheCollection_asksNoOrdinaryMember() throws IOException {
    add("next", ownInvite(), options -> options.roomForAttachments(() -> false));
    evictOnOwner("album");
    List<Attachment> photos = addPhotos(bob, 2);
    signOut(bob);

    assertThat(delete(bob)).isFalse();
    network.pass(LONG_WAIT);

    assertThat(reasons(bob)).containsExactly(RemovalReason.ATTACHMENTS_NOT_ACCEPTED);
    assertThat(countLocal(cat, photos)).isZero();
  }

  private TestDevice addMember(String name, Role role) {
    return add(name, invite(role), options -> {});
  }

  private void evictOnOwner(String collection) {
    assertThat(database(ann).evictCollection(collection, UnsentChanges.KEEP)).isTrue();
    network.settle();
  }

  private boolean delete(TestDevice device) {
    return device.pleach().deleteDatabase(id, UnsentChanges.KEEP);
  }

  private static void signOut(TestDevice device) {
    device.pleach().sync(TIMEOUT);
    database(device).members().signOut();
    device.pleach().sync(TIMEOUT);
  }
}
