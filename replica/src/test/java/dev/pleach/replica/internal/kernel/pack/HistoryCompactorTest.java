package dev.pleach.replica.internal.kernel.pack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.internal.BlockColumns;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.StoredBlock;
import dev.pleach.port.Transport;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ManualScheduler;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.StoreArchives;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.StoreLoader;
import dev.pleach.replica.internal.StoredMarks;
import dev.pleach.replica.internal.Thresholds;
import dev.pleach.replica.internal.kernel.checkpoint.CheckpointTable;
import dev.pleach.replica.internal.kernel.scope.StoredDocument;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LogicalStore;
import dev.pleach.replica.internal.kernel.store.PackRules;
import dev.pleach.replica.internal.kernel.store.PackStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.replica.internal.kernel.store.StoredSignatureBlocks;
import dev.pleach.testkit.asserting.AssertingStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that {@link HistoryCompactor} packs idle documents, and that corrupt packs are repaired.
 */
@Tag("long")
class HistoryCompactorTest {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);
  private static final DocumentId DOC = Histories.NAME.documentId();
  private static final Duration LONG_IDLE = Thresholds.DEFAULT.compactionDelay().multipliedBy(3);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final Peer alice = new Peer(1);
  private final Peer bob = new Peer(2);

  private final class Peer {
    private final Store store;
    private final Random random;
    private final KeyStore keys;
    private Transport transport;
    private Replica replica;

    Peer(int number) {
      this(number, InMemStore.create());
    }

    Peer(int number, Store store) {
      this.store = store;
      random = new Random(number);
      keys = InMemKeyStore.create(random::nextBytes);
      open();
      scheduler.await(replica.join(SCOPE));
    }

    private void open() {
      transport = network.transport(new PeerId(keys.peerKey().publicKey()));
      replica =
          Replica.open(scheduler.ports(store, keys, random, transport), ReplicaOptions.defaults());
      scheduler.runUntilIdle();
    }

    void restart() {
      close();
      open();
    }

    void close() {
      scheduler.await(replica.closeAsync());
      transport.close();
      scheduler.runUntilIdle();
    }

    void write(int times) {
      for (int i = 0; i < times; i++) {
        scheduler.await(
            replica.edit(Histories.NAME, (editor, now) -> editor.addToCounter(Path.of("n"), 1)));
      }
    }

    /** Sets a field to a byte string repeatedly, changing one byte each time. */
    void replace(int length, int times) {
      byte[] bytes = new byte[length];
      random.nextBytes(bytes);
      for (int i = 0; i < times; i++) {
        bytes[random.nextInt(length)]++;
        Value value = Value.of(bytes);
        scheduler.await(
            replica.edit(Histories.NAME, (editor, now) -> editor.set(Path.of("b"), value)));
      }
    }

    Value state() {
      return scheduler.await(replica.read(DOC)).orElseThrow().toValue();
    }

    List<Block> history() {
      return scheduler.await(replica.history(DOC));
    }

    int records() {
      List<StoredBlock> found = new ArrayList<>();
      StoredMarks.logicalView(store).blocks().forEach(found::add);
      return found.size();
    }

    void assertIntact() {
      assertThat(StoreCheck.run(store, blocks -> {}).findings()).isEmpty();
    }
  }

  private void connect(Peer from, Peer to) {
    scheduler.await(from.replica.addReplicator(to.replica.listenAddresses().get(0)));
    scheduler.advance(Duration.ofSeconds(2));
  }

  @Test
  void idleDocument_isPackedWithUnchangedBlocks() {
    alice.write(500);
    List<Block> before = alice.history();
    Value stateBefore = alice.state();
    assertThat(alice.records()).isEqualTo(500);
    scheduler.advance(LONG_IDLE);
    assertThat(alice.records()).isZero();
    assertThat(alice.history()).isEqualTo(before);
    alice.restart();
    assertThat(alice.history()).isEqualTo(before);
    assertThat(alice.state()).isEqualTo(stateBefore);
    alice.assertIntact();
  }

  @Test
  void read_packedHistoryAfterRestart_returnsTheLatestState() {
    alice.write(200);
    Value stateBefore = alice.state();
    scheduler.advance(LONG_IDLE);
    alice.restart();
    assertThat(alice.state()).isEqualTo(stateBefore);
    alice.restart();
    assertThat(scheduler.await(alice.replica.status()).documentsHot()).isZero();
    scheduler.await(alice.replica.pin(Histories.NAME));
    assertThat(scheduler.await(alice.replica.status()).documentsHot()).isEqualTo(1);
    alice.restart();
    assertThat(scheduler.await(alice.replica.status()).documentsHot()).isEqualTo(1);
    alice.write(1);
    assertThat(alice.state()).isNotEqualTo(stateBefore);
  }

  @Test
  void checkpoint_documentOfSeveralMebibytes_isWritten() {

    for (int i = 0; i < 256; i++) {
      Path field = Path.of("f" + i);
      String text = i + "x".repeat(12_000);
      scheduler.await(
          alice.replica.edit(Histories.NAME, (editor, now) -> editor.insertText(field, 0, text)));
    }
    Value written = alice.state();
    scheduler.advance(LONG_IDLE);
    alice.restart();

    byte[] rootKey = Arrays.copyOf(DOC.bytes(), 41);
    byte[] root = alice.store.indexes().get(StoreSchema.Tables.CHECKPOINTS, rootKey).orElseThrow();
    assertThat(ByteBuffer.wrap(root).getInt()).as("the inflated length").isGreaterThan(2 << 20);
    assertThat(new CheckpointTable(alice.store.indexes()).checkAll()).containsEntry(DOC, true);
    assertThat(alice.state()).isEqualTo(written);
  }

  /**
   * Generates small batches of blocks by several authors, with random parents and occasional forks.
   */
  private static List<List<SignedBlock>> randomBatches(long seed) {
    Random random = new Random(seed);
    List<SignedBlock> all = new ArrayList<>();
    List<List<SignedBlock>> batches = new ArrayList<>();
    while (all.size() < 300) {
      List<SignedBlock> batch = new ArrayList<>();
      for (int i = random.nextInt(6); i >= 0; i--) {
        int author = 1 + random.nextInt(3);
        List<Block> own =
            all.stream()
                .map(SignedBlock::block)
                .filter(block -> block.author().equals(Histories.author(author)))
                .toList();
        int back = random.nextInt(40) == 0 ? random.nextInt(own.size() + 1) : own.size();
        Optional<Block> backBlock = back == 0 ? Optional.empty() : Optional.of(own.get(back - 1));
        List<Block> seen =
            all.isEmpty() ? List.of() : List.of(all.get(random.nextInt(all.size())).block());
        byte[] payload = {0, (byte) random.nextInt(256), (byte) random.nextInt(256)};
        Block block = Block.append(Histories.author(author), DOC, backBlock, seen, 0, payload);
        if (all.stream().noneMatch(one -> one.block().equals(block))) {
          batch.add(SignedBlock.sign(block, Histories.key(author)));
          all.add(batch.get(batch.size() - 1));
        }
      }
      batches.add(batch);
    }
    return batches;
  }

  private static StoredDocument view(Store store) {
    DocumentRows rows = new DocumentRows(LogicalStore.of(store));
    DocumentRows.Entry entry = rows.entry(DOC).orElseThrow();
    return new StoredDocument(store, rows, new StoredSignatureBlocks(rows), DOC, entry);
  }

  @Test
  void storedDocument_packedOrUnpacked_looksIdenticalToPeers() {
    for (long seed = 0; seed < 6; seed++) {
      List<Store> stores = List.of(InMemStore.create(), InMemStore.create());
      for (List<SignedBlock> batch : randomBatches(seed)) {
        for (Store store : stores) {
          StoreLoader loader = new StoreLoader(store);
          batch.forEach(block -> loader.add(Histories.NAME, block));
          loader.finish();
        }
      }
      Peer packing = new Peer(10 + (int) seed, stores.get(1));
      scheduler.advance(LONG_IDLE);
      assertThat(packing.records()).isLessThan(Thresholds.DEFAULT.packBlocksMin());
      packing.assertIntact();
      StoredDocument plain = view(stores.get(0));
      StoredDocument packed = view(stores.get(1));
      assertThat(packed.tips()).isEqualTo(plain.tips());
      stores.get(0).blocks().forEach(stored -> assertSame(packed, plain, stored.cid()));
    }
  }

  private static void assertSame(StoredDocument packed, StoredDocument plain, Cid cid) {
    Block block = plain.block(cid).orElseThrow().block();
    assertThat(packed.block(cid).map(SignedBlock::block)).contains(block);
    assertThat(packed.known(cid)).isTrue();
    assertThat(packed.at(block.author(), block.seq()))
        .containsExactlyInAnyOrderElementsOf(plain.at(block.author(), block.seq()));
  }

  @Test
  void packedDocument_editedAgain_isPackedAgain() {
    for (int i = 0; i < 12; i++) {
      alice.write(Thresholds.DEFAULT.packBlocksMin() - 1 + i);
      scheduler.advance(LONG_IDLE);
      assertThat(alice.records()).isLessThan(Thresholds.DEFAULT.packBlocksMin());
      if (i % 4 == 0) {
        alice.restart();
      }
    }
    int all = alice.history().size();
    int packs = packs(alice).size();
    assertThat(packs).as("packs of %d blocks", all).isBetween(1, 5);
    alice.assertIntact();
  }

  @Test
  void largeBatches_areStoredAsPacksAndMergedWhenIdle() {
    DocumentEdit edit =
        new DocumentEdit(Histories.NAME, (editor, now) -> editor.addToCounter(Path.of("n"), 1));
    for (int i = 0; i < 3; i++) {
      scheduler.await(alice.replica.internal().editMany(Collections.nCopies(70, edit)));
    }
    assertThat(alice.records()).isZero();
    assertThat(packs(alice)).hasSize(3);
    scheduler.advance(LONG_IDLE);
    assertThat(packs(alice)).hasSize(1);
    assertThat(alice.history()).hasSize(210);
    alice.assertIntact();
  }

  @Test
  void fewLargeBlocks_arePackedIntoSeveralRowsAndDeduplicated() {
    alice.replace(150_000, 1);
    scheduler.advance(LONG_IDLE);
    assertThat(alice.records()).isOne();
    alice.replace(150_000, 5);
    List<Block> before = alice.history();
    scheduler.advance(LONG_IDLE);
    assertThat(alice.records()).isZero();
    assertThat(packs(alice)).hasSize(2 * 150_000 / IndexRow.VALUE_BYTES_MAX + 1);
    alice.restart();
    assertThat(alice.history()).isEqualTo(before);
    connect(bob, alice);
    assertThat(bob.history()).isEqualTo(before);
    alice.write(1);
    assertThat(alice.history()).hasSize(7);
    alice.assertIntact();
  }

  @Test
  void packsOfLargeBlocks_areMergedUpToSizeLimit() {
    for (int i = 0; i < 12; i++) {
      alice.replace(100_000, 2);
      scheduler.advance(LONG_IDLE);
    }
    List<PackStore.Row> packs =
        new DocumentRows(LogicalStore.of(alice.store)).packs().rows(DOC, 0, Long.MAX_VALUE);
    assertThat(packs)
        .extracting(pack -> BlockColumns.read(DOC, pack.columns()).size())
        .hasSizeLessThan(6)
        .allMatch(blocks -> blocks <= PackRules.BYTES_MAX / 100_000);
    assertThat(packs(alice)).hasSize(packs.stream().mapToInt(PackStore.Row::parts).sum());
    assertThat(alice.history()).hasSize(24);
    alice.assertIntact();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void packWithMissingRow_isRepairedFromPeerAndDeleted(int row) {
    alice.replace(150_000, 3);
    connect(bob, alice);
    scheduler.advance(LONG_IDLE);
    alice.close();
    IndexRow lost = IndexRow.delete("pack", packs(alice).get(row));
    alice.store.commit(new Batch(List.of(), List.of(), List.of(lost), List.of()));
    assertThat(StoreCheck.run(alice.store, blocks -> {}).isSound()).isFalse();
    alice.open();
    var read = alice.replica.history(DOC);
    scheduler.runUntilIdle();
    assertThat(read.toCompletableFuture()).isCompletedExceptionally();
    connect(alice, bob);
    assertRepaired(3);
    assertThat(packs(alice)).isEmpty();
  }

  private static List<byte[]> packs(Peer peer) {
    List<byte[]> keys = new ArrayList<>();
    peer.store.indexes().scan("pack", new byte[0], new byte[0], (key, value) -> keys.add(key));
    return keys;
  }

  @Test
  void packedDocument_syncedToPeer_isCompleteAndEditable() {
    alice.write(300);
    scheduler.advance(LONG_IDLE);
    connect(bob, alice);
    assertThat(bob.state()).isEqualTo(alice.state());
    scheduler.advance(LONG_IDLE);
    bob.write(100);
    alice.write(100);
    scheduler.advance(LONG_IDLE);
    assertThat(bob.history()).isEqualTo(alice.history()).hasSize(500);
    assertThat(bob.state()).isEqualTo(alice.state());
    alice.assertIntact();
    bob.assertIntact();
  }

  @Test
  void packedDocument_editedConcurrently_converges() {
    alice.write(200);
    connect(bob, alice);
    bob.close();
    alice.write(150);
    scheduler.advance(LONG_IDLE);
    bob.open();
    bob.write(130);
    connect(bob, alice);
    scheduler.advance(LONG_IDLE);
    bob.restart();
    scheduler.advance(LONG_IDLE);
    assertThat(bob.history()).isEqualTo(alice.history()).hasSize(480);
    alice.assertIntact();
    bob.assertIntact();
  }

  @Test
  void storeOfEarlierRelease_isPackedAfterStart() {
    Store store = InMemStore.create();
    StoreLoader loader = new StoreLoader(store);
    Histories history = new Histories(Histories.NAME);
    for (int i = 0; i < 200; i++) {
      loader.add(Histories.NAME, history.next(i % 3));
    }
    loader.finish();
    Peer carol = new Peer(3, store);
    scheduler.advance(LONG_IDLE);
    assertThat(carol.records()).isZero();
    assertThat(carol.history()).hasSize(200);
    carol.assertIntact();
  }

  /** Gives both peers 303 blocks, then closes Alice and corrupts her packs. */
  private List<Block> corruptAlicesPacks() {
    alice.write(300);
    connect(bob, alice);
    scheduler.advance(LONG_IDLE);
    alice.write(3);
    scheduler.advance(Duration.ofSeconds(2));
    List<Block> all = alice.history();
    alice.close();
    for (byte[] key : packs(alice)) {
      alice.store.commit(
          new Batch(
              List.of(), List.of(), List.of(IndexRow.put("pack", key, new byte[9])), List.of()));
    }
    assertThat(StoreCheck.run(alice.store, blocks -> {}).isSound()).isFalse();
    return all;
  }

  private void assertRepaired(int blocks) {
    for (int i = 0; i < 10; i++) {
      scheduler.advance(LONG_IDLE);
      scheduler.await(alice.replica.compareNow());
    }
    assertThat(alice.history()).hasSize(blocks).isEqualTo(bob.history());
    assertThat(alice.state()).isEqualTo(bob.state());
    alice.assertIntact();
  }

  @Test
  void corruptPack_isRepairedFromPeer() {
    corruptAlicesPacks();
    alice.open();
    assertThat(scheduler.await(alice.replica.documents(SCOPE.scopeId()))).hasSize(1);
    var read = alice.replica.history(DOC);
    scheduler.runUntilIdle();
    assertThat(read.toCompletableFuture()).isCompletedExceptionally();
    connect(alice, bob);
    assertRepaired(303);
  }

  @Test
  void corruptPack_undetected_isRepairedWhenDescendantArrives() {
    corruptAlicesPacks();
    bob.write(5);
    alice.open();
    connect(alice, bob);
    bob.write(5);
    assertRepaired(313);
  }

  @Test
  void corruptPack_isRepairedFromArchive() throws IOException {
    List<Block> all = corruptAlicesPacks();
    bob.close();
    try (var opened = new StoreArchives(alice.store, alice.keys)) {
      opened.take(StoreArchives.export(bob.store)).orThrow();
    }
    alice.assertIntact();
    alice.open();
    assertThat(alice.history()).isEqualTo(all);
  }

  @Test
  void packing_interleavedWithEdits_preservesStoreInvariants() {
    KeyStore keys = InMemKeyStore.create(new Random(9)::nextBytes);
    Transport transport = network.transport(new PeerId(keys.peerKey().publicKey()));
    Replica replica =
        Replica.open(
            scheduler.ports(
                AssertingStore.around(InMemStore.create()), keys, new Random(9), transport),
            ReplicaOptions.defaults());
    scheduler.await(replica.join(SCOPE));
    for (int i = 0; i < 300; i++) {
      scheduler.await(
          replica.edit(Histories.NAME, (editor, now) -> editor.addToCounter(Path.of("n"), 1)));
      if (i % 90 == 0) {
        scheduler.advance(LONG_IDLE);
      }
    }
    assertThat(scheduler.await(replica.history(DOC))).hasSize(300);
  }
}
