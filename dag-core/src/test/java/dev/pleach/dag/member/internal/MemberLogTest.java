package dev.pleach.dag.member.internal;

import static dev.pleach.dag.member.internal.TestDevice.scope;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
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
    assertThat(ann.state().members()).hasSize(1);
    assertThat(ann.entries.nameOf(ann.member())).contains("ann");
  }

  @Test
  void emptyLog_hasNoMembers() {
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
  void unusedInvite_isAMemberWithoutADevice() {
    ann.write(
        ann.entries.invite(
            ann.state(), Role.READ, Set.of(), OptionalLong.of(7), "ben", TestDevice.digest("x")));
    Member ben = ann.state().members().get(1);
    assertThat(ben.isOpen()).isTrue();
    assertThat(ben.expiresMillis()).hasValue(7);
    assertThat(ben.role()).contains(Role.READ);
  }

  @Test
  void limitedWriter_mayWriteOnlyItsCollections() {
    TestDevice ben = ann.invite("ben", Role.WRITE, NOTES);
    assertThat(ann.state().mayWrite(ben.author, NOTES)).isTrue();
    assertThat(ann.state().mayWrite(ben.author, scope("letters"))).isFalse();
  }

  @Test
  void writer_mayNotInviteOthers() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    assertThatThrownBy(() -> ben.invite("eve", Role.READ))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("it requires 'admin'");
  }

  @Test
  void admin_grantsRolesUpToItsOwnAndCannotRemoveAnOwner() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    assertThatThrownBy(() -> ben.invite("eve", Role.OWNER))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> ben.removeMember(ann)).isInstanceOf(IllegalStateException.class);
    assertThat(ann.role(ben.invite("dan", Role.ADMIN))).isEmpty();
    ann.receiveFrom(ben);
    assertThat(ann.state().members()).hasSize(3);
  }

  @Test
  void member_mayLowerButNotRaiseItsOwnRole() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    assertThatThrownBy(() -> ben.decide(ben, Optional.of(Role.ADMIN)))
        .isInstanceOf(IllegalStateException.class);
    ben.decide(ben, Optional.of(Role.READ));
    assertThat(ben.role(ben)).contains(Role.READ);
    ben.removeMember(ben);
    assertThat(ben.role(ben)).isEmpty();
  }

  @Test
  void limitedWriter_mayNotExtendItsOwnCollections() {
    TestDevice ben = ann.invite("ben", Role.WRITE, NOTES);
    assertThatThrownBy(() -> ben.decide(ben, Optional.of(Role.WRITE)))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void lastOwner_cannotBeRemoved() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    assertThatThrownBy(() -> ann.removeMember(ann)).hasMessageContaining("no owner");
    assertThatThrownBy(
            () -> ann.entries.removeDevice(ann.state(), ann.peerKey.publicKey(), Map.of()))
        .hasMessageContaining("no owner");
    ann.decide(ben, Optional.of(Role.OWNER));
    ann.removeMember(ann);
    assertThat(ann.role(ben)).contains(Role.OWNER);
  }

  @Test
  void twoOwnersLeaveConcurrently_oneRemains() {
    TestDevice ben = ann.invite("ben", Role.OWNER);
    ann.removeMember(ann);
    ben.removeMember(ben);
    ann.syncWith(ben);
    assertThat(ann.state().ownerDevices()).hasSize(1);
    assertThat(ben.state().ownerDevices()).isEqualTo(ann.state().ownerDevices());
  }

  @Test
  void ownerWhoLeft_cannotRegainControlByWritingOnOlderHeads() {
    TestDevice ben = ann.invite("ben", Role.OWNER);
    List<Cid> older = ann.log.heads();
    byte[] removeBen =
        ann.entries
            .decide(ann.state(), ben.member().id(), Optional.empty(), Set.of(), Map.of())
            .get(0);
    ann.removeMember(ann);
    ben.receiveFrom(ann);
    TestDevice dan = ben.invite("dan", Role.ADMIN);
    ann.write(older, removeBen);
    ben.receiveFrom(ann);
    assertThat(ben.role(ben)).contains(Role.OWNER);
    assertThat(ben.role(dan)).contains(Role.ADMIN);
    assertThat(ben.role(ann)).isEmpty();
  }

  @Test
  void stolenDeviceRemovesItsMember_deviceIsRemovedAndMemberRemains() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice stolen = ben.inviteOwnDevice("stolen");
    stolen.removeMember(stolen);
    ben.write(ben.entries.removeDevice(ben.state(), stolen.peerKey.publicKey(), Map.of()).get(0));
    TestDevice dan = ben.invite("dan", Role.READ);
    ben.receiveFrom(stolen);
    assertThat(ben.role(ben)).contains(Role.ADMIN);
    assertThat(ben.role(dan)).contains(Role.READ);
    assertThat(ben.role(stolen)).isEmpty();
  }

  @Test
  void removedMember_blocksReceivedBeforeRemovalStillTakeEffect() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    Cid seen = Cid.ofDagCbor(new byte[] {1});
    Cid unseen = Cid.ofDagCbor(new byte[] {2});
    ann.write(
        ann.entries
            .decide(
                ann.state(),
                ben.member().id(),
                Optional.empty(),
                Set.of(),
                Map.of(NOTES, List.of(seen), scope("empty"), List.of()))
            .get(0));
    Seen effectiveBlocks = ann.state().counting(ben.author, NOTES);
    assertThat(effectiveBlocks.isAll()).isFalse();
    assertThat(effectiveBlocks.names(seen)).isTrue();
    assertThat(effectiveBlocks.names(unseen)).isFalse();
    assertThat(ann.state().counting(ben.author, scope("empty")).names(seen)).isFalse();
    assertThat(ann.state().counting(ben.author, scope("elsewhere")).isAll()).isTrue();
    ann.decide(ben, Optional.of(Role.WRITE));
    assertThat(ann.state().counting(ben.author, NOTES).isAll()).isTrue();
  }

  @Test
  void concurrentRemovals_cutoffsAreCombined() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice dan = ann.invite("dan", Role.WRITE);
    ben.receiveFrom(ann);
    Cid atAnn = Cid.ofDagCbor(new byte[] {1});
    Cid atBen = Cid.ofDagCbor(new byte[] {2});
    Cid id = dan.member().id();
    ann.write(
        ann.entries
            .decide(ann.state(), id, Optional.empty(), Set.of(), Map.of(NOTES, List.of(atAnn)))
            .get(0));
    ben.write(
        ben.entries
            .decide(ben.state(), id, Optional.empty(), Set.of(), Map.of(NOTES, List.of(atBen)))
            .get(0));
    ann.syncWith(ben);
    Seen effectiveBlocks = ann.state().counting(dan.author, NOTES);
    assertThat(effectiveBlocks.names(atAnn) && effectiveBlocks.names(atBen)).isTrue();
  }

  @Test
  void cutoffLargerThanABlock_isSplitIntoSeveralEntries() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    List<Cid> tips = new ArrayList<>();
    for (int i = 0; i < 30_000; i++) {
      tips.add(Cid.ofDagCbor(new byte[] {(byte) i, (byte) (i >> 8)}));
    }
    List<byte[]> entries =
        ben.entries.decide(
            ben.state(), ben.member().id(), Optional.empty(), Set.of(), Map.of(NOTES, tips));
    assertThat(entries).hasSize(3);
    entries.forEach(ben::write);
    assertThat(ben.role(ben)).isEmpty();
    assertThat(tips).allMatch(ben.state().counting(ben.author, NOTES)::names);
  }

  @Test
  void concurrentRoleChanges_lowerRoleWinsUntilALaterChange() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice dan = ann.invite("dan", Role.READ);
    ben.receiveFrom(ann);
    ann.decide(dan, Optional.of(Role.ADMIN));
    ben.decide(dan, Optional.of(Role.WRITE));
    ann.syncWith(ben);
    assertThat(ann.role(dan)).contains(Role.WRITE);
    ben.decide(dan, Optional.of(Role.ADMIN));
    assertThat(ben.role(dan)).contains(Role.ADMIN);
  }

  @Test
  void adminsRemoveEachOtherConcurrently_seniorRemains() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice dan = ann.invite("dan", Role.ADMIN);
    ben.receiveFrom(ann);
    ben.removeMember(dan);
    dan.removeMember(ben);
    ben.syncWith(dan);
    assertThat(ben.role(ben)).contains(Role.ADMIN);
    assertThat(ben.role(dan)).isEmpty();
    assertThat(dan.role(ben)).contains(Role.ADMIN);
  }

  @Test
  void juniorRemovesSenior_withoutCounterRemoval_takesEffect() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice dan = ann.invite("dan", Role.ADMIN);
    ben.receiveFrom(ann);
    dan.removeMember(ben);
    ben.invite("fay", Role.READ);
    ben.syncWith(dan);
    assertThat(ben.role(ben)).isEmpty();
    assertThat(ben.state().members())
        .anyMatch(member -> member.role().equals(Optional.of(Role.READ)));
  }

  @Test
  void inviteByConcurrentlyRemovedAdmin_hasNoEffectUntilRoleIsAssigned() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice eve = ben.invite("eve", Role.WRITE);
    ann.removeMember(ben);
    ann.syncWith(ben, eve);
    assertThat(ann.role(eve)).isEmpty();
    assertThat(ann.state().counting(eve.author, NOTES).isAll()).isFalse();
    ann.decide(eve, Optional.of(Role.WRITE));
    assertThat(ann.role(eve)).contains(Role.WRITE);
    assertThat(ann.state().counting(eve.author, NOTES).isAll()).isTrue();
  }

  @Test
  void inviteByAdminBeforeItsRemoval_remainsValid() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice eve = ben.invite("eve", Role.WRITE);
    ann.receiveFrom(eve);
    ann.removeMember(ben);
    assertThat(ann.role(eve)).contains(Role.WRITE);
  }

  @Test
  void adminInvitedByConcurrentlyRemovedAdmin_entriesHaveNoEffect() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice dan = ben.invite("dan", Role.ADMIN);
    TestDevice eve = dan.invite("eve", Role.WRITE);
    ann.removeMember(ben);
    ann.syncWith(eve);
    assertThat(ann.role(dan)).isEmpty();
    assertThat(ann.role(eve)).isEmpty();
  }

  @Test
  void ownerRemovesEarlierAdmin_concurrentInviteOfAdminHasNoEffect() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice dan = ann.invite("dan", Role.OWNER);
    ben.receiveFrom(ann);
    TestDevice eve = ben.invite("eve", Role.ADMIN);
    dan.removeMember(ben);
    dan.syncWith(eve);
    assertThat(dan.role(eve)).isEmpty();
  }

  @Test
  void additionalDevice_hasTheMembersRoleAndCanBeRemoved() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    TestDevice phone = ben.inviteOwnDevice("phone");
    assertThat(phone.role(phone)).contains(Role.WRITE);
    assertThat(phone.member().devices()).hasSize(2);
    ben.write(
        ben.entries
            .removeDevice(ben.state(), phone.peerKey.publicKey(), Map.of(NOTES, List.<Cid>of()))
            .get(0));
    assertThat(ben.role(phone)).isEmpty();
    assertThat(ben.role(ben)).contains(Role.WRITE);
    assertThat(ben.state().counting(phone.author, NOTES).isAll()).isFalse();
    assertThat(ben.state().counting(ben.author, NOTES).isAll()).isTrue();
  }

  @Test
  void archiveInvite_canBeUsedForEveryRestore() {
    ann.write(ann.entries.inviteByArchive(ann.state(), TestDevice.digest("archive")));
    TestDevice phone = ann.join("phone", "archive");
    TestDevice laptop = phone.join("laptop", "archive");
    assertThat(laptop.role(laptop)).contains(Role.OWNER);
    ann.receiveFrom(laptop);
    ann.write(ann.entries.newKey(ann.state(), TestDevice.NOW).orElseGet(ann.entries::author));
    TestDevice desktop = ann.join("desktop", "archive");
    assertThat(ann.role(desktop)).contains(Role.OWNER);
    assertThat(desktop.keys.current(desktop.state())).isPresent();
  }

  @Test
  void removedDevice_rejoinsWithNewInvite_allItsBlocksTakeEffect() {
    TestDevice phone = ann.inviteOwnDevice("phone");
    ann.write(
        ann.entries
            .removeDevice(ann.state(), phone.peerKey.publicKey(), Map.of(NOTES, List.<Cid>of()))
            .get(0));
    phone.receiveFrom(ann);
    ann.write(
        ann.entries.inviteOwnDevice(ann.state(), OptionalLong.empty(), TestDevice.digest("again")));
    phone.receiveFrom(ann);
    phone.write(phone.entries.join(phone.log, TestDevice.digest("again"), "phone"));
    assertThat(phone.role(phone)).contains(Role.OWNER);
    assertThat(phone.state().counting(phone.author, NOTES).isAll()).isTrue();
    assertThat(phone.member().devices()).hasSize(2);
  }

  @Test
  void deviceInvitedByConcurrentlyRemovedDevice_isNotActive() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    TestDevice stolen = ben.inviteOwnDevice("stolen");
    TestDevice thief = stolen.inviteOwnDevice("thief");
    ben.write(
        ben.entries
            .removeDevice(ben.state(), stolen.peerKey.publicKey(), Map.<ScopeId, List<Cid>>of())
            .get(0));
    ben.syncWith(thief);
    assertThat(ben.role(thief)).isEmpty();
    assertThat(ben.state().counting(thief.author, NOTES).names(Cid.ofDagCbor(new byte[1])))
        .isFalse();
    assertThat(ben.role(ben)).contains(Role.WRITE);
  }

  @Test
  void newAuthorKey_afterBinding_hasTheRoleOfItsDevice() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    TestDevice restored = ben.restored();
    assertThat(restored.role(restored)).isEmpty();
    restored.write(restored.entries.author());
    assertThat(restored.role(restored)).contains(Role.WRITE);
    assertThat(restored.member().devices().get(0).authors())
        .containsExactly(ben.author, restored.author);
  }

  @Test
  void heads_moreThan16_includeOneAtWhichTheAuthorIsAMember() {
    for (int i = 0; i < 20; i++) {
      ann.write(
          ann.entries.invite(
              ann.state(),
              Role.WRITE,
              Set.of(),
              OptionalLong.empty(),
              "guest",
              TestDevice.digest("guest" + i)));
    }
    TestDevice hub = ann.newNonMember("door");
    for (int i = 0; i < 20; i++) {
      TestDevice guest = ann.newNonMember("guest" + i);
      guest.write(guest.entries.join(guest.log, TestDevice.digest("guest" + i), "guest"));
      hub.receiveFrom(guest);
      List<Cid> heads = hub.log.heads(guest.author);
      assertThat(heads).hasSizeLessThanOrEqualTo(Block.LINKS_MAX).isSorted();
      assertThat(hub.log.at(heads).role(guest.author)).contains(Role.WRITE);
    }
    assertThat(hub.log.heads()).hasSize(Block.LINKS_MAX);
    ann.receiveFrom(hub);
    ann.write(ann.entries.author());
    assertThat(ann.log.heads()).hasSize(5);
  }
}
