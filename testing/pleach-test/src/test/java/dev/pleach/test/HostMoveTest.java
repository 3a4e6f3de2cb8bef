package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.NotHostedException;
import dev.pleach.docdb.UnsentChanges;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that devices and attachments follow a database to another host. */
@Tag("long")
class HostMoveTest extends HostFixture {
  private final TestDevice next = newHost("next", 1_000_000);

  private void stopHosting(Database database) {
    database.stopHostingAt(host.address().text(), "user", UnsentChanges.KEEP);
  }

  @Test
  void invite_ofAnotherAdmin_namesOnlyTheCurrentHost() {
    TestDevice admin = add("admin", Role.ADMIN);
    hostAt(database(owner), host);
    network.settle();
    assertThat(database(admin).invite().peers()).contains(host.address());

    host.stop();
    members(owner).revoke("host");
    hostAt(database(owner), next);
    network.settle();

    for (TestDevice device : List.of(owner, admin)) {
      assertThat(database(device).invite().peers())
          .contains(next.address())
          .doesNotContain(host.address());
      assertThat(device.pleach().sync(TIMEOUT).isComplete()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void move_deviceIsOffThroughout_findsTheNewHost(boolean isByOperator) throws IOException {
    Attachment photo = photoOfLostPhone();
    TestDevice asleep = add("asleep", Role.WRITE);
    hostAt(asleep.pleach().privateDatabase("stays"), host);
    asleep.stop();
    if (isByOperator) {
      owner.stop();
      hostAt(host.pleach().database(created.database().id()), next);
      assertThat(host.pleach().sync(TIMEOUT).isComplete()).isTrue();
      host.pleach().leaveDatabase(created.database().id());
    } else {
      hostAt(database(owner), next);
      stopHosting(database(owner));
      network.settle();
      owner.stop();
    }

    network.partition(next);
    asleep.start();
    network.settle();
    assertThat(dialledBy(asleep, network)).contains(host.address(), next.address());

    heal();
    assertReads(asleep, photo);
    assertThat(database(asleep).invite().peers())
        .contains(next.address())
        .doesNotContain(host.address());
  }

  @Test
  void move_publicDatabase_redirectsItsDevices() {
    Database open = ApiBridge.createDatabase(owner.pleach());
    open.createCollection("notes");
    hostAt(open, host);
    TestDevice asleep = join(network.device("asleep"), open.invite());
    asleep.stop();

    hostAt(open, next);
    stopHosting(open);
    asleep.start();
    network.settle();

    assertThat(dialledBy(asleep, network)).contains(next.address()).doesNotContain(host.address());
    assertThat(database(asleep).invite().peers()).contains(next.address());
  }

  @Test
  void stopHostingAt_publicDatabases_syncNeedsTheHostUntilTheLastOneHasMoved() {
    Database first = ApiBridge.createDatabase(owner.pleach());
    Database second = ApiBridge.createDatabase(owner.pleach());
    for (Database one : List.of(first, second)) {
      hostAt(one, host);
      hostAt(one, next);
    }

    stopHosting(first);
    assertThat(dialledBy(owner, network)).contains(host.address());
    stopHosting(second);

    assertThat(dialledBy(owner, network)).doesNotContain(host.address());
    assertThat(owner.pleach().sync(TIMEOUT).unreachable()).isEmpty();
  }

  @Test
  void stopHostingAt_hostHasTheLastCopy_downloadsItAndReportsItAsUnsent() throws IOException {
    Attachment photo = photoOfLostPhone();

    stopHosting(database(owner));
    stopHosting(database(owner));

    assertReads(owner, photo);
    assertThat(database(owner).syncState().unsentAttachments()).isOne();
  }

  @Test
  void stopHostingAt_downloadFails_isRefused() throws IOException {
    owner.pleach().attachments().erase(photoOfLostPhone());

    assertThatThrownBy(() -> stopHosting(database(owner)))
        .isInstanceOf(NotHostedException.class)
        .hasMessageContaining("last copy");
    assertThat(usedBytes(host)).isGreaterThan(PHOTO_BYTES);
  }

  @Test
  void removeReplicator_ofAHost_survivesARestart() {
    hostAt(database(owner), host);
    network.await(owner.pleach().replica().removeReplicator(host.address()));

    owner.restart();
    add("bob", Role.WRITE);

    assertThat(dialledBy(owner, network)).isEmpty();
  }

  @Test
  void move_targetIsAlreadyAHost_copiesTheAttachments() throws IOException {
    photoOfLostPhone();
    network.partition(host);
    network.settle();
    hostAt(database(owner), next);
    heal();
    owner.stop();

    hostAt(host.pleach().database(created.database().id()), next);

    assertThat(usedBytes(next)).isGreaterThan(PHOTO_BYTES);
  }

  @Test
  void leaveDatabase_newHostLacksAnAttachment_isRefused() throws IOException {
    Database open = ApiBridge.createDatabase(owner.pleach());
    open.createCollection("notes");
    hostAt(open, host);
    hostAt(host.pleach().database(open.id()), next);
    network.partition(next);
    open.collection("notes").insertOne(Document.of("photo", put(owner)));
    network.settle();

    assertThatThrownBy(() -> host.pleach().leaveDatabase(open.id()))
        .isInstanceOf(NotHostedException.class);
    heal();
    assertThat(host.pleach().leaveDatabase(open.id(), UnsentChanges.KEEP)).isTrue();
  }

  @Test
  void move_collectionWasDropped_movesItsPhotos() throws IOException {
    Attachment photo = photoOfLostPhone();
    database(owner).dropCollectionEverywhere("notes");

    hostAt(database(owner), next);
    stopHosting(database(owner));
    owner.stop();

    assertReads(join(network.device("spare"), created.recoveryInvite()), photo);
  }

  @Test
  void stopHostingAt_authorIsOffline_makesItsPhotoUnsent() throws IOException {
    photoOfLostPhone();
    database(owner).stopHostingAt(host.address().text(), "user", UnsentChanges.DISCARD);
    host.stop();

    TestDevice author = network.device("lost");
    author.start();
    network.settle();

    assertThat(database(author).syncState().unsentAttachments()).isOne();
  }

  @Test
  void stopHostingAt_newestOfTwoHosts_doesNotRelyOnTheOlderHost() throws IOException {
    hostAt(database(owner), next);
    Attachment photo = photoOfLostPhone();

    stopHosting(database(owner));

    assertThat(owner.pleach().attachments().isLocal(photo)).isTrue();
  }

  @Test
  void leaveAndDelete_afterAMoveBeyondTheQuota_keepThePhoto() throws IOException {
    Attachment photo = photoOfLostPhone();
    DatabaseId id = created.database().id();
    hostAt(host.pleach().database(id), newHost("small", 50_000));

    assertThatThrownBy(() -> host.pleach().leaveDatabase(id))
        .isInstanceOf(NotHostedException.class);
    host.pleach().leaveDatabase(id, UnsentChanges.DISCARD);
    assertThat(host.pleach().deleteDatabase(id, UnsentChanges.KEEP)).isFalse();
    network.pass(TIMEOUT);

    assertThat(host.pleach().pendingRemovals()).hasSize(1);
    assertReads(owner, photo);
  }

  @ParameterizedTest
  @EnumSource(UnsentChanges.class)
  void leaveAndDelete_hostedPublicDatabase_keepTheLastCopy(UnsentChanges unsent)
      throws IOException {
    Database open = ApiBridge.createDatabase(owner.pleach());
    Attachment photo = put(owner);
    open.createCollection("notes").insertOne(Document.of("photo", photo));
    hostAt(open, host);
    TestDevice bob = join(network.device("bob"), open.invite());
    owner.stop();

    host.pleach().leaveDatabase(open.id(), unsent);
    host.pleach().deleteDatabase(open.id(), UnsentChanges.KEEP);
    network.settle();
    host.pleach().compact();
    network.pass(Duration.ofDays(3));
    host.pleach().compact();

    assertReads(bob, photo);
    assertThat(host.pleach().deleteDatabase(open.id(), UnsentChanges.DISCARD)).isTrue();
  }

  @Test
  void leaveAndDelete_olderOfTwoHosts_losesNoAttachment() throws IOException {
    Attachment photo = photoOfLostPhone();
    hostAt(database(owner), next);
    DatabaseId id = database(owner).id();

    assertThat(host.pleach().leaveDatabase(id, UnsentChanges.KEEP)).isTrue();
    host.pleach().deleteDatabase(id, UnsentChanges.KEEP);
    network.pass(TIMEOUT);

    assertThat(host.pleach().pendingRemovals()).isEmpty();
    host.stop();
    assertReads(owner, photo);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void isSaved_connectedPeersDeleteAllOtherCopies_becomesFalse(boolean isByOperator) {
    hostAt(database(owner), host);
    TestDevice writer = add("writer", Role.WRITE);

    insert(writer, "note");
    network.settle();
    assertThat(database(writer).syncState().isSaved()).isTrue();

    if (isByOperator) {
      host.pleach().deleteDatabase(created.database().id(), UnsentChanges.DISCARD);
    } else {
      database(owner).stopHostingAt(host.address().text(), "user", UnsentChanges.DISCARD);
    }
    owner.pleach().deleteDatabase(created.database().id(), UnsentChanges.DISCARD);
    network.pass(Duration.ofSeconds(5));

    assertThat(database(writer).syncState().isSaved()).isFalse();
  }
}
