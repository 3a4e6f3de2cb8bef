package dev.pleach.node.internal.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.node.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.ParseResult;

/** Tests the parsing and validation of a node's settings file. */
class SettingsFileTest {
  @TempDir private Path folder;

  private static ParseResult parsed(String... arguments) {
    String[] all = SettingsFile.addTo(arguments, CommandRun::commandLine);
    return CommandRun.commandLine(all).parseArgs(all).subcommand();
  }

  @Test
  void settings_savedByNotepad_areReadAndOverriddenByFlags() throws IOException {
    String text =
        """
        \ufeff# mine
        via = folder:C:\\Users\\Jörg\\new #1
        via = "folder:D:\\"

        listen=/ip4/127.0.0.1/tcp/1
        listen=/ip4/127.0.0.1/tcp/2
        topic = one
        max-storage = 2 GB
        relay = true
        no-pubsub = TRUE
        no-p2p = false
        """;
    Files.writeString(folder.resolve("pleach.properties"), text.replace("\n", "\r\n"));
    ParseResult all =
        parsed("join", "link", "--data", folder.toString(), "--topic", "two", "--relay=false");
    assertThat(all.matchedOptionValue("--via", List.<String>of()))
        .containsExactly("folder:C:\\Users\\Jörg\\new #1", "folder:D:\\");
    assertThat(all.matchedOptionValue("--listen", List.<String>of())).hasSize(2);
    assertThat(all.matchedOptionValue("--topic", List.<String>of())).containsExactly("two");
    assertThat(all.commandSpec().findOption("--max-storage").<Long>getValue())
        .isEqualTo(2_000_000_000L);
    assertThat(all.matchedOptionValue("--relay", true)).isFalse();
    assertThat(all.matchedOptionValue("--no-pubsub", false)).isTrue();
    assertThat(all.matchedOptionValue("--no-p2p", false)).isFalse();
  }

  @Test
  void settings_relativePath_isResolvedAgainstFile() throws IOException {
    Path file = Files.writeString(folder.resolve("node.conf"), "data = here");
    assertThat(parsed("start", "--config", file.toString()).matchedOptionValue("--data", folder))
        .isEqualTo(folder.resolve("here"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "lisen = x | are: announce, attachments",
        "max-storage = much | --max-storage",
        "http = 80:80:x | --http",
        "relay = yes | true, or false",
        "http = | HOST:PORT",
        "http: 127.0.0.1:1 | key = value",
        "store = rocksdb | already set in line 1",
        "data = x | --config"
      })
  void settings_invalidLine_isRejectedWithLineNumber(String line, String remedy)
      throws IOException {
    Path file = Files.writeString(folder.resolve("pleach.properties"), "store = memory\n" + line);
    CommandRun run = CommandRun.of("start", "--data", folder.toString());
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.commandMessages())
        .singleElement()
        .asString()
        .contains(file + "', line 2: ", remedy);
  }

  @Test
  void warning_commentOrNoBreakSpace_isReportedUnlessQuoted() {
    assertThat(SettingsFile.warning("data = notes # main").orElseThrow())
        .contains("comment")
        .doesNotContain("notes");
    assertThat(SettingsFile.warning("data =\u00a0notes").orElseThrow()).contains("no-break space");
    assertThat(List.of("data = \"notes # main\"", "http-token = a#b;c", "via = https://host/a"))
        .allMatch(line -> SettingsFile.warning(line).isEmpty());
  }

  @Test
  void export_settingOfTheMemoryStore_isIgnored() throws IOException {
    Files.writeString(folder.resolve("pleach.properties"), "store = memory");
    assertThat(parsed("export", "--data", folder.toString()).hasMatchedOption("--store")).isFalse();
  }
}
