package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.dag.DatabaseId;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.text.Secrets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands that open a password-encrypted data directory. */
@Tag("integration")
class EncryptedDirectoryTest {
  private static final String MARKER = "geheimnis";
  private static final String THINGS = MARKER + "-things";

  @TempDir private Path folder;
  private Path data = Path.of("");
  private Path password = Path.of("");

  @BeforeEach
  void choosePassword() throws IOException {
    data = folder.resolve("data");
    password = Files.writeString(folder.resolve("password"), "Hecke schneiden\n");
  }

  private NodeProcess start(String... options) {
    List<String> all = new ArrayList<>(List.of("--no-p2p"));
    all.addAll(List.of(options));
    return NodeProcess.start(data, folder.resolve("node.log"), all);
  }

  private NodeProcess startEncrypted(String... options) {
    List<String> all = new ArrayList<>(List.of("--password-file", password.toString()));
    all.addAll(List.of(options));
    return start(all.toArray(String[]::new));
  }

  /**
   * Creates a database with a document that contains the marker word in every kind of position.
   * Returns the raw address of the database.
   */
  private static byte[] writeMarkedDocument(NodeProcess node) {
    JsonNode created = node.client().call("database/create", Json.node("private", false));
    node.client().call("collection/create", Json.node("collection", THINGS));
    insert(
        node,
        Json.parse(
            "document",
            """
            {"_id": "ID", "W": "W", "list": ["W", {"W": 1}], "map": {"W": {"deep": "W"}},
             "long": "LONG"}
            """
                .replace("ID", MARKER + "-id")
                .replace("LONG", (MARKER + " ").repeat(500))
                .replace("W", MARKER)));
    node.client()
        .call(
            "doc/update",
            Json.node(
                "collection",
                THINGS,
                "filter",
                Json.node("_id", MARKER + "-id"),
                "update",
                Json.node("$push", Json.node("list", MARKER), "$inc", Json.node(MARKER + "s", 1))));
    return DatabaseId.parse(created.path("address").asText()).bytes();
  }

  private static void insert(NodeProcess node, JsonNode document) {
    node.client().call("doc/insert", Json.node("collection", THINGS, "document", document));
  }

  private static List<JsonNode> found(NodeProcess node) {
    List<JsonNode> documents = new ArrayList<>();
    node.client().stream("doc/find", Json.node("collection", THINGS), documents::add);
    return documents;
  }

  private Map<String, String> files() throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> all = Files.walk(data)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        contents.put(file.toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return contents;
  }

  private void assertInNoFile(byte[]... secrets) throws IOException {
    Map<String, String> files = files();
    assertThat(files).hasSizeGreaterThan(5);
    for (byte[] secret : secrets) {
      String text = new String(secret, StandardCharsets.ISO_8859_1);
      assertThat(files).noneSatisfy((name, content) -> assertThat(content).contains(text));
    }
  }

  @Test
  void encryptedDirectory_userData_isInNoFileAndSurvivesRestart() throws IOException {
    byte[] address;
    List<JsonNode> written;
    try (NodeProcess node = startEncrypted("--encrypt")) {
      address = writeMarkedDocument(node);
      written = found(node);
      assertInNoFile(MARKER.getBytes(StandardCharsets.UTF_8), address); // write-ahead log
    }
    assertInNoFile(MARKER.getBytes(StandardCharsets.UTF_8), address); // table files
    Map<String, String> before = files();
    Path wrong = Files.writeString(folder.resolve("wrong"), "Hecke giessen");
    for (String command : List.of("start", "verify", "password")) {
      CommandRun refused =
          CommandRun.of(command, "--data", data.toString(), "--password-file", wrong.toString());
      assertThat(refused.exitCode()).isEqualTo(2);
      assertThat(refused.commandMessages())
          .singleElement()
          .asString()
          .contains("not the password", data.toString());
      CommandRun withoutPassword = CommandRun.of(command, "--data", data.toString());
      assertThat(withoutPassword.exitCode()).isEqualTo(2);
      assertThat(withoutPassword.messages()).contains("--password-file", "PLEACH_PASSWORD");
    }
    assertThat(files()).isEqualTo(before);
    try (NodeProcess node = startEncrypted()) {
      assertThat(found(node)).isEqualTo(written).hasSize(1);
    }
  }

