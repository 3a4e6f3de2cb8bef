package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks all invariants while a device joins or is removed beside another decision. */
@Tag("long")
class SignInScriptsTest {
  @Test
  void signIn_twoAdminsAreNotConnected_keepsTheNewUser() {
    assertNoViolation(
        "LEAVING",
        script -> {
          Run run = script.run;
          AccountActions.giveUpRole(run, script.writer, Optional.empty());
          script.meet(script.writer, script.owner);
          SignIns.Invitation invitation = AccountActions.inviteWriter(run, script.owner, "user");
          script.meet(script.writer, script.owner);
          AccountActions.signIn(run, script.writer, invitation);
          run.network.heal();
          run.network.partition(script.owner.device);
          run.network.pass(Duration.ofSeconds(1));
          run.network.disconnectAll();
          script.meet(script.writer, script.owner);
        });
  }

  @Test
  void signIn_formerMemberIsRemovedConcurrently_keepsTheNewUser() {
    assertNoViolation(
        "MEMBERS+SIGN_OUTS",
        script -> {
          Run run = script.run;
          MemberActions.changeRole(run, script.owner, script.writer, Optional.empty());
          AccountActions.signOut(run, script.writer);
          AccountActions.signIn(
              run, script.writer, AccountActions.inviteWriter(run, script.admin, "user"));
          script.meet(script.writer, script.admin);
          script.write(script.writer);
          script.meet(script.writer, script.admin);
          script.meet(script.owner, script.admin);
        });
  }

  @Test
  void removeDevice_lostPhoneRemovesTheLinkedPhone_keepsThatPhone() {
    assertNoViolation(
        "DEVICE_REMOVALS",
        script -> {
          Run run = script.run;
          Theft theft = Theft.addVictim(run, new Theft.Victim(Role.WRITE, Theft.Phone.ADDED));
          theft.losePhone();
          TheftActions.remove(run, theft, script.owner, theft.lostPhone);
          AccountActions.removeDevice(run, theft.lostPhone, theft.otherPhone);
          script.meet(theft.lostPhone, script.admin);
        });
  }

  private static void assertNoViolation(String features, Consumer<Script> steps) {
    Outcome outcome =
        Script.execute(
            Feature.parse(features),
            script -> {
              steps.accept(script);
              new FinalChecks(script.run).check();
            });
    assertThat(outcome.violations()).as(String.join("\n", outcome.steps())).isEmpty();
  }
}
