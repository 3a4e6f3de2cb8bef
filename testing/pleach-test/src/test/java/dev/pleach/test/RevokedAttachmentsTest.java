package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.UnsentChanges;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that an admin who accepts a revoked write also gets the attachment of that write. */
@Tag("long")
class RevokedAttachmentsTest {
  private static final Duration DAYS = Duration.ofDays(3);

  private final Team team = new Team(true);
  private final TestNetwork network = team.network;
  private final TestDevice ann = team.ann;
  private final Members members = team.database(ann).members();
  private final TestDevice bob = team.join("bob", Role.WRITE, "*");
  private final TestDevice server = team.joinServer();

  @AfterEach
  void close() {
    team.close();
  }

  /** Bob's device is lost after only the server has received the photo. */
  private Attachment addRevokedPhoto() throws IOException {
    Attachment photo = team.addPhoto(bob);
    network.meet(bob, server);
    assertThat(team.database(bob).syncState().isSaved()).isTrue();
    bob.stop();
    members.revoke("bob");
    team.connect();
    assertThat(team.collection(server, "till").findById("receipt")).isEmpty();
    return photo;
  }

  private void acceptAndRead(Attachment photo) throws IOException {
    members.acceptWrites("bob");
    team.connect();
    assertThat(team.collection(ann, "till").findById("receipt").orElseThrow().attachment("photo"))
        .contains(photo);
    assertThat(ann.pleach().attachments().open(photo)).hasBinaryContent(new byte[600_000]);
  }

  @Test
  void acceptWrites_daysAfterTheRemoval_restoresTheAttachment() throws IOException {
    Attachment photo = addRevokedPhoto();
    network.pass(DAYS);

    acceptAndRead(photo);
  }

  @Test
  void evictCollection_lastCopyOfARevokedAttachment_handsTheAttachmentOver() throws IOException {
    Attachment photo = addRevokedPhoto();

    team.database(server).evictCollection("till", UnsentChanges.KEEP);
    network.pass(DAYS);

    assertThat(server.pleach().pendingRemovals()).isEmpty();
    assertThat(server.pleach().attachments().isLocal(photo)).isFalse();
    assertThat(team.database(ann).syncState().unsentAttachments()).isZero();
    acceptAndRead(photo);
  }

  @Test
  void syncState_noDeviceHasARevokedAttachment_isSavedAndComplete() throws IOException {
    TestDevice cat = team.join("cat");
    team.addPhoto(bob);
    network.meet(bob, cat);
    bob.stop();
    members.revoke("bob");
    team.connect();

    SyncState state = team.database(server).syncState();
    assertThat(state.isSaved()).isTrue();
    assertThat(state.isComplete()).isTrue();
  }

  @Test
  void erase_documentOfARevokedWrite_deletesTheAttachment() throws IOException {
    Attachment photo = addRevokedPhoto();

    team.collection(ann, "till").eraseById("receipt");
    network.pass(DAYS);

    assertThat(server.pleach().attachments().isLocal(photo)).isFalse();
  }
}
