package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.StorageSync;
import dev.pleach.replica.SyncReason;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a new phone moves the photos which the lost phone has left in a bucket. */
@Tag("long")
class StorageMoveTest extends HostFixture {
  private static final String FORMER = "s3://former";
  private static final String NEXT = "s3://next";
  private static final Duration POLLS = Duration.ofMinutes(12);

  private final Map<Attachment, Integer> sizes = new HashMap<>();

  StorageMoveTest() throws IOException {
    network.disconnectAll();
    owner.pleach().syncThrough(FORMER);
    addPhoto(owner, "empty", 0);
    addPhoto(owner, "current", PHOTO_BYTES);
    addPhoto(owner, "deleted", 64_512);
    notes(owner).deleteOne(Filter.eq("_id", "deleted"));
    network.pass(TIMEOUT);
  }

  private void addPhoto(TestDevice device, String id, int size) throws IOException {
    Attachment photo =
        device.pleach().attachments().put(new ByteArrayInputStream(new byte[size]), "image/png");
    notes(device).insertOne(Document.of("_id", id, "photo", photo));
    sizes.put(photo, size);
  }

  private TestDevice newPhone(String name) {
    TestDevice phone = network.device(name);
    network.disconnectAll();
    return phone;
  }

  private void recover(TestDevice phone) {
    phone.pleach().join(created.recoveryInvite(), phone.name()).setName("db");
    network.pass(TIMEOUT);
  }

  /** Returns the replacement of the owner's phone, which has read the former bucket once. */
  private TestDevice replacement() {
    owner.stop();
    TestDevice phone = newPhone("phone");
    StorageSync former = phone.pleach().syncThrough(FORMER);
    recover(phone);
    former.close();
    assertThat(sizes.keySet()).noneMatch(phone.pleach().attachments()::isLocal);
    return phone;
  }

  private void assertReadsAll(TestDevice device) throws IOException {
    for (Map.Entry<Attachment, Integer> photo : sizes.entrySet()) {
      try (InputStream in = device.pleach().attachments().open(photo.getKey())) {
        assertThat(in.readAllBytes()).hasSize(photo.getValue());
      }
    }
  }

