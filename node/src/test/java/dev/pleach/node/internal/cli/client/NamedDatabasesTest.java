package dev.pleach.node.internal.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DatabaseId;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands that create, join, rename and select databases by name. */
@Tag("integration")
class NamedDatabasesTest {
  @TempDir private Path folder;

  private static CommandRun run(NodeProcess node, String... args) {
    List<String> all = new ArrayList<>(List.of("client", "--http", node.http()));
    all.addAll(List.of(args));
    return CommandRun.of(all.toArray(String[]::new));
  }

  @Test
  void databaseName_replacesAddress_andUnknownNameCreatesNothing() throws IOException {
    Path data = Files.createDirectory(folder.resolve("data"));
    Files.writeString(data.resolve("pleach.properties"), "no-p2p = true\n");
    try (NodeProcess node = NodeProcess.start(data, folder.resolve("log"), List.of())) {
      assertThat(run(node, "database", "create", "--public", "garden").exitCode()).isZero();
      assertThat(run(node, "database", "create", "--public", "garden").messages())
          .contains("already");
      assertThat(run(node, "database", "create", "").exitCode()).isEqualTo(2);
      assertThat(run(node, "database", "create", "a\tb").exitCode()).isEqualTo(2);
      String other = DatabaseId.of(new byte[32]).address();
      assertThat(run(node, "database", "join", other, "--name", "garden").exitCode()).isEqualTo(2);
      assertThat(run(node, "database", "join", other, "--name", "office").exitCode()).isZero();
      assertThat(run(node, "--database", "office", "database", "address").output()).contains(other);
      assertThat(run(node, "--database", "garden", "database", "rename", "orchard").exitCode())
          .isZero();
      assertThat(run(node, "--database", "garden", "collection", "list").messages())
          .contains("the names are: office, orchard");
      assertThat(run(node, "database", "list").values())
          .extracting(one -> one.path("databaseName").asText())
          .containsExactlyInAnyOrder("office", "orchard");
    }
  }
}
