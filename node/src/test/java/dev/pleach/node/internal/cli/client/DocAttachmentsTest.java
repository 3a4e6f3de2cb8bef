package dev.pleach.node.internal.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests attachments through the command line and the HTTP API. */
@Tag("integration")
class DocAttachmentsTest {
  @TempDir private static Path folder;
  private static NodeProcess alice;
  private static String link;

  @BeforeAll
  static void start() {
    List<String> listen = List.of("--listen", "/ip4/127.0.0.1/tcp/0");
    alice = NodeProcess.start(folder.resolve("alice"), folder.resolve("alice.log"), listen);
    run(alice, "database", "create", "--public");
    run(alice, "collection", "create", "todos");
    link = run(alice, "database", "share").values().get(0).path("link").asText();
  }

  @AfterAll
  static void tearDown() {
    alice.close();
  }

  private static CommandRun client(NodeProcess node, String... args) {
    List<String> all = new ArrayList<>(List.of("client", "--http", node.http()));
    all.addAll(List.of(args));
    return CommandRun.of(all.toArray(String[]::new));
  }

  private static CommandRun run(NodeProcess node, String... args) {
    CommandRun run = client(node, args);
    assertThat(run.exitCode()).as(run.messages()).isZero();
    return run;
  }

  private static CommandRun runForError(int exitCode, String... args) {
    CommandRun run = client(alice, args);
    assertThat(run.exitCode()).as(run.messages()).isEqualTo(exitCode);
    assertThat(run.commandMessages()).as(run.messages()).hasSize(1);
    assertThat(run.output()).isEmpty();
    return run;
  }

  private static Path file(String name, int length) throws IOException {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return Files.write(folder.resolve(name), bytes);
  }

  private static void insert(String id) {
    run(alice, "doc", "insert", "todos", "{\"_id\": \"" + id + "\", \"n\": 1}");
  }

  private static JsonNode document(String id) {
    return run(alice, "doc", "find", "todos", id).values().get(0);
  }

  @Test
  void attachAndSave_variousSizes_roundTrip() throws IOException {
    insert("hedge");
    for (int length : new int[] {0, 1, 3_000_000}) {
      Path photo = file("hedge" + length + ".jpg", length);
      run(alice, "doc", "attach", "todos", "hedge", "photos.front", photo.toString());
      JsonNode reference = document("hedge").path("photos").path("front").path("$attachment");
      assertThat(reference.path("type").asText()).isEqualTo("image/jpeg");
      assertThat(reference.path("length").asInt()).isEqualTo(length);
      Path saved = folder.resolve("seen" + length + ".jpg");
      run(alice, "doc", "save", "todos", "hedge", "photos.front", "-o", saved.toString());
      assertThat(saved).hasSameBinaryContentAs(photo);
    }
    assertThat(document("hedge").path("n").asInt()).as("the other fields stay").isEqualTo(1);
  }

  @Test
  void eraseAttachment_thenCompact_freesDiskSpace() throws IOException {
    insert("gone");
    run(alice, "doc", "attach", "todos", "gone", "photo", file("gone.jpg", 2_000_000).toString());
    JsonNode before = run(alice, "status").values().get(0).path("room");
    assertThat(run(alice, "status", "--text").output()).contains("store: ", "attachments: ");
    assertThat(runForError(2, "doc", "erase-attachment", "todos", "gone", "n", "--yes").messages())
        .contains("is not an attachment");
    assertThat(runForError(2, "doc", "erase-attachment", "todos", "gone", "photo").messages())
        .contains("2 MB", "--yes");
    run(alice, "doc", "erase-attachment", "todos", "gone", "photo", "--yes");
    assertThat(runForError(1, "doc", "save", "todos", "gone", "photo").messages())
        .contains("erased");
    run(alice, "compact");
    JsonNode after = run(alice, "status").values().get(0).path("room");
    for (String what : List.of("store", "attachments")) {
      assertThat(after.path(what).asLong()).isLessThan(before.path(what).asLong() - 1_900_000);
    }
  }