  @Tag("long")
  @Test
  @Tag("extended")
  void encrypt_existingData_keepsAllDocuments() throws IOException {
    byte[] address;
    List<JsonNode> written;
    String peer;
    try (NodeProcess node = start()) {
      address = writeMarkedDocument(node);
      written = found(node);
      peer = node.peerId();
      CommandRun refused =
          CommandRun.of(
              "start", "--data", data.toString(), "--encrypt", "--password-file", "" + password);
      assertThat(refused.messages()).contains("is in use");
      assertThat(data.resolve("keys").resolve("store.key")).doesNotExist();
      node.kill(); // the acknowledged writes are only in the write-ahead log
    }
    assertThat(files()).anySatisfy((name, text) -> assertThat(text).contains(MARKER));
    try (NodeProcess node = startEncrypted("--encrypt")) {
      assertThat(found(node)).isEqualTo(written);
      assertThat(node.peerId()).isEqualTo(peer);
    }
    assertInNoFile(MARKER.getBytes(StandardCharsets.UTF_8), address);
  }

  @Tag("long")
  @Test
  @Tag("extended")
  void killDuringWrites_thenPasswordChange_keepsAcknowledgedWrites() throws IOException {
    Set<String> acknowledged = new HashSet<>();
    try (NodeProcess node = startEncrypted("--encrypt")) {
      writeMarkedDocument(node);
      acknowledged.add(MARKER + "-id");
      Thread killer = new Thread(() -> killAt(node, acknowledged, 100));
      killer.start();
      try {
        for (int i = 0; true; i++) {
          insert(node, Json.node("_id", "t" + i));
          synchronized (acknowledged) {
            acknowledged.add("t" + i);
            acknowledged.notifyAll();
          }
        }
      } catch (RuntimeException e) {
        assertThat(acknowledged).hasSizeGreaterThanOrEqualTo(100);
      }
    }
    Path next = Files.writeString(folder.resolve("next"), "Hecke pflanzen");
    CommandRun changed =
        CommandRun.of(
            "password",
            "--data",
            data.toString(),
            "--password-file",
            password.toString(),
            "--new-password-file",
            next.toString());
    assertThat(changed.exitCode()).as(changed.messages()).isZero();
    password = next;
    try (NodeProcess node = startEncrypted()) {
      assertThat(found(node).stream().map(one -> one.path("_id").asText()))
          .containsAll(acknowledged);
    }
    CommandRun verified =
        CommandRun.of("verify", "--data", data.toString(), "--password-file", password.toString());
    assertThat(verified.exitCode()).as(verified.output()).isZero();
  }

  private static void killAt(NodeProcess node, Set<String> acknowledged, int count) {
    synchronized (acknowledged) {
      while (acknowledged.size() < count) {
        try {
          acknowledged.wait();
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      }
    }
    node.kill();
  }

  /**
   * A password is the same however an editor saves the file. A binary file of sufficient length is
   * a key.
   */
  @Test
  void passwordFile_differentEncodings_yieldSamePassword() throws IOException {
    byte[][] same = {
      "schön\n".getBytes(StandardCharsets.UTF_8),
      "scho\u0308n".getBytes(StandardCharsets.UTF_8),
      "\ufeffschön\r\n".getBytes(StandardCharsets.UTF_8),
      "\ufeffschön\r\n".getBytes(StandardCharsets.UTF_16LE),
    };
    byte[] key = new byte[32];
    Arrays.fill(key, (byte) 0xfe);
    List<byte[]> read = new ArrayList<>();
    for (byte[] bytes : same) {
      read.add(Secrets.read(Files.write(password, bytes)));
    }
    assertThat(read).allSatisfy(one -> assertThat(one).isEqualTo(read.get(0)));
    assertThat(Secrets.read(Files.write(password, key))).isEqualTo(key);
    for (byte[] bad :
        List.of(new byte[0], "\n".getBytes(StandardCharsets.UTF_8), new byte[] {-1})) {
      CommandRun refused =
          CommandRun.of(
              "start",
              "--data",
              data.toString(),
              "--encrypt",
              "--password-file",
              Files.write(password, bad).toString());
      assertThat(refused.exitCode()).isEqualTo(2);
      assertThat(refused.commandMessages()).hasSize(1);
      assertThat(data).doesNotExist();
    }
  }
}
