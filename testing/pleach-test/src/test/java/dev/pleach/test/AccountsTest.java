package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.RevocationResult;
import dev.pleach.docdb.Update;
import dev.pleach.port.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests devices that an admin adds, signing out, and joining again. */
class AccountsTest extends MemberFixture {
  @BeforeEach
  void createDatabase() {
    fill(ApiBridge.createRecoverableDatabase(owner.pleach(), "owner", true).database());
  }

  private static Invite inviteBob(Database database) {
    Invite invite = database.members().inviteDevice("bob", Optional.of(Duration.ofMinutes(10)));
    return invite;
  }

  private TestDevice addPhone() {
    return join(network.device("phone"), inviteBob(database(owner)));
  }

  @Test
  void inviteDevice_firstDeviceStopped_addsDeviceWithSameMemberId() {
    TestDevice bob = add("bob", Role.WRITE);
    String id = self(bob).id();
    bob.stop();
    TestDevice phone =
        network.device(
            "phone",
            options ->
                options.rule(write -> write.role().mayInvite() || write.member().equals(id)));
    insert(join(phone, inviteBob(database(owner))), "phone");
    network.settle();

    assertThat(members(owner).list()).extracting(Member::name).containsExactly("owner", "bob");
    assertThat(self(phone).id()).isEqualTo(id);
    assertThat(self(phone).devices())
        .extracting(Member.Device::name)
        .containsExactly("bob", "phone");
    assertNotes(owner, "first", "phone");
  }

  @Test
  void grantAndRevoke_addedDevice_applyToAllDevicesAndInvites() {
    add("bob", Role.READ, "notes");
    TestDevice phone = addPhone();
    assertNotes(phone, "first");
    assertThat(self(phone).collections()).containsExactly("notes");
    members(owner).grant("bob", Role.WRITE, List.of());
    network.settle();
    insert(phone, "kept");
    Invite unused = inviteBob(database(owner));
    network.settle();

    members(owner).revoke("bob");
    assertThat(activeDevices(owner)).containsExactly("owner");
    network.settle();
    assertNotes(owner, "first", "kept");
    assertThatThrownBy(() -> inviteBob(database(owner))).hasMessageContaining("was removed");

    members(owner).grant("bob", Role.WRITE, List.of());
    join(network.device("late"), unused);
    assertThat(self(phone).devices()).hasSize(2);
    assertThat(activeDevices(owner)).hasSize(3);
  }

  @Test
  void revoke_concurrentWithAddedDevice_removesThatDeviceToo() {
    TestDevice admin = add("admin", Role.ADMIN);
    add("bob", Role.WRITE).stop();
    TestDevice phone = network.device("phone");
    network.partition(admin);
    members(admin).revoke("bob");
    join(phone, inviteBob(database(owner)));
    assertThat(activeDevices(owner)).contains("phone");
    heal();

    assertThat(activeDevices(admin)).containsExactly("owner", "admin");
  }

  @Test
  void revoke_lastOwnerWithAddedDevice_changesNothing() {
    join(network.device("phone"), members(owner).inviteDevice("owner", Optional.empty()));

    assertThatThrownBy(() -> members(owner).revoke("owner")).hasMessageContaining("no owner");
    assertThat(activeDevices(owner)).containsExactly("owner", "phone");
  }

  @Test
  void join_inviteOfOtherMember_isReportedUntilSignOut() {
    TestDevice tablet = add("manager", Role.ADMIN);
    insert(tablet, "kept");
    Invite known = invite("known", Role.READ);
    network.settle();
    assertThatThrownBy(() -> tablet.pleach().join(known)).hasMessageContaining("another member");

    network.partition(tablet);
    Invite viewer = invite("viewer", Role.READ);
    assertThat(tablet.pleach().join(viewer).members().joinFailure()).isPresent();
    heal();
    tablet.restart();
    assertThat(members(tablet).joinFailure().orElseThrow()).contains("another member");

    members(tablet).signOut();
    network.settle();
    assertThat(activeDevices(owner)).containsExactly("owner");
    join(tablet, viewer);
    assertThat(members(tablet).joinFailure()).isEmpty();
    assertThat(self(tablet).name()).isEqualTo("viewer");
    assertThat(self(tablet).role()).contains(Role.READ);

    members(owner).revoke("manager");
    members(owner).revoke("viewer");
    network.settle();
    assertNotes(owner, "first", "kept");
  }

