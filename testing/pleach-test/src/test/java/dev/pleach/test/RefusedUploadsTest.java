package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no result hides an attachment that the host has not accepted. */
@Tag("long")
class RefusedUploadsTest extends HostFixture {
  private final DatabaseId id = created.database().id();

  @Test
  void sync_readerSignsInAfterAWriterWithAnUnsentPhoto_isPartialUntilTheUpload()
      throws IOException {
    hostAt(database(owner), host);
    TestDevice phone = add("bob", Role.WRITE);
    network.partition(phone);
    Attachment photo = attach(phone, "receipt");
    members(phone).signOut();
    network.heal();
    join(phone, members(owner).invite(InviteTerms.of(Role.READ).withName("carol")));
    assertThat(notes(owner).findById("receipt")).isPresent();

    SyncResult refused = phone.pleach().sync(TIMEOUT);
    assertThat(refused.isComplete()).isFalse();
    assertThat(refused.unreachable().values()).anyMatch(reason -> reason.contains("role WRITE"));
    assertThat(database(phone).syncState().reason()).contains(SyncReason.NOT_ACCEPTED);

    members(owner).grant("carol", Role.WRITE, List.of());
    network.settle();
    assertThat(phone.pleach().sync(TIMEOUT).isComplete()).isTrue();
    phone.stop();
    assertReads(owner, photo);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deleteDatabase_hostHasNoRoomForAPhoto_waitsForTheUpload(boolean restarts)
      throws IOException {
    TestDevice small = newHost("small", PHOTO_BYTES / 2);
    hostAt(database(owner), small);
    TestDevice phone = add("bob", Role.WRITE);
    Attachment photo = attach(phone, "receipt");
    network.pass(TIMEOUT);

    assertThat(phone.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isFalse();
    if (restarts) {
      phone.restart();
    }
    network.pass(TIMEOUT);
    assertThat(phone.pleach().pendingRemovals()).hasSize(1);

    quotas.put("small", 1_000_000L);
    small.restart();
    network.pass(Duration.ofMinutes(5));
    assertThat(phone.pleach().pendingRemovals()).isEmpty();
    phone.stop();
    assertReads(owner, photo);
  }

  @Test
  void deleteDatabase_pendingPhotoIsDiscarded_endsAtOnce() throws IOException {
    hostAt(database(owner), newHost("small", PHOTO_BYTES / 2));
    attach(owner, "receipt");
    network.pass(TIMEOUT);
    assertThat(owner.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isFalse();
    assertThat(owner.pleach().deleteDatabase(id, UnsentChanges.DISCARD)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removal_hostIsOffAndAnotherDocumentIsErased_endsAfterTheUpload(boolean isEviction)
      throws IOException {
    hostAt(database(owner), host);
    insert(owner, "erased");
    TestDevice phone = add("bob", Role.WRITE);
    host.stop();
    Attachment photo = attach(phone, "receipt");
    network.pass(TIMEOUT);

    assertThat(
            isEviction
                ? database(phone).evictCollection("notes", UnsentChanges.KEEP)
                : phone.pleach().deleteDatabase(id, UnsentChanges.KEEP))
        .isFalse();
    notes(owner).eraseById("erased");
    network.pass(TIMEOUT);
    host.start();
    network.pass(Duration.ofMinutes(10));

    assertThat(phone.pleach().pendingRemovals()).isEmpty();
    phone.stop();
    assertReads(owner, photo);
  }
}
