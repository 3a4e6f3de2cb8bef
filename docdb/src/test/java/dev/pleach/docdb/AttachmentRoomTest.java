package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Digest;
import dev.pleach.docdb.internal.attachment.AttachmentFinder;
import dev.pleach.docdb.internal.attachment.AttachmentLayout;
import dev.pleach.docdb.internal.attachment.StoredBytes;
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
class AttachmentRoomTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration DAY = Duration.ofDays(1);
  private static final int LENGTH = 2 * AttachmentLayout.PIECE_BYTES + 5;
  private static final Filter HEDGE = Filter.eq("_id", "hedge");

  private final ExecutorService wires = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(wires);
  private final Store store = InMemStore.create();
  private final KeyStore keys = InMemKeyStore.create();
  private final AtomicLong runNanos = new AtomicLong();
  private final AtomicLong aheadMillis = new AtomicLong();
  private Pleach pleach = open(UnaryOperator.identity());

  private Pleach open(UnaryOperator<PleachOptions.Builder> choices) {
    return Pleach.open(
        choices
            .apply(PleachOptions.builder(store, keys))
            .transport(network.transport(new PeerId(keys.peerKey().publicKey())))
            .clocks(
                () -> System.nanoTime() + runNanos.get(),
                () -> System.currentTimeMillis() + aheadMillis.get())
            .build());
  }

  private void restart(UnaryOperator<PleachOptions.Builder> choices) {
    pleach.close();
    pleach = open(choices);
  }

  private void restart() {
    restart(UnaryOperator.identity());
  }

  @AfterEach
  void close() {
    pleach.close();
    wires.shutdown();
  }

  private static Attachment put(Pleach device) throws IOException {
    return device.attachments().put(new ByteArrayInputStream(new byte[LENGTH]), "image/jpeg");
  }

  private Collection todos() {
    return (pleach.databases().isEmpty() ? pleach.createDatabase() : pleach.databases().get(0))
        .createCollection("todos");
  }

  private Attachment attach() throws IOException {
    Attachment photo = put(pleach);
    todos().insertOne(Document.of("_id", "hedge", "photo", photo));
    return photo;
  }

  /** Advances the uptime of the device by the given duration, then runs garbage collection. */
  private void run(Duration time) {
    pleach.compact();
    runNanos.addAndGet(time.toNanos());
    pleach.compact();
  }

  private boolean isHere(Attachment attachment) {
    return pleach.attachments().isHere(attachment);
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
  private void restartAsFromBefore() {
    pleach.close();
    deleteAll("chunk-set", "chunk-of", "chunk-named");
    store.commit(
        Batch.ofStates(
            List.of(StateRecord.delete("chunk-sets"), StateRecord.delete("chunk-sets/looked"))));
    restart();
  }

  @Test
  void replaced_goesAfterADayOfRunning_whateverTheClockSays() throws IOException {
    Attachment first = attach();
    Attachment second = put(pleach);
    todos().updateOne(HEDGE, Update.set("photo", second));
    run(Duration.ofHours(23));
    assertThat(pleach.usage().unnamed()).isGreaterThan(LENGTH);
    assertThat(pleach.usage().attachments()).isEqualTo(2 * pleach.usage().unnamed());
    aheadMillis.set(Duration.ofDays(4_000).toMillis());
    restart();
    run(Duration.ZERO);
    assertThat(isHere(first)).isTrue();
    run(Duration.ofHours(1));
    assertThat(isHere(first)).isFalse();
    assertThat(isHere(second)).isTrue();
    assertThat(keysOf("chunk")).hasSize(4);
    assertThat(pleach.usage().unnamed()).isZero();
  }

  @Test
  void namedAgain_hasAnotherDay() throws IOException {
    Attachment photo = attach();
    todos().deleteOne(HEDGE);
    run(Duration.ofHours(23));
    todos().insertOne(Document.of("_id", "hedge", "all", List.of(Document.of("one", photo))));
    todos().deleteOne(HEDGE);
    run(Duration.ofHours(23));
    assertThat(isHere(photo)).isTrue();
    run(Duration.ofHours(1));
    assertThat(isHere(photo)).isFalse();
  }

  @Test
  void putAndNeverNamed_stays() throws IOException {
    Attachment photo = put(pleach);
    run(DAY);
    assertThat(isHere(photo)).isTrue();
    assertThat(pleach.usage().unnamed()).isGreaterThan(LENGTH);
  }

  @Test
  void chunkOfAProgram_stays_alsoIfADocumentCallsItAnAttachment() {
    List<byte[]> own = List.of(new byte[100]);
    Digest name = pleach.replica().chunks().put(own).toCompletableFuture().join().get(0);
    Attachment wrong = new Attachment(new StoredBytes(name, new byte[32], 84), "image/jpeg");
    todos().insertOne(Document.of("_id", "hedge", "photo", wrong));
    todos().deleteOne(HEDGE);
    run(DAY);
    pleach.attachments().erase(wrong);
    assertThat(pleach.replica().chunks().find(name)).isPresent();
  }

  @Test
  void namedInAClosedDatabaseThatWasLeft_stays_alsoInAStoreFromBefore() throws IOException {
    Attachment photo = attach();
    Database closed = pleach.createClosedDatabase("Ann");
    closed.createCollection("album").insertOne(Document.of("photo", photo));
    pleach.leaveDatabase(closed.id());
    todos().deleteOne(HEDGE);
    run(DAY);
    assertThat(isHere(photo)).isTrue();
    restartAsFromBefore();
    run(DAY);
    assertThat(isHere(photo)).isTrue();
    Collection album = pleach.joinDatabase(closed.id()).awaitCollection("album", PATIENCE);
    run(DAY);
    assertThat(isHere(photo)).isTrue();
    album.deleteMany(Filter.all());
    run(DAY);
    assertThat(isHere(photo)).isFalse();
  }

  @Test
  void storeFromBefore_losesWhatOnlyItsHistoryNames() throws IOException {
    Attachment first = attach();
    Attachment second = put(pleach);
    Attachment unnamed = put(pleach);
    todos().updateOne(HEDGE, Update.set("photo", second));
    restartAsFromBefore();
    run(Duration.ofHours(23));
    assertThat(isHere(first)).isTrue();
    run(Duration.ofHours(1));
    assertThat(List.of(isHere(first), isHere(second), isHere(unnamed)))
        .containsExactly(false, true, true);
    assertThat(keysOf("chunk")).hasSize(8);
  }

  @Test
  void documentIsErased_allThatItEverNamedGoesAtCompact_andNoRowHasItsKey() throws IOException {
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
    assertThat(isHere(first)).isFalse();
  }

  @Test
  void documentIsErased_whatAnotherNamesStays() throws IOException {
    Attachment photo = attach();
    pleach.databases().get(0).createCollection("album").insertOne(Document.of("photo", photo));
    restart();
    todos().eraseById("hedge");
    run(DAY);
    assertThat(isHere(photo)).isTrue();
  }

  @Test
  void documentOfAStoreFromBefore_isErasedAtOnce_andItsAttachmentGoes() throws IOException {
    attach();
    restartAsFromBefore();
    todos().eraseById("hedge");
    pleach.compact();
    assertThat(keysOf("chunk")).isEmpty();
  }

  @Test
  void historyIsForgotten_formerOnesGo_andThePresentOneStays() throws IOException {
    Attachment first = attach();
    Attachment second = put(pleach);
    todos().updateOne(HEDGE, Update.set("photo", second));
    todos().forgetHistory(HEDGE);
    pleach.compact();
    assertThat(isHere(first)).isFalse();
    run(DAY);
    assertThat(isHere(second)).isTrue();
  }

  @Test
  void setsAreOpenedTwice_isRefused() {
    assertThat(pleach.replica().chunks().openSets(bytes -> List.of(), OptionalLong.empty()))
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withCauseInstanceOf(IllegalStateException.class);
  }

  private Collection shareWith(Node other) {
    todos();
    other.pleach().replica().addReplicator(pleach.replica().listenAddresses().get(0));
    return other.join(pleach.databases().get(0)).awaitCollection("todos", PATIENCE);
  }

  @Test
  void loserOfAConflict_stays() throws IOException {
    try (Node bob = new Node(network)) {
      Attachment mine = attach();
      Attachment his = put(bob.pleach());
      bob.setClockAheadBy(Duration.ofSeconds(10));
      Collection there = bob.join(pleach.databases().get(0)).createCollection("todos");
      there.insertOne(Document.of("_id", "hedge", "photo", Document.of("front", his)));
      shareWith(bob);
      await().until(() -> todos().findById("hedge").orElseThrow().get("photo.front").isPresent());
      run(DAY);
      assertThat(isHere(mine)).isTrue();
      todos().updateOne(HEDGE, Update.unset("photo"));
      run(DAY);
      assertThat(isHere(mine)).isFalse();
    }
  }

  @Test
  void aboveTheLimit_whatCameFromOthersGoes_theLeastRecentlyReadFirst() throws IOException {
    restart(options -> options.roomBytesMax(LENGTH * 7L / 2));
    try (Node bob = new Node(network)) {
      Attachment own = attach();
      Collection there = shareWith(bob);
      List<Attachment> his = List.of(put(bob.pleach()), put(bob.pleach()), put(bob.pleach()));
      there.insertOne(Document.of("_id", "more", "photos", his));
      await().until(() -> todos().findById("more").isPresent());
      for (int i : new int[] {0, 1, 0, 2}) {
        try (InputStream in = pleach.attachments().open(his.get(i))) {
          assertThat(in.readAllBytes()).hasSize(LENGTH);
        }
      }
      pleach.compact();
      assertThat(his.stream().map(this::isHere)).containsExactly(true, false, true);
      assertThat(pleach.usage().isOverLimit()).isFalse();
      assertThatThrownBy(() -> pleach.attachments().fetchAhead(his.get(1), () -> true))
          .hasMessageContaining("not enough disk space");

      restart(options -> options.roomBytesMax(1));
      pleach.compact();
      assertThat(his).noneMatch(this::isHere);
      assertThat(isHere(own)).isTrue();
      assertThat(pleach.usage().isOverLimit()).isTrue();
    }
  }

  @Test
  void erased_isGoneHereAndInStorages_andLaterOnesStillGetThere() throws IOException {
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
