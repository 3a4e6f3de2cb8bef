package dev.pleach.benchmark.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that each task of the comparison produces the expected content with each Java library. */
class DocumentWorkTest {
  private static final int EDITS = 100;

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(
      mode = EXCLUDE,
      names = {"FILL", "FOLLOW"})
  void run_pleach_producesTheExpectedContent(Task task) {
    assertResult(PeerLibrary.PLEACH, task, history(task));
  }

  @ParameterizedTest
  @EnumSource(
      mode = EXCLUDE,
      names = {"FILL", "FOLLOW", "MOVE", "VERIFY", "HASH", "MEMORY"})
  @Tag("integration")
  void run_automerge_producesTheExpectedContent(Task task) {
    assertResult(PeerLibrary.AUTOMERGE_JAVA, task, history(task));
  }

  @Test
  void run_branchesOfARecording_producesTheExpectedText() {
    assertResult(
        PeerLibrary.PLEACH,
        Task.BRANCH,
        RecordedBranches.of(HistoryShape.CODE.history(EDITS), EDITS));
  }

  @Test
  void run_whiteboard_producesTheExpectedContent() {
    assertResult(PeerLibrary.PLEACH, Task.MEMORY, ScriptGenerator.whiteboard(20));
  }

  @Test
  void run_openAfterEdit_loadsTheSavedDocument() {
    History typed = history(Task.EDIT);
    assertResult(PeerLibrary.PLEACH, Task.EDIT, typed);
    assertResult(
        PeerLibrary.PLEACH,
        Task.OPEN,
        new History(typed.transactions().subList(0, 1), typed.text()));
  }

  private void assertResult(PeerLibrary library, Task task, History history) {
    try (Work work = JavaPeer.work(library, task, history, folder.resolve("saved"))) {
      for (int round = 0; round < 2; round++) {
        work.prepare();
        work.run();
        assertThat(work.result()).isNotEmpty().isEqualTo(history.text());
        assertThat(work.bytes() > 0).isEqualTo(task != Task.FORK);
      }
    }
  }

  private static History history(Task task) {
    return switch (task) {
      case STREAM, MERGE -> TypingHistoryGenerator.liveCollaboration(EDITS);
      case BRANCH -> TypingHistoryGenerator.offlineBranches(EDITS);
      case BATCH -> TypingHistoryGenerator.scattered(EDITS);
      case OPEN_MANY -> ScriptGenerator.smallDocuments(3);
      case MOVE -> ScriptGenerator.lateMoves(10);
      case MEMORY -> ScriptGenerator.spreadsheet(20);
      case FIELDS -> TypingHistoryGenerator.fields(EDITS);
      case LIST -> TypingHistoryGenerator.list(EDITS);
      case MARKS -> TypingHistoryGenerator.marks(10, EDITS);
      default -> TypingHistoryGenerator.singleWriter(EDITS);
    };
  }
}