  private void assertNextBucketHasAll(TestDevice saved) throws IOException {
    assertThat(database(saved).syncState().isSaved()).isTrue();
    saved.stop();
    TestDevice last = newPhone("last");
    last.pleach().syncThrough(NEXT);
    recover(last);
    assertReadsAll(last);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void syncThrough_formerBucketIsClosed_isNotSavedUntilThePhotosHaveMoved(boolean restarts)
      throws IOException {
    TestDevice phone = replacement();
    phone.pleach().syncThrough(NEXT);
    network.pass(TIMEOUT);
    if (restarts) {
      phone.restart();
      phone.pleach().syncThrough(NEXT);
      network.pass(TIMEOUT);
    }
    assertThat(database(phone).syncState().isSaved()).isFalse();
    assertThat(database(phone).syncState().reason()).contains(SyncReason.MISSING_ATTACHMENTS);

    phone.pleach().syncThrough(FORMER);
    network.pass(POLLS);

    assertNextBucketHasAll(phone);
  }

  @Test
  void recover_withBothBuckets_movesThePhotos() throws IOException {
    owner.stop();
    TestDevice phone = newPhone("phone");
    phone.pleach().syncThrough(NEXT);
    phone.pleach().syncThrough(FORMER);

    phone.pleach().join(created.recoveryInvite(), "phone").setName("db");

    assertThat(phone.pleach().sync(TIMEOUT).isDelivered()).isTrue();
    assertNextBucketHasAll(phone);
  }

  @Test
  void sync_laterPhotoInTheFormerBucket_movesThatPhotoToo() throws IOException {
    network.heal();
    TestDevice bob = add("bob", Role.WRITE);
    network.disconnectAll();
    bob.pleach().syncThrough(FORMER);
    bob.pleach().syncThrough(NEXT);
    network.pass(POLLS);

    addPhoto(owner, "later", PHOTO_BYTES);
    network.pass(POLLS);
    owner.stop();

    assertNextBucketHasAll(bob);
  }

  @Test
  void syncThrough_nextBucketHasThePhotos_downloadsNothing() {
    owner.pleach().syncThrough(NEXT);
    network.pass(TIMEOUT);
    TestDevice phone = replacement();

    phone.pleach().syncThrough(NEXT);
    network.pass(POLLS);

    assertThat(database(phone).syncState().isSaved()).isTrue();
    assertThat(sizes.keySet()).noneMatch(phone.pleach().attachments()::isLocal);
  }

  @Test
  void syncThrough_phoneWithALimit_movesAllPhotosAndKeepsNone() throws IOException {
    for (int i = 0; i < 5; i++) {
      addPhoto(owner, "large" + i, 3 * PHOTO_BYTES);
    }
    network.pass(TIMEOUT);
    owner.stop();
    TestDevice phone = network.device("phone", options -> options.roomBytesMax(4 * PHOTO_BYTES));
    network.disconnectAll();
    phone.pleach().syncThrough(FORMER);
    recover(phone);

    phone.pleach().syncThrough(NEXT);
    assertThat(phone.pleach().sync(TIMEOUT).isDelivered()).isFalse();
    network.pass(Duration.ofHours(3));

    assertThat(phone.pleach().sync(TIMEOUT).isDelivered()).isTrue();
    assertThat(sizes.keySet()).noneMatch(phone.pleach().attachments()::isLocal);
    assertNextBucketHasAll(phone);
  }

  @Test
  void syncThrough_photoWasErasedInTheFormerBucket_isSaved() {
    TestDevice phone = newPhone("phone");
    phone.pleach().syncThrough(FORMER);
    recover(phone);
    sizes.keySet().forEach(owner.pleach().attachments()::erase);
    network.pass(POLLS);

    phone.pleach().syncThrough(NEXT);
    network.pass(POLLS);

    assertThat(database(phone).syncState().isSaved()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fetch_photoThatTheBucketKeeps_staysOnThePhone(boolean isMoved) throws IOException {
    TestDevice phone = replacement();
    phone.pleach().syncThrough(FORMER);
    if (isMoved) {
      phone.pleach().syncThrough(NEXT);
      assertThat(phone.pleach().sync(TIMEOUT).isDelivered()).isTrue();
    }
    Attachment photo = notes(phone).findById("current").orElseThrow().attachment("photo").get();

    phone.pleach().attachments().fetch(photo);
    network.pass(Duration.ofHours(1));
    phone.pleach().compact();

    assertThat(sizes.keySet().stream().filter(phone.pleach().attachments()::isLocal))
        .containsExactly(photo);
  }

  @Test
  void evictCollection_formerBucketIsClosed_waitsForThePhotos() {
    TestDevice phone = replacement();
    phone.pleach().syncThrough(NEXT);

    database(phone).evictCollection("notes", UnsentChanges.KEEP);
    network.pass(POLLS);

    assertThat(phone.pleach().pendingRemovals()).hasSize(1);
  }

  @Test
  void sync_hostAtRightAfterTheRecovery_movesThePhotos() throws IOException {
    owner.stop();
    TestDevice phone = network.device("phone");
    network.heal();
    phone.pleach().syncThrough(FORMER);
    phone.pleach().join(created.recoveryInvite(), "phone").setName("db");
    hostAt(database(phone), host);

    assertThat(phone.pleach().sync(TIMEOUT).isDelivered()).isTrue();

    phone.stop();
    TestDevice last = network.device("last");
    recover(last);
    assertReadsAll(last);
  }

  @Test
  void stopHostingAt_phoneHasABucket_movesThePhotosOfTheHost() throws IOException {
    network.heal();
    hostAt(database(owner), host);
    owner.stop();
    TestDevice phone = network.device("phone");
    recover(phone);
    phone.pleach().syncThrough(NEXT);

    database(phone).stopHostingAt(host.address().text(), "user", UnsentChanges.KEEP);

    assertThat(phone.pleach().sync(TIMEOUT).isDelivered()).isTrue();
    assertNextBucketHasAll(phone);
  }

  @Test
  void hostAt_formerBucketIsClosed_isNotSavedUntilThePhotosHaveMoved() throws IOException {
    TestDevice phone = replacement();
    network.heal();
    hostAt(database(phone), host);
    network.pass(TIMEOUT);
    assertThat(database(phone).syncState().isSaved()).isFalse();
    assertThat(database(phone).syncState().reason()).contains(SyncReason.MISSING_ATTACHMENTS);

    phone.pleach().syncThrough(FORMER);
    network.pass(POLLS);

    assertThat(database(phone).syncState().isSaved()).isTrue();
    phone.stop();
    TestDevice last = network.device("last");
    recover(last);
    assertReadsAll(last);
  }
}
