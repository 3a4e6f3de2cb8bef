package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Direction;
import dev.pleach.replica.RemovalReason;
import dev.pleach.simulator.CrashPoint;
import dev.pleach.simulator.ProcessEndedException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that evictions and deletions wait for receipts, and then leave nothing behind. */
@Tag("long")
class ReceiptsTest extends AlbumFixture {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void evict_authorWasReset_handsTheDownloadsOver(boolean isPrivate) throws IOException {
    create(isPrivate);
    List<Attachment> photos = addPhotos(ann, 3);
    TestDevice next = add("next", ownInvite(), options -> options.keepsAttachments(true));
    TestDevice laptop = add("laptop");
    assertThat(state(ann).isSaved()).isTrue();
    ann.stop();

    assertThat(database(next).evictCollection("album", UnsentChanges.KEEP)).isTrue();
    network.pass(Duration.ofHours(26));

    assertThat(countLocal(next, photos)).isZero();
    assertThat(countLocal(laptop, photos)).isEqualTo(3);
    assertThat(state(laptop).unsentAttachments()).isEqualTo(3);
  }

  @Test
  void deleteDatabase_twoPeersLackThePhotos_onlyOneDownloads() throws IOException {
    DatabaseId id = create(false);
    List<Attachment> photos = addPhotos(ann, 40);
    TestDevice bob = add("bob");
    TestDevice cat = add("cat");

    ann.pleach().deleteDatabase(id, UnsentChanges.KEEP);
    network.settle();

    assertThat(reasons(ann)).isEmpty();
    assertThat(ann.pleach().usage().attachments()).isZero();
    assertThat(countLocal(bob, photos) + countLocal(cat, photos)).isEqualTo(40);
  }

