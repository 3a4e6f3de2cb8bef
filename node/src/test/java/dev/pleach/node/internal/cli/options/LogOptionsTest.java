package dev.pleach.node.internal.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the logging options of a node. Each test starts its own process, because the log is
 * configured once per process.
 */
@Tag("long")
@Tag("extended")
class LogOptionsTest {
  @TempDir private Path folder;

  private List<String> log(List<String> javaOptions, String options) throws IOException {
    Path log = folder.resolve("node.log");
    List<String> all = List.of(("--no-p2p --store memory " + options).split(" "));
    NodeProcess.start(javaOptions, folder.resolve("data"), log, all).close();
    return Files.readAllLines(log).stream().filter(line -> !line.startsWith("Picked up ")).toList();
  }

  @Test
  void log_noOptions_writesLinesAndPlainMessages() throws IOException {
    assertThat(log(List.of(), ""))
        .satisfiesExactly(
            up -> assertThat(up).matches("\\d{4}-\\S+ INFO StartCommand - the node is up: .*"),
            end -> assertThat(end).isEqualTo("pleach: stopping"));
  }

  @Test
  void logLevel_warn_alsoSuppressesCommandMessages() throws IOException {
    assertThat(log(List.of(), "--log-level warn")).isEmpty();
  }

  @Test
  void log_simpleLoggerProperties_areApplied() throws IOException {
    assertThat(log(List.of("-Dorg.slf4j.simpleLogger.levelInBrackets=true"), ""))
        .anyMatch(line -> line.contains("[INFO] StartCommand - the node is up"));
  }

  @Test
  void logFormat_withLevelForOneLogger_appliesLevel() throws IOException {
    List<String> quiet = List.of("-Dorg.slf4j.simpleLogger.log.dev.pleach.node=off");
    assertThat(log(quiet, "--log-format=lines"))
        .singleElement()
        .asString()
        .endsWith(" INFO pleach - stopping");
  }

  @Test
  void invalidSetting_withLogFormat_isReportedInThatFormat() throws IOException {
    Path file = Files.writeString(folder.resolve("node.conf"), "lisen = x\nlog-format = json");
    assertThatThrownBy(() -> log(List.of(), "--config " + file))
        .hasMessageContaining("did not start");
    assertThat(Files.readAllLines(folder.resolve("node.log")))
        .last()
        .extracting(line -> Json.parse(line, line).path("level").asText())
        .isEqualTo("ERROR");
  }
}
