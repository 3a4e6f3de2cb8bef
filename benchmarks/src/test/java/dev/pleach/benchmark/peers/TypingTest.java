package dev.pleach.benchmark.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.benchmark.BadInputException;
import dev.pleach.benchmark.peers.History.Patch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the generated edit histories, and the reading and writing of trace files. */
class TypingTest {
  @TempDir private Path folder;

  @Test
  void aMergeEndsWithTheTextThatTheHistoryStates() {
    for (History history :
        new History[] {
          Typing.alone(5_000),
          Typing.together(3_000),
          Typing.together(1_000).repeated(3),
          Typing.apart(3_000)
        }) {
      assertThat(new MergedBlocks(history, true).run()).isEqualTo(history.text());
      assertThat(new MergedBlocks(history, false).run()).isEqualTo(history.text());
      assertThat(history.text()).hasSizeGreaterThan(400);
    }
  }

  @Test
  void eachShapeEndsWithTheTextThatItStates() {
    for (Shape shape : Shape.values()) {
      History history = shape.history(4_000);
      assertThat(new MergedBlocks(history, true).run()).as(shape.id()).isEqualTo(history.text());
      assertThat(history.isConcurrent()).isEqualTo(shape == Shape.AUTHORS);
    }
    assertThat(History.read(Path.of("code"))).isEqualTo(Shape.CODE.history());
  }

  @Test
  @Tag("long")
  void aTraceMayStartWithTextAndPasteMoreThanABlockHolds() throws IOException {
    String start = "\u4e2d".repeat(70_000);
    String pasted = "0123456789".repeat(100_000);
    String many = ", [0, 0, \"\u4e2d\"], [9000, 1, \"\"]".repeat(12_000);
    Path file =
        Files.writeString(
            folder.resolve("trace.json"),
            """
            {"txns": [{"patches": [[69999, 1, "%s", "noon"]]}, {"patches": [[1, 69998, ""]]},
              {"patches": [[0, 0, "%s"]%s]}], "startContent": "%s"}
            """
                .formatted(pasted, start, many, start));
    History trace = History.read(file);
    assertThat(new MergedBlocks(trace, true).run()).isEqualTo(start + "\u4e2d" + pasted);
    try (OpenedStore store = new OpenedStore(trace)) {
      store.prepare();
      assertThat(store.run()).isEqualTo(start + "\u4e2d" + pasted);
    }
  }

  @Test
  void wordsWrittenAtOnePlaceStayWhole() {
    History history = Typing.crowd(30);
    assertThat(new MergedBlocks(history, true).run().substring(1, 151).split(" "))
        .containsExactlyInAnyOrder(history.text().substring(1, 151).split(" "));
  }

  @Test
  void fieldsEndWithWhatWasSet() {
    History history = Typing.fields(500);
    SetFields fields = new SetFields(history);
    for (int i = 0; i < 2; i++) {
      fields.prepare();
      assertThat(fields.run()).isEqualTo(history.text());
    }
  }

  /**
   * Tests against the statistics of recorded histories, which have 70 % insertions in runs of 24
   * edits, and 9 % merges.
   */
  @Test
  void historiesResembleRecordedOnes() {
    History alone = Typing.alone(100_000);
    long insertions =
        alone.transactions().stream().filter(one -> one.patches().get(0).deleted() == 0).count();
    assertThat(insertions).isBetween(60_000L, 80_000L);
    int next = -1;
    int runs = 0;
    for (History.Transaction one : alone.transactions()) {
      Patch patch = one.patches().get(0);
      runs += patch.position() == next || patch.position() + 1 == next ? 0 : 1;
      next = patch.position() + patch.inserted().length();
    }
    assertThat(100_000 / runs).isBetween(15, 60);
    assertThat(
            Typing.together(10_000).transactions().stream()
                .filter(one -> one.parents().size() == 2)
                .count())
        .isBetween(400L, 1_200L);
  }

  @Test
  void aHistoryIsReadAsItWasWritten() throws IOException {
    History history = Typing.together(500);
    Path file = folder.resolve("history.json");
    history.write(file);
    assertThat(History.read(file)).isEqualTo(history);
  }

  @Test
  void aSequentialTraceHasEachTransactionOnTheOneBefore() throws IOException {
    Path file = folder.resolve("trace.json");
    Files.writeString(
        file,
        """
        {"startContent": "", "endContent": "a_", "txns": [
          {"time": "2020-01-01T00:00:00Z", "patches": [[0, 0, "ab"]]},
          {"time": "2020-01-01T00:00:01Z", "patches": [[1, 1, ""], [1, 0, "\uD83C\uDF33"]]}]}
        """);
    History trace = History.read(file);
    assertThat(trace.isConcurrent()).isFalse();
    assertThat(new MergedBlocks(trace, true).run()).isEqualTo("a_");
  }

  @Test
  void aFileThatIsNoTraceIsNamed() throws IOException {
    assertThatThrownBy(() -> History.read(folder.resolve("gone.json")))
        .isInstanceOf(BadInputException.class)
        .hasMessageContaining("gone.json");
    Path other = Files.writeString(folder.resolve("other.json"), "{\"a\": 1}");
    assertThatThrownBy(() -> History.read(other))
        .isInstanceOf(BadInputException.class)
        .hasMessageContaining("other.json")
        .hasMessageContaining("txns");
  }
}