  @Test
  void lostDevice_documentedRecipe_keepsWritesAndAdmitsReplacement() {
    TestDevice lost = add("bob", Role.WRITE);
    PeerId lostDevice = lost.peerId();
    insert(lost, "kept");
    add("carol", Role.READ);
    network.partition(lost);
    Members members = members(owner);

    RevocationResult result = members.removeDevice(lostDevice, Members.SYNC_TIMEOUT);
    result.warnings().forEach(this::showToUser);
    Invite invite = members.inviteDevice("bob", Optional.of(Duration.ofDays(1)));

    insert(lost, "revoked");
    heal();
    TestDevice phone = join(network.device("phone"), invite);
    insert(phone, "later");
    network.settle();
    assertThat(self(phone).name()).isEqualTo("bob");
    assertNotes(phone, "first", "kept", "later");
    assertNotes(owner, "first", "kept", "later");
  }

  @Test
  void signOut_documentedRecipe_deliversWritesAndRemoval() {
    TestDevice tablet = add("bob", Role.WRITE);
    Database database = database(tablet);
    insert(tablet, "last");

    RevocationResult result = database.members().signOutAfterSync(Members.SYNC_TIMEOUT);
    result.warnings().forEach(this::showToUser); // Names the remedy if the sync was incomplete.
    database.sync(Duration.ofMinutes(1)); // Complete once a peer has received the sign-out.
    tablet.stop();
    network.settle();

    assertThat(activeDevices(owner)).containsExactly("owner");
    assertNotes(owner, "first", "last");
  }

  private void showToUser(String warning) {
    throw new AssertionError("unexpected warning: " + warning);
  }

