package dev.pleach.benchmark.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.support.BadInputException;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the generated edit histories, and the reading and writing of trace files. */
class EditHistoryTest {
  @TempDir private Path folder;

  @Test
  void merge_typingHistories_producesTheExpectedText() {
    for (History history :
        new History[] {
          TypingHistoryGenerator.singleWriter(5_000),
          TypingHistoryGenerator.liveCollaboration(3_000),
          TypingHistoryGenerator.liveCollaboration(1_000).repeated(3),
          TypingHistoryGenerator.offlineBranches(3_000),
          RecordedBranches.of(HistoryShape.CODE.history(2_000), 1_500)
        }) {
      assertThat(new InternalMerge(history, true).run()).isEqualTo(history.text());
      assertThat(new InternalMerge(history, false).run()).isEqualTo(history.text());
      List<Block> blocks = HistoryBlocks.of(history);
      assertThat(HistoryBlocks.decode(HistoryBlocks.encode(blocks)))
          .map(SignedBlock::block)
          .isEqualTo(blocks);
      assertThat(history.text()).hasSizeGreaterThan(400);
    }
  }

  @Test
  void merge_eachShape_producesTheExpectedText() {
    for (HistoryShape shape : HistoryShape.values()) {
      History history = shape.history(4_000);
      assertThat(new InternalMerge(history, true).run()).as(shape.id()).isEqualTo(history.text());
      assertThat(history.isConcurrent()).isEqualTo(shape == HistoryShape.AUTHORS);
    }
    assertThat(History.read(Path.of("code"))).isEqualTo(HistoryShape.CODE.history());
  }

  @Test
  @Tag("long")
  void read_initialTextAndPasteLargerThanABlock_areSupported() throws IOException {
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
    assertThat(new InternalMerge(trace, true).run()).isEqualTo(start + "\u4e2d" + pasted);
    try (OpenStoreWork store = new OpenStoreWork(trace)) {
      store.prepare();
      store.run();
      assertThat(store.result()).isEqualTo(start + "\u4e2d" + pasted);
    }
  }

  @Test
  void merge_concurrentWordsAtOnePosition_doNotInterleave() {
    History history = TypingHistoryGenerator.crowd(30);
    assertThat(new InternalMerge(history, true).run().substring(1, 151).split(" "))
        .containsExactlyInAnyOrder(history.text().substring(1, 151).split(" "));
  }

  /**
   * Tests against the statistics of recorded histories, which have 70 % insertions in runs of 24
   * edits, and 9 % merges.
   */
  @Test
  void generatedHistories_resembleRecordedHistories() {
    History singleWriter = TypingHistoryGenerator.singleWriter(100_000);
    long insertions =
        singleWriter.transactions().stream()
            .filter(transaction -> transaction.patches().get(0).deleted() == 0)
            .count();
    assertThat(insertions).isBetween(60_000L, 80_000L);
    int next = -1;
    int runs = 0;
    for (History.Transaction transaction : singleWriter.transactions()) {
      Patch patch = transaction.patches().get(0);
      runs += patch.position() == next || patch.position() + 1 == next ? 0 : 1;
      next = patch.position() + patch.inserted().length();
    }
    assertThat(100_000 / runs).isBetween(15, 60);
    assertThat(
            TypingHistoryGenerator.liveCollaboration(10_000).transactions().stream()
                .filter(transaction -> transaction.parents().size() == 2)
                .count())
        .isBetween(400L, 1_200L);
  }

  @Test
  void writeAndRead_roundTrips() throws IOException {
    History history = TypingHistoryGenerator.liveCollaboration(500);
    Path file = folder.resolve("history.json");
    history.write(file);
    assertThat(History.read(file)).isEqualTo(history);
  }

  @Test
  void read_traceWithoutParents_isSequential() throws IOException {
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
    assertThat(new InternalMerge(trace, true).run()).isEqualTo("a_");
  }

  @Test
  void read_missingOrInvalidFile_reportsTheFileName() throws IOException {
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
