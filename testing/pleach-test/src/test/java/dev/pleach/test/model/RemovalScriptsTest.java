package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.UnsentChanges;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks all invariants while a device that has the last copy of some data frees space. */
@Tag("long")
class RemovalScriptsTest {
  private static final int LARGE_BYTES = 300_000;

  private interface Steps {
    void perform(Script script) throws IOException;
  }

  private static void assertNoViolation(String features, Steps steps) {
    Outcome outcome =
        Script.execute(
            Feature.parse(features),
            script -> {
              script.run.attempt(() -> steps.perform(script));
              script.run.conservation.check();
              new FinalChecks(script.run).check();
            });
    assertThat(outcome.violations()).as(String.join("\n", outcome.steps())).isEmpty();
  }

  @Test
  void eviction_downloadIsTheLastCopy_keepsTheAttachment() {
    assertNoViolation(
        "ATTACHMENTS",
        script -> {
          leaveLastCopyOnWriter(script);
          StorageActions.freeSpace(
              script.run, script.writer, DocumentLocation.JOBS, UnsentChanges.KEEP);
        });
  }

  @Test
  void storageLimit_downloadIsTheLastCopy_keepsTheAttachment() {
    assertNoViolation(
        "ATTACHMENTS+STORAGE_LIMITS",
        script -> {
          leaveLastCopyOnWriter(script);
          attach(script, script.writer, DocumentLocation.ALL.get(1));
          script.run.network.pass(Duration.ofMinutes(2));
        });
  }

  @Test
  void eviction_afterJoiningForAnotherCollection_keepsTheUnsentWrite() {
    assertNoViolation(
        "SELECTIONS",
        script -> {
          script.write(script.writer);
          StorageActions.leaveAndJoin(
              script.run, script.writer, UnsentChanges.DISCARD, DocumentLocation.NOTES);
          script.evict(script.writer, DocumentLocation.JOBS);
        });
  }

  @Test
  void eviction_afterRestoringForAnotherCollection_keepsTheUnsentWrite() {
    assertNoViolation(
        "SELECTIONS",
        script -> {
          script.write(script.writer);
          StorageActions.restoreWithSelection(script.run, script.writer, DocumentLocation.NOTES);
          script.evict(script.writer, DocumentLocation.JOBS);
        });
  }

  private static void leaveLastCopyOnWriter(Script script) throws IOException {
    Run run = script.run;
    // The admin would otherwise prefetch a further copy.
    RemovalActions.evict(run, script.admin, DocumentLocation.JOBS, UnsentChanges.DISCARD, false);
    attach(script, script.owner, Script.JOB);
    StorageActions.openAttachments(run, script.writer);
    StorageActions.freeSpace(run, script.owner, DocumentLocation.JOBS, UnsentChanges.DISCARD);
    run.conservation.check();
  }

  private static void attach(Script script, Peer peer, DocumentLocation location)
      throws IOException {
    SharingActions.attach(script.run, peer, location, new byte[LARGE_BYTES]);
    script.run.conservation.check();
  }
}
