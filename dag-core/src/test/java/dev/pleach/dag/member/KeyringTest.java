package dev.pleach.dag.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.ScopeSecret;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which devices can decrypt which content keys, and when the content key is rotated. */
class KeyringTest {
  private final TestDevice ann = TestDevice.founder("ann");

  private static void newKey(TestDevice device) {
    Optional<byte[]> entry = device.entries.newKey(device.now(), TestDevice.NOW);
    assertThat(entry).isPresent();
    while (entry.isPresent()) {
      device.write(entry.get());
      entry = device.entries.newKey(device.now(), TestDevice.NOW);
    }
  }

  private static ContentKey current(TestDevice device) {
    return device.keys.current(device.now()).orElseThrow();
  }

  @Test
  void reader_hasTheKeyWithoutAnyNewOne() {
    TestDevice ben = ann.invite("ben", Role.READ);
    assertThat(current(ben).id()).isEqualTo(current(ann).id());
    assertThat(ben.keys.names()).isPresent().isEqualTo(ann.keys.names());
    assertThat(ann.now().needsKey()).isFalse();
  }

  @Test
  void joinedReader_needsTheInvitesSeedNoMore() {
    TestDevice ben = ann.invite("ben", Role.READ);
    Keyring again = new Keyring(ben.peerKey);
    assertThat(again.read(ben.log)).isTrue();
    assertThat(again.current(ben.now())).isPresent();
  }

  @Test
  void relay_opensNothing() {
    TestDevice relay = ann.invite("relay", Role.RELAY);
    ann.write(ann.entries.scope(ScopeSecret.of(TestDevice.digest("notes"))));
    relay.take(ann);
    assertThat(relay.keys.current(relay.now())).isEmpty();
    assertThat(relay.keys.names()).isEmpty();
    assertThat(relay.entries.nameOf(ann.member())).isEmpty();
    assertThat(relay.now().scopes()).containsExactly(ScopeSecret.of(TestDevice.digest("notes")));
    assertThat(ann.now().needsKey()).isFalse();
  }

