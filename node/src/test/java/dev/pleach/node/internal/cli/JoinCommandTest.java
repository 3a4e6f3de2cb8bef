package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests joining a database with only an invite link. */
@Tag("integration")
class JoinCommandTest {
  @TempDir private static Path folder;
  private static NodeProcess alice;
  private static String link;

  @BeforeAll
  static void share() {
    List<String> listen = List.of("--listen", "/ip4/127.0.0.1/tcp/0");
    alice = NodeProcess.start(folder.resolve("alice"), folder.resolve("alice.log"), listen);
    client(alice, "database", "create", "--public");
    client(alice, "collection", "create", "todos");
    client(alice, "doc", "insert", "todos", "{\"_id\": \"hedge\"}");
    CommandRun run = client(alice, "database", "share");
    link = run.values().get(0).path("link").asText();
    assertThat(run.output()).as("only the link").isEqualTo("{\"link\":\"" + link + "\"}\n");
    assertThat(run.commandMessages()).hasSize(1);
    assertThat(run.commandMessages().get(0)).contains("only this machine", "--listen");
  }

  @AfterAll
  static void tearDown() {
    alice.close();
  }

  private static CommandRun client(NodeProcess node, String... args) {
    List<String> all = new ArrayList<>(List.of("client", "--http", node.http()));
    all.addAll(List.of(args));
    CommandRun run = CommandRun.of(all.toArray(String[]::new));
    assertThat(run.exitCode()).as(run.messages()).isZero();
    return run;
  }

  private static void awaitHedge(NodeProcess node) {
    String[] find = {"client", "--http", node.http(), "doc", "find", "todos"};
    await("the document arrives").until(() -> CommandRun.of(find).output().contains("hedge"));
  }

  @Test
  void join_validLink_syncsDocumentsAndStartResumes() throws IOException {
    Path data = folder.resolve("bob");
    Path log = folder.resolve("bob.log");
    try (NodeProcess bob = NodeProcess.join(data, log, link, List.of())) {
      awaitHedge(bob);
    }
    assertThat(Files.readString(log)).contains("joined", "up to date; collections: todos");
    client(alice, "doc", "insert", "todos", "{\"_id\": \"later\"}");
    try (NodeProcess bob = NodeProcess.start(data, log, List.of())) {
      await("the later document arrives")
          .until(() -> client(bob, "doc", "find", "todos").output().contains("later"));
    }
  }

  @Test
  @Tag("long")
  void clientJoin_runningNode_syncsAndSharesInviterAddress() {
    try (NodeProcess carol =
        NodeProcess.start(folder.resolve("carol"), folder.resolve("carol.log"), List.of())) {
      JsonNode joined = client(carol, "database", "join", " <" + link + ">\n").values().get(0);
      assertThat(joined.path("address").asText()).startsWith("pleach1");
      awaitHedge(carol);
      String second = client(carol, "database", "share").values().get(0).path("link").asText();
      assertThat(second)
          .as("Carol has no listen address, so her invite has Alice's address")
          .isEqualTo(link);
    }
  }

  @Test
  void join_linkOnStandardInput_isRead() {
    InputStream before = System.in;
    try {
      System.setIn(
          new ByteArrayInputStream(link.substring(1, 50).getBytes(StandardCharsets.UTF_8)));
      CommandRun run = CommandRun.of("join", "--data", folder.resolve("nobody").toString(), "-");
      assertThat(run.exitCode()).isEqualTo(2);
      assertThat(run.commandMessages().get(0)).contains("a character is changed or missing");
      String printed = client(alice, "database", "share").output();
      System.setIn(new ByteArrayInputStream(printed.getBytes(StandardCharsets.UTF_8)));
      assertThat(client(alice, "database", "join", "-").output()).contains("pleach1");
    } finally {
      System.setIn(before);
    }
  }

  @Test
  void clientJoin_linkInParts_isAccepted() {
    CommandRun run = client(alice, "database", "join", link.substring(0, 60), link.substring(60));
    assertThat(run.output()).contains("pleach1");
  }

  @Test
  void clientJoin_linkWithWhiteSpace_isAcceptedAsOneArgumentOrAsWords() {
    String expected = client(alice, "database", "join", link).output();
    String spaced = "Link: " + link.replaceAll("....", "$0\u00a0\t\r\n");
    String[] words = ("database join " + link.replaceAll("....", "$0 ")).split(" ");

    assertThat(client(alice, "database", "join", spaced).output()).isEqualTo(expected);
    assertThat(client(alice, words).output()).isEqualTo(expected);
  }

  @Test
  void join_wordsWithAWrongDigit_namesThePosition() {
    String wrong = link.substring(0, 20) + "0" + link.substring(21);
    String data = folder.resolve("mistyped").toString();
    for (List<String> command :
        List.of(
            List.of("join", "--data", data),
            List.of("demo", "--web", "--data", data, "--join"),
            List.of("client", "--http", alice.http(), "database", "join"))) {
      List<String> words = new ArrayList<>(command);
      words.addAll(List.of(wrong.replaceAll("....", "$0 ").split(" ")));

      CommandRun run = CommandRun.of(words.toArray(String[]::new));

      assertThat(run.exitCode()).isEqualTo(2);
      assertThat(run.commandMessages().get(0)).contains("character 14 after 'pleach:'");
    }
  }

  @Test
  void join_mistypedLink_isRejectedWithRemedy() {
    char last = link.charAt(20);
    String wrong = link.substring(0, 20) + (last == 'a' ? 'b' : 'a') + link.substring(21);
    String data = folder.resolve("nobody").toString();
    for (CommandRun run :
        List.of(
            CommandRun.of("join", "--data", data, wrong),
            CommandRun.of("join", "--listen", "/ip4/127.0.0.1/tcp/0", "--data", data, wrong),
            CommandRun.of("client", "--http", alice.http(), "database", "join", wrong))) {
      assertThat(run.exitCode()).isEqualTo(2);
      assertThat(run.commandMessages()).hasSize(1);
      assertThat(run.commandMessages().get(0)).contains("a character is changed or missing");
    }
    assertThat(Path.of(data)).doesNotExist();
  }
}
