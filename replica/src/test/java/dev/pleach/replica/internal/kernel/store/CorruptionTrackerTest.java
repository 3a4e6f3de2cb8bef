package dev.pleach.replica.internal.kernel.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.replica.Changes;
import dev.pleach.replica.CorruptibleStore;
import dev.pleach.replica.DamagedDocument;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ManualScheduler;
import dev.pleach.replica.Position;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.View;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.kernel.ingest.ReceiverFixture;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the detection and repair of corrupt blocks in the store of one of several replicas. */
@Tag("long")
class CorruptionTrackerTest {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final Peer alice = new Peer(1);
  private final Peer bob = new Peer(2);
  private final Peer carol = new Peer(3);

  /** If true, each block is too large for a small document, so that it has a record of its own. */
  private boolean hasLargeBlocks;

  private final class Peer {
    private final CorruptibleStore store = new CorruptibleStore(InMemStore.create());
    private final Random random;
    private final KeyStore keys;
    private Transport transport;
    private Replica replica;
    private final List<DocumentChange> changes = new ArrayList<>();

    Peer(int number) {
      random = new Random(number);
      keys = InMemKeyStore.create(random::nextBytes);
      transport = network.transport(new PeerId(keys.peerKey().publicKey()));
      replica = open();
      scheduler.await(replica.join(SCOPE));
    }

    private Replica open() {
      return Replica.open(
          scheduler.ports(store, keys, random, transport), ReplicaOptions.defaults());
    }

    /** Restarts the replica, which drops all state in memory. */
    void restart() {
      scheduler.await(replica.closeAsync());
      transport.close();
      scheduler.runUntilIdle();
      transport = network.transport(new PeerId(keys.peerKey().publicKey()));
      replica = open();
      scheduler.runUntilIdle();
    }

    void write(String document) {
      scheduler.await(
          replica.edit(
              Histories.name(document),
              (editor, now) -> {
                editor.addToCounter(Path.of("n"), 1);
                if (hasLargeBlocks) {
                  editor.set(
                      Path.of("padding"), Value.of("x".repeat(SmallDocument.BLOCK_BYTES_MAX)));
                }
              }));
    }

    long count(String document) {
      Value value = scheduler.await(replica.read(id(document))).orElseThrow().toValue();
      return ((Value.Int) ((Value.MapValue) value).entries().get("n")).int64();
    }

    List<Cid> blocks(String document) {
      return scheduler.await(replica.history(id(document))).stream().map(Block::cid).toList();
    }

    void corrupt(Cid cid) {
      store.corrupt(cid);
    }

    List<DamagedDocument> corruptDocuments() {
      return scheduler.await(replica.status()).damaged();
    }

    void watch() {
      scheduler.await(replica.subscribe(SCOPE.scopeId(), (document, state) -> {}, changes::add));
    }
  }

  private static DocumentId id(String document) {
    return Histories.name(document).documentId();
  }

  private void connect(Peer from, Peer to) {
    scheduler.await(from.replica.addReplicator(to.replica.listenAddresses().get(0)));
    scheduler.advance(Duration.ofSeconds(5));
  }

  private void advanceSeconds(int seconds) {
    scheduler.advance(Duration.ofSeconds(seconds));
  }

  private static String document(int number) {
    return "d" + number;
  }

  /**
   * Syncs all documents between Alice and Bob, disconnects them, and lets each edit every document.
   */
  private void diverge(int documents) {
    for (int i = 0; i < documents; i++) {
      alice.write(document(i));
    }
    connect(bob, alice);
    advanceSeconds(20);
    for (int i = 0; i < documents; i++) {
      assertThat(bob.count(document(i))).isEqualTo(1);
    }
    assertThat(scheduler.await(bob.replica.disconnect(alice.replica.peerId()))).isTrue();
    scheduler.await(bob.replica.removeReplicator(alice.replica.listenAddresses().get(0)));
    for (int i = 0; i < documents; i++) {
      alice.write(document(i));
      bob.write(document(i));
    }
  }