  @Test
  void signOut_thenSignInAtOnce_keepsMemberAndWrites() {
    TestDevice bob = add("bob", Role.WRITE);
    insert(bob, "before");
    network.settle();
    members(bob).signOut();
    members(owner).grant("bob", Role.ADMIN, List.of());
    insert(join(bob, inviteBob(database(owner))), "after");
    network.settle();

    assertThat(self(bob).devices()).extracting(Member.Device::isOut).containsExactly(false);
    assertNotes(owner, "first", "before", "after");
    network.assertConverged();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void join_afterRemoval_leavesRevokedWritesRevoked(boolean removesMember) {
    TestDevice tablet = add("bob", Role.WRITE);
    insert(tablet, "kept");
    network.settle();
    network.partition(tablet);
    insert(tablet, "revoked");
    notes(tablet).updateOne(Filter.eq("_id", "kept"), Update.set("revoked", true));
    DeviceSnapshot oldCopy = tablet.snapshot();
    if (removesMember) {
      members(owner).revoke("bob");
    } else {
      members(owner).removeDevice(tablet.peerId());
    }
    heal();

    join(tablet, invite("carol", Role.WRITE));
    notes(tablet).updateOne(Filter.eq("_id", "kept"), Update.set("new", true));
    network.settle();
    assertThat(self(tablet).name()).isEqualTo("carol");
    for (TestDevice device : List.of(owner, tablet)) {
      assertNotes(device, "first", "kept");
      assertThat(notes(device).findById("kept")).contains(Document.of("_id", "kept", "new", true));
    }

    tablet.restore(oldCopy);
    network.settle();
    insert(tablet, "restored");
    network.settle();
    assertNotes(owner, "first", "kept", "restored");

    members(owner).acceptWrites("bob");
    network.settle();
    assertNotes(tablet, "first", "kept", "restored", "revoked");
  }

  @Test
  void grant_deviceHasTakenAnIdAsItsName_neverPromotesThatDevice() {
    TestDevice bob = add("bob", Role.WRITE);
    String id = self(bob).id();
    TestDevice namedAsId = join(network.device(id), invite("", Role.READ));
    TestDevice namedAsPrefix = join(network.device(id.substring(0, 8)), invite("", Role.READ));

    members(owner).grant(id, Role.ADMIN, List.of());
    network.settle();

    assertThat(self(bob).role()).contains(Role.ADMIN);
    assertThat(self(namedAsId).role()).contains(Role.READ);
    assertThatThrownBy(() -> members(owner).grant(namedAsPrefix.name(), Role.ADMIN, List.of()))
        .hasMessageContaining("2 members match");
  }

  @Test
  void revoke_employeeHasReturnedUnderTheSameName_removesTheCurrentMember() {
    add("bob", Role.ADMIN);
    members(owner).revoke("bob");
    TestDevice returned = join(network.device("returned"), invite("Bob", Role.READ));

    members(owner).grant("bob", Role.WRITE, List.of());
    TestDevice phone =
        join(network.device("phone"), members(owner).inviteDevice("bob", Optional.empty()));
    assertThat(self(phone).id()).isEqualTo(self(returned).id());
    assertThat(self(phone).role()).contains(Role.WRITE);
    members(owner).revoke("bob");

    assertThat(activeDevices(owner)).hasSize(1);
    assertThatThrownBy(() -> members(owner).grant("bob", Role.READ, List.of()))
        .hasMessageContaining("2 members match");
  }

  @Test
  void grant_deviceHasTakenTheNameOfARemovedMember_refusesTheName() {
    add("bob", Role.ADMIN);
    members(owner).revoke("bob");
    TestDevice reader = network.device("reader");
    reader.pleach().join(invite("", Role.READ), "bob");
    network.settle();

    assertThatThrownBy(() -> members(owner).grant("bob", Role.ADMIN, List.of()))
        .hasMessageContaining("2 members match");
  }

  @Test
  void acceptWrites_removedNamesakeHasRevokedWrites_refusesTheName() {
    TestDevice bob = add("bob", Role.WRITE);
    add("carl", Role.WRITE);
    network.partition(owner);
    insert(bob, "late");
    network.settle();
    members(owner).revoke("bob");
    invite("bob", Role.WRITE);
    heal();

    assertThatThrownBy(() -> members(owner).acceptWrites("bob"))
        .hasMessageContaining("2 members match");
  }

  @Test
  void inviteDevice_namesakeHasOnlySignedOut_refusesTheName() {
    members(add("bob", Role.READ)).signOut();
    join(network.device("admin"), invite("bob", Role.ADMIN));

    assertThatThrownBy(() -> members(owner).inviteDevice("bob", Optional.empty()))
        .hasMessageContaining("2 members match");
  }

  @Test
  void join_unnamedInvitesOnOneDevice_givesEachUserItsOwnName() {
    TestDevice tablet = network.device("tablet");
    for (String user : List.of("eve", "fred", "gina")) {
      tablet.pleach().join(invite("", Role.WRITE), user).setName("db");
      network.settle();
      assertThat(self(tablet).name()).isEqualTo(user);
      members(tablet).signOut();
      network.settle();
    }

    assertThat(members(owner).list())
        .extracting(Member::name)
        .containsExactly("owner", "eve", "fred", "gina");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void inviteDevice_twoMembersHaveTheName_listsTheirIds(boolean hasSignedOut) {
    TestDevice reader = add("bob", Role.READ);
    String readerId = self(reader).id();
    String adminId = self(join(network.device("other"), invite("bob", Role.ADMIN))).id();
    if (hasSignedOut) {
      members(reader).signOut();
    } else {
      members(owner).removeDevice(reader.peerId());
    }
    network.settle();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> inviteBob(database(owner)))
        .withMessageContainingAll(readerId, adminId);
    join(reader, members(owner).inviteDevice(readerId, Optional.empty()));
    assertThat(self(reader).role()).contains(Role.READ);
  }

  @Test
  void inviteDevice_expiredInviteHasTheName_denotesTheMemberOnlyIfTheRolesAreEqual() {
    members(owner)
        .invite(
            InviteTerms.of(Role.READ)
                .withName("bob")
                .withExpires(Optional.of(Duration.ofMinutes(1))));
    network.pass(Duration.ofMinutes(2));
    TestDevice bob = add("bob", Role.READ);

    members(owner).grant("bob", Role.ADMIN, List.of());

    network.settle();
    assertThat(self(bob).role()).contains(Role.ADMIN);
    assertThatIllegalArgumentException().isThrownBy(() -> inviteBob(database(owner)));
    members(owner).grant("bob", Role.READ, List.of());
    assertThat(self(addPhone()).id()).isEqualTo(self(bob).id());
  }

  @Test
  void join_unnamedMemberReturnsToASharedDevice_keepsItsName() {
    TestDevice tablet = network.device("tablet");
    for (String user : List.of("bob", "fred")) {
      tablet.pleach().join(invite("", Role.WRITE), user).setName("db");
      network.settle();
      members(tablet).signOut();
      network.settle();
    }

    join(tablet, inviteBob(database(owner)));

    assertThat(self(tablet).name()).isEqualTo("bob");
  }
}
