package dev.pleach.dag.member.internal;

import static dev.pleach.dag.member.internal.TestDevice.digest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.SignInHistories.Action;
import dev.pleach.dag.member.internal.SignInHistories.Step;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests all small histories in which a device gets a new user while others decide about it. */
class SignInLawsTest {
  private final TestDevice owner = TestDevice.founder("owner");
  private final TestDevice admin = owner.invite("admin", Role.ADMIN);
  private final TestDevice bob = owner.invite("bob", Role.WRITE);
  private final Cid bobId = bob.member().id();
  private final MemberActions actions = new MemberActions();
  private int checked;

  @Test
  @Tag("long")
  void sharedTablet_threeEntries_keepsTheUsersApart() {
    assertUsersStayApart(3);
  }

  @Test
  @Tag("extended")
  void sharedTablet_fourEntries_keepsTheUsersApart() {
    assertUsersStayApart(4);
  }

  /**
   * Cat joins on Bob's tablet, while Bob's phone and two admins decide about Bob and the tablet.
   */
  private void assertUsersStayApart(int entriesMax) {
    TestDevice phone = bob.inviteOwnDevice("phone");
    owner.receiveFrom(bob);
    Cid catId = inviteCat();
    TestDevice cat = addJoinAsCat(bob);
    actions.addVoluntaryRemoval(bob, bob);
    actions.addVoluntaryRemoval(phone, bob);
    for (TestDevice one : List.of(owner, admin)) {
      actions.addAssignment(one, bobId, Optional.empty());
      actions.addAssignment(one, bobId, Optional.of(Role.READ));
      actions.addAssignment(one, bobId, Optional.of(Role.WRITE));
      actions.addRemoval(one, bob);
    }
    SignInHistories histories = actions.after(owner);

    histories.forEach(
        entriesMax,
        steps -> {
          Optional<Step> join =
              steps.stream().filter(step -> step.is("bob", "joins as Cat")).findAny();
          if (join.isEmpty()) {
            return;
          }
          checked++;
          MemberState state = histories.stateOf(steps);
          String history = SignInHistories.describe(steps);
          List<Step> removals =
              steps.stream().filter(step -> step.action.name().equals("removes bob")).toList();
          boolean catStays = join.get().seen.containsAll(removals);
          boolean bobMayWrite =
              state.member(bobId).orElseThrow().role().equals(Optional.of(Role.WRITE));
          assertThat(state.role(cat.author))
              .as(history)
              .isEqualTo(Optional.of(Role.WRITE).filter(_ -> catStays));
          assertThat(MemberActions.writesCount(state, cat)).as(history).isEqualTo(catStays);
          assertThat(MemberActions.writesCount(state, bob))
              .as(history)
              .isEqualTo(bobMayWrite && removals.isEmpty());
          assertThat(state.memberId(cat.author)).as(history).contains(catId);
          assertThat(state.memberId(bob.author)).as(history).contains(bobId);
        });

    assertThat(checked).isPositive();
  }

  /** A second device joins with an open invite of Bob's phone, while admins remove the phone. */
  @Test
  @Tag("extended")
  void stolenPhone_addedDeviceSignsOut_givesNoWriteEffect() {
    bob.write(bob.entries.inviteOwnDevice(bob.state(), OptionalLong.empty(), digest("second")));
    owner.receiveFrom(bob);
    inviteCat();
    TestDevice second = owner.newNonMember("second");
    byte[] join = second.entries.join(second.log, digest("second"), "");
    second.write(join);
    actions.addEntry("second", "joins", second, join);
    actions.addVoluntaryRemoval(second, second);
    addJoinAsCat(second);
    actions.addVoluntaryRemoval(bob, bob);
    actions.addEntry("owner", "writes any entry", owner, owner.entries.author());
    for (TestDevice one : List.of(owner, admin)) {
      actions.addRemoval(one, bob);
      actions.addAssignment(one, bobId, Optional.empty());
    }
    SignInHistories histories = actions.after(owner);

    histories.forEach(
        5,
        steps -> {
          List<Step> without =
              steps.stream()
                  .filter(
                      step -> !step.action.actor().equals("second") || step.is("second", "joins"))
                  .toList();
          if (without.size() < steps.size()
              && without.stream().allMatch(step -> without.containsAll(step.seen))
              && !MemberActions.writesCount(histories.stateOf(without), second)) {
            checked++;
            assertThat(MemberActions.writesCount(histories.stateOf(steps), second))
                .as(SignInHistories.describe(steps))
                .isFalse();
          }
        });

    assertThat(checked).isPositive();
  }

  private Cid inviteCat() {
    return owner
        .write(
            owner.entries.invite(
                owner.state(), Role.WRITE, Set.of(), OptionalLong.empty(), "cat", digest("cat")))
        .cid();
  }

  /** Returns the device with the author key of its next user. */
  private TestDevice addJoinAsCat(TestDevice former) {
    TestDevice cat = owner.newAuthorOf(former.name, "cat");
    cat.receiveFrom(former);
    byte[] join = cat.entries.join(cat.log, digest("cat"), "");
    actions.add(new Action(former.name, "joins as Cat", cat, _ -> Optional.of(join), true));
    return cat;
  }
}
