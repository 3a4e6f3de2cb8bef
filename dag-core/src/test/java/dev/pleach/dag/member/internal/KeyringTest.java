package dev.pleach.dag.member.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.member.Role;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which devices can decrypt which content keys, and when the content key is rotated. */
class KeyringTest {
  private final TestDevice ann = TestDevice.founder("ann");

  private static void newKey(TestDevice device) {
    Optional<byte[]> entry = device.entries.newKey(device.state(), TestDevice.NOW);
    assertThat(entry).isPresent();
    while (entry.isPresent()) {
      device.write(entry.get());
      entry = device.entries.newKey(device.state(), TestDevice.NOW);
    }
  }

  private static ContentKey current(TestDevice device) {
    return device.keys.current(device.state()).orElseThrow();
  }

  @Test
  void newReader_getsTheCurrentKeyWithoutRotation() {
    TestDevice ben = ann.invite("ben", Role.READ);
    assertThat(current(ben).id()).isEqualTo(current(ann).id());
    assertThat(ben.keys.names()).isPresent().isEqualTo(ann.keys.names());
    assertThat(ann.state().needsKey()).isFalse();
  }

  @Test
  void joinedReader_noLongerNeedsTheInviteSeed() {
    TestDevice ben = ann.invite("ben", Role.READ);
    Keyring again = new Keyring(ben.peerKey);
    assertThat(again.read(ben.log)).isTrue();
    assertThat(again.current(ben.state())).isPresent();
  }

  @Test
  void relay_cannotDecryptAnything() {
    TestDevice relay = ann.invite("relay", Role.RELAY);
    ann.write(ann.entries.scope(ScopeSecret.of(TestDevice.digest("notes"))));
    relay.receiveFrom(ann);
    assertThat(relay.keys.current(relay.state())).isEmpty();
    assertThat(relay.keys.names()).isEmpty();
    assertThat(relay.entries.nameOf(ann.member())).isEmpty();
    assertThat(relay.state().scopes()).containsExactly(ScopeSecret.of(TestDevice.digest("notes")));
    assertThat(ann.state().needsKey()).isFalse();
  }

