package dev.pleach.dag.member.internal;

import static dev.pleach.dag.member.internal.TestDevice.digest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.SignInHistories.Action;
import dev.pleach.dag.member.internal.SignInHistories.Step;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests all small histories of a theft. The stolen phone belongs to an admin who is senior to a
 * second admin. The phone has an open invite, and a backup that an honest tablet has restored. The
 * owner removes the phone once, at any point.
 */
class ThiefLawsTest {
  private final TestDevice owner = TestDevice.founder("owner");
  private final TestDevice phone = owner.invite("phone", Role.ADMIN);
  private final TestDevice admin = owner.invite("admin", Role.ADMIN);
  private final MemberActions actions = new MemberActions();
  private final TestDevice tablet;
  private final TestDevice guest;
  private final TestDevice copy;
  private final TestDevice again;
  private int checked;

  ThiefLawsTest() {
    phone.receiveFrom(owner);
    phone.write(phone.entries.inviteByArchive(phone.state(), digest("backup")));
    tablet = phone.join("tablet", "backup");
    Cid open =
        phone
            .write(
                phone.entries.inviteOwnDevice(phone.state(), OptionalLong.empty(), digest("open")))
            .cid();
    guest = addJoin("guest", phone.newNonMember("guest"), "open");
    copy = addJoin("copy", phone.newNonMember("copy"), "backup");
    again = addJoin("phone", phone.restored(), "backup");
    for (TestDevice thief : List.of(phone, guest, copy)) {
      actions.addAssignment(thief, admin.member().id(), Optional.empty());
      actions.addRemoval(thief, tablet);
      actions.addVoluntaryRemoval(thief, thief);
    }
    actions.add(
        new Action(
            "admin",
            "cancels the invite",
            admin,
            state -> Optional.of(admin.entries.takeBack(state, open, Set.of(MemberActions.BOOK))),
            false));
    actions.addRemoval(admin, phone);
    actions.addEntry("tablet", "writes any entry", tablet, tablet.entries.author());
    actions.addVoluntaryRemoval(tablet, phone);
    actions.add(
        new Action(
            "owner",
            "calls",
            owner,
            state ->
                Optional.of(
                    owner
                        .entries
                        .revocations(state)
                        .removeDevice(phone.peerKey.publicKey(), MemberActions.NOTHING)
                        .get(0)),
            true));
  }

  private TestDevice addJoin(String actor, TestDevice device, String invite) {
    actions.addEntry(actor, "joins", device, device.entries.join(device.log, digest(invite), ""));
    return device;
  }

  @Test
  @Tag("long")
  void removeDevice_threeEntries_voidsAllUnseenEntries() {
    assertLaws(3);
  }

  @Test
  @Tag("extended")
  void removeDevice_fourEntries_voidsAllUnseenEntries() {
    assertLaws(4);
  }

  private void assertLaws(int entriesMax) {
    SignInHistories histories = actions.after(phone);
    histories.forEach(
        entriesMax,
        steps -> {
          assertJoinEvadesNoRemoval(histories, steps);
          steps.stream()
              .filter(step -> step.is("owner", "calls"))
              .forEach(call -> assertUnseenEntriesAreVoid(histories, steps, call));
        });
    assertThat(checked).isPositive();
  }

  private void assertJoinEvadesNoRemoval(SignInHistories histories, List<Step> steps) {
    if (steps.stream().anyMatch(step -> step.is("tablet", "gives up phone"))
        && steps.stream()
            .allMatch(step -> step.action.actor().equals("tablet") || step.is("phone", "joins"))) {
      assertThat(histories.stateOf(steps).role(phone.peerKey.publicKey()))
          .as(SignInHistories.describe(steps))
          .isEmpty();
    }
  }

  private void assertUnseenEntriesAreVoid(SignInHistories histories, List<Step> steps, Step call) {
    // A device whose join the owner has seen needs its own removal.
    Set<String> ended = new HashSet<>(Set.of("guest", "copy"));
    call.seen.forEach(step -> ended.remove(step.action.actor()));
    ended.add("phone");
    List<Step> rest =
        steps.stream()
            .filter(step -> !ended.contains(step.action.actor()) || call.seen.contains(step))
            .toList();
    if (rest.size() == steps.size()) {
      return;
    }
    checked++;
    MemberState state = histories.stateOf(steps);
    String history = SignInHistories.describe(steps);
    for (TestDevice thief : List.of(phone, again, guest, copy)) {
      if (thief.equals(again) || ended.contains(thief.name)) {
        assertThat(state.role(thief.author)).as(history).isEmpty();
        assertThat(MemberActions.writesCount(state, thief)).as(history).isFalse();
      }
    }
    if (rest.stream().allMatch(step -> rest.containsAll(step.seen))) {
      MemberState without = histories.stateOf(rest);
      for (TestDevice honest : List.of(owner, admin, tablet)) {
        assertThat(state.role(honest.author)).as(history).isEqualTo(without.role(honest.author));
        assertThat(MemberActions.writesCount(state, honest))
            .as(history)
            .isEqualTo(MemberActions.writesCount(without, honest));
      }
    }
  }
}