  @Test
  void readerTakenOut_hasNotTheNextKey() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    final TestDevice dan = ann.invite("dan", Role.WRITE);
    int former = current(ann).id();
    ann.takeOut(ben);
    assertThat(ann.now().needsKey()).isTrue();
    newKey(ann);
    ann.agreeWith(ben, dan);
    assertThat(current(ann).id()).isNotEqualTo(former);
    assertThat(ben.keys.current(ann.now())).isEmpty();
    assertThat(dan.keys.current(ann.now())).isPresent();
  }

  @Test
  void keyMadeApartFromARemoval_isReplaced_sinceItMayStillBeHandedOver() {
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice cat = ann.invite("cat", Role.WRITE);
    TestDevice dan = ann.invite("dan", Role.READ);
    ben.take(ann);
    final TestDevice eve = ann.invite("eve", Role.READ);
    cat.take(ann);
    ann.takeOut(eve);
    newKey(ann);
    for (int i = 0; i < 5; i++) { // Ben's key sorts last; he does not know Eve
      ben.write(ben.entries.author());
    }
    ben.takeOut(dan);
    newKey(ben);
    cat.take(ben);
    newKey(cat); // Cat knows Eve, but not her removal
    ann.take(ben);
    newKey(ann);
    int closed = current(ann).id();
    eve.agreeWith(ann, cat);

    assertThat(eve.keys.key(current(ben).id())).isPresent();
    assertThat(eve.keys.key(closed)).isEmpty();
  }

  @Test
  void whoComesLater_readsWhatWasSealedUnderAllFormerKeys() {
    int first = current(ann).id();
    for (String guest : List.of("ben", "dan", "eve")) {
      ann.takeOut(ann.invite(guest, Role.READ));
      newKey(ann);
    }
    TestDevice fay = ann.invite("fay", Role.READ);
    assertThat(fay.keys.key(first)).isPresent();
    assertThat(fay.keys.names()).isEqualTo(ann.keys.names()).isPresent();
  }

  @Test
  void relayThatMayRead_isHandedTheKeyThereIs() {
    TestDevice relay = ann.invite("relay", Role.RELAY);
    int key = current(ann).id();
    ann.decide(relay, Optional.of(Role.READ));
    assertThat(ann.now().needsKey()).isTrue();
    byte[] entry = ann.entries.newKey(ann.now(), TestDevice.NOW).orElseThrow();
    assertThat(entry.length).isLessThan(150);
    ann.write(entry);
    relay.take(ann);
    assertThat(relay.keys.current(relay.now()).orElseThrow().id()).isEqualTo(key);
    assertThat(ann.now().needsKey()).isFalse();
  }

  @Test
  void keysMadeApart_areJoinedByTheNextWriter() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    TestDevice dan = ann.invite("dan", Role.READ);
    ben.take(ann);
    ann.takeOut(dan);
    ben.take(ann);
    newKey(ann);
    newKey(ben);
    int atAnn = current(ann).id();
    int atBen = current(ben).id();
    ann.agreeWith(ben);
    assertThat(current(ann).id()).isEqualTo(current(ben).id());
    assertThat(ann.now().needsKey()).isTrue();
    newKey(ann);
    TestDevice eve = ann.invite("eve", Role.READ);
    assertThat(List.of(atAnn, atBen)).allMatch(id -> eve.keys.key(id).isPresent());
  }

  @Test
  void inviteThatNobodyUsed_isHandedTheNextKeyUnlessItHasExpired() {
    for (long until : new long[] {TestDevice.NOW - 1, TestDevice.NOW}) {
      ann.write(
          ann.entries.invite(
              ann.now(),
              Role.READ,
              Set.of(),
              OptionalLong.of(until),
              "guest",
              TestDevice.digest("until " + until)));
    }
    ann.takeOut(ann.invite("ben", Role.READ));
    newKey(ann);
    Keyring late = new Keyring(TestDevice.key("late"));
    late.addInvite(TestDevice.digest("until " + (TestDevice.NOW - 1)));
    late.read(ann.log);
    assertThat(late.current(ann.now())).isEmpty();
    Keyring timely = new Keyring(TestDevice.key("timely"));
    timely.addInvite(TestDevice.digest("until " + TestDevice.NOW));
    timely.read(ann.log);
    assertThat(timely.current(ann.now())).isPresent();
  }

  @Test
  void usedInvite_isRefused() {
    TestDevice ben = ann.invite("ben", Role.WRITE);
    TestDevice eve = ben.stranger("eve");
    assertThatThrownBy(() -> eve.entries.join(eve.log, TestDevice.digest("invite ben"), "eve"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("another device has used this invite");
  }

  @Test
  void inviteUsedTwiceApart_isLateForWhoKnowsTheFirst() {
    ann.write(
        ann.entries.invite(
            ann.now(),
            Role.WRITE,
            Set.of(),
            OptionalLong.of(TestDevice.NOW),
            "ben",
            TestDevice.digest("link")));
    TestDevice ben = ann.stranger("ben");
    TestDevice eve = ann.stranger("eve");
    var joinOfBen = ben.write(ben.entries.join(ben.log, TestDevice.digest("link"), "ben"));
    var joinOfEve = eve.write(eve.entries.join(eve.log, TestDevice.digest("link"), "eve"));
    assertThat(ann.log.isLateJoin(joinOfBen, TestDevice.NOW)).isFalse();
    assertThat(ann.log.isLateJoin(joinOfBen, TestDevice.NOW + 1)).isTrue();
    ann.take(ben);
    assertThat(ann.log.isLateJoin(joinOfBen, TestDevice.NOW)).isFalse();
    assertThat(ann.log.isLateJoin(joinOfEve, TestDevice.NOW)).isTrue();
    ann.take(eve);
    assertThat(ben.member().devices()).hasSize(1);
    assertThat(ann.now().member(ben.member().id()).orElseThrow().devices()).hasSize(2);
  }

  @Test
  void inviteTakenBack_isNoWayInAlsoForWhoUsedItApart() {
    ann.write(
        ann.entries.inviteOwnDevice(ann.now(), OptionalLong.empty(), TestDevice.digest("link")));
    TestDevice phone = ann.stranger("phone");
    phone.write(phone.entries.join(phone.log, TestDevice.digest("link"), "phone"));
    assertThat(phone.member().invites()).isEmpty();
    ann.write(
        ann.entries.takeBack(
            ann.now(), ann.member().invites().get(0), Set.of(TestDevice.scope("notes"))));
    TestDevice late = ann.stranger("late");
    assertThatThrownBy(() -> late.entries.join(late.log, TestDevice.digest("link"), "late"))
        .hasMessageContaining("revoked");
    ann.agreeWith(phone);
    assertThat(ann.role(phone)).isEmpty();
    assertThat(phone.role(phone)).isEmpty();
  }

  @Test
  void writerWithoutTheKey_makesOneAndBlocksNobody() {
    TestDevice ben = ann.invite("ben", Role.RELAY);
    ann.decide(ben, Optional.of(Role.WRITE));
    ben.take(ann);
    newKey(ben);
    assertThat(ben.keys.current(ben.now())).isPresent();
    ann.take(ben);
    assertThat(ann.now().needsKey()).isTrue();
    newKey(ann);
    ben.take(ann);
    assertThat(ben.keys.names()).isEqualTo(ann.keys.names()).isPresent();
  }

  @Test
  void newKeyForAThousandReaders_takesLessThan100Kilobytes() {
    for (int i = 0; i < 1_000; i++) {
      byte[] seed = TestDevice.digest("reader " + i);
      ann.write(ann.entries.invite(ann.now(), Role.READ, Set.of(), OptionalLong.empty(), "", seed));
    }
    ann.takeOut(ann.invite("ben", Role.READ));
    assertThat(ann.entries.newKey(ann.now(), TestDevice.NOW).orElseThrow())
        .hasSizeBetween(88_000, 100_000);
  }

  @Test
  void whoUsedAStolenLinkApartFromItsTakingBack_isOutWithAllItInvited() {
    ann.write(
        ann.entries.inviteOwnDevice(ann.now(), OptionalLong.empty(), TestDevice.digest("link")));
    TestDevice thief = ann.stranger("thief");
    thief.write(thief.entries.join(thief.log, TestDevice.digest("link"), "thief"));
    TestDevice friend = thief.inviteOwnDevice("friend");
    TestDevice other = friend.invite("other", Role.OWNER);
    ann.write(ann.entries.takeBack(ann.now(), ann.member().invites().get(0), Set.of()));
    ann.agreeWith(other);
    assertThat(ann.now().ownerDevices()).containsExactly(ann.peerKey.publicKey());
    assertThat(List.of(thief, friend, other)).allMatch(device -> ann.role(device).isEmpty());
  }

  /**
   * A member whose invite has no effect cannot lock others out by reusing their keys in that
   * invite.
   */
  @Test
  void inviteByTheKeyOfAnother_changesNothingForThem() {
    TestDevice eve = ann.invite("eve", Role.ADMIN);
    ann.write(
        ann.entries.invite(
            ann.now(),
            Role.WRITE,
            Set.of(),
            OptionalLong.empty(),
            "ben",
            TestDevice.digest("link")));
    for (byte[] seed : List.of(TestDevice.digest("link"), TestDevice.key("peer ben").seed())) {
      eve.write(
          eve.entries.invite(eve.now(), Role.RELAY, Set.of(), OptionalLong.empty(), "", seed));
    }
    ann.takeOut(eve);
    ann.take(eve);
    TestDevice ben = ann.join("ben", "link");
    assertThat(ann.role(ben)).contains(Role.WRITE);
    assertThat(ben.keys.current(ben.now())).isPresent();
  }
}
