package dev.pleach.dag.member;

import static dev.pleach.dag.member.TestDevice.scope;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests the permissions of each role and the resolution of conflicting entries in {@link
 * MemberLog}, with one scenario per rule.
 */
class MemberLogTest {
  private static final ScopeId NOTES = scope("notes");

  private final TestDevice ann = TestDevice.founder("ann");

  @Test
  void founder_isOwner() {
    assertThat(ann.role(ann)).contains(Role.OWNER);
    assertThat(ann.now().members()).hasSize(1);
    assertThat(ann.entries.nameOf(ann.member())).contains("ann");
  }

  @Test
  void beforeTheFirstEntry_nobodyIsMember() {
    MemberLog empty = new MemberLog(ann.log.database());
    assertThat(empty.now().members()).isEmpty();
    assertThat(empty.now().mayWrite(ann.author, NOTES)).isFalse();
    assertThat(empty.heads()).isEmpty();
  }

  @Test
  void invitedMember_hasTheRoleOfTheInviteAndItsName() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    assertThat(ann.role(ben)).contains(Role.WRITE);
    assertThat(ben.role(ann)).contains(Role.OWNER);
    assertThat(ben.entries.nameOf(ann.member())).contains("ann");
    assertThat(ann.entries.nameOf(ben.member())).contains("ben");
    assertThat(ben.member().invitedBy()).contains(ann.member().id());
  }

  @Test
  void openInvite_isAMemberWithoutADevice() {
    ann.write(
        ann.entries.invite(
            ann.now(), Role.READ, Set.of(), OptionalLong.of(7), "ben", TestDevice.digest("x")));
    Member ben = ann.now().members().get(1);
    assertThat(ben.isOpen()).isTrue();
    assertThat(ben.expiresMillis()).hasValue(7);
    assertThat(ben.role()).contains(Role.READ);
  }

  @Test
  void writerWhoIsLimited_mayWriteOnlyThere() {
    TestDevice ben = ann.invite("ben", Role.WRITE, NOTES);
    assertThat(ann.now().mayWrite(ben.author, NOTES)).isTrue();
    assertThat(ann.now().mayWrite(ben.author, scope("letters"))).isFalse();
  }

  @Test
  void writer_mayNotInviteOthers() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    assertThatThrownBy(() -> ben.invite("eve", Role.READ))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("it requires 'admin'");
  }

  @Test
  void admin_givesRolesUpToItsOwnAndTouchesNoOwner() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    assertThatThrownBy(() -> ben.invite("eve", Role.OWNER))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> ben.takeOut(ann)).isInstanceOf(IllegalStateException.class);
    assertThat(ann.role(ben.invite("dan", Role.ADMIN))).isEmpty();
    ann.take(ben);
    assertThat(ann.now().members()).hasSize(3);
  }

  @Test
  void anyMember_mayLowerItselfAndNeverRaise() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    assertThatThrownBy(() -> ben.decide(ben, Optional.of(Role.ADMIN)))
        .isInstanceOf(IllegalStateException.class);
    ben.decide(ben, Optional.of(Role.READ));
    assertThat(ben.role(ben)).contains(Role.READ);
    ben.takeOut(ben);
    assertThat(ben.role(ben)).isEmpty();
  }

  @Test
  void limitedWriter_mayNotWidenItself() {
    TestDevice ben = ann.invite("ben", Role.WRITE, NOTES);
    assertThatThrownBy(() -> ben.decide(ben, Optional.of(Role.WRITE)))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void lastOwner_stays() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    assertThatThrownBy(() -> ann.takeOut(ann)).hasMessageContaining("no owner");
    assertThatThrownBy(() -> ann.entries.removeDevice(ann.now(), ann.peerKey.publicKey(), Map.of()))
        .hasMessageContaining("no owner");
    ann.decide(ben, Optional.of(Role.OWNER));
    ann.takeOut(ann);
    assertThat(ann.role(ben)).contains(Role.OWNER);
  }

  @Test
  void twoOwnersWhoLeaveApart_oneStays() {
    TestDevice ben = ann.invite("ben", Role.OWNER);
    ann.takeOut(ann);
    ben.takeOut(ben);
    ann.agreeWith(ben);
    assertThat(ann.now().ownerDevices()).hasSize(1);
    assertThat(ben.now().ownerDevices()).isEqualTo(ann.now().ownerDevices());
  }

  @Test
  void ownerWhoLeft_doesNotComeBackByOlderHeads() {
    TestDevice ben = ann.invite("ben", Role.OWNER);
    List<Cid> older = ann.log.heads();
    byte[] takeOutBen =
        ann.entries
            .decide(ann.now(), ben.member().id(), Optional.empty(), Set.of(), Map.of())
            .get(0);
    ann.takeOut(ann);
    ben.take(ann);
    TestDevice dan = ben.invite("dan", Role.ADMIN);
    ann.write(older, takeOutBen);
    ben.take(ann);
    assertThat(ben.role(ben)).contains(Role.OWNER);
    assertThat(ben.role(dan)).contains(Role.ADMIN);
    assertThat(ben.role(ann)).isEmpty();
  }

  @Test
  void stolenDeviceThatLeavesForItsMember_isTakenOutAndTheMemberStays() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice stolen = ben.inviteOwnDevice("stolen");
    stolen.takeOut(stolen);
    ben.write(ben.entries.removeDevice(ben.now(), stolen.peerKey.publicKey(), Map.of()).get(0));
    TestDevice dan = ben.invite("dan", Role.READ);
    ben.take(stolen);
    assertThat(ben.role(ben)).contains(Role.ADMIN);
    assertThat(ben.role(dan)).contains(Role.READ);
    assertThat(ben.role(stolen)).isEmpty();
  }

  @Test
  void memberTakenOut_keepsWhatWasSeen() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    Cid seen = Cid.ofDagCbor(new byte[] {1});
    Cid unseen = Cid.ofDagCbor(new byte[] {2});
    ann.write(
        ann.entries
            .decide(
                ann.now(),
                ben.member().id(),
                Optional.empty(),
                Set.of(),
                Map.of(NOTES, List.of(seen), scope("empty"), List.of()))
            .get(0));
    Seen counting = ann.now().counting(ben.author, NOTES);
    assertThat(counting.isAll()).isFalse();
    assertThat(counting.names(seen)).isTrue();
    assertThat(counting.names(unseen)).isFalse();
    assertThat(ann.now().counting(ben.author, scope("empty")).names(seen)).isFalse();
    assertThat(ann.now().counting(ben.author, scope("elsewhere")).isAll()).isTrue();
    ann.decide(ben, Optional.of(Role.WRITE));
    assertThat(ann.now().counting(ben.author, NOTES).isAll()).isTrue();
  }

  @Test
  void seenByTwoWhoTookTheRightApart_isJoined() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice dan = ann.invite("dan", Role.WRITE);
    ben.take(ann);
    Cid atAnn = Cid.ofDagCbor(new byte[] {1});
    Cid atBen = Cid.ofDagCbor(new byte[] {2});
    Cid id = dan.member().id();
    ann.write(
        ann.entries
            .decide(ann.now(), id, Optional.empty(), Set.of(), Map.of(NOTES, List.of(atAnn)))
            .get(0));
    ben.write(
        ben.entries
            .decide(ben.now(), id, Optional.empty(), Set.of(), Map.of(NOTES, List.of(atBen)))
            .get(0));
    ann.agreeWith(ben);
    Seen counting = ann.now().counting(dan.author, NOTES);
    assertThat(counting.names(atAnn) && counting.names(atBen)).isTrue();
  }

  @Test
  void moreSeenThanABlockHolds_takesSeveralEntries() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    List<Cid> tips = new ArrayList<>();
    for (int i = 0; i < 30_000; i++) {
      tips.add(Cid.ofDagCbor(new byte[] {(byte) i, (byte) (i >> 8)}));
    }
    List<byte[]> entries =
        ben.entries.decide(
            ben.now(), ben.member().id(), Optional.empty(), Set.of(), Map.of(NOTES, tips));
    assertThat(entries).hasSize(3);
    entries.forEach(ben::write);
    assertThat(ben.role(ben)).isEmpty();
    assertThat(tips).allMatch(ben.now().counting(ben.author, NOTES)::names);
  }

  @Test
  void decisionsMadeApart_theLessStandsAndALaterOneReplacesBoth() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice dan = ann.invite("dan", Role.READ);
    ben.take(ann);
    ann.decide(dan, Optional.of(Role.ADMIN));
    ben.decide(dan, Optional.of(Role.WRITE));
    ann.agreeWith(ben);
    assertThat(ann.role(dan)).contains(Role.WRITE);
    ben.decide(dan, Optional.of(Role.ADMIN));
    assertThat(ben.role(dan)).contains(Role.ADMIN);
  }

  @Test
  void adminsWhoTakeEachOtherOutApart_theSeniorStays() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice dan = ann.invite("dan", Role.ADMIN);
    ben.take(ann);
    ben.takeOut(dan);
    dan.takeOut(ben);
    ben.agreeWith(dan);
    assertThat(ben.role(ben)).contains(Role.ADMIN);
    assertThat(ben.role(dan)).isEmpty();
    assertThat(dan.role(ben)).contains(Role.ADMIN);
  }

  @Test
  void seniorWhoDoesNotObject_isTakenOutByAJunior() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice dan = ann.invite("dan", Role.ADMIN);
    ben.take(ann);
    dan.takeOut(ben);
    ben.invite("fay", Role.READ);
    ben.agreeWith(dan);
    assertThat(ben.role(ben)).isEmpty();
    assertThat(ben.now().members())
        .anyMatch(member -> member.role().equals(Optional.of(Role.READ)));
  }

  @Test
  void inviteByAnAdminWhoWasTakenOutApart_doesNotCountUntilSomebodyDecidesAgain() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice eve = ben.invite("eve", Role.WRITE);
    ann.takeOut(ben);
    ann.agreeWith(ben, eve);
    assertThat(ann.role(eve)).isEmpty();
    assertThat(ann.now().counting(eve.author, NOTES).isAll()).isFalse();
    ann.decide(eve, Optional.of(Role.WRITE));
    assertThat(ann.role(eve)).contains(Role.WRITE);
    assertThat(ann.now().counting(eve.author, NOTES).isAll()).isTrue();
  }

  @Test
  void whatAnAdminDidBeforeItWasTakenOut_stays() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice eve = ben.invite("eve", Role.WRITE);
    ann.take(eve);
    ann.takeOut(ben);
    assertThat(ann.role(eve)).contains(Role.WRITE);
  }

  @Test
  void adminMadeByOneWhoWasTakenOutApart_hasDoneNothingThatCounts() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice dan = ben.invite("dan", Role.ADMIN);
    TestDevice eve = dan.invite("eve", Role.WRITE);
    ann.takeOut(ben);
    ann.agreeWith(eve);
    assertThat(ann.role(dan)).isEmpty();
    assertThat(ann.role(eve)).isEmpty();
  }

  @Test
  void ownerTakesOutAnAdminWhoIsInLonger_alsoApart() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice dan = ann.invite("dan", Role.OWNER);
    ben.take(ann);
    TestDevice eve = ben.invite("eve", Role.ADMIN);
    dan.takeOut(ben);
    dan.agreeWith(eve);
    assertThat(dan.role(eve)).isEmpty();
  }

  @Test
  void ownDevice_hasTheMembersRoleAndTakesOthersOut() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    TestDevice phone = ben.inviteOwnDevice("phone");
    assertThat(phone.role(phone)).contains(Role.WRITE);
    assertThat(phone.member().devices()).hasSize(2);
    ben.write(
        ben.entries
            .removeDevice(ben.now(), phone.peerKey.publicKey(), Map.of(NOTES, List.<Cid>of()))
            .get(0));
    assertThat(ben.role(phone)).isEmpty();
    assertThat(ben.role(ben)).contains(Role.WRITE);
    assertThat(ben.now().counting(phone.author, NOTES).isAll()).isFalse();
    assertThat(ben.now().counting(ben.author, NOTES).isAll()).isTrue();
  }

  @Test
  void inviteInAnArchive_servesAsOftenAsThatIsRestored() {
    ann.write(ann.entries.inviteByArchive(ann.now(), TestDevice.digest("archive")));
    TestDevice phone = ann.join("phone", "archive");
    TestDevice laptop = phone.join("laptop", "archive");
    assertThat(laptop.role(laptop)).contains(Role.OWNER);
    ann.take(laptop);
    ann.write(ann.entries.newKey(ann.now(), TestDevice.NOW).orElseGet(ann.entries::author));
    TestDevice desktop = ann.join("desktop", "archive");
    assertThat(ann.role(desktop)).contains(Role.OWNER);
    assertThat(desktop.keys.current(desktop.now())).isPresent();
  }

  @Test
  void deviceTakenOut_joinsAgainByANewInviteAndAllItWroteCounts() {
    TestDevice phone = ann.inviteOwnDevice("phone");
    ann.write(
        ann.entries
            .removeDevice(ann.now(), phone.peerKey.publicKey(), Map.of(NOTES, List.<Cid>of()))
            .get(0));
    phone.take(ann);
    ann.write(
        ann.entries.inviteOwnDevice(ann.now(), OptionalLong.empty(), TestDevice.digest("again")));
    phone.take(ann);
    phone.write(phone.entries.join(phone.log, TestDevice.digest("again"), "phone"));
    assertThat(phone.role(phone)).contains(Role.OWNER);
    assertThat(phone.now().counting(phone.author, NOTES).isAll()).isTrue();
    assertThat(phone.member().devices()).hasSize(2);
  }

  @Test
  void deviceInvitedByAStolenOne_isNotIn() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    TestDevice stolen = ben.inviteOwnDevice("stolen");
    TestDevice thief = stolen.inviteOwnDevice("thief");
    ben.write(
        ben.entries
            .removeDevice(ben.now(), stolen.peerKey.publicKey(), Map.<ScopeId, List<Cid>>of())
            .get(0));
    ben.agreeWith(thief);
    assertThat(ben.role(thief)).isEmpty();
    assertThat(ben.now().counting(thief.author, NOTES).names(Cid.ofDagCbor(new byte[1]))).isFalse();
    assertThat(ben.role(ben)).contains(Role.WRITE);
  }

  @Test
  void freshAuthorKey_speaksForItsDevice() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    TestDevice restored = ben.restored();
    assertThat(restored.role(restored)).isEmpty();
    restored.write(restored.entries.author());
    assertThat(restored.role(restored)).contains(Role.WRITE);
    assertThat(restored.member().devices().get(0).authors())
        .containsExactly(ben.author, restored.author);
  }

  @Test
  void moreThan16Heads_eachAuthorNamesOneThatKnowsIt() {
    for (int i = 0; i < 20; i++) {
      ann.write(
          ann.entries.invite(
              ann.now(),
              Role.WRITE,
              Set.of(),
              OptionalLong.empty(),
              "guest",
              TestDevice.digest("guest" + i)));
    }
    TestDevice door = ann.stranger("door");
    for (int i = 0; i < 20; i++) {
      TestDevice guest = ann.stranger("guest" + i);
      guest.write(guest.entries.join(guest.log, TestDevice.digest("guest" + i), "guest"));
      door.take(guest);
      List<Cid> heads = door.log.heads(guest.author);
      assertThat(heads).hasSizeLessThanOrEqualTo(Block.LINKS_MAX).isSorted();
      assertThat(door.log.at(heads).role(guest.author)).contains(Role.WRITE);
    }
    assertThat(door.log.heads()).hasSize(Block.LINKS_MAX);
    ann.take(door);
    ann.write(ann.entries.author());
    assertThat(ann.log.heads()).hasSize(5);
  }
}
