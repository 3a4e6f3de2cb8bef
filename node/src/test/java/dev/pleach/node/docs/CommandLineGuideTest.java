package dev.pleach.node.docs;

import static dev.pleach.node.docs.ShellRecipe.client;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs every command of the command-line guide, in the printed order. */
@Tag("integration")
@Tag("long")
class CommandLineGuideTest {
  private static final String PAGE = "how-to/command-line.md";
  private static final String LOOPBACK = "/ip4/127.0.0.1/tcp/0";

  @TempDir private Path folder;

  @Test
  void guide_asPrinted_restoresAndSharesTheDocument() throws IOException {
    try (ShellRecipe start = ShellRecipe.read(PAGE, "Using the command line");
        NodeProcess alice = start.replace("/ip4/0.0.0.0/tcp/4001", LOOPBACK).startNext(folder)) {
      ShellRecipe.read(PAGE, "Databases").runRemaining(alice);
      deleteAndRestoreDocument(alice);
      attachAndSavePhoto(alice);
      inviteSecondNode(alice);
    }
  }

  private void deleteAndRestoreDocument(NodeProcess alice) throws IOException {
    Path export = folder.resolve("todos.csv");
    try (ShellRecipe recipe = ShellRecipe.read(PAGE, "Documents")) {
      recipe.runNext(alice);
      recipe.runNext(alice);
      assertThat(recipe.runNext(alice).values().get(0).path("n").asInt()).isEqualTo(2);
      assertThat(recipe.runNext(alice).values()).as("the history").hasSize(2);
      recipe.runNext(alice);
      assertThat(client(alice, "doc", "find", "todos").values()).isEmpty();
      recipe.replace("todos.csv", export).runRemaining(alice);
    }
    assertThat(export).content().contains("water the hedge");
  }

  private void attachAndSavePhoto(NodeProcess alice) throws IOException {
    Path photo = Files.writeString(folder.resolve("hedge.jpg"), "pixels");
    Path copy = folder.resolve("copy.jpg");
    ShellRecipe.read(PAGE, "Attachments")
        .replace("hedge.jpg", photo)
        .replace("copy.jpg", copy)
        .runRemaining(alice);
    assertThat(copy).hasSameBinaryContentAs(photo);
  }

  private void inviteSecondNode(NodeProcess alice) throws IOException {
    try (ShellRecipe recipe = ShellRecipe.read(PAGE, "Inviting others")) {
      recipe.replace("pleach:…", recipe.runNext(alice).values().get(0).path("link").asText());
      try (NodeProcess bob = recipe.startNext(folder, "--listen", LOOPBACK)) {
        await("Bob has the document")
            .until(
                () -> CommandRun.of("client", "--http", bob.http(), "doc", "find", "todos"),
                run -> run.output().contains("water the hedge"));
      }
    }
  }
}
