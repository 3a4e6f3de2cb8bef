package dev.pleach.node.docs;

import static dev.pleach.node.docs.ShellRecipe.client;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.build.manual.CodeBlocks;
import dev.pleach.build.manual.Shell;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.replica.internal.Archives;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the backup, restore, update and rollback scripts of the production guide in a shell. */
@Tag("integration")
@Tag("long")
@EnabledOnOs(OS.LINUX)
@Tag("extended")
class ServiceRecipesTest {
  /** Replaces the commands that need root. The test starts and stops the node itself. */
  private static final String FUNCTIONS =
      """
      systemctl() { :; }
      apt() { :; }
      chown() { :; }
      runuser() { shift 3; "$@"; }
      """;

  @TempDir private Path folder;

  @Test
  void restoreAndRollback_asPrinted_keepIdentityAndDocuments() throws Exception {
    Files.createDirectories(folder.resolve("backups"));
    String peerId;
    try (NodeProcess node = startNode()) {
      peerId = node.peerId();
      client(node, "database", "create", "--private", "--name", "Office");
      client(node, "collection", "create", "todos");
      client(node, "doc", "insert", "todos", "{\"_id\": \"before the backup\"}");
      runScript("Backup");
    }
    runScript("Restore");
    runScript("Update");
    try (NodeProcess node = startNode()) {
      client(node, "doc", "insert", "todos", "{\"_id\": \"after the update\"}");
    }
    assertThatThrownBy(() -> runScript("Rollback", "apt() { return 100; }\n"))
        .hasMessageContaining("but was: 100");
    runScript("Rollback");
    try (NodeProcess node = startNode()) {
      assertThat(node.peerId()).isEqualTo(peerId);
      assertThat(client(node, "doc", "find", "todos").output())
          .contains("before the backup", "after the update");
    }
  }

  /** The option makes two databases take the path of more databases than one archive can list. */
  @Test
  void backupAndRestore_severalArchives_keepAllDatabases() throws Exception {
    Files.createDirectories(folder.resolve("backups"));
    List<String> addresses = new ArrayList<>();
    try (NodeProcess node = startNode()) {
      for (int i = 0; i < 2; i++) {
        String address =
            client(node, "database", "create", "--private")
                .values()
                .get(0)
                .path("address")
                .asText();
        addresses.add(address);
        client(node, "--database", address, "collection", "create", "todos");
        client(node, "--database", address, "doc", "insert", "todos", "{\"_id\": \"saved\"}");
      }
      runScript("Backup", "runuser() { shift 3; \"$@\" --databases-per-archive 1; }\n");
    }
    byte[] backup = Files.readAllBytes(folder.resolve("backups/pleach.car"));
    assertThat(Archives.documents(backup).refusal().orElseThrow()).contains("several archives");

    runScript("Restore");

    try (NodeProcess node = startNode()) {
      for (String address : addresses) {
        assertThat(client(node, "--database", address, "doc", "find", "todos").output())
            .contains("saved");
      }
    }
  }

  private NodeProcess startNode() {
    return NodeProcess.start(
        folder.resolve("lib/pleach"), folder.resolve("node.log"), List.of("--no-p2p"));
  }

  /** Runs the first code block under a heading, with the temporary folder in place of /var. */
  private void runScript(String heading, String... overrides) throws Exception {
    String script =
        CodeBlocks.read("how-to/operate/production.md", heading).get(0).replace("/var/", "./");
    assertThat(script).as("a script without absolute paths").doesNotContain(" /");
    try (Shell shell = new Shell(folder)) {
      shell.run(FUNCTIONS + String.join("", overrides) + script);
    }
  }
}
