package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.replica.Direction;
import java.util.List;

/** Reproduces the known failures that have no seed in {@code known-failures.txt}. */
final class KnownFailureScripts {
  private KnownFailureScripts() {}

  static void perform(Cause cause, Script script) {
    switch (cause) {
      case RESTORED_COPY -> undoBesideCopiedDocument(script);
      case COPIED_CHARACTER -> revertDeletionTwice(script);
      case REVOKED_PURGE -> revokePurge(script);
      case ERASED_BEFORE_REVOCATION -> eraseOnlyCopy(script);
      case EDIT_AFTER_REVOKED_ERASURE -> evictEditAfterErasure(script);
      case SEPARATE_DECISIONS -> decideOnTwoDevices(script);
      case REVOKED_PART -> writeOnRevokedTransaction(script);
      default -> throw new IllegalArgumentException(cause + " has no script");
    }
    new FinalChecks(script.run).check();
  }

  private static void undoBesideCopiedDocument(Script script) {
    script.write(script.writer);
    script.meet(script.owner, script.writer);
    EditActions.delete(script.run, script.owner, Script.JOB, false);
    script.write(script.owner);
    PurgeActions.purge(script.run, script.owner, DocumentLocation.JOBS);
    UndoActions.undoOrRedo(script.run, script.owner, true);
    UndoActions.undoOrRedo(script.run, script.owner, true);
    UndoActions.undoOrRedo(script.run, script.writer, true);
  }

  private static void revertDeletionTwice(Script script) {
    for (boolean replaces : List.of(false, true)) {
      script.update(
          script.owner, (write, seen) -> EditActions.type(script.run, write, seen, 0, replaces));
    }
    List<Edit> deletion = script.lastCall();
    script.meet(script.owner, script.writer);
    UndoActions.revert(script.run, script.owner, deletion);
    UndoActions.revert(script.run, script.writer, deletion);
  }

  private static void revokePurge(Script script) {
    script.write(script.admin);
    script.write(script.admin);
    PurgeActions.purge(script.run, script.admin, DocumentLocation.JOBS);
    script.grant(script.admin, Role.WRITE);
  }

  private static void eraseOnlyCopy(Script script) {
    script.write(script.writer);
    script.erase(script.admin);
    script.meet(script.admin, script.writer);
    script.grant(script.admin, Role.WRITE);
  }

  private static void evictEditAfterErasure(Script script) {
    script.erase(script.admin);
    script.meet(script.admin, script.writer);
    script.write(script.writer);
    script.evict(script.writer, DocumentLocation.JOBS);
    script.meet(script.admin, script.writer);
    script.grant(script.admin, Role.WRITE);
  }

  private static void decideOnTwoDevices(Script script) {
    script.evict(script.owner, DocumentLocation.NOTES);
    script.meet(script.owner, script.admin);
    script.transfer(script.writer);
    script.meet(script.owner, script.writer);
    script.grant(script.writer, Role.READ);
    script.meet(script.owner, script.admin);
  }

  private static void writeOnRevokedTransaction(Script script) {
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
  }
}
