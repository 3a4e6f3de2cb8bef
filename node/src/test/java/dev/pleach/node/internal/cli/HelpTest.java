package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.node.CommandRun;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the help, the suggestions and the completion script. No command contacts a node. */
@Tag("integration")
class HelpTest {
  @ParameterizedTest
  @ValueSource(strings = {"start", "client doc find", "client p2p replicator add"})
  void help_nestedCommand_equalsHelpOption(String command) {
    CommandRun run = CommandRun.of(("help " + command).split(" "));
    assertThat(run.output()).startsWith("Usage: pleach " + command);
    assertThat(run).isEqualTo(CommandRun.of((command + " --help").split(" ")));
  }

  @Test
  void main_noArguments_printsHelp() {
    assertThat(CommandRun.of().messages()).contains("Runs a node", CommandRun.of("help").output());
  }

  @ParameterizedTest
  @CsvSource({
    "strat, start",
    "client doc fnd, find",
    "help client doc fnd, find",
    "client doc find orders --limt 1, --limit",
    "status, pleach client status",
    "client find orders, pleach client doc find"
  })
  void main_unknownName_suggestsClosestName(String command, String expected) {
    CommandRun run = CommandRun.of(command.split(" "));
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.messages()).contains("did you mean '" + expected + "'?").hasLineCount(1);
  }

  @Test
  void commandLine_oneCommand_doesNotIntrospectOtherCommands() {
    assertThat(CommandRun.commandLine("start").getSubcommands()).containsOnlyKeys("start");
  }

  @Test
  void usageError_argumentIsTheNameOfAnotherCommand_listsAllCommands() {
    CommandRun run = CommandRun.of("client", "doc", "insrt", "update");

    assertThat(run.messages()).contains("did you mean 'insert'?", " find,", " delete,");
  }

  @Test
  void completion_inBash_completesNestedOption(@TempDir Path folder) throws Exception {
    Files.writeString(folder.resolve("script"), CommandRun.of("completion").output());
    String commands =
        """
        source ./script
        COMP_LINE='pleach client doc find --lim'
        COMP_WORDS=($COMP_LINE)
        COMP_CWORD=4
        _complete_pleach
        echo "${COMPREPLY[@]}"
        """;
    Process bash = new ProcessBuilder("bash", "-c", commands).directory(folder.toFile()).start();
    assertThat(bash.getInputStream()).hasContent("--limit");
    assertThat(bash.waitFor()).isZero();
  }
}