  @Test
  void attach_storeLimitExceeded_succeedsAndStatusReportsLimit() throws IOException {
    List<String> options = List.of("--no-p2p", "--max-storage", "0,5", "MB");
    try (NodeProcess small =
        NodeProcess.start(folder.resolve("small"), folder.resolve("small.log"), options)) {
      run(small, "database", "create", "--public");
      run(small, "collection", "create", "todos");
      String photo = file("large.jpg", 600_000).toString();
      run(small, "doc", "attach", "todos", "one", "photo", photo, "--upsert");
      assertThat(run(small, "status", "--text").output())
          .contains("limit: 500 KB", "the limit is exceeded");
    }
  }

  @Test
  void attachAndSave_standardStreams_roundTrip() {
    InputStream before = System.in;
    try {
      System.setIn(new ByteArrayInputStream("# H\u00e4gar".getBytes(StandardCharsets.UTF_8)));
      String[] attach = {"doc", "attach", "todos", "notes", "text", "-", "--type", "text/markdown"};
      assertThat(runForError(2, attach).messages()).contains("no document \"notes\" in 'todos'");
      String[] upsert = Arrays.copyOf(attach, attach.length + 1);
      upsert[attach.length] = "--upsert";
      run(alice, upsert);
    } finally {
      System.setIn(before);
    }
    assertThat(document("notes").path("text").path("$attachment").path("type").asText())
        .isEqualTo("text/markdown");
    assertThat(run(alice, "doc", "save", "todos", "notes", "text").output())
        .isEqualTo("# H\u00e4gar");
  }

  @Test
  void save_stringOrBytesField_writesValue() throws IOException {
    run(
        alice,
        "doc",
        "insert",
        "todos",
        "{\"_id\": 5, \"t\": \"x\", \"b\": {\"$bytes\": \"/w==\"}}");
    assertThat(run(alice, "doc", "save", "todos", "5", "t").output()).isEqualTo("x");
    Path file = folder.resolve("b.bin");
    run(alice, "doc", "save", "todos", "5", "b", "-o", file.toString());
    assertThat(file).hasBinaryContent(new byte[] {(byte) 0xff});
    assertThat(runForError(2, "doc", "save", "todos", "5", "_id").messages()).contains("neither");
    assertThat(runForError(2, "doc", "save", "todos", "5", "c").messages()).contains("has no 'c'");
    assertThat(client(alice, "doc", "save", "todos", "\"5\"", "t").messages())
        .contains("there is a document 5");
  }

  @Test
  void save_existingFile_isReplacedOnlyWithForce() throws IOException {
    insert("lawn");
    Path photo = file("lawn.png", 70_000);
    run(alice, "doc", "attach", "todos", "lawn", "photo", photo.toString());
    Path mine = Files.writeString(folder.resolve("mine.png"), "mine");
    String[] save = {"doc", "save", "todos", "lawn", "photo", "-o", mine.toString()};
    assertThat(runForError(2, save).messages()).contains("mine.png", "--force");
    assertThat(mine).hasContent("mine");
    run(alice, "doc", "save", "todos", "lawn", "photo", "-o", mine.toString(), "--force");
    assertThat(mine).hasSameBinaryContentAs(photo);
    String nowhere = folder.resolve("none/a.png").toString();
    runForError(1, "doc", "save", "todos", "lawn", "photo", "-o", nowhere);
    runForError(2, "doc", "save", "todos", "lawn", "photo", "-o", folder.toString());
  }

  @Test
  void attach_invalidArguments_failsWithoutChangingDocument() throws IOException {
    insert("rose");
    String file = file("rose.jpg", 10).toString();
    assertThat(runForError(2, "doc", "attach", "todos", "rose", "photo", file + "x").messages())
        .contains("rose.jpgx");
    assertThat(runForError(2, "doc", "attach", "todos", "rose", "a..b", file).messages())
        .contains("a..b");
    String[] typed = {"doc", "attach", "todos", "rose", "photo", file, "--type", "jpg"};
    assertThat(runForError(2, typed).messages()).contains("'jpg' is not a media type");
    assertThat(document("rose").has("photo")).isFalse();
  }

