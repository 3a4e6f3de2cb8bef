package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Watch;
import dev.pleach.replica.Direction;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks all invariants in situations with revocations that few seeds reach. */
@Tag("long")
@Tag("extended")
class RevocationScriptsTest {
  private static void assertNoViolation(String features, Consumer<Script> steps) {
    Outcome outcome =
        Script.execute(
            Feature.parse(features), steps.andThen(script -> new FinalChecks(script.run).check()));
    assertThat(outcome.violations()).as(String.join("\n", outcome.steps())).isEmpty();
  }

  @Test
  void revokedPurge_keepsTheValidWrites() {
    assertNoViolation(
        "PURGE+MEMBERS",
        script -> {
          script.write(script.admin);
          script.write(script.admin);
          PurgeActions.purge(script.run, script.admin, DocumentLocation.JOBS);
          script.grant(script.admin, Role.WRITE);
        });
  }

  @Test
  void readmission_interruptedSyncOfASecondPurge_keepsTheOwnWrites() {
    assertNoViolation("PURGE+MEMBERS", RevocationScriptsTest::purgeBeforeAndAfterARemoval);
  }

  private static void purgeBeforeAndAfterARemoval(Script script) {
    Run run = script.run;
    script.write(script.admin);
    script.write(script.admin);
    script.meet(script.owner, script.admin);
    PurgeActions.purge(run, script.admin, DocumentLocation.JOBS);
    MemberActions.changeRole(run, script.owner, script.admin, Optional.empty());
    script.meet(script.owner, script.admin);
    script.write(script.owner);
    PurgeActions.purge(run, script.owner, DocumentLocation.JOBS);
    script.grant(script.admin, Role.ADMIN);
    for (int frames = 4; frames <= 8; frames++) {
      NetworkActions.meetInterrupted(run, script.owner, script.admin, frames);
      run.conservation.check();
    }
  }

  @Test
  void undoOfAPurgedDelete_besideAnotherUndo_doublesNothing() {
    assertNoViolation(
        "DELETE+PURGE+UNDO",
        script -> {
          script.write(script.writer);
          script.meet(script.owner, script.writer);
          EditActions.delete(script.run, script.owner, Script.JOB, false);
          script.write(script.owner);
          PurgeActions.purge(script.run, script.owner, DocumentLocation.JOBS);
          UndoActions.undoOrRedo(script.run, script.owner, true);
          UndoActions.undoOrRedo(script.run, script.owner, true);
          UndoActions.undoOrRedo(script.run, script.writer, true);
        });
  }

  @Test
  void insertAfterRevokedDelete_doesNotOverrideAValidDelete() {
    assertNoViolation(
        "DELETE+MEMBERS",
        script -> {
          EditActions.delete(script.run, script.writer, Script.JOB, false);
          script.meet(script.writer, script.admin);
          script.write(script.admin);
          script.write(script.admin);
          script.grant(script.writer, Role.READ);
          EditActions.delete(script.run, script.owner, Script.JOB, false);
        });
  }

  @Test
  void revokedErasure_ofTheOnlyCopy_isReported() {
    assertNoViolation(
        "ERASE+MEMBERS",
        script -> {
          script.write(script.writer);
          script.erase(script.admin);
          script.meet(script.admin, script.writer);
          script.grant(script.admin, Role.WRITE);
        });
  }

  @Test
  void revokedErasure_keepsAnEditThatItsAuthorHasEvicted() {
    assertNoViolation(
        "ERASE+MEMBERS+DROP_COLLECTION",
        script -> {
          script.erase(script.admin);
          script.meet(script.admin, script.writer);
          script.write(script.writer);
          script.evict(script.writer, DocumentLocation.JOBS);
          script.meet(script.admin, script.writer);
          script.grant(script.admin, Role.WRITE);
        });
  }

  @Test
  void decisionsOfTwoDevices_keepATransactionWhole() {
    assertNoViolation(
        "TRANSACTIONS+MEMBERS+DROP_COLLECTION",
        script -> {
          script.evict(script.owner, DocumentLocation.NOTES);
          script.meet(script.owner, script.admin);
          script.transfer(script.writer);
          script.meet(script.owner, script.writer);
          script.grant(script.writer, Role.READ);
          script.meet(script.owner, script.admin);
        });
  }

  @Test
  void decision_afterAWriteOnOnePart_keepsATransactionWhole() {
    assertNoViolation(
        "TRANSACTIONS+MEMBERS+REPLICATORS",
        script -> {
          script.transfer(script.writer);
          script.write(script.writer);
          script.writer.closed.add(DocumentLocation.NOTES);
          script
              .writer
              .database()
              .addReplicator(
                  script.owner.device.address(), List.of(DocumentLocation.JOBS), Direction.PUSH);
          script.meet(script.owner, script.writer);
          script.write(script.owner);
          script.grant(script.writer, Role.READ);
        });
  }

  @Test
  void removalBesideSignIn_reportsTheWritesUnderTheNewMember() {
    assertNoViolation(
        "SIGN_OUTS+DEVICE_REMOVALS",
        script -> {
          Run run = script.run;
          AccountActions.signOut(run, script.writer);
          AccountActions.removeDevice(run, script.owner, script.writer);
          AccountActions.signIn(
              run, script.writer, AccountActions.inviteWriter(run, script.admin, "user"));
          script.meet(script.writer, script.admin);
          script.write(script.writer);
          script.meet(script.writer, script.admin);
          script.meet(script.owner, script.admin);
        });
  }

  @Test
  void firstSync_ofASignedOutDevice_isCompleteOnlyWithTheErasures() {
    assertNoViolation(
        "ERASE+PARTIAL_DEVICE+SIGN_OUTS", RevocationScriptsTest::eraseDuringSignedOutFirstSync);
  }

  private static void eraseDuringSignedOutFirstSync(Script script) {
    Run run = script.run;
    AccountActions.removeDevice(run, script.owner, script.admin);
    script.writer.database().setSyncedCollections(List.of("*"));
    script.write(script.writer);
    AccountActions.signOut(run, script.writer);
    RemovalActions.erase(run, script.owner, new DocumentLocation(DocumentLocation.NOTES, "x"));
    script.meet(script.owner, script.writer);
  }

  @Test
  void conflictHandler_revokedWriteTakesEffectAgain_keepsRemovedElementsRemoved() {
    assertNoViolation("CONFLICT_HANDLER+ADMINS", RevocationScriptsTest::replaceTagBesideDemotion);
  }

  private static void replaceTagBesideDemotion(Script script) {
    Run run = script.run;
    ConflictHandlers.editTags(run, script.admin, Script.JOB, false);
    script.meet(script.admin, script.writer);
    ConflictHandlers.editTags(run, script.owner, Script.JOB, true);
    ConflictHandlers.editTags(run, script.writer, Script.JOB, true);
    ConflictHandlers.editTags(run, script.admin, Script.JOB, false);
    // The owner must resolve the conflict, because the writer's result would be revoked.
    script.writer.conflictHandlers.forEach(Watch::close);
    script.meet(script.writer, script.owner);
    MemberActions.changeRole(run, script.admin, script.writer, Optional.of(Role.READ));
    script.meet(script.admin, script.writer);
    ConflictHandlers.editTags(run, script.admin, Script.JOB, true);
    ConflictHandlers.editTags(run, script.owner, Script.JOB, true);
  }
}
