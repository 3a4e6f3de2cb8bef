package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Invite;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the storage limit evicts caches at once, and other downloads only with a receipt. */
@Tag("long")
class StorageLimitTest extends AlbumFixture {
  private static final long LIMIT = 5L * PHOTO_BYTES + 10_000;

  private TestDevice addLimited(Invite invite) {
    return add("tablet", invite, options -> options.roomBytesMax(LIMIT));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void limit_authorIsAway_evictsOnlyAfterItsReturn(boolean isPrivate) throws IOException {
    create(isPrivate);
    List<Attachment> photos = addPhotos(ann, 4);
    TestDevice tablet = addLimited(ownInvite());
    assertReads(tablet, photos);
    network.settle();
    assertThat(state(ann).isSaved()).isTrue();
    ann.stop();

    addPhotos(tablet, 3);
    network.pass(Duration.ofDays(2));
    assertThat(countLocal(tablet, photos)).isEqualTo(4);
    assertThat(tablet.pleach().usage().isOverLimit()).isTrue();

    ann.start();
    network.pass(Duration.ofMinutes(10));
    assertThat(tablet.pleach().usage().attachments()).isLessThanOrEqualTo(LIMIT);
    assertThat(state(ann).unsentAttachments()).isEqualTo(4 - countLocal(tablet, photos));
  }

  @ParameterizedTest
  @CsvSource({"false, WRITE", "true, WRITE", "true, READ"})
  void limit_besideAHost_evictsOffline(boolean isPrivate, Role role) throws IOException {
    create(isPrivate);
    addHost();
    TestDevice tablet = add("tablet", invite(role), options -> options.roomBytesMax(LIMIT));
    for (int i = 0; i < 5; i++) {
      List<Attachment> photo = addPhotos(ann, 1);
      network.pass(Duration.ofMillis(300));
      assertReads(tablet, photo);
    }
    network.settle();
    network.disconnectAll();
    tablet.restart();

    tablet
        .pleach()
        .attachments()
        .put(new ByteArrayInputStream(new byte[3 * PHOTO_BYTES]), "image/png");
    network.pass(Duration.ofSeconds(5));

    assertThat(tablet.pleach().usage().attachments()).isLessThanOrEqualTo(LIMIT);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void isSaved_onlyACacheHasThePhoto_isFalse(boolean isPrivate) throws IOException {
    create(isPrivate);
    TestDevice host = addHost();
    TestDevice tablet = addLimited(ownInvite());
    host.stop();

    assertReads(tablet, addPhotos(ann, 1));
    ann.pleach().sync(TIMEOUT);

    assertThat(state(ann).unsentAttachments()).isOne();
  }

  @Test
  void limit_downloadWasConfirmedBeforeTheFirstHost_needsAReceipt() throws IOException {
    create(true);
    TestDevice bob = add("bob", invite(Role.WRITE), options -> {});
    TestDevice tablet = addLimited(invite(Role.READ));
    List<Attachment> photos = addPhotos(bob, 4);
    assertReads(tablet, photos);
    network.settle();
    assertThat(state(bob).isSaved()).isTrue();
    bob.stop();
    addHost();
    network.settle();

    tablet
        .pleach()
        .attachments()
        .put(new ByteArrayInputStream(new byte[3 * PHOTO_BYTES]), "image/png");
    tablet.pleach().compact();

    assertThat(countLocal(tablet, photos)).isEqualTo(4);
  }

  @Test
  void limit_twoDevicesEvictTheSamePhotosAtOnce_keepOneCopy() throws IOException {
    create(false);
    List<Attachment> photos = addPhotos(ann, 4);
    List<TestDevice> tablets = new ArrayList<>();
    for (String name : List.of("left", "right")) {
      tablets.add(add(name, ownInvite(), options -> options.roomBytesMax(LIMIT)));
      assertReads(tablets.get(tablets.size() - 1), photos);
    }
    ann.stop();

    for (TestDevice tablet : tablets) {
      addPhotos(tablet, 5);
    }
    network.pass(Duration.ofHours(2));

    assertThat(photos)
        .allMatch(
            photo ->
                tablets.stream().anyMatch(tablet -> tablet.pleach().attachments().isLocal(photo)));
  }
}