  @Test
  void deleteDatabase_peerHasNoRoom_namesEachReasonAndEndsWithTheRoom() throws IOException {
    DatabaseId id = create(true);
    AtomicBoolean hasRoom = new AtomicBoolean();
    TestDevice next = add("next", ownInvite(), options -> options.roomForAttachments(hasRoom::get));
    List<Attachment> photos = addPhotos(ann, 2);
    network.disconnectAll();

    assertThat(ann.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isFalse();
    assertThat(reasons(ann)).containsExactly(RemovalReason.NO_PEER);
    ann.restart();
    network.heal();
    network.pass(TIMEOUT);
    assertThat(reasons(ann)).containsExactly(RemovalReason.ATTACHMENTS_NOT_ACCEPTED);
    assertThat(countLocal(ann, photos)).isEqualTo(2);

    hasRoom.set(true);
    network.pass(Duration.ofMinutes(10));
    assertThat(reasons(ann)).isEmpty();
    assertThat(countLocal(ann, photos)).isZero();
    assertThat(countLocal(next, photos)).isEqualTo(2);
  }

  @Test
  void deleteDatabase_crashAtEachWrite_losesNoPhoto() throws IOException {
    DatabaseId id = create(false);
    TestDevice bob = add("bob");
    List<Attachment> photos = addPhotos(ann, 1);
    network.settle();
    List<DeviceSnapshot> before = List.of(ann.snapshot(), bob.snapshot());

    boolean isFinished = false;
    for (int write = 1; !isFinished; write++) {
      bob.stop();
      ann.restore(before.get(0));
      bob.restore(before.get(1));
      network.settle();
      ann.crashAtWrite(write, CrashPoint.BEFORE_COMMIT);
      try {
        isFinished = ann.pleach().deleteDatabase(id, UnsentChanges.KEEP);
      } catch (ProcessEndedException e) {
        ann.start();
        network.pass(TIMEOUT);
        assertThat(ann.pleach().deleteDatabase(id, UnsentChanges.KEEP))
            .as("write " + write)
            .isTrue();
      }
      assertThat(countLocal(bob, photos)).as("write " + write).isOne();
      assertThat(countLocal(ann, photos)).as("write " + write).isZero();
    }
  }

  @Test
  void evict_peerOnlyReceives_waitsUnlessThePeerIsNamed() {
    DatabaseId id = create(false);
    network.disconnectAll();
    TestDevice display = network.device("display");
    display.pleach().joinDatabase(id);
    network.await(display.pleach().replica().addReplicator(ann.address(), Direction.PULL));
    network.heal();
    network.settle();

    assertThat(database(ann).evictCollection("notes", UnsentChanges.KEEP)).isFalse();
    assertThat(reasons(ann)).containsExactly(RemovalReason.STORAGE_PEER_NEEDED);

    ann.pleach().setStoragePeers(Set.of(display.peerId()));
    network.settle();
    assertThat(reasons(ann)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logout_syncSignOutAndDelete_completes(boolean hasHost) throws IOException {
    DatabaseId id = create(true);
    if (hasHost) {
      addHost();
    }
    TestDevice bob = add("bob", invite(Role.WRITE), options -> {});
    notes(bob).insertMany(IntStream.range(0, 300).mapToObj(i -> Document.of("_id", i)).toList());
    List<Attachment> photos = addPhotos(bob, 2);
    bob.pleach().sync(TIMEOUT);
    database(bob).members().signOut();
    bob.pleach().sync(TIMEOUT);
    notes(ann).updateMany(Filter.all(), Update.set("seen", true));
    notes(ann).eraseById(0);

    assertThat(bob.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isTrue();

    assertThat(countLocal(bob, photos)).isZero();
    bob.stop();
    assertThat(notes(ann).countDocuments()).isEqualTo(300);
    assertReads(ann, photos);
  }

  @Test
  void logout_peerLacksAWrite_staysPending() {
    DatabaseId id = create(true);

    TestDevice bob = add("bob", invite(Role.WRITE), options -> {});
    DeviceSnapshot withoutWrite = ann.snapshot();
    notes(bob).insertOne(Document.of("_id", "only"));
    bob.pleach().sync(TIMEOUT);
    network.disconnectAll();
    ann.restore(withoutWrite);
    database(bob).members().signOut();
    // Only the sign-out may arrive.
    network.await(bob.pleach().replica().leave(database(bob).scope("notes").scopeId()));
    network.heal();
    network.settle();

    assertThat(bob.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isFalse();
    network.pass(Duration.ofHours(1));

    assertThat(notes(ann).findById("only")).isEmpty();
    assertThat(reasons(bob)).containsExactly(RemovalReason.NO_ACCESS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logout_anotherWriterWaitsForTheOwner_completes(boolean hasWriterSignedOut) {
    DatabaseId id = create(true);
    add("cat", invite(Role.WRITE), options -> {});
    TestDevice bob = addWriterOfNotesThatTheOwnerEvicts();
    if (hasWriterSignedOut) {
      signOut(bob);
      assertThat(bob.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isFalse();
    } else {
      assertThat(database(bob).evictCollection("notes", UnsentChanges.KEEP)).isFalse();
    }
    TestDevice tablet = add("tablet", invite(Role.WRITE), options -> {});
    network.pass(TIMEOUT);
    assertThat(notes(tablet).countDocuments()).isEqualTo(2);
    signOut(tablet);

    assertThat(tablet.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isTrue();

    assertThat(reasons(bob)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logout_ownerHasEvictedAnEditedCollection_needsAStoragePeerOrTheOwner(boolean namesPeer) {
    DatabaseId id = create(true);
    TestDevice cat = add("cat", invite(Role.WRITE), options -> {});
    TestDevice bob = addWriterOfNotesThatTheOwnerEvicts();
    signOut(bob);

    assertThat(bob.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isFalse();
    network.pass(TIMEOUT);
    assertThat(reasons(bob)).containsExactly(RemovalReason.STORAGE_PEER_NEEDED);

    if (namesPeer) {
      bob.pleach().setStoragePeers(Set.of(cat.peerId()));
    } else {
      database(ann).createCollection("notes");
    }
    network.pass(Duration.ofMinutes(10));
    assertThat(reasons(bob)).isEmpty();
    assertThat(notes(cat).findById("bob")).isPresent();
  }

  @Test
  void evict_slowLinkToAnOrdinaryMember_completesInTheCall() {
    create(true);
    add("cat", invite(Role.WRITE), options -> {});
    TestDevice bob = add("bob", invite(Role.WRITE), options -> {});
    ann.stop();
    network.settle();
    network.setFrameDelay(Duration.ofSeconds(2), Duration.ofSeconds(2));

    assertThat(database(bob).evictCollection("notes", UnsentChanges.KEEP)).isTrue();
  }

  @Test
  void logout_ownerHasNoRoomAndAMemberIsConnected_alwaysNamesTheAttachments() throws IOException {
    DatabaseId id = create(true);
    add("next", ownInvite(), options -> options.roomForAttachments(() -> false));
    add("cat", invite(Role.WRITE), options -> {});
    TestDevice bob = add("bob", invite(Role.WRITE), options -> {});
    ann.stop();
    addPhotos(bob, 2);
    network.settle();
    signOut(bob);

    assertThat(bob.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isFalse();

    for (int step = 0; step < 1_000; step++) {
      network.pass(Duration.ofMillis(5));
      assertThat(reasons(bob)).containsExactly(RemovalReason.ATTACHMENTS_NOT_ACCEPTED);
    }
  }

  /** Also leaves an invite for an admin open, so that no ordinary member may take an only copy. */
  private TestDevice addWriterOfNotesThatTheOwnerEvicts() {
    TestDevice bob = add("bob", invite(Role.WRITE), options -> {});
    notes(bob).insertOne(Document.of("_id", "bob"));
    network.settle();
    assertThat(database(ann).evictCollection("notes", UnsentChanges.KEEP)).isTrue();
    invite(Role.ADMIN);
    network.settle();
    return bob;
  }

  private static void signOut(TestDevice device) {
    device.pleach().sync(TIMEOUT);
    database(device).members().signOut();
    device.pleach().sync(TIMEOUT);
  }

  @Test
  void deleteDatabase_removedDevice_namesTheRemoval() {
    DatabaseId id = create(true);
    TestDevice bob =
        add(
            "bob",
            database(ann).members().invite(InviteTerms.of(Role.WRITE).withName("bob")),
            options -> {});
    database(ann).members().revoke("bob");
    network.settle();

    assertThat(bob.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isFalse();

    assertThat(reasons(bob)).containsExactly(RemovalReason.REMOVED);
    assertThat(bob.pleach().deleteDatabase(id, UnsentChanges.DISCARD)).isTrue();
  }

  @Test
  void deleteDatabase_formerHost_waitsUntilAMemberHasThePhotos() throws IOException {
    DatabaseId id = create(true);
    TestDevice host = addHost();
    TestDevice phone = add("phone");
    List<Attachment> photos = addPhotos(phone, 2);
    phone.pleach().sync(TIMEOUT);
    phone.stop();
    host.pleach().leaveDatabase(id, UnsentChanges.KEEP);

    assertThat(host.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isFalse();
    network.pass(Duration.ofHours(1));
    assertThat(reasons(host)).containsExactly(RemovalReason.ATTACHMENTS_NOT_ACCEPTED);

    assertReads(ann, photos);
    network.pass(TIMEOUT);
    assertThat(reasons(host)).isEmpty();
    assertThat(host.pleach().replica().internal().syncStates().hostedAttachmentBytes(id)).isZero();
    assertThat(state(ann).unsentAttachments()).isEqualTo(2);
  }

  @Test
  void erase_subscriberHasEvictedTheDocument_freesItsAttachment() throws IOException {
    create(false);
    TestDevice phone = add("phone");
    database(phone).subscriptions("album").subscribe("open", Filter.eq("open", true));
    List<Attachment> photos = addPhotos(phone, 1);
    network.pass(TIMEOUT);
    phone.pleach().compact();
    assertThat(database(phone).collection("album").countDocuments()).isZero();
    assertThat(countLocal(phone, photos)).isOne();

    Collection album = database(ann).collection("album");
    album.eraseById(album.find().toList().get(0).id().orElseThrow());
    network.pass(Duration.ofHours(26));

    assertThat(countLocal(phone, photos)).isZero();
  }

  @Test
  void logout_membersHaveErasedACollection_completes() throws IOException {
    DatabaseId id = create(true);
    TestDevice bob = add("bob", invite(Role.WRITE), options -> {});
    List<Attachment> photos = addPhotos(bob, 1);
    bob.pleach().sync(TIMEOUT);
    database(bob).members().signOut();
    bob.pleach().sync(TIMEOUT);
    database(ann).eraseCollection("album");
    network.settle();

    assertThat(bob.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isTrue();

    assertThat(countLocal(bob, photos)).isZero();
  }

  @Test
  void deleteDatabase_readerHasLostACollection_completes() {
    Database database = ApiBridge.createPrivateDatabaseWithKeyPerCollection(ann.pleach(), "ann");
    List<String> names = List.of("kept", "lost");
    names.forEach(name -> database.createCollection(name).insertOne(Document.of("_id", 1)));
    Invite invite =
        database.members().invite(InviteTerms.of(Role.READ).withName("bob").withCollections(names));
    TestDevice bob = add("bob", invite, options -> {});
    database.members().grant("bob", Role.READ, List.of("kept"));
    network.settle();

    assertThat(bob.pleach().deleteDatabase(database.id(), UnsentChanges.KEEP)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removal_cacheThatTheHostNeverReceived_keepsThePhotos(boolean deletesDatabase)
      throws IOException {
    DatabaseId id = create(true);
    TestDevice host = addHost();
    TestDevice phone = add("phone");
    TestDevice tablet = add("tablet", ownInvite(), options -> options.roomBytesMax(1L << 30));
    host.stop();
    List<Attachment> photos = addPhotos(phone, 2);
    network.settle();
    assertReads(tablet, photos);
    phone.stop();

    if (deletesDatabase) {
      tablet.pleach().deleteDatabase(id, UnsentChanges.KEEP);
    } else {
      database(tablet).evictCollection("album", UnsentChanges.KEEP);
    }
    network.pass(Duration.ofMinutes(5));

    assertThat(reasons(tablet)).isEmpty();
    tablet.stop();
    assertReads(ann, photos);
  }

  @Test
  void evict_peerHasNoSpace_asksRarelyUntilTheNextSync() throws IOException {
    create(false);
    AtomicBoolean hasSpace = new AtomicBoolean();
    add("bob", ownInvite(), options -> options.roomForAttachments(hasSpace::get));
    addPhotos(ann, 20);
    network.settle();
    long start = network.bytesSent();
    database(ann).evictCollection("album", UnsentChanges.KEEP);
    network.settle();
    long bytesOfOneAttempt = network.bytesSent() - start;
    network.pass(Duration.ofHours(1));

    start = network.bytesSent();
    network.pass(Duration.ofHours(1));

    assertThat(network.bytesSent() - start).isLessThan(12 * bytesOfOneAttempt);
    hasSpace.set(true);
    ann.pleach().sync(TIMEOUT);
    assertThat(reasons(ann)).isEmpty();
  }

  @Test
  void deleteDatabase_besideAPortableDrive_endsWithTheNextSync() throws IOException {
    DatabaseId id = create(false);
    ann.onStart(pleach -> pleach.syncThrough("folder:/drive"));
    List<Attachment> photos = addPhotos(ann, 1);

    assertThat(ann.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isFalse();
    assertThat(reasons(ann)).containsExactly(RemovalReason.UPLOAD_NEEDED);
    ann.pleach().sync(TIMEOUT);

    assertThat(countLocal(ann, photos)).isZero();
    assertThat(reasons(ann)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void isSaved_deviceHasAcceptedTheLastCopy_isFalseUntilAFurtherDeviceHasIt(boolean isPrivate) {
    create(isPrivate);
    TestDevice tablet = add("tablet");

    assertThat(database(ann).evictCollection("notes", UnsentChanges.KEEP)).isTrue();
    network.settle();
    tablet.restart();
    network.settle();

    assertThat(state(tablet).unsentDocuments()).isOne();
    add("laptop");
    assertThat(state(tablet).isSaved()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void isSaved_thirdDeviceHasTheEvictedCollection_staysTrue(boolean isPrivate) {
    create(isPrivate);
    List<TestDevice> others = List.of(add("tablet"), add("laptop"));

    assertThat(database(ann).evictCollection("notes", UnsentChanges.KEEP)).isTrue();
    network.settle();

    others.forEach(device -> assertThat(state(device).isSaved()).isTrue());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void isSaved_subscriberDeletesTheDatabase_staysTrueOnItsSource(boolean isPrivate) {
    DatabaseId id = create(isPrivate);
    TestDevice writer = add("writer", invite(Role.WRITE), options -> {});
    TestDevice reader = add("reader", invite(Role.READ), options -> {});
    for (TestDevice subscriber : List.of(writer, reader)) {
      database(subscriber).subscriptions("tasks").subscribe("all", Filter.all());
    }
    database(ann).createCollection("tasks");
    network.settle();
    database(writer).collection("tasks").insertOne(Document.of("_id", 1));
    network.settle();

    assertThat(reader.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isTrue();

    assertThat(ann.pleach().sync(TIMEOUT).isComplete()).isTrue();
    assertThat(state(ann).isSaved()).isTrue();
  }
}