  @Test
  void removedMember_doesNotGetTheNextKey() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    final TestDevice dan = ann.invite("dan", Role.WRITE);
    int former = current(ann).id();
    ann.removeMember(ben);
    assertThat(ann.state().needsKey()).isTrue();
    newKey(ann);
    ann.syncWith(ben, dan);
    assertThat(current(ann).id()).isNotEqualTo(former);
    assertThat(ben.keys.current(ann.state())).isEmpty();
    assertThat(dan.keys.current(ann.state())).isPresent();
  }

  @Test
  void keyCreatedConcurrentlyWithARemoval_isRotatedAgain() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice cat = ann.invite("cat", Role.WRITE);
    TestDevice dan = ann.invite("dan", Role.READ);
    ben.receiveFrom(ann);
    final TestDevice eve = ann.invite("eve", Role.READ);
    cat.receiveFrom(ann);
    ann.removeMember(eve);
    newKey(ann);
    for (int i = 0; i < 5; i++) { // Ben's key sorts last; he does not know Eve
      ben.write(ben.entries.author());
    }
    ben.removeMember(dan);
    newKey(ben);
    cat.receiveFrom(ben);
    newKey(cat); // Cat knows Eve, but not her removal
    ann.receiveFrom(ben);
    newKey(ann);
    int rotatedKeyId = current(ann).id();
    eve.syncWith(ann, cat);

    assertThat(eve.keys.key(current(ben).id())).isPresent();
    assertThat(eve.keys.key(rotatedKeyId)).isEmpty();
  }

  @Test
  void laterMember_getsAllFormerKeys() {
    int first = current(ann).id();
    for (String guest : List.of("ben", "dan", "eve")) {
      ann.removeMember(ann.invite(guest, Role.READ));
      newKey(ann);
    }
    TestDevice fay = ann.invite("fay", Role.READ);
    assertThat(fay.keys.key(first)).isPresent();
    assertThat(fay.keys.names()).isEqualTo(ann.keys.names()).isPresent();
  }

  @Test
  void relayPromotedToReader_getsTheCurrentKey() {
    TestDevice relay = ann.invite("relay", Role.RELAY);
    int key = current(ann).id();
    ann.decide(relay, Optional.of(Role.READ));
    assertThat(ann.state().needsKey()).isTrue();
    byte[] entry = ann.entries.newKey(ann.state(), TestDevice.NOW).orElseThrow();
    assertThat(entry.length).isLessThan(150);
    ann.write(entry);
    relay.receiveFrom(ann);
    assertThat(relay.keys.current(relay.state()).orElseThrow().id()).isEqualTo(key);
    assertThat(ann.state().needsKey()).isFalse();
  }

  @Test
  void concurrentKeys_areLinkedByTheNextWriter() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    TestDevice dan = ann.invite("dan", Role.READ);
    ben.receiveFrom(ann);
    ann.removeMember(dan);
    ben.receiveFrom(ann);
    newKey(ann);
    newKey(ben);
    int atAnn = current(ann).id();
    int atBen = current(ben).id();
    ann.syncWith(ben);
    assertThat(current(ann).id()).isEqualTo(current(ben).id());
    assertThat(ann.state().needsKey()).isTrue();
    newKey(ann);
    TestDevice eve = ann.invite("eve", Role.READ);
    assertThat(List.of(atAnn, atBen)).allMatch(id -> eve.keys.key(id).isPresent());
  }

  @Test
  void unusedInvite_getsTheNextKeyUnlessExpired() {
    for (long until : new long[] {TestDevice.NOW - 1, TestDevice.NOW}) {
      ann.write(
          ann.entries.invite(
              ann.state(),
              Role.READ,
              Set.of(),
              OptionalLong.of(until),
              "guest",
              TestDevice.digest("until " + until)));
    }
    ann.removeMember(ann.invite("ben", Role.READ));
    newKey(ann);
    Keyring late = new Keyring(TestDevice.key("late"));
    late.addInvite(TestDevice.digest("until " + (TestDevice.NOW - 1)));
    late.read(ann.log);
    assertThat(late.current(ann.state())).isEmpty();
    Keyring timely = new Keyring(TestDevice.key("timely"));
    timely.addInvite(TestDevice.digest("until " + TestDevice.NOW));
    timely.read(ann.log);
    assertThat(timely.current(ann.state())).isPresent();
  }

  @Test
  void join_usedInvite_throws() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    TestDevice eve = ben.newNonMember("eve");
    assertThatThrownBy(() -> eve.entries.join(eve.log, TestDevice.digest("invite ben"), "eve"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("another device has used this invite");
  }

  @Test
  void inviteUsedTwiceConcurrently_secondJoinIsLateOnceFirstIsKnown() {
    ann.write(
        ann.entries.invite(
            ann.state(),
            Role.WRITE,
            Set.of(),
            OptionalLong.of(TestDevice.NOW),
            "ben",
            TestDevice.digest("link")));
    TestDevice ben = ann.newNonMember("ben");
    TestDevice eve = ann.newNonMember("eve");
    var joinOfBen = ben.write(ben.entries.join(ben.log, TestDevice.digest("link"), "ben"));
    var joinOfEve = eve.write(eve.entries.join(eve.log, TestDevice.digest("link"), "eve"));
    assertThat(ann.log.isLateJoin(joinOfBen, TestDevice.NOW)).isFalse();
    assertThat(ann.log.isLateJoin(joinOfBen, TestDevice.NOW + 1)).isTrue();
    ann.receiveFrom(ben);
    assertThat(ann.log.isLateJoin(joinOfBen, TestDevice.NOW)).isFalse();
    assertThat(ann.log.isLateJoin(joinOfEve, TestDevice.NOW)).isTrue();
    ann.receiveFrom(eve);
    assertThat(ben.member().devices()).hasSize(1);
    assertThat(ann.state().member(ben.member().id()).orElseThrow().devices()).hasSize(2);
  }

  @Test
  void revokedInvite_admitsNoDeviceEvenIfUsedConcurrently() {
    ann.write(
        ann.entries.inviteOwnDevice(ann.state(), OptionalLong.empty(), TestDevice.digest("link")));
    TestDevice phone = ann.newNonMember("phone");
    phone.write(phone.entries.join(phone.log, TestDevice.digest("link"), "phone"));
    assertThat(phone.member().invites()).isEmpty();
    ann.write(
        ann.entries.takeBack(
            ann.state(), ann.member().invites().get(0), Set.of(TestDevice.scope("notes"))));
    TestDevice late = ann.newNonMember("late");
    assertThatThrownBy(() -> late.entries.join(late.log, TestDevice.digest("link"), "late"))
        .hasMessageContaining("revoked");
    ann.syncWith(phone);
    assertThat(ann.role(phone)).isEmpty();
    assertThat(phone.role(phone)).isEmpty();
  }

  @Test
  void writerWithoutTheKey_createsANewKeyWithoutLockingOthersOut() {
    TestDevice ben = ann.invite("ben", Role.RELAY);
    ann.decide(ben, Optional.of(Role.WRITE));
    ben.receiveFrom(ann);
    newKey(ben);
    assertThat(ben.keys.current(ben.state())).isPresent();
    ann.receiveFrom(ben);
    assertThat(ann.state().needsKey()).isTrue();
    newKey(ann);
    ben.receiveFrom(ann);
    assertThat(ben.keys.names()).isEqualTo(ann.keys.names()).isPresent();
  }

  @Test
  @Tag("long")
  void newKeyForAThousandReaders_takesLessThan100Kilobytes() {
    for (int i = 0; i < 1_000; i++) {
      byte[] seed = TestDevice.digest("reader " + i);
      ann.write(
          ann.entries.invite(ann.state(), Role.READ, Set.of(), OptionalLong.empty(), "", seed));
    }
    ann.removeMember(ann.invite("ben", Role.READ));
    assertThat(ann.entries.newKey(ann.state(), TestDevice.NOW).orElseThrow())
        .hasSizeBetween(88_000, 100_000);
  }

  @Test
  void stolenInviteUsedConcurrentlyWithRevocation_removesThiefAndItsInvitees() {
    ann.write(
        ann.entries.inviteOwnDevice(ann.state(), OptionalLong.empty(), TestDevice.digest("link")));
    TestDevice thief = ann.newNonMember("thief");
    thief.write(thief.entries.join(thief.log, TestDevice.digest("link"), "thief"));
    TestDevice friend = thief.inviteOwnDevice("friend");
    TestDevice other = friend.invite("other", Role.OWNER);
    ann.write(ann.entries.takeBack(ann.state(), ann.member().invites().get(0), Set.of()));
    ann.syncWith(other);
    assertThat(ann.state().ownerDevices()).containsExactly(ann.peerKey.publicKey());
    assertThat(List.of(thief, friend, other)).allMatch(device -> ann.role(device).isEmpty());
  }

  /**
   * A member whose invite has no effect cannot lock others out by reusing their keys in that
   * invite.
   */
  @Test
  void inviteThatReusesAnotherMembersKey_doesNotAffectThatMember() {
    TestDevice eve = ann.invite("eve", Role.ADMIN);
    ann.write(
        ann.entries.invite(
            ann.state(),
            Role.WRITE,
            Set.of(),
            OptionalLong.empty(),
            "ben",
            TestDevice.digest("link")));
    for (byte[] seed : List.of(TestDevice.digest("link"), TestDevice.key("peer ben").seed())) {
      eve.write(
          eve.entries.invite(eve.state(), Role.RELAY, Set.of(), OptionalLong.empty(), "", seed));
    }
    ann.removeMember(eve);
    ann.receiveFrom(eve);
    TestDevice ben = ann.join("ben", "link");
    assertThat(ann.role(ben)).contains(Role.WRITE);
    assertThat(ben.keys.current(ben.state())).isPresent();
  }
}
