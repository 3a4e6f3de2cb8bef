package dev.pleach.node.docs;

import static dev.pleach.node.docs.ShellRecipe.client;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.build.manual.CodeBlocks;
import dev.pleach.build.manual.Shell;
import dev.pleach.build.manual.ShellJob;
import dev.pleach.node.internal.process.NodeProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recipes that start, back up, restore and roll back a node with PostgreSQL. */
@Tag("integration")
@Tag("long")
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
@Tag("extended")
class PostgresRecipesTest {
  private static final String PAGE = "how-to/operate/stores.md";

  @TempDir private Path folder;

  @Test
  void restoreAndRollback_dumpOlderThanTheLastWrite_keepsAllWrites() throws IOException {
    try (Shell shell = new Shell(folder);
        EmbeddedPostgres server =
            EmbeddedPostgres.builder().setServerConfig("fsync", "on").start();
        NodeProcess phone =
            NodeProcess.start(
                folder.resolve("phone"),
                folder.resolve("phone.log"),
                List.of("--listen", "/ip4/127.0.0.1/tcp/0"))) {
      assumeTrue(shell.has("pg_dump"), "pg_dump is missing (Debian: postgresql-client)");
      shell.export("PGHOST", "127.0.0.1");
      shell.export("PGPORT", Integer.toString(server.getPort()));
      shell.run("createuser --username postgres --createdb alice");
      shell.export("PGUSER", "alice");
      List<String> setup = CodeBlocks.lines(PAGE, "PostgreSQL");
      List<String> backupAndRestore = CodeBlocks.read(PAGE, "Backing up PostgreSQL");
      String start =
          setup.get(2).replace("localhost", "localhost:" + server.getPort())
              + " --http 127.0.0.1:0";
      client(phone, "database", "create", "--public");
      client(phone, "collection", "create", "todos");
      String link = client(phone, "database", "share").values().get(0).path("link").asText();

      shell.run(setup.get(0));
      ShellJob node = shell.start(start);
      shell.export("PLEACH_HTTP", node.awaitField("http"));
      String peerId = node.awaitField("peerId");
      shell.run("pleach client database join " + link + " && pleach client sync");
      insertAndSync(shell, "before the dump");
      shell.run(backupAndRestore.get(0));
      insertAndSync(shell, "after the dump");
      node.stop();
      shell.run("dropdb --force pleach && rm -r alice");

      shell.run(backupAndRestore.get(1));
      ShellJob restored = shell.start(start);
      shell.export("PLEACH_HTTP", restored.awaitField("http"));
      insertAndSync(shell, "after the restore");

      assertThat(restored.awaitField("peerId")).isEqualTo(peerId);
      assertThat(shell.run("pleach client doc find todos"))
          .contains("before the dump", "after the dump", "after the restore")
          .isEqualTo(client(phone, "doc", "find", "todos").output().strip());

      shell.run("pleach client doc insert todos '{\"_id\": \"after the update\"}'");
      restored.stop();
      String rollback = CodeBlocks.read(PAGE, "Rolling back on PostgreSQL").get(0);
      shell.run("apt() { :; }\n" + rollback.replace("localhost", "localhost:" + server.getPort()));
      ShellJob rolledBack =
          shell.start(start.replace("/pleach,", "/pleach_rollback,") + " --no-p2p");
      shell.export("PLEACH_HTTP", rolledBack.awaitField("http"));
      assertThat(shell.run("pleach client doc find todos"))
          .contains("before the dump", "after the dump", "after the update");
    }
  }

  private static void insertAndSync(Shell shell, String id) throws IOException {
    shell.run("pleach client doc insert todos '{\"_id\": \"" + id + "\"}' && pleach client sync");
  }
}
