package dev.pleach.test;

import static dev.pleach.docdb.Members.SYNC_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.RevocationResult;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a call which ends a right loses nothing, although its caller has not synced. */
class PrecedingSyncTest extends PrecedingSyncFixture {
  private static final Optional<Duration> WEEK = Optional.of(Duration.ofDays(7));

  @Test
  void signOut_newPhoneHasJoinedThroughTheHost_keepsTheNewPhone() {
    addHost();
    TestDevice old = member("bob", Role.WRITE);
    visitHost(owner);
    Invite invite = members(old).inviteOwnDevice(WEEK);
    visitHost(old);
    TestDevice next = join("next", invite, host);
    restart(old, host);

    members(old).signOut();

    visitHost(old, next, owner);
    assertThat(self(next).name()).isEqualTo("bob");
    assertThat(self(next).role()).contains(Role.WRITE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void signOutOrLeave_withOfflineWrites_deliversAllWrites(boolean isLeaving) {
    addHost();
    TestDevice bob = member("bob", Role.WRITE);
    visitHost(owner, bob);
    for (int i = 0; i < 600; i++) {
      insert(bob, "offline " + i);
    }
    restart(bob, host);

    RevocationResult result =
        isLeaving
            ? members(bob).revoke("bob", SYNC_TIMEOUT)
            : members(bob).signOutAfterSync(SYNC_TIMEOUT);

    visitHost(bob, owner);
    assertThat(result.wasSynced()).isTrue();
    assertThat(notes(owner).countDocuments()).isEqualTo(601);
    assertThat(database(bob).syncState().isSaved()).isTrue();
  }

  @Test
  void signOut_applicationIsKilledAfterwards_isSaved() {
    addHost();
    TestDevice bob = member("bob", Role.WRITE);
    visitHost(owner, bob);
    connect(bob, host);
    network.settle();
    insert(bob, "last");

    members(bob).signOut();
    bob.crash();
    bob.start();

    visitHost(bob, owner);
    assertNotes(owner, "first", "last");
    assertThat(database(bob).syncState().isSaved()).isTrue();
  }

  @Test
  void signOut_withOnlyAFolder_deliversAllWrites() {
    TestDevice bob = member("bob", Role.WRITE);
    bob.pleach().syncThrough("folder:shared");
    network.pass(Duration.ofMinutes(1));
    insert(bob, "last");

    assertThat(members(bob).signOutAfterSync(SYNC_TIMEOUT).wasSynced()).isTrue();

    owner.pleach().syncThrough("folder:shared");
    network.pass(Duration.ofMinutes(10));
    assertNotes(owner, "first", "last");
  }

  @Test
  void revoke_offlineWithAFolder_keepsTheWriteInTheFolder() {
    TestDevice bob = member("bob", Role.WRITE);
    owner.pleach().setOnline(false);
    owner.pleach().syncThrough("folder:shared");
    network.pass(Duration.ofMinutes(10));
    insert(bob, "saved");
    bob.pleach().syncThrough("folder:shared");
    bob.pleach().sync(TIMEOUT);

    assertThat(members(owner).revoke("bob", SYNC_TIMEOUT).wasSynced()).isTrue();

    assertNotes(owner, "first", "saved");
  }

  @Test
  void signOut_onASubscriberWithAPrivateHost_isSynced() {
    TestDevice bob = subscriber(Role.WRITE);
    insert(bob, "last");
    restart(bob, host);

    assertThat(members(bob).signOutAfterSync(SYNC_TIMEOUT).wasSynced()).isTrue();

    visitHost(bob, owner);
    assertNotes(owner, "first", "last");
  }

  @Test
  void revoke_onASubscriberThatScansAPrivateHost_isSyncedButNotFinal() {
    member("bob", Role.WRITE);
    TestDevice ann = subscriber(Role.ADMIN);
    restart(ann, host);

    var result = members(ann).revoke("bob", SYNC_TIMEOUT);

    assertThat(result.wasSynced()).isTrue();
    assertThat(result.isFinal()).isFalse();
    assertThat(members(ann).unprotectedCollections()).contains("notes");
  }

  @Test
  void revoke_onASubscriberThatDoesNotScanItsPrivateHost_isNotSynced() {
    member("bob", Role.WRITE);
    TestDevice ann = subscriber(Role.ADMIN);
    ann.pleach().setScansHosts(false);
    restart(ann, host);

    assertThat(members(ann).revoke("bob", SYNC_TIMEOUT).wasSynced()).isFalse();
  }

  @Test
  void revoke_hostHasNoSpaceForAnAttachmentOfTheAdmin_isSynced() throws IOException {
    quotas.put("host", PHOTO_BYTES / 2L);
    host.restart();
    lostPhoneWithSavedWrite();
    attach(owner, "photo");
    restart(owner, host);

    assertThat(members(owner).revoke("bob", SYNC_TIMEOUT).wasSynced()).isTrue();

    assertThat(database(owner).syncState().isSaved()).isFalse();
    assertNotes(owner, "first", "saved", "photo");
  }

  @Test
  void revoke_storageHasFailed_removesTheMemberAndIsNotSynced() {
    member("bob", Role.WRITE);
    owner.pleach().replica().via(new SharedFolder("stick").open(() -> false, () -> {}));

    assertThat(members(owner).revoke("bob", SYNC_TIMEOUT).wasSynced()).isFalse();

    assertThat(activeDevices(owner)).doesNotContain("bob");
  }

  @Test
  void grant_stepsDownAfterAcceptingWritesOnAnotherDevice_keepsTheAcceptedWrites() {
    addHost();
    TestDevice phone = member("ann", Role.ADMIN);
    TestDevice bob = member("bob", Role.WRITE);
    TestDevice laptop = join("laptop", members(phone).inviteOwnDevice(WEEK), phone);
    heal();
    network.disconnectAll();
    insert(bob, "late");
    network.meet(bob, laptop);
    members(owner).revoke("bob");
    connect(owner, laptop, phone, host);
    network.settle();
    network.disconnectAll();
    members(laptop).acceptWrites("bob");
    visitHost(laptop);
    restart(phone, host);

    members(phone).grant("ann", Role.WRITE, List.of());

    visitHost(phone, laptop, owner);
    assertNotes(owner, "first", "late");
  }

  @Test
  void revoke_formerUserOfATablet_keepsTheNextUser() {
    addHost();
    TestDevice tablet = member("bob", Role.WRITE);
    Invite invite = invite("cat", Role.WRITE);
    visitHost(owner, tablet);
    members(tablet).signOut();
    tablet.pleach().join(invite, "tablet");
    visitHost(tablet);
    insert(tablet, "shift");
    visitHost(tablet);
    restart(owner, host);

    members(owner).revoke("bob");

    visitHost(owner, tablet, owner);
    assertThat(self(tablet).name()).isEqualTo("cat");
    assertThat(self(tablet).role()).contains(Role.WRITE);
    assertNotes(owner, "first", "shift");
  }

  @ParameterizedTest
  @ValueSource(strings = {"revoke", "grant", "removeDevice"})
  void decision_hostHasTheLastWriteOfALostPhone_keepsTheWrite(String call) {
    TestDevice bob = lostPhoneWithSavedWrite();
    restart(owner, host);

    RevocationResult result =
        switch (call) {
          case "revoke" -> members(owner).revoke("bob", SYNC_TIMEOUT);
          case "grant" -> members(owner).grant("bob", Role.READ, List.of(), SYNC_TIMEOUT);
          default -> members(owner).removeDevice(bob.peerId(), SYNC_TIMEOUT);
        };

    assertThat(result.wasSynced()).isTrue();
    assertThat(result.warnings()).isEmpty();
    visitHost(owner);
    assertNotes(owner, "first", "saved");
  }

  @Test
  void revoke_withATimeoutOfZero_revokesTheWriteThatOnlyTheHostHas() {
    lostPhoneWithSavedWrite();
    restart(owner, host);

    assertThat(members(owner).revoke("bob", Duration.ZERO).wasSynced()).isFalse();

    visitHost(owner);
    assertNotes(owner, "first");
  }

  @Test
  void revoke_aMemberIsReachableButTheHostIsNot_isNotSynced() {
    TestDevice cat = member("cat", Role.WRITE);
    lostPhoneWithSavedWrite();
    connect(owner, cat);
    network.settle();

    RevocationResult result = members(owner).revoke("bob", SYNC_TIMEOUT);

    assertThat(result.wasSynced()).isFalse();
    assertThat(result.warnings()).isNotEmpty();
  }

  @Test
  void revoke_onlyARemovedMemberOfAnotherDatabaseIsConnected_isNotSynced() {
    member("bob", Role.WRITE);
    TestDevice cat = member("cat", Role.WRITE);
    cat.pleach().join(ApiBridge.createDatabase(owner.pleach()).invite());
    connect(owner, cat);
    network.settle();
    members(owner).revoke("cat");
    network.settle();

    assertThat(members(owner).revoke("bob", SYNC_TIMEOUT).wasSynced()).isFalse();
  }

  @Test
  void revoke_memberHasRestoredADroppedCollection_keepsTheWritesOfOthers() {
    addHost();
    TestDevice bob = member("bob", Role.WRITE);
    TestDevice cat = member("cat", Role.WRITE);
    database(owner).dropCollectionEverywhere("notes");
    visitHost(owner, bob);
    database(bob).restoreCollection("notes");
    visitHost(bob, cat);
    insert(cat, "cat's");
    visitHost(cat);
    restart(owner, host);

    members(owner).revoke("bob");

    visitHost(owner, cat);
    assertThat(notes(cat).findById("cat's")).contains(Document.of("_id", "cat's"));
  }

  private TestDevice lostPhoneWithSavedWrite() {
    addHost();
    TestDevice bob = member("bob", Role.WRITE);
    visitHost(owner, bob);
    insert(bob, "saved");
    visitHost(bob);
    bob.stop();
    return bob;
  }

  private TestDevice subscriber(Role role) {
    addHost();
    TestDevice device = member("subscriber", role);
    database(device).subscriptions("notes").subscribe("open", Filter.eq("state", "open"));
    network.meet(device, owner);
    visitHost(owner, device);
    return device;
  }
}
