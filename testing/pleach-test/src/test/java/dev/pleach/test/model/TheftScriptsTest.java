package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.test.model.Theft.Phone;
import dev.pleach.test.model.Theft.Victim;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks all invariants in chosen thefts, and checks that the rules of a theft have applied. */
@Tag("long")
class TheftScriptsTest {
  private static final Victim WRITER = new Victim(Role.WRITE, Phone.FIRST);

  private static Outcome assertNoViolation(Victim victim, BiConsumer<Script, Theft> steps) {
    Outcome outcome =
        Script.execute(
            Feature.parse("DEVICE_REMOVALS"),
            script -> {
              steps.accept(script, Theft.addVictim(script.run, victim));
              new FinalChecks(script.run).check();
            });
    assertThat(outcome.violations()).as(String.join("\n", outcome.steps())).isEmpty();
    return outcome;
  }

  private static void removeAsMemberAndAsOwner(Script script, Theft theft) {
    TheftActions.remove(script.run, theft, theft.otherPhone, theft.lostPhone);
    script.meet(theft.otherPhone, script.owner);
    TheftActions.remove(script.run, theft, script.owner, theft.lostPhone);
  }

  @Test
  void repeatedRemoval_thiefRemovesTheOtherPhone_isFinal() {
    Outcome outcome =
        assertNoViolation(
            WRITER,
            (script, theft) -> {
              theft.losePhone();
              removeAsMemberAndAsOwner(script, theft);
              script.write(theft.otherPhone);
              script.write(theft.lostPhone);
              AccountActions.removeDevice(script.run, theft.lostPhone, theft.otherPhone);
              script.meet(theft.lostPhone, script.writer);
            });

    assertThat(outcome.milestones())
        .contains(
            Milestone.REPEATED_REMOVAL,
            Milestone.THIEF_WRITE_REVOKED,
            Milestone.THIEF_REMOVAL_IGNORED);
  }

  @Tag("extended")
  @Test
  void repeatedRemoval_thiefUsesAnOlderInvite_isFinal() {
    Outcome outcome =
        assertNoViolation(
            WRITER,
            (script, theft) -> {
              TheftActions.leaveInvite(script.run, theft);
              script.meet(theft.lostPhone, script.owner);
              theft.losePhone();
              removeAsMemberAndAsOwner(script, theft);
              Peer added = ThiefActions.join(script.run, theft, theft.openInvites.remove(0));
              script.meet(added, theft.lostPhone);
              script.write(added);
              script.meet(added, theft.lostPhone);
              script.meet(theft.lostPhone, script.writer);
            });

    assertThat(outcome.milestones())
        .contains(Milestone.THIEF_DEVICE_IGNORED, Milestone.THIEF_WRITE_REVOKED);
  }

  @Tag("extended")
  @Test
  void repeatedRemoval_olderInviteIsSeniorToTheOtherPhone_isFinal() {
    Outcome outcome =
        assertNoViolation(
            new Victim(Role.OWNER, Phone.FIRST_BESIDE_ADDED),
            (script, theft) -> {
              TheftActions.leaveInvite(script.run, theft);
              script.meet(theft.lostPhone, theft.otherPhone);
              theft.losePhone();
              Peer added = ThiefActions.join(script.run, theft, theft.openInvites.remove(0));
              script.meet(added, theft.lostPhone);
              removeAsMemberAndAsOwner(script, theft);
              AccountActions.removeDevice(script.run, added, theft.otherPhone);
              script.meet(added, script.writer);
            });

    assertThat(outcome.milestones())
        .contains(Milestone.REPEATED_REMOVAL, Milestone.THIEF_REMOVAL_IGNORED);
  }

  @Tag("extended")
  @Test
  void removal_juniorAdminHasCancelledTheOlderInvite_isFinal() {
    Outcome outcome =
        assertNoViolation(
            new Victim(Role.ADMIN, Phone.FIRST),
            (script, theft) -> {
              TheftActions.leaveInvite(script.run, theft);
              script.meet(theft.lostPhone, script.owner);
              theft.losePhone();
              Peer junior = TheftActions.addAdmin(script.run, theft);
              TheftActions.cancelOpenInvites(script.run, theft, junior);
              script.meet(junior, script.owner);
              TheftActions.remove(script.run, theft, script.owner, theft.lostPhone);
              Peer added = ThiefActions.join(script.run, theft, theft.openInvites.remove(0));
              script.meet(added, theft.lostPhone);
              AccountActions.removeDevice(script.run, added, junior);
              script.meet(added, script.writer);
            });

    assertThat(outcome.steps()).anyMatch(step -> step.contains("cancels the invite"));
    assertThat(outcome.milestones())
        .contains(Milestone.FINAL_REMOVAL, Milestone.THIEF_DEVICE_IGNORED);
  }

  @Tag("extended")
  @Test
  void removal_byAJuniorAdmin_isReportedAsNotFinal() {
    Outcome outcome =
        assertNoViolation(
            new Victim(Role.ADMIN, Phone.FIRST),
            (script, theft) -> {
              theft.losePhone();
              Peer junior = TheftActions.addAdmin(script.run, theft);
              TheftActions.remove(script.run, theft, junior, theft.lostPhone);
            });

    assertThat(outcome.milestones())
        .contains(Milestone.LIMITED_REMOVAL)
        .doesNotContain(Milestone.FINAL_REMOVAL);
  }
}
