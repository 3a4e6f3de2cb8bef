package dev.pleach.node.internal.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.node.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Tests that the former names of options and commands are equivalent to the standard names. */
class FormerNamesTest {
  @TempDir Path folder;

  private static CommandSpec parse(String... arguments) {
    List<CommandLine> commands =
        CommandRun.commandLine(arguments).parseArgs(arguments).asCommandLineList();
    return commands.get(commands.size() - 1).getCommandSpec();
  }

  private CommandSpec parseSettings(String settings) throws IOException {
    Path file = Files.writeString(folder.resolve("node.conf"), settings);
    String[] arguments = {"start", "--config", file.toString()};
    return parse(SettingsFile.addTo(arguments, CommandRun::commandLine));
  }

  private static String value(CommandSpec command, String option) {
    return String.valueOf(command.findOption(option).<Object>getValue());
  }

  @ParameterizedTest
  @CsvSource({
    "client database create, --private, --closed, true, true",
    "client collection list, --local, --here, true, true",
    "client doc export todos out.json, --revoked, --uncounted, true, true",
    "start, --host-quota, --host-room, 5kB, 5000",
    "start, --max-storage, --room, 5kB, 5000"
  })
  @Tag("long")
  void option_eitherName_hasSameValue(
      String command, String name, String former, String text, String value) {
    for (String given : List.of(name, former)) {
      CommandSpec parsed = parse((command + " " + given + "=" + text).split(" "));
      assertThat(value(parsed, name)).isEqualTo(value);
      assertThat(parsed.commandLine().getUsageMessage()).contains(name).doesNotContain(former);
    }
  }

  @ParameterizedTest
  @CsvSource({"host-quota, host-room", "max-storage, room"})
  void setting_eitherKey_hasSameValue(String key, String former) throws IOException {
    for (String given : List.of(key, former)) {
      assertThat(value(parseSettings(given + " = 2 MB"), "--" + key)).isEqualTo("2000000");
    }
    assertThatThrownBy(() -> parseSettings(key + " = 2 MB\n" + former + " = 3 MB"))
        .hasMessageContaining("already set in line 1");
  }

  @ParameterizedTest
  @CsvSource({
    "collection, evict, drop, todos",
    "database, synced-collections, keep, todos",
    "database, stop-hosting, unhost, ADDRESS TOKEN",
    "database, rename, set-name, garden",
    "subscription, add, subscribe, todos mine {}",
    "subscription, remove, unsubscribe, todos mine",
    "subscription, peer, peer-filter, todos PEER {}"
  })
  void command_alias_selectsSameCommand(String group, String name, String alias, String arguments) {
    for (String given : List.of(name, alias)) {
      String line = String.join(" ", "client", group, given, arguments);
      assertThat(parse(line.split(" ")).name()).isEqualTo(name);
    }
  }

  @Test
  void command_eitherName_selectsSameCommand() {
    for (String given : List.of("purge-history", "forget-history")) {
      assertThat(parse("client", "doc", given, "todos", "{}").name()).isEqualTo("purge-history");
    }
  }
}
