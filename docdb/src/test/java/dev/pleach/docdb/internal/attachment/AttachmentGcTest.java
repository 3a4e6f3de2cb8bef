package dev.pleach.docdb.internal.attachment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Digest;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.PackageAccess;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Update;
import dev.pleach.port.Batch;
import dev.pleach.port.ContentStore;
import dev.pleach.port.IndexRow;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.StorageSync;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests when garbage collection deletes the bytes of attachments, and when the bytes must be
 * retained.
 */
class AttachmentGcTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration DAY = Duration.ofDays(1);
  private static final int LENGTH = 2 * AttachmentLayout.PIECE_BYTES + 5;
  private static final Filter HEDGE = Filter.eq("_id", "hedge");

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final Store store = InMemStore.create();
  private final KeyStore keys = InMemKeyStore.create();
  private final AtomicLong uptimeOffsetNanos = new AtomicLong();
  private Pleach pleach = open(UnaryOperator.identity());

  private Pleach open(UnaryOperator<PleachOptions.Builder> customizer) {
    return Pleach.open(
        customizer
            .apply(PleachOptions.builder(store, keys))
            .transport(network.transport(new PeerId(keys.peerKey().publicKey())))
            .clocks(() -> System.nanoTime() + uptimeOffsetNanos.get(), System::currentTimeMillis)
            .build());
  }

  private void restart(UnaryOperator<PleachOptions.Builder> customizer) {
    pleach.close();
    pleach = open(customizer);
  }

  private void restart() {
    restart(UnaryOperator.identity());
  }

  @AfterEach
  void close() {
    pleach.close();
    networkExecutor.shutdown();
  }

  private static Attachment put(Pleach device) throws IOException {
    return device.attachments().put(new ByteArrayInputStream(new byte[LENGTH]), "image/jpeg");
  }

  private Collection todos() {
    return (pleach.databases().isEmpty()
            ? ApiBridge.createDatabase(pleach)
            : pleach.databases().get(0))
        .createCollection("todos");
  }

  private Attachment attach() throws IOException {
    Attachment photo = put(pleach);
    todos().insertOne(Document.of("_id", "hedge", "photo", photo));
    return photo;
  }

  /** Advances the uptime of the device by the given duration, then runs garbage collection. */
  private void advanceAndCollect(Duration time) {
    pleach.compact();
    uptimeOffsetNanos.addAndGet(time.toNanos());
    pleach.compact();
  }

  private boolean isLocal(Attachment attachment) {
    return pleach.attachments().isLocal(attachment);
  }

  private List<byte[]> keysOf(String index) {
    List<byte[]> found = new ArrayList<>();
    store.indexes().scan(index, new byte[0], new byte[0], (key, value) -> found.add(key));
    return found;
  }

  private void deleteAll(String... indexes) {
    for (String index : indexes) {
      List<IndexRow> rows = keysOf(index).stream().map(key -> IndexRow.delete(index, key)).toList();
      store.commit(new Batch(List.of(), List.of(), rows, List.of()));
    }
  }

  /**
   * Restarts with a store that looks as if it was written by a build without chunk reference
   * tracking.
   */
  private void restartWithLegacyStore() {
    pleach.close();
    deleteAll("chunk-set", "chunk-of", "chunk-named");
    store.commit(
        Batch.ofStates(
            List.of(StateRecord.delete("chunk-sets"), StateRecord.delete("chunk-sets/looked"))));
    restart();
  }

  @Test
  void replacedAttachment_isRetainedUntilThePurge() throws IOException {
    Attachment first = attach();
    Attachment second = put(pleach);
    todos().updateOne(HEDGE, Update.set("photo", second));
    assertThat(pleach.usage().inHistory()).isEqualTo(pleach.usage().unnamed());
    assertThat(pleach.usage().unnamed()).isGreaterThan(LENGTH);
    assertThat(pleach.usage().attachments()).isEqualTo(2 * pleach.usage().unnamed());
    restart();
    advanceAndCollect(Duration.ofDays(400));
    assertThat(isLocal(first)).isTrue();
    assertThat(pleach.usage().inHistory()).isGreaterThan(LENGTH);
    todos().purgeHistory(HEDGE);
    pleach.compact();
    assertThat(pleach.usage().inHistory()).isZero();
    assertThat(isLocal(first)).isFalse();
    assertThat(isLocal(second)).isTrue();
    assertThat(keysOf("chunk")).hasSize(4);
    assertThat(pleach.usage().unnamed()).isZero();
  }

  @Test
  void attachmentOfADeletedDocument_isRetainedUntilTheErasure() throws IOException {
    Attachment photo = attach();
    todos().deleteOne(HEDGE);
    advanceAndCollect(Duration.ofDays(400));
    assertThat(isLocal(photo)).isTrue();
    todos().eraseById("hedge");
    pleach.compact();
    assertThat(isLocal(photo)).isFalse();
  }

  @Test
  void attachmentNeverReferenced_isRetained() throws IOException {
    Attachment photo = put(pleach);
    advanceAndCollect(DAY);
    assertThat(isLocal(photo)).isTrue();
    assertThat(pleach.usage().unnamed()).isGreaterThan(LENGTH);
    assertThat(pleach.usage().inHistory()).isZero();
  }

  @Test
  void applicationChunk_referencedAsAnAttachment_isRetained() {
    List<byte[]> own = List.of(new byte[100]);
    Digest name = pleach.replica().internal().chunks().put(own).toCompletableFuture().join().get(0);
    Attachment fakeAttachment =
        PackageAccess.newAttachment(new AttachmentReference(name, new byte[32], 84), "image/jpeg");
    todos().insertOne(Document.of("_id", "hedge", "photo", fakeAttachment));
    todos().eraseById("hedge");
    advanceAndCollect(DAY);
    pleach.attachments().erase(fakeAttachment);
    assertThat(pleach.replica().internal().chunks().find(name)).isPresent();
  }

  @Test
  void attachment_inAPrivateDatabaseThatWasLeft_isRetainedEvenInALegacyStore() throws IOException {
    Attachment photo = attach();
    Database privateDatabase = ApiBridge.createPrivateDatabase(pleach, "Ann");
    privateDatabase.createCollection("album").insertOne(Document.of("photo", photo));
    pleach.leaveDatabase(privateDatabase.id());
    todos().eraseById("hedge");
    advanceAndCollect(DAY);
    assertThat(isLocal(photo)).isTrue();
    restartWithLegacyStore();
    advanceAndCollect(DAY);
    assertThat(isLocal(photo)).isTrue();
    Collection album = pleach.joinDatabase(privateDatabase.id()).awaitCollection("album", TIMEOUT);
    advanceAndCollect(DAY);
    assertThat(isLocal(photo)).isTrue();
    album.erase(Filter.all());
    advanceAndCollect(DAY);
    assertThat(isLocal(photo)).isFalse();
  }

  @Test
  void legacyStore_attachmentReferencedOnlyByHistory_isRetainedUntilThePurge() throws IOException {
    Attachment first = attach();
    Attachment second = put(pleach);
    Attachment unreferenced = put(pleach);
    todos().updateOne(HEDGE, Update.set("photo", second));
    restartWithLegacyStore();
    advanceAndCollect(DAY);
    assertThat(isLocal(first)).isTrue();
    todos().purgeHistory(HEDGE);
    pleach.compact();
    assertThat(List.of(isLocal(first), isLocal(second), isLocal(unreferenced)))
        .containsExactly(false, true, true);
    assertThat(keysOf("chunk")).hasSize(8);
  }

  @Test
  void erase_thenCompact_deletesAllAttachmentsOfTheDocumentAndTheirKeys() throws IOException {
    restart(options -> options.keepsAttachments(true));
    Attachment first = attach();
    Attachment second = put(pleach);
    todos().updateOne(HEDGE, Update.set("photo", second));
    todos().eraseById("hedge");
    pleach.compact();
    for (String index : List.of("chunk", "chunk-set", "chunk-of", "chunk-named")) {
      assertThat(keysOf(index)).as(index).isEmpty();
    }
    assertThat(pleach.usage().attachments()).isZero();
    store
        .indexes()
        .scan(
            "view",
            new byte[0],
            new byte[0],
            (key, value) -> {
              assertThat(new AttachmentFinder().in(value)).isEmpty();
              return true;
            });
    assertThat(isLocal(first)).isFalse();
  }

  @Test
  void erase_attachmentReferencedByAnotherDocument_isRetained() throws IOException {
    Attachment photo = attach();
    pleach.databases().get(0).createCollection("album").insertOne(Document.of("photo", photo));
    restart();
    todos().eraseById("hedge");
    advanceAndCollect(DAY);
    assertThat(isLocal(photo)).isTrue();
  }

  @Test
  void erase_immediatelyAfterOpeningALegacyStore_deletesTheAttachment() throws IOException {
    attach();
    restartWithLegacyStore();
    todos().eraseById("hedge");
    pleach.compact();
    assertThat(keysOf("chunk")).isEmpty();
  }

  @Test
  void purgeHistory_deletesFormerAttachmentsAndRetainsTheCurrentOne() throws IOException {
    Attachment first = attach();
    Attachment second = put(pleach);
    todos().updateOne(HEDGE, Update.set("photo", second));
    todos().purgeHistory(HEDGE);
    pleach.compact();
    assertThat(isLocal(first)).isFalse();
    advanceAndCollect(DAY);
    assertThat(isLocal(second)).isTrue();
  }

  @Test
  void openSets_calledTwice_fails() {
    assertThat(
            pleach.replica().internal().chunks().openSets(bytes -> List.of(), OptionalLong.empty()))
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withCauseInstanceOf(IllegalStateException.class);
  }

  private Collection shareWith(Node other) {
    todos();
    other.pleach().replica().addReplicator(pleach.replica().listenAddresses().get(0));
    return other.join(pleach.databases().get(0)).awaitCollection("todos", TIMEOUT);
  }

  @Test
  void attachmentThatLostAConflict_isRetained() throws IOException {
    try (Node bob = new Node(network)) {
      Attachment localPhoto = attach();
      Attachment fromBob = put(bob.pleach());
      bob.setClockAheadBy(Duration.ofSeconds(10));
      Collection bobTodos = bob.join(pleach.databases().get(0)).createCollection("todos");
      bobTodos.insertOne(Document.of("_id", "hedge", "photo", Document.of("front", fromBob)));
      shareWith(bob);
      await().until(() -> todos().findById("hedge").orElseThrow().get("photo.front").isPresent());
      todos().purgeHistory(HEDGE);
      advanceAndCollect(DAY);
      assertThat(isLocal(localPhoto)).isTrue();
      todos().updateOne(HEDGE, Update.unset("photo"));
      todos().purgeHistory(HEDGE);
      advanceAndCollect(DAY);
      assertThat(isLocal(localPhoto)).isFalse();
    }
  }

  @Test
  void storageLimitExceeded_evictsFetchedAttachmentsLeastRecentlyReadFirst() throws IOException {
    restart(options -> options.roomBytesMax(LENGTH * 7L / 2));
    try (Node bob = new Node(network)) {
      Attachment own = attach();
      Collection bobTodos = shareWith(bob);
      List<Attachment> fromBob = List.of(put(bob.pleach()), put(bob.pleach()), put(bob.pleach()));
      bobTodos.insertOne(Document.of("_id", "more", "photos", fromBob));
      await().until(() -> todos().findById("more").isPresent());
      for (int i : new int[] {0, 1, 0, 2}) {
        try (InputStream in = pleach.attachments().open(fromBob.get(i))) {
          assertThat(in.readAllBytes()).hasSize(LENGTH);
        }
      }
      pleach.compact();
      assertThat(fromBob.stream().map(this::isLocal)).containsExactly(true, false, true);
      assertThat(pleach.usage().isOverLimit()).isFalse();
      assertThatThrownBy(() -> ApiBridge.prefetch(pleach.attachments(), fromBob.get(1), () -> true))
          .hasMessageContaining("not enough disk space");

      restart(options -> options.roomBytesMax(1));
      pleach.replica().addReplicator(bob.pleach().replica().listenAddresses().get(0));
      assertThat(pleach.sync(TIMEOUT).isComplete()).isTrue();
      assertThat(fromBob).noneMatch(this::isLocal);
      assertThat(isLocal(own)).isTrue();
      assertThat(pleach.usage().isOverLimit()).isTrue();
    }
  }

  @Test
  void eraseAttachment_deletesLocalAndRemoteChunks_andLaterUploadsWork() throws IOException {
    InMemStorage folder = new InMemStorage();
    StorageSync sync = pleach.replica().via(folder.open());
    ContentStore contents = folder.open().contents();
    Attachment photo = attach();
    sync.sync().toCompletableFuture().join();
    List<Digest> names = keysOf("chunk").stream().map(Digest::of).toList();
    assertThat(names).hasSize(4).allMatch(name -> contents.get(name).isPresent());

    pleach.attachments().erase(photo);
    pleach.attachments().erase(photo);
    assertThat(keysOf("chunk")).isEmpty();
    assertThat(names).noneMatch(name -> contents.get(name).isPresent());
    assertThatThrownBy(() -> pleach.attachments().open(photo).read())
        .isInstanceOf(IOException.class)
        .hasMessageContaining("was erased");

    put(pleach);
    sync.sync().toCompletableFuture().join();
    assertThat(keysOf("chunk"))
        .hasSize(4)
        .allMatch(key -> contents.get(Digest.of(key)).isPresent());
  }
}
