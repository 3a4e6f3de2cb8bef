package dev.pleach.docdb.internal.attachment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.AttachmentOutput;
import dev.pleach.docdb.Attachments;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Update;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests storing and reading attachments, and fetching attachments from peers. */
@Tag("long")
class AttachmentTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int CHUNK_BYTES = AttachmentLayout.PIECE_BYTES;

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final Node alice = new Node(network);
  private final Node bob = new Node(network);

  @TempDir private Path folder;

  @AfterEach
  void close() {
    alice.close();
    bob.close();
    networkExecutor.shutdown();
  }

  private static byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private static Attachment put(Node node, byte[] bytes) throws IOException {
    return node.pleach().attachments().put(new ByteArrayInputStream(bytes), "image/jpeg");
  }

  private static byte[] read(Node node, Attachment attachment) throws IOException {
    try (InputStream in = node.pleach().attachments().open(attachment)) {
      return in.readAllBytes();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, CHUNK_BYTES - 1, CHUNK_BYTES, CHUNK_BYTES + 1, 20 * CHUNK_BYTES + 7})
  void put_anyLength_isReadableBeforeAndAfterARestart(int length) throws IOException {
    byte[] bytes = bytes(length);
    Attachment attachment = put(alice, bytes);
    assertThat(attachment.length()).isEqualTo(length);
    assertThat(read(alice, attachment)).isEqualTo(bytes);
    assertThat(read(alice.restart(), attachment)).isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, CHUNK_BYTES, CHUNK_BYTES + 1, 20 * CHUNK_BYTES + 7})
  void begin_writtenInParts_storesTheSameBytes(int length) throws IOException {
    byte[] bytes = bytes(length);
    AttachmentOutput out = alice.pleach().attachments().begin("image/jpeg");
    for (int at = 0; at < length; at += 10_007) {
      out.write(bytes, at, Math.min(10_007, length - at));
    }
    Attachment attachment = out.finish();
    assertThat(attachment.length()).isEqualTo(length);
    assertThat(read(alice, attachment)).isEqualTo(bytes);
    assertThatThrownBy(() -> out.write(1)).hasMessageContaining("is finished");
  }

  /** Above this length, the list of chunk hashes needs more than one chunk. */
  @Test
  @Tag("extended")
  void put_largeAttachment_usesTwoLevelsOfChunkHashes() throws IOException {
    byte[] bytes = bytes(AttachmentLayout.HASHES_PER_PIECE * CHUNK_BYTES + 1);
    assertThat(AttachmentLayout.rootLevel(bytes.length)).isEqualTo(2);
    assertThat(read(alice, put(alice, bytes))).isEqualTo(bytes);
  }

  @Test
  void levels_anyLength_returnsTheLevelsNeededForTheChunkHashes() {
    long full = (long) AttachmentLayout.HASHES_PER_PIECE * CHUNK_BYTES;
    assertThat(AttachmentLayout.rootLevel(0)).isZero();
    assertThat(AttachmentLayout.rootLevel(CHUNK_BYTES)).isZero();
    assertThat(AttachmentLayout.rootLevel(CHUNK_BYTES + 1)).isEqualTo(1);
    assertThat(AttachmentLayout.rootLevel(full)).isEqualTo(1);
    assertThat(AttachmentLayout.rootLevel(full + 1)).isEqualTo(2);
    assertThat(AttachmentLayout.rootLevel(Attachments.LENGTH_MAX)).isEqualTo(2);
  }

  private Collection share(Attachment attachment) {
    Database database = ApiBridge.createDatabase(alice.pleach());
    Collection aliceTodos = database.createCollection("todos");
    aliceTodos.insertOne(Document.of("_id", "hedge", "photo", attachment));
    bob.replicateWith(alice);
    Collection bobTodos = bob.join(database).awaitCollection("todos", TIMEOUT);
    await().until(() -> bobTodos.findById("hedge").isPresent());
    return bobTodos;
  }

  private static Attachment photo(Collection collection) {
    return collection.findById("hedge").orElseThrow().attachment("photo").orElseThrow();
  }

  @Test
  void open_attachmentOfAPeer_fetchesAndStoresTheBytes() throws IOException {
    byte[] bytes = bytes(40 * CHUNK_BYTES + 5);
    Path file = Files.write(folder.resolve("hedge.jpg"), bytes);
    Attachment attachment = alice.pleach().attachments().put(file);
    assertThat(attachment.mediaType()).isEqualTo("image/jpeg");
    Collection bobTodos = share(attachment);
    assertThat(photo(bobTodos)).isEqualTo(attachment);
    assertThat(bob.pleach().attachments().isLocal(photo(bobTodos))).isFalse();
    assertThat(read(bob, photo(bobTodos))).isEqualTo(bytes);
    assertThat(bob.pleach().attachments().isLocal(photo(bobTodos))).isTrue();
    network.cut(alice.peerId(), bob.peerId());
    assertThat(read(bob, photo(bobTodos))).isEqualTo(bytes);
  }

  @Test
  void attachmentInADocument_canBeOpenedFromTheDocument() throws IOException {
    Pleach pleach = alice.pleach();
    Collection todos = ApiBridge.createDatabase(pleach).createCollection("todos");
    Path file = Files.write(folder.resolve("hedge.jpg"), bytes(100_000));
    todos.insertOne(Document.of("_id", "hedge"));

    Attachment photo = pleach.attachments().put(file);
    todos.updateOne(Filter.eq("_id", "hedge"), Update.set("photo", photo));

    Attachment seen = todos.findById("hedge").orElseThrow().attachment("photo").orElseThrow();
    try (InputStream bytes = pleach.attachments().open(seen)) {
      Files.copy(bytes, folder.resolve("seen.jpg"));
    }
    assertThat(folder.resolve("seen.jpg")).hasSameBinaryContentAs(file);
  }

  @Test
  void read_noPeerHasTheChunks_reportsThemMissingAndSucceedsLater() throws IOException {
    byte[] bytes = bytes(40 * CHUNK_BYTES);
    Collection bobTodos = share(put(alice, bytes));
    Attachments bobAttachments = bob.pleach().attachments();
    try (InputStream in = bobAttachments.open(photo(bobTodos))) {
      in.readNBytes(20 * CHUNK_BYTES);
    }
    try (Node carol = new Node(network)) {
      carol.join(bob.pleach().databases().get(0));
      bob.replicateWith(carol);
      network.cut(alice.peerId(), bob.peerId());
      assertThatThrownBy(() -> read(bob, photo(bobTodos)))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("image/jpeg, 2580480 bytes")
          .hasMessageContaining("none of the connected peers");
    }
    assertThat(bobAttachments.isLocal(photo(bobTodos))).isFalse();
    network.mend(alice.peerId(), bob.peerId());
    bob.replicateWith(alice);
    assertThat(read(bob, photo(bobTodos))).isEqualTo(bytes);
  }

  @Test
  @Tag("extended")
  void fetchAsync_fetchesAllChunksOrReportsTheMissingAttachment() throws IOException {
    byte[] bytes = bytes(40 * CHUNK_BYTES + 5);
    Collection bobTodos = share(put(alice, bytes));
    Attachments bobAttachments = bob.pleach().attachments();
    network.cut(alice.peerId(), bob.peerId());
    assertThat(bobAttachments.fetchAsync(photo(bobTodos)).toCompletableFuture())
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withCauseInstanceOf(IOException.class)
        .withMessageContaining("image/jpeg, 2580485 bytes");
    network.mend(alice.peerId(), bob.peerId());
    bob.replicateWith(alice);
    bobAttachments.fetchAsync(photo(bobTodos)).toCompletableFuture().join();
    assertThat(bobAttachments.isLocal(photo(bobTodos))).isTrue();
    network.cut(alice.peerId(), bob.peerId());
    assertThat(read(bob, photo(bobTodos))).isEqualTo(bytes);
  }

  private static Store failingWhenFull(Store store, AtomicBoolean isFull) {
    return (Store)
        Proxy.newProxyInstance(
            Store.class.getClassLoader(),
            new Class<?>[] {Store.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("commit") && isFull.get()) {
                throw new StoreException("no room, as planted");
              }
              return method.invoke(store, arguments);
            });
  }

  @Test
  void diskFull_readSucceedsAndFetchThrows() throws IOException {
    byte[] bytes = bytes(20 * CHUNK_BYTES);
    Attachment photo = put(alice, bytes);
    AtomicBoolean isFull = new AtomicBoolean();
    KeyStore keys = InMemKeyStore.create();
    PleachOptions options =
        PleachOptions.builder(failingWhenFull(InMemStore.create(), isFull), keys)
            .transport(network.transport(new PeerId(keys.peerKey().publicKey())))
            .build();
    try (Pleach carol = Pleach.open(options)) {
      carol
          .replica()
          .addReplicator(alice.pleach().replica().listenAddresses().get(0))
          .toCompletableFuture()
          .join();
      isFull.set(true);
      assertThatThrownBy(() -> carol.attachments().fetch(photo))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("cannot be stored on this device: no room");
      try (InputStream in = carol.attachments().open(photo)) {
        assertThat(in.readAllBytes()).isEqualTo(bytes);
      }
      assertThat(carol.attachments().isLocal(photo)).isFalse();
      isFull.set(false);
      carol.attachments().fetch(photo);
      assertThat(carol.attachments().isLocal(photo)).isTrue();
    }
  }

  @Test
  void keepsAttachments_enabled_fetchesAttachmentsAutomatically() throws IOException {
    Attachment first = put(alice, bytes(3 * CHUNK_BYTES));
    share(first);
    Attachments bobAttachments = bob.restartStoringAttachments().pleach().attachments();
    await().until(() -> bobAttachments.isLocal(first));
    Attachment second = put(alice, bytes(CHUNK_BYTES));
    alice
        .pleach()
        .databases()
        .get(0)
        .collection("todos")
        .updateOne(Filter.eq("_id", "hedge"), Update.push("more", Document.of("photo", second)));
    await().until(() -> bobAttachments.isLocal(second));
  }

  @Test
  void lowDiskSpace_pausesPrefetchingButFetchesOnRead() throws Exception {
    Attachment photo = put(alice, bytes(40 * CHUNK_BYTES));
    share(photo);
    CountDownLatch spaceChecks = new CountDownLatch(2);
    bob.restartStoringAttachmentsWhile(
        () -> {
          spaceChecks.countDown();
          return spaceChecks.getCount() > 0; // allows only part of the attachment
        });
    Attachments bobAttachments = bob.pleach().attachments();
    assertThat(spaceChecks.await(2, TimeUnit.MINUTES)).isTrue();
    assertThat(bobAttachments.isLocal(photo)).isFalse();
    assertThat(read(bob, photo)).isEqualTo(bytes(40 * CHUNK_BYTES));
    assertThat(bobAttachments.isLocal(photo)).isTrue();
  }

  @Test
  void attachment_roundTripsThroughJson() throws IOException {
    Document document = Document.of("_id", 1, "photo", put(alice, bytes(9)));
    assertThat(Document.parse(document.toJson())).isEqualTo(document);
    assertThatThrownBy(() -> Document.parse("{\"photo\": {\"$attachment\": 1}}"))
        .hasMessageContaining("$attachment");
  }
}
