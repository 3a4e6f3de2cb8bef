package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.node.CommandRun;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code pleach replay} with traces whose edits are too large for one block. */
@Tag("integration")
@Tag("extended")
class ReplayCommandTest {
  @TempDir private Path folder;

  /**
   * Two writers edit a book that one of them has pasted, and one writer deletes most of the book.
   */
  @ParameterizedTest
  @ValueSource(strings = {"merge", "ops", "stream"})
  void replay_concurrentTraceWithLargePaste_succeeds(String mode) throws IOException {
    String book = "hedge ".repeat(30_000);
    String trace =
        """
        {"kind": "concurrent", "numAgents": 2, "endContent": "The end", "txns": [
          {"agent": 0, "parents": [], "patches": [[0, 0, "%s"]]},
          {"agent": 0, "parents": [0], "patches": [[0, %d, ""]]},
          {"agent": 1, "parents": [0], "patches": [[%d, 0, " end"]]},
          {"agent": 1, "parents": [1, 2], "patches": [[0, 0, "The"]]}]}
        """
            .formatted(book, book.length(), book.length());
    Path file = folder.resolve("book.json.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write(trace.getBytes(StandardCharsets.UTF_8));
    }
    CommandRun run = CommandRun.of("replay", "--mode", mode, file.toString());
    assertThat(run.exitCode()).as(run.messages()).isZero();
    assertThat(run.output()).contains("\"ok\":true");
  }

  @ParameterizedTest
  @ValueSource(strings = {"blocks", "merge"})
  void replay_initialTextAndMegabytePaste_succeeds(String mode) throws IOException {
    String start = "\uD83C\uDF33".repeat(70_000);
    String pasted = "\u00e9t\u00e9 ".repeat(200_000);
    String trace =
        """
        {"txns": [{"patches": [[69999, 1, "%s", "noon"]]}, {"patches": [[0, 69999, "!"]]}],
          "startContent": "%s", "endContent": "!%s"}
        """
            .formatted(pasted, start, pasted);
    Path file = Files.writeString(folder.resolve("pasted.json"), trace);
    CommandRun run = CommandRun.of("replay", "--mode", mode, file.toString());
    assertThat(run.exitCode()).as(run.messages()).isZero();
  }
}
