package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests two node processes, one of which has a corrupt byte in the middle of a stored block. */
@Tag("integration")
@Tag("extended")
class CorruptBlockTest {
  private static final int DOCUMENTS = 80;
  private static final String THINGS = "things";
  private static final int TEXT_CHARS = 12_000;

  /**
   * A RocksDB table block has 4 KiB, so data within this distance before a string can be corrupted
   * with the string.
   */
  private static final int NEAR_BYTES = 5_000;

  @TempDir private Path folder;
  private final Random random = new Random(20_261_121L);
  private final List<String> texts = List.of(randomString(TEXT_CHARS), randomString(TEXT_CHARS));
  private int starts;

  private NodeProcess start(String name) {
    return NodeProcess.start(
        folder.resolve(name),
        folder.resolve(name + "-" + ++starts + ".log"),
        List.of("--listen", "/ip4/127.0.0.1/tcp/0", "--store", "rocksdb"));
  }

  private List<String> messages(String name) throws IOException {
    return Files.readAllLines(folder.resolve(name + "-" + starts + ".log"));
  }

  /** Returns random characters that compress poorly, so that the string can be found in a file. */
  private String randomString(int count) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < count; i++) {
      text.append((char) ('!' + random.nextInt(90)));
    }
    return text.toString().replace('"', 'q').replace('\\', 's');
  }

  private static void insert(NodeProcess node, String id, String text) {
    JsonNode document = Json.node("_id", id, "n", 0, "text", text);
    node.client().call("doc/insert", Json.node("collection", THINGS, "document", document));
  }

  private static void increment(NodeProcess node, String id) {
    node.client()
        .call(
            "doc/update",
            Json.node(
                "collection",
                THINGS,
                "filter",
                Json.node("_id", id),
                "update",
                Json.node("$inc", Json.node("n", 1))));
  }

  /**
   * Increments the first intact document. Documents next to the corrupt byte may be corrupt too,
   * and an update of such a document reports the corruption.
   */
  private static void incrementIntactDocument(NodeProcess node) {
    for (int i = 1; ; i++) {
      try {
        increment(node, "d" + i);
        return;
      } catch (RuntimeException e) {
        assertThat(e).hasMessageContaining("corrupt on disk");
        assertThat(i).as("damaged documents").isLessThan(DOCUMENTS / 4);
      }
    }
  }

  private static List<JsonNode> all(NodeProcess node) {
    List<JsonNode> found = new ArrayList<>();
    node.client().stream("doc/find", Json.node("collection", THINGS), found::add);
    return found;
  }

  private static Set<String> ids(NodeProcess node) {
    Set<String> ids = new HashSet<>();
    all(node).forEach(document -> ids.add(document.path("_id").asText()));
    return ids;
  }

  private static JsonNode status(NodeProcess node) {
    return node.client().call("status", Json.node());
  }

  private static String roots(JsonNode status) {
    return status.path("stateRoot").asText("none")
        + " "
        + status.path("contentHash").asText("none");
  }

  private static void awaitEqual(NodeProcess first, NodeProcess second) {
    await("the nodes are equal")
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(
            () -> {
              JsonNode one = status(first);
              JsonNode other = status(second);
              assertThat(roots(one))
                  .as("%s and %s", one, other)
                  .doesNotContain("none")
                  .isEqualTo(roots(other));
            });
  }

  /**
   * Returns the index of a string that is not stored next to the collection's catalogue entry.
   * Otherwise the entry would be corrupted too, and the collection would be unknown until a peer
   * repairs the entry.
   */
  private int victim(Path store) throws IOException {
    try (Stream<Path> files = Files.walk(store)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".sst")).toList()) {
        String all = Files.readString(file, StandardCharsets.ISO_8859_1);
        int at = all.indexOf(middle(texts.get(0))) - TEXT_CHARS / 2;
        if (at >= 0 && all.substring(Math.max(0, at - NEAR_BYTES), at).contains(THINGS)) {
          return 1;
        }
      }
    }
    return 0;
  }

  private static String middle(String text) {
    return text.substring(TEXT_CHARS / 2, TEXT_CHARS / 2 + 20);
  }

  private void flip(Path store, String text) throws IOException {
    byte[] wanted = text.getBytes(StandardCharsets.ISO_8859_1);
    int found = 0;
    try (Stream<Path> files = Files.walk(store)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".sst")).toList()) {
        int at = indexOf(Files.readAllBytes(file), wanted);
        if (at >= 0) {
          found++;
          flip(file, at);
        }
      }
    }
    assertThat(found).as("tables that contain the block or its materialized state").isBetween(1, 2);
  }

  private static int indexOf(byte[] all, byte[] wanted) {
    String text = new String(all, StandardCharsets.ISO_8859_1);
    return text.indexOf(new String(wanted, StandardCharsets.ISO_8859_1));
  }

  private static void flip(Path file, int at) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(at);
      int old = bytes.read();
      bytes.seek(at);
      bytes.write(old ^ 0x10);
    }
  }

  private void assertVerifies(String name) {
    assertThat(CommandRun.execute("verify", "--data", folder.resolve(name).toString())).isZero();
  }

  @Tag("long")
  @Test
  void corruptBlock_affectsNoOtherDocument_andIsRepairedFromPeer() throws IOException {
    try (NodeProcess alice = start("alice");
        NodeProcess bob = start("bob")) {
      String address =
          alice
              .client()
              .call("database/create", Json.node("private", false))
              .path("address")
              .asText();
      alice.client().call("collection/create", Json.node("collection", THINGS));
      for (int i = 0; i < DOCUMENTS; i++) {
        insert(alice, "d" + i, randomString(200));
      }
      // Inserted last, so that only other documents are next to them in the tables.
      insert(alice, "z0", texts.get(0));
      insert(alice, "z1", texts.get(1));
      bob.client().call("database/join", Json.node("address", address));
      bob.client().call("p2p/connect", Json.node("address", alice.address()));
      awaitEqual(alice, bob);
    }
    int number = victim(folder.resolve("alice"));
    String victim = "z" + number;
    flip(folder.resolve("alice"), middle(texts.get(number)));
    try (NodeProcess alice = start("alice")) {
      incrementIntactDocument(alice);
      insert(alice, "fresh", "written beside the damage");
      assertReportsCorruption(status(alice));
      assertThat(ids(alice)).contains("fresh").doesNotContain(victim);
    }
    try (NodeProcess bob = start("bob");
        NodeProcess alice = start("alice")) {
      assertReportsCorruption(status(alice));
      assertThat(messages("alice")).filteredOn(line -> line.contains("still corrupt")).isNotEmpty();
      increment(bob, "d1");
      increment(bob, "d2");
      increment(bob, victim);
      alice.client().call("p2p/connect", Json.node("address", bob.address()));
      awaitEqual(alice, bob);
      assertRepaired(alice, bob, number);
    }
    try (NodeProcess alice = start("alice")) {
      assertThat(status(alice).path("damaged")).as("after another start").isEmpty();
      assertThat(ids(alice)).hasSize(DOCUMENTS + 3);
    }
    assertVerifies("bob"); // alice's files still contain the old corrupt bytes
  }

  private static void assertReportsCorruption(JsonNode status) {
    assertThat(status.path("damaged").size()).isBetween(1, 10);
    JsonNode first = status.path("damaged").path(0);
    assertThat(first.path("document").asText()).hasSize(64);
    assertThat(first.path("block").asText()).startsWith("bafyrei");
    assertThat(status.path("damage").asText()).contains("block bafyrei");
  }

  private void assertRepaired(NodeProcess alice, NodeProcess bob, int number) throws IOException {
    assertThat(status(alice).path("damaged")).isEmpty();
    assertThat(ids(alice)).hasSize(DOCUMENTS + 3);
    assertThat(all(alice))
        .filteredOn(document -> document.path("_id").asText().equals("z" + number))
        .singleElement()
        .satisfies(
            document -> assertThat(document.path("text").asText()).isEqualTo(texts.get(number)))
        .satisfies(document -> assertThat(document.path("n").asInt()).isEqualTo(1));
    for (NodeProcess node : List.of(alice, bob)) {
      assertThat(status(node).path("offenders")).isEmpty();
      assertThat(status(node).path("peers")).hasSize(1);
    }
    assertThat(messages("alice"))
        .as("one connection, which never ended")
        .filteredOn(line -> line.contains("connected to") || line.contains("ended"))
        .hasSize(1);
    assertThat(messages("alice")).filteredOn(line -> line.contains("is repaired")).isNotEmpty();
  }
}
