package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class HostedAttachmentsTest {
  private static final int PHOTO_BYTES = 150_000;

  private final Team team = new Team(true);
  private final TestNetwork network = team.network;
  private final TestDevice ann = team.ann;
  private final TestDevice host = network.device("host");

  @AfterEach
  void close() {
    team.close();
  }

  @Test
  void hostAt_earlierAttachments_reachADeviceThatNeverMeetsTheWriter() throws IOException {
    TestDevice bob = team.join("bob");
    Attachment video = attach(ann, "video", 2_000_000);
    ann.restart();

    long bytes = hostWithQuota(3_000_000).bytes();
    network.disconnectAll();
    network.pass(Duration.ofHours(25));
    host.restart();

    assertThat(bytes).isBetween(2_000_000L, 2_100_000L).isEqualTo(usedBytes());
    assertThat(team.database(ann).syncState().unsentAttachments()).isZero();
    assertThat(canDownload(bob, video)).isTrue();
  }

  @Test
  void hostAt_authorIsAway_uploadsTheDownloadedCopy() throws IOException {
    TestDevice bob = team.join("bob");
    Attachment photo = attach(bob, "photo", PHOTO_BYTES);
    team.connect();
    ann.pleach().attachments().fetch(photo);

    assertThat(hostWithQuota(1_000_000).bytes()).isGreaterThan(PHOTO_BYTES);
  }

  @Test
  void sync_newAttachment_completesOnlyAfterTheUpload() throws IOException {
    TestDevice bob = team.join("bob");
    hostWithQuota(1_000_000);
    network.disconnectAll();
    network.limitBandwidth(50_000);
    Attachment photo = attach(ann, "photo", PHOTO_BYTES);

    assertThat(sync(ann).outcome()).isEqualTo(SyncResult.Outcome.COMPLETE);
    assertThat(canDownload(bob, photo)).isTrue();
  }

  @Test
  void sync_hostRestartsDuringTheUpload_keepsTheReceivedChunks() throws IOException {
    hostWithQuota(1_000_000);
    network.limitBandwidth(50_000);
    attach(ann, "photo", 600_000);

    assertThat(ann.pleach().sync(Duration.ofSeconds(6)).outcome())
        .isEqualTo(SyncResult.Outcome.TIMED_OUT);
    network.disconnectAll();
    host.restart();

    assertThat(usedBytes()).isBetween(100_000L, 500_000L);
    assertThat(team.database(ann).syncState().unsentAttachments()).isOne();
    assertThat(sync(ann).outcome()).isEqualTo(SyncResult.Outcome.COMPLETE);
    assertThat(usedBytes()).isBetween(600_000L, 620_000L);
  }

  @Test
  void sync_quotaExceeded_reportsTheQuotaUntilAnErasureFreesSpace() throws IOException {
    attach(ann, "first", PHOTO_BYTES);
    hostWithQuota(200_000);
    attach(ann, "second", PHOTO_BYTES);

    SyncResult refused = sync(ann);

    assertThat(refused.outcome()).isEqualTo(SyncResult.Outcome.PARTIAL);
    assertThat(refused.unreachable().toString()).contains("quota");
    assertThat(team.database(ann).syncState().reason()).contains(SyncReason.QUOTA);
    assertThat(team.database(ann).hostAt(host.address().text(), "ann").isFull()).isTrue();
    assertThat(usedBytes()).isLessThan(200_000);

    till(ann).eraseById("first");

    assertThat(sync(ann).outcome()).isEqualTo(SyncResult.Outcome.COMPLETE);
    assertThat(team.database(ann).syncState().unsentAttachments()).isZero();
  }

  @Test
  void erase_quotaRefusesOtherEdits_stillFreesTheAttachment() throws IOException {
    attach(ann, "photo", PHOTO_BYTES);
    hostWithQuota(160_000);
    till(ann).insertOne(Document.of("text", "x".repeat(20_000)));
    till(ann).eraseById("photo");
    network.settle();

    assertThat(usedBytes()).isLessThan(PHOTO_BYTES);
  }

  @Test
  void sync_relayStoresNoAttachments_isPartial() throws IOException {
    host.pleach().join(team.invite("relay", Role.RELAY));
    team.connect();
    attach(ann, "photo", 10);

    assertThat(sync(ann).unreachable().toString()).contains("not their attachments");
  }

  @Test
  void erase_referenceInACollectionThatTheAdminLacks_keepsTheAttachment() throws IOException {
    TestDevice bob = team.join("bob", Role.ADMIN, "till");
    TestDevice cat = team.join("cat");
    Attachment photo = attach(ann, "photo", PHOTO_BYTES);
    team.collection(ann, "bank").insertOne(Document.of("_id", "copy", "photo", photo));
    hostWithQuota(1_000_000);
    meetHost(bob);

    till(bob).eraseById("photo");
    meetHost(bob);

    assertThat(canDownload(cat, photo)).isTrue();

    team.collection(ann, "bank").eraseById("copy");
    meetHost(ann);

    assertThat(usedBytes()).isLessThan(PHOTO_BYTES);
  }

  @Test
  void delete_keepsTheAttachmentUntilTheHistoryIsPurged() throws IOException {
    attach(ann, "photo", PHOTO_BYTES);
    hostWithQuota(1_000_000);
    team.database(ann).dropCollectionEverywhere("bank");
    till(ann).updateOne(Filter.eq("_id", "photo"), Update.unset("photo"));
    network.settle();
    assertThat(usedBytes()).isGreaterThan(PHOTO_BYTES);

    till(ann).purgeHistory(Filter.eq("_id", "photo"));
    network.settle();

    assertThat(usedBytes()).isLessThan(PHOTO_BYTES);
  }

  @Test
  void eraseCollection_moreAttachmentsThanOneMessageLists_freesAll() throws IOException {
    hostWithQuota(1_000_000);
    for (int i = 0; i < 40; i++) {
      attach(ann, "photo" + i, 5_000);
    }
    network.settle();
    assertThat(usedBytes()).isGreaterThan(200_000);

    team.database(ann).eraseCollection("till");
    network.settle();

    assertThat(host.pleach().replica().internal().syncStates().hostedAttachmentBytes(team.id))
        .isZero();
  }

  @Test
  void removedAdminAndNonMember_canNeitherDownloadNorFree() throws IOException {
    TestDevice bob = team.join("bob", Role.ADMIN, "*");
    TestDevice cat = team.join("cat", Role.READ, "*");
    Attachment photo = attach(ann, "photo", PHOTO_BYTES);
    hostWithQuota(1_000_000);
    meetHost(bob);
    network.disconnectAll();
    team.database(ann).members().revoke("bob");
    meetHost(ann);
    till(bob).eraseById("photo");

    assertThat(canDownload(bob, photo)).isFalse();
    assertThat(canDownload(network.device("nonmember"), photo)).isFalse();
    assertThat(canDownload(cat, photo)).isTrue();
  }

  @Test
  void blockedUser_canNeitherDownloadNorUploadUntilUnblocked() throws IOException {
    TestDevice cat = team.join("cat", Role.READ, "*");
    Attachment photo = attach(ann, "photo", PHOTO_BYTES);
    hostWithQuota(1_000_000);
    meetHost(cat);
    long bytes = host.pleach().hosting().user("ann").orElseThrow().bytes();

    host.pleach().hosting().updateSettings("ann", settings -> settings.withBlocked(true));
    attach(ann, "later", PHOTO_BYTES);
    meetHost(ann);

    assertThat(canDownload(cat, photo)).isFalse();
    assertThat(team.database(ann).syncState().isSaved()).isFalse();
    assertThat(host.pleach().hosting().user("ann").orElseThrow().bytes()).isEqualTo(bytes);
    host.pleach().hosting().updateSettings("ann", settings -> settings.withBlocked(false));
    assertThat(canDownload(cat, photo)).isTrue();
    meetHost(ann);
    assertThat(team.database(ann).syncState().isSaved()).isTrue();
  }

  @Test
  void stopHostingAt_deletesTheAttachments() throws IOException {
    attach(ann, "photo", PHOTO_BYTES);
    hostWithQuota(1_000_000);

    team.database(ann).stopHostingAt(host.address().text(), "ann", UnsentChanges.KEEP);
    network.settle();

    assertThat(host.pleach().replica().internal().syncStates().hostedAttachmentBytes(team.id))
        .isZero();
    assertThat(team.database(ann).hostAt(host.address().text(), "ann").bytes())
        .isGreaterThan(PHOTO_BYTES);
  }

  @Test
  void deleteDatabase_unsentAttachment_isUploadedFirst() throws IOException {
    TestDevice bob = team.join("bob");
    hostWithQuota(1_000_000);
    meetHost(bob);
    network.disconnectAll();
    Attachment photo = attach(bob, "photo", PHOTO_BYTES);

    bob.pleach().deleteDatabase(team.id, UnsentChanges.KEEP);
    meetHost(bob);

    assertThat(canDownload(ann, photo)).isTrue();
  }

  private Collection till(TestDevice device) {
    return team.collection(device, "till");
  }

  private Attachment attach(TestDevice device, String id, int bytes) throws IOException {
    Attachment photo =
        device.pleach().attachments().put(new ByteArrayInputStream(new byte[bytes]), "image/png");
    till(device).insertOne(Document.of("_id", id, "photo", photo));
    return photo;
  }

  private HostedUser hostWithQuota(long bytes) {
    host.onStart(
        pleach ->
            pleach.hostFor(
                new HostTerms(
                    (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)),
                    bytes,
                    1)));
    connectOnly(ann);
    return team.database(ann).hostAt(host.address().text(), "ann");
  }

  private long usedBytes() {
    return host.pleach().hostedUsers().get(0).bytes();
  }

  private void connectOnly(TestDevice device) {
    network.heal();
    network.partition(device, host);
  }

  private void meetHost(TestDevice device) {
    connectOnly(device);
    network.settle();
  }

  private SyncResult sync(TestDevice device) {
    connectOnly(device);
    return device.pleach().sync(Duration.ofMinutes(1));
  }

  private boolean canDownload(TestDevice device, Attachment photo) {
    meetHost(device);
    try {
      device.pleach().attachments().fetch(photo);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