  /** Attaches a photo to a new document on Alice's node, and returns the photo file. */
  private static Path attachPhoto(String id) throws IOException {
    insert(id);
    Path photo = file(id + ".jpg", 2_000_000);
    run(alice, "doc", "attach", "todos", id, "photo", photo.toString());
    return photo;
  }

  private static CommandRun save(Path data, String id, Path to, String... options) {
    try (NodeProcess node =
        NodeProcess.start(data, folder.resolve("nodes.log"), List.of(options))) {
      return client(node, "doc", "save", "todos", id, "photo", "-o", to.toString());
    }
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void save_onPeer_returnsAttachment() throws IOException {
    Path photo = attachPhoto("ash");
    Path saved = folder.resolve("ash-seen.jpg");
    try (NodeProcess bob =
        NodeProcess.join(folder.resolve("dave"), folder.resolve("nodes.log"), link, List.of())) {
      awaitPhoto(bob, "ash");
      run(bob, "doc", "save", "todos", "ash", "photo", "-o", saved.toString());
    }
    assertThat(saved).hasSameBinaryContentAs(photo);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void peer_defaultPolicy_downloadsAttachmentAutomatically() throws IOException {
    Path photo = attachPhoto("oak");
    Path data = folder.resolve("bob");
    Path saved = folder.resolve("oak-seen.jpg");
    try (NodeProcess bob = NodeProcess.join(data, folder.resolve("nodes.log"), link, List.of())) {
      awaitPhoto(bob, "oak");
    }
    await("the peer has stored the photo")
        .atMost(Duration.ofMinutes(2))
        .until(
            () -> {
              if (save(data, "oak", saved, "--no-p2p").exitCode() == 0) {
                return true;
              }
              // The node stopped before the attachment arrived, so the node runs once more.
              try (NodeProcess bob =
                  NodeProcess.start(data, folder.resolve("nodes.log"), List.of())) {
                awaitPhoto(bob, "oak");
              }
              return false;
            });
    assertThat(saved).hasSameBinaryContentAs(photo);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void save_onDemandPolicy_downloadsOrReportsThatNoPeerHasIt() throws IOException {
    Path photo = attachPhoto("elm");
    Path data = folder.resolve("carol");
    Path saved = folder.resolve("elm-seen.jpg");
    String[] onDemand = {"--attachments", "asked"};
    try (NodeProcess carol =
        NodeProcess.start(data, folder.resolve("nodes.log"), List.of(onDemand))) {
      run(carol, "database", "join", link);
      awaitPhoto(carol, "elm");
    }
    CommandRun alone = save(data, "elm", saved, "--no-p2p");
    assertThat(alone.exitCode()).isEqualTo(1);
    assertThat(alone.messages()).contains("2000000 bytes", "none of the connected peers");
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files.map(Path::toString)).noneMatch(name -> name.contains("elm-seen"));
    }
    CommandRun together = save(data, "elm", saved, onDemand);
    assertThat(together.exitCode()).as(together.messages()).isZero();
    assertThat(saved).hasSameBinaryContentAs(photo);
  }

  private static void awaitPhoto(NodeProcess node, String id) {
    await("the document has a photo")
        .until(() -> client(node, "doc", "find", "todos", id).output().contains("photo"));
  }

  private static HttpResponse<byte[]> post(String path, String type, byte[] body)
      throws IOException, InterruptedException {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create("http://" + alice.http() + "/v1/attachment/" + path))
                .header("Content-Type", type)
                .header("Authorization", "Bearer " + alice.token())
                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                .build(),
            HttpResponse.BodyHandlers.ofByteArray());
  }

  @Test
  void httpApi_putAndGet_returnsBytesAsDownload() throws IOException, InterruptedException {
    byte[] page = "<script>alert(1)</script>".getBytes(StandardCharsets.UTF_8);
    HttpResponse<byte[]> put = post("put", "text/html", page);
    assertThat(put.statusCode()).isEqualTo(200);
    String reference = new String(put.body(), StandardCharsets.UTF_8).strip();
    byte[] call = ("{\"attachment\": " + reference + "}").getBytes(StandardCharsets.UTF_8);
    HttpResponse<byte[]> got = post("get", "application/json", call);
    assertThat(got.statusCode()).isEqualTo(200);
    assertThat(got.body()).isEqualTo(page);
    assertThat(got.headers().map())
        .containsEntry("content-type", List.of("text/html"))
        .containsEntry("content-length", List.of("25"))
        .containsEntry("x-content-type-options", List.of("nosniff"))
        .containsEntry("content-disposition", List.of("attachment"));
    for (String type : List.of("text/plain", "Text/Plain; charset=utf-8", "nonsense")) {
      assertThat(post("put", type, page).statusCode()).as(type).isEqualTo(415);
    }
    String typed = "put?type=text/plain%3Bcharset=utf-8";
    assertThat(
            new String(
                post(typed, "application/octet-stream", page).body(), StandardCharsets.UTF_8))
        .contains("\"text/plain;charset=utf-8\"");
    byte[] nothing = "{\"attachment\": 1}".getBytes(StandardCharsets.UTF_8);
    assertThat(post("get", "application/json", nothing).statusCode()).isEqualTo(400);
  }

  private static JsonNode imported(int exitCode, Path file, String... options) {
    List<String> all = new ArrayList<>(List.of("doc", "import", "todos", file.toString()));
    all.addAll(List.of(options));
    CommandRun run = client(alice, all.toArray(String[]::new));
    assertThat(run.exitCode()).as(run.messages()).isEqualTo(exitCode);
    return run.values().get(0);
  }

  /** The input has the format that {@code mongoexport} writes for photos and long strings. */
  @Test
  void import_oversizedValues_becomeAttachmentsAndExportUnchanged() throws IOException {
    String photo = Base64.getEncoder().encodeToString(Files.readAllBytes(file("p", 400_000)));
    String binary = "{\"$binary\":{\"base64\":\"" + photo + "\",\"subType\":\"00\"}}";
    String text = "\u00e9".repeat(140_000);
    String line =
        "{\"_id\":\"long\",\"short\":\"x\",\"list\":[1,{\"photo\":"
            + binary
            + "}],\"text\":\""
            + text
            + "\"}\n";
    Path file = Files.writeString(folder.resolve("long.jsonl"), line);
    JsonNode first = imported(0, file);
    assertThat(first.path("inserted").asInt()).isEqualTo(1);
    assertThat(first.path("attached").asInt()).isEqualTo(2);
    assertThat(document("long").path("short").asText()).isEqualTo("x");
    JsonNode again = imported(0, file);
    assertThat(again.path("unchanged").asInt()).as("the document is unchanged").isEqualTo(1);
    assertThat(again.path("attached").asInt()).isZero();
    CommandRun withReferences = run(alice, "doc", "export", "todos", "--filter", "long");
    assertThat(withReferences.values().get(0)).isEqualTo(document("long"));
    assertThat(withReferences.commandMessages()).hasSize(1);
    assertThat(withReferences.messages()).contains("of 2 attachments", "--inline-attachments");
    CommandRun inlined =
        run(alice, "doc", "export", "todos", "--filter", "long", "--inline-attachments");
    assertThat(inlined.values()).isEqualTo(List.of(Json.parse("it", line)));
    assertThat(inlined.commandMessages()).isEmpty();
  }

  @Test
  void import_oversizedDocument_keepsShorterValuesInline() throws IOException {
    String half = "x".repeat(140_000);
    String text =
        "[{\"_id\": 70, \"a\": \"" + half + "\", \"b\": \"" + half + "y\", \"c\": \"z\"}]";
    Path file = Files.writeString(folder.resolve("parts.json"), text);
    assertThat(imported(0, file).path("attached").asInt()).isEqualTo(1);
    assertThat(document("70").path("a").asText()).isEqualTo(half);
    assertThat(document("70").path("b").has("$attachment")).isTrue();
  }
}
