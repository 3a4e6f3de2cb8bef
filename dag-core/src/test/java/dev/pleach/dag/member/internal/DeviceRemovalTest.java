package dev.pleach.dag.member.internal;

import static dev.pleach.dag.member.internal.TestDevice.digest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests single cases of the removal of a device. */
class DeviceRemovalTest {
  private final TestDevice ann = TestDevice.founder("ann");
  private final TestDevice senior = ann.invite("senior", Role.ADMIN);
  private final TestDevice lost = ann.invite("lost", Role.ADMIN);
  private final TestDevice junior = ann.invite("junior", Role.ADMIN);
  private final PublicKey lostKey = lost.peerKey.publicKey();

  @Test
  void forRemoval_juniorAdminHasRemovedTheDevice_onlyASeniorAdminWritesAgain() {
    lost.receiveFrom(ann);
    lost.write(lost.entries.inviteOwnDevice(lost.state(), OptionalLong.empty(), digest("unused")));
    junior.receiveFrom(lost);
    remove(junior);
    assertThat(finality(junior)).contains(FinalityLimit.SENIOR_TARGET);
    assertThat(linksOfRemoval(junior)).isEmpty();

    ann.receiveFrom(junior);
    assertThat(linksOfRemoval(ann)).contains(ann.log.heads());
    remove(ann);

    assertThat(finality(ann)).isEmpty();
    assertThat(linksOfRemoval(ann)).isEmpty();
  }

  @Test
  void ofDevice_memberOfAnUnusedInviteIsSeniorToTheCaller_isNotFinal() {
    lost.receiveFrom(ann);
    Cid invited =
        lost.write(
                lost.entries.invite(
                    lost.state(), Role.WRITE, Set.of(), OptionalLong.empty(), "", digest("unused")))
            .cid();
    ann.receiveFrom(lost);
    ann.write(
        ann.entries
            .decide(ann.state(), invited, Optional.of(Role.OWNER), Set.of(), Map.of())
            .get(0));
    senior.receiveFrom(ann);
    remove(senior);
    assertThat(finality(senior)).contains(FinalityLimit.SENIOR_TARGET);

    ann.receiveFrom(senior);
    remove(ann);

    assertThat(finality(ann)).isEmpty();
  }

  @Test
  void signOut_nextPhoneJoinsConcurrently_keepsThatPhone() {
    lost.write(lost.entries.inviteOwnDevice(lost.state(), OptionalLong.empty(), digest("next")));
    ann.receiveFrom(lost);
    TestDevice next = ann.join("next", "next");
    lost.write(lost.entries.revocations(lost.state()).removeDeviceVoluntarily(lostKey).get(0));

    ann.receiveFrom(lost);

    assertThat(ann.role(next)).contains(Role.ADMIN);
    assertThat(ann.role(lost)).isEmpty();
  }

  @Test
  void nextRequest_earlierReleaseHasStoredARequest_removesTheLinkedDevice() {
    TestDevice phone = ann.invite("bob", Role.WRITE);
    ann.write(
        ann.entries.inviteToAccount(
            ann.state(), phone.member().id(), OptionalLong.empty(), digest("laptop")));
    TestDevice laptop = ann.join("laptop", "laptop");
    Block first =
        laptop.write(
            laptop.entries.inviteOwnDevice(
                laptop.state(), OptionalLong.of(0), digest("extension")));
    byte[] request = Arrays.copyOf(phone.peerKey.publicKey().bytes(), 33);
    laptop.write(
        laptop
            .entries
            .revocations(laptop.state())
            .endExtension(first.cid(), Extension.Type.REQUEST, request));

    for (TestDevice executor : List.of(ann, laptop)) {
      executor.receiveFrom(laptop);
      assertThat(executor.role(phone)).isPresent();
      new Accounts(executor.state())
          .nextRequest(executor.peerKey.publicKey())
          .orElseThrow()
          .apply(executor.entries.revocations(executor.state()))
          .forEach(executor::write);
      assertThat(executor.role(phone)).isEmpty();
    }
  }

  @Test
  void stepDown_otherDeviceAcceptsWritesConcurrently_keepsTheAcceptance() {
    senior.receiveFrom(ann);
    TestDevice tablet = senior.inviteOwnDevice("tablet");
    Extension.Type type = Extension.Type.AMENDMENT;
    Cid write = Cid.ofBlock(Digest.of(digest("write")));
    byte[] acceptance =
        OpenDecision.acceptOfDevice(lostKey, Map.of(MemberActions.BOOK, List.of(write))).get(0);
    Block first = tablet.write(tablet.entries.revocations(tablet.state()).beginExtension(type));
    tablet.write(
        tablet.entries.revocations(tablet.state()).endExtension(first.cid(), type, acceptance));
    senior
        .entries
        .revocations(senior.state())
        .assignVoluntarily(senior.member().id(), Optional.of(Role.WRITE), Set.of())
        .forEach(senior::write);

    senior.receiveFrom(tablet);

    assertThat(senior.state().rights(lost.author, MemberActions.BOOK).isAccepted(write)).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"READ", "WRITE"})
  void join_afterAVoidJoin_givesEffectToItsWritesOnlyAsAWriter(Role role) {
    lost.receiveFrom(ann);
    remove(ann);
    TestDevice added = lost.inviteOwnDevice("added");
    ann.receiveFrom(lost);
    ann.decide(lost, Optional.of(role));
    ann.write(
        ann.entries.inviteToAccount(
            ann.state(), lost.member().id(), OptionalLong.empty(), digest("again")));
    TestDevice again = ann.newAuthorOf("added", "again");

    again.write(again.entries.join(again.log, digest("again"), ""));

    assertThat(again.role(again)).contains(role);
    assertThat(MemberActions.writesCount(again.state(), added)).isEqualTo(role.mayWrite());
  }

  private void remove(TestDevice caller) {
    caller
        .entries
        .revocations(caller.state())
        .removeDevice(lostKey, MemberActions.NOTHING)
        .forEach(caller::write);
  }

  private Optional<FinalityLimit> finality(TestDevice caller) {
    return new Finality(caller.log, caller.peerKey.publicKey()).ofDevice(lostKey);
  }

  private Optional<List<Cid>> linksOfRemoval(TestDevice caller) {
    return new LogBranches(caller.log, caller.peerKey.publicKey())
        .forRemoval(lostKey, caller.log.heads())
        .map(LogBranches.Removal::links);
  }
}
