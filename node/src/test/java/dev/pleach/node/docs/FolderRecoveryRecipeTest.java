package dev.pleach.node.docs;

import static dev.pleach.node.docs.ShellRecipe.client;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the shell recipe that recovers a database from a real folder and the recovery link. */
@Tag("integration")
@Tag("long")
@Tag("extended")
class FolderRecoveryRecipeTest {
  private static final String LOOPBACK = "/ip4/127.0.0.1/tcp/0";

  @TempDir private Path folder;

  @Test
  void recipe_onlyLaptopIsKilled_restoresDocumentsAttachmentsAndWriting() throws IOException {
    String via = "folder:" + Files.createDirectory(folder.resolve("cloud"));
    byte[] photo = new byte[200_000];
    new Random(1).nextBytes(photo);
    Path original = Files.write(folder.resolve("original.jpg"), photo);
    try (ShellRecipe recipe =
        ShellRecipe.read("how-to/accounts.md", "Recovering from a sync folder")) {
      List<String> options = List.of("--listen", LOOPBACK, "--via", via);
      try (NodeProcess laptop =
          NodeProcess.start(folder.resolve("laptop"), folder.resolve("laptop.log"), options)) {
        recipe.replace("folder:/home/ann/Dropbox/notes", via).replace("PEER", laptop.peerId());
        recipe.replace("LINK", createDatabase(laptop));
        client(laptop, "doc", "insert", "notes", "{\"_id\": \"before\"}");
        client(laptop, "doc", "attach", "notes", "before", "photo", original.toString());
        client(laptop, "sync");
        laptop.kill();
      }

      try (NodeProcess replacement = recipe.startNext(folder, "--listen", LOOPBACK)) {
        recipe.runRemaining(replacement);

        client(replacement, "doc", "insert", "notes", "{\"_id\": \"after\"}");
        assertThat(client(replacement, "doc", "find", "notes").values())
            .extracting(note -> note.path("_id").asText())
            .containsExactlyInAnyOrder("before", "after");
        Path copy = folder.resolve("copy.jpg");
        client(replacement, "doc", "save", "notes", "before", "photo", "-o", copy.toString());
        assertThat(copy).hasBinaryContent(photo);
        client(replacement, "sync");
      }
    }
  }

  /** Returns the recovery link. */
  private static String createDatabase(NodeProcess node) {
    String link =
        client(node, "database", "create", "--private", "--recoverable", "--name", "Ann")
            .values()
            .get(0)
            .path("recoveryLink")
            .asText();
    client(node, "collection", "create", "notes");
    return link;
  }
}