  private void assertConvergedExcept(int documents, int excluded) {
    for (int i = 0; i < documents; i++) {
      if (i != excluded) {
        assertThat(alice.count(document(i))).as("alice %s", i).isEqualTo(3);
        assertThat(bob.count(document(i))).as("bob %s", i).isEqualTo(3);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"5, true", "160, true", "5, false", "160, false"})
  void corruptBlock_peerHasIt_isRepairedWithoutBlockingOtherDocuments(
      int documents, boolean isLarge) {
    hasLargeBlocks = isLarge;
    diverge(documents);
    if (!isLarge) { // The body also contains the block that Bob lacks.
      connect(carol, alice);
    }
    Cid shared = alice.blocks(document(2)).get(0);
    alice.restart();
    alice.corrupt(shared);
    connect(alice, bob);
    if (!isLarge) {
      connect(alice, carol);
    }
    advanceSeconds(20);
    assertConvergedExcept(documents, -1);
    assertThat(alice.corruptDocuments()).isEmpty();
    assertThat(alice.store.corruptBlocks()).isEmpty();
    assertThat(StoreCheck.run(alice.store, blocks -> {}).findings()).isEmpty();
    assertThat(scheduler.await(alice.replica.roots()))
        .isEqualTo(scheduler.await(bob.replica.roots()));
    assertThat(scheduler.await(alice.replica.status()).offenders()).isEmpty();
    assertThat(scheduler.await(bob.replica.status()).offenders()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"5, true", "160, true", "5, false", "160, false"})
  void corruptBlock_noPeerHasIt_excludesTheDocumentAndKeepsTheConnection(
      int documents, boolean isLarge) {
    hasLargeBlocks = isLarge;
    diverge(documents);
    List<Cid> own = alice.blocks(document(2));
    Cid lost = own.get(own.size() - 1);
    alice.restart();
    alice.corrupt(lost);
    connect(alice, bob);
    advanceSeconds(20);
    assertConvergedExcept(documents, 2);
    assertThat(bob.count(document(2))).as("the corrupt block is not served").isEqualTo(2);
    assertThat(alice.corruptDocuments())
        .singleElement()
        .satisfies(
            corrupt -> {
              assertThat(corrupt.document()).isEqualTo(id(document(2)));
              assertThat(corrupt.first()).contains(lost);
            });
    assertThatThrownBy(() -> alice.count(document(2)))
        .isInstanceOf(CompletionException.class)
        .hasMessageContaining(id(document(2)).toString())
        .hasMessageContaining(lost.toString());
    assertThat(scheduler.await(alice.replica.status()).peers())
        .as("the original connection")
        .singleElement()
        .satisfies(peer -> assertThat(peer.faults()).isZero());
    assertThat(scheduler.await(bob.replica.status()).offenders()).isEmpty();
    bob.write(document(0));
    advanceSeconds(1);
    assertThat(alice.count(document(0))).as("live updates continue").isEqualTo(4);
    assertQuietForAnHour();
  }

  /** Asserts that two peers that cannot repair a document stop exchanging messages about it. */
  private void assertQuietForAnHour() {
    advanceSeconds(3_600);
    long reads = alice.store.corruptReads();
    long bytes = bytesIn();
    advanceSeconds(3_600);
    assertThat(alice.store.corruptReads() - reads).as("reads in an hour").isLessThan(10);
    assertThat(bytesIn() - bytes).as("bytes in an hour").isLessThan(200_000);
  }

  private long bytesIn() {
    return scheduler.await(alice.replica.status()).peers().get(0).bytesIn();
  }

  @Test
  void corruptBlock_afterRestart_staysMarkedUntilAnyPeerSendsIt() {
    diverge(5);
    List<Cid> own = alice.blocks(document(2));
    connect(carol, alice);
    advanceSeconds(5);
    assertThat(carol.count(document(2))).isEqualTo(2);
    alice.restart();
    Cid lost = own.get(own.size() - 1);
    alice.corrupt(lost);
    assertThatThrownBy(() -> alice.count(document(2))).isInstanceOf(CompletionException.class);
    scheduler.runUntilIdle();
    assertThat(alice.corruptDocuments()).hasSize(1);
    alice.restart();
    assertThat(alice.corruptDocuments()).as("marked before the first read").hasSize(1);
    connect(alice, bob);
    advanceSeconds(20);
    assertThat(alice.corruptDocuments()).hasSize(1);
    connect(alice, carol);
    advanceSeconds(20);
    assertThat(alice.corruptDocuments()).isEmpty();
    assertConvergedExcept(5, -1);
    alice.restart();
    assertThat(alice.corruptDocuments()).isEmpty();
    assertThat(StoreCheck.run(alice.store, blocks -> {}).findings()).isEmpty();
  }

  @Test
  void corruptBlocks_includingHeadsWithNewDescendants_areRepaired() {
    for (int i = 0; i < 40; i++) {
      alice.write("d");
    }
    connect(bob, alice);
    advanceSeconds(5);
    assertThat(scheduler.await(bob.replica.disconnect(alice.replica.peerId()))).isTrue();
    List<Cid> blocks = alice.blocks("d");
    alice.restart();
    List.of(0, 7, 8, 20, 39).forEach(i -> alice.corrupt(blocks.get(i)));
    bob.write("d");
    alice.watch();
    connect(alice, bob);
    advanceSeconds(20);
    assertThat(alice.corruptDocuments()).isEmpty();
    assertThat(alice.count("d")).isEqualTo(41);
    assertThat(alice.changes).as("subscribers are notified").isNotEmpty();
    assertThat(alice.changes.get(alice.changes.size() - 1).after().toValue().toString())
        .contains("41");
    assertThat(StoreCheck.run(alice.store, any -> {}).findings()).isEmpty();
  }

  /**
   * Local edits to the cached document and remote edits are retained while the document is corrupt.
   */
  @Test
  void edit_whileDocumentIsCorrupt_isRetained() {
    hasLargeBlocks = true;
    alice.write("d");
    connect(bob, alice);
    advanceSeconds(5);
    Cid first = alice.blocks("d").get(0);
    alice.corrupt(first);
    alice.write("d");
    bob.write("d");
    advanceSeconds(2);
    assertThatThrownBy(() -> alice.blocks("d")).hasRootCauseInstanceOf(CorruptDataException.class);
    scheduler.runUntilIdle();
    alice.write("d");
    bob.write("d");
    advanceSeconds(60);
    assertThat(alice.corruptDocuments()).isEmpty();
    assertThat(alice.count("d")).isEqualTo(5);
    assertThat(bob.count("d")).isEqualTo(5);
    assertThat(StoreCheck.run(alice.store, any -> {}).findings()).isEmpty();
  }

  /** The author's own last block is corrupt, and a block of another author depends on it. */
  @Test
  void edit_ownLastBlockIsCorrupt_isRetained() {
    hasLargeBlocks = true;
    alice.write("d");
    connect(bob, alice);
    advanceSeconds(5);
    bob.write("d");
    advanceSeconds(2);
    assertThat(scheduler.await(bob.replica.disconnect(alice.replica.peerId()))).isTrue();
    scheduler.await(bob.replica.removeReplicator(alice.replica.listenAddresses().get(0)));
    alice.corrupt(alice.blocks("d").get(0));
    assertThatThrownBy(() -> alice.blocks("d")).hasRootCauseInstanceOf(CorruptDataException.class);
    scheduler.runUntilIdle();
    assertThat(alice.corruptDocuments()).hasSize(1);

    alice.write("d");
    connect(bob, alice);
    advanceSeconds(60);
    assertThat(alice.corruptDocuments()).isEmpty();
    assertThat(alice.count("d")).isEqualTo(3);
    assertThat(bob.count("d")).isEqualTo(3);
    assertThat(StoreCheck.run(alice.store, any -> {}).findings()).isEmpty();
  }

  /** A temporary read failure fails only the edit that needs the rows at that time. */
  @Test
  void edit_whileRowsAreUnreadable_failsWithoutAffectingLaterEdits() {
    alice.write("d");
    alice.store.setRowReadsFail(true);
    CompletionStage<?> failing =
        alice.replica.edit(
            Histories.name("d"), (editor, now) -> editor.addToCounter(Path.of("n"), 1));
    scheduler.runUntilIdle();
    alice.store.setRowReadsFail(false);
    assertThat(failing.toCompletableFuture()).isCompletedExceptionally();
    alice.write("d");
    assertThat(alice.count("d")).isEqualTo(2);
    assertThat(StoreCheck.run(alice.store, any -> {}).findings()).isEmpty();
  }

  /** Peers would reject a block that this replica forwards without its signature. */
  @Test
  void corruptBlock_resentWithoutSignature_isNotRepaired() {
    CorruptibleStore store = new CorruptibleStore(InMemStore.create());
    ReceiverFixture side =
        new ReceiverFixture(LogicalStore.expanded(store), ReplicaOptions.defaults());
    Histories histories = new Histories(Histories.NAME);
    SignedBlock parent = histories.next(1);
    SignedBlock block = histories.next(1);
    side.deliver(parent, block);
    store.corrupt(parent.block().cid());
    store.corrupt(block.block().cid());
    side.local.corruption().start();
    side.local
        .corruption()
        .reportSuspect(ReceiverFixture.DOC, new CorruptDataException("as planted"));
    assertThat(side.local.corruption().isCorrupt(ReceiverFixture.DOC)).isTrue();

    side.deliver(
        new SignedBlock(parent.block(), Optional.empty()),
        new SignedBlock(block.block(), Optional.empty()));
    assertThat(side.local.corruption().isCorrupt(ReceiverFixture.DOC)).isTrue();
    side.deliver(block);
    assertThat(side.local.corruption().isCorrupt(ReceiverFixture.DOC)).isFalse();
    assertThat(side.findings()).isEmpty();
  }

  /** An obsolete corruption mark is removed when the store is opened. */
  @Test
  void open_documentIsReadableAgain_removesTheMark() {
    alice.write("d");
    Cid only = alice.blocks("d").get(0);
    alice.restart();
    alice.corrupt(only);
    assertThatThrownBy(() -> alice.blocks("d")).isInstanceOf(CompletionException.class);
    scheduler.runUntilIdle();
    assertThat(alice.corruptDocuments()).hasSize(1);
    alice.store.repair(only);
    alice.restart();
    assertThat(alice.corruptDocuments()).isEmpty();
    assertThat(alice.count("d")).isEqualTo(1);
  }

  private static byte[] encode(DocumentSnapshot state) {
    return state.get(Path.of("n")).toString().getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void repairedDocument_appearsInViewsAndTheChangeFeed() {
    hasLargeBlocks = true;
    diverge(5);
    Cid shared = alice.blocks(document(2)).get(0);
    alice.restart();
    alice.corrupt(shared);
    View view =
        scheduler.await(
            alice.replica.openView(
                SCOPE.scopeId(),
                "all",
                1,
                (id, state, rows) -> rows.put(encode(state), encode(state))));
    Changes read = scheduler.await(alice.replica.changes(SCOPE.scopeId(), Position.START, 10));
    assertThat(documentsOf(view)).hasSize(4).doesNotContain(id(document(2)));
    assertThat(read.documents()).hasSize(5);

    connect(alice, bob);
    advanceSeconds(20);

    assertThat(documentsOf(view)).hasSize(5);
    byte[] now = encode(scheduler.await(alice.replica.read(id(document(2)))).orElseThrow());
    assertThat(view.get(now)).anyMatch(row -> row.document().equals(id(document(2))));
    assertThat(scheduler.await(alice.replica.changes(SCOPE.scopeId(), read.next(), 10)).documents())
        .contains(id(document(2)));
  }

  private static Set<DocumentId> documentsOf(View view) {
    Set<DocumentId> found = new HashSet<>();
    view.scan(new byte[0], new byte[0], row -> found.add(row.document()));
    return found;
  }
}
