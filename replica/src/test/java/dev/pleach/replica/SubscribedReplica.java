package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.sync.internal.Delivery;
import dev.pleach.dag.sync.internal.DeliveryResult;
import dev.pleach.dag.sync.internal.PackRecord;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.kernel.ingest.ReceiverFixture;
import dev.pleach.replica.internal.kernel.store.BlockReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A replica with a subscriber, a manual clock, and a store that can fail a chosen write. A test
 * delivers blocks directly, one document at a time.
 */
public final class SubscribedReplica {
  /** The time after which the engine has resolved an in-doubt commit. */
  public static final Duration RECOVERY_DELAY = Duration.ofSeconds(5);

  public ManualScheduler scheduler = new ManualScheduler();
  public final CorruptibleStore store = new CorruptibleStore(InMemStore.create());
  public final List<DocumentChange> changes = new ArrayList<>();
  private final Random random;
  private final KeyStore keys;
  public Replica replica;

  /** Fails every write while true. */
  public boolean isStoreDown;

  private Predicate<Batch> shouldFail = batch -> false;
  private boolean isFailedWriteStored;

  public SubscribedReplica(int seed) {
    this(seed, keys -> keys);
  }

  public SubscribedReplica(int seed, UnaryOperator<KeyStore> keyWrapper) {
    random = new Random(seed);
    keys = keyWrapper.apply(InMemKeyStore.create(random::nextBytes));
    open();
  }

  /** Simulates a crash and a restart. The pending tasks of the old replica never run. */
  public void crash() {
    scheduler = new ManualScheduler();
    open();
  }

  private void open() {
    replica =
        Replica.open(
            new ReplicaPorts(
                new FailingStore(),
                keys,
                scheduler,
                scheduler,
                () -> 1_700_000_000_000L + scheduler.nanos() / 1_000_000,
                random::nextBytes,
                List.of()),
            ReplicaOptions.defaults());
    await(replica.join(StandaloneReplica.SCOPE));
    await(replica.subscribe(StandaloneReplica.ID, changes::add));
  }

  public static DocumentId id(String document) {
    return Histories.name(document).documentId();
  }

  public static DocumentEdit titleEdit(String document, String title) {
    return new DocumentEdit(
        Histories.name(document),
        (editor, current) -> editor.set(Path.of("title"), Value.of(title)));
  }

  /**
   * Runs all ready tasks, and returns the result. A result that is still pending fails the test.
   */
  public <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> result = run(stage);
    assertThat(result).isDone();
    return result.join();
  }

  /** Runs all ready tasks, and returns the future in its current state. */
  public <T> CompletableFuture<T> run(CompletionStage<T> stage) {
    scheduler.runUntilIdle();
    return stage.toCompletableFuture();
  }

  public CompletableFuture<List<EditResult>> setTitle(String document, String title) {
    return run(replica.edit(List.of(titleEdit(document, title))));
  }

  /** Edits two documents in one transaction. */
  public void commitTransaction(String first, String second) {
    Transaction transaction = replica.transaction();
    await(transaction.edit(List.of(titleEdit(first, "one"), titleEdit(second, "two"))));
    assertThat(await(transaction.commit(() -> true))).isPresent();
  }

  /** Delivers all blocks that the sender has of one document. */
  public void receive(SubscribedReplica sender, String document) {
    receive(Histories.name(document), sender.storedBlocks(id(document)));
  }

  public DeliveryResult receive(DocumentName name, List<SignedBlock> blocks) {
    return await(deliver(replica, name, blocks));
  }

  /** Passes blocks to a replica as if a peer had sent them. */
  public static CompletionStage<DeliveryResult> deliver(
      Replica replica, DocumentName name, List<SignedBlock> blocks) {
    List<PackRecord> records =
        blocks.stream()
            .map(signed -> new PackRecord(new Decoded.Ok<>(signed.block()), signed.signature()))
            .toList();
    Delivery delivery =
        new Delivery(
            1,
            name.scope(),
            name.documentId(),
            Optional.of(name),
            Delivery.Origin.EXCHANGE,
            records);
    return replica.executor.call(
        () ->
            replica.engine.blockReceiver().receive(List.of(delivery), ReceiverFixture.PEER).get(0));
  }

  /** Returns the blocks and stubs of a document as they are stored, in causal order. */
  public List<SignedBlock> storedBlocks(DocumentId document) {
    BlockReader blocks = replica.engine.localStore().blocks();
    return blocks.history(document).stream()
        .map(block -> blocks.require(document, block.cid()))
        .toList();
  }

  public List<DocumentChange> changesOf(String document) {
    return changes.stream().filter(change -> change.document().equals(id(document))).toList();
  }

  public List<ChangeCause> causesOf(String document) {
    return changesOf(document).stream().map(DocumentChange::cause).toList();
  }

  public List<DocumentId> waitingDocuments() {
    return await(replica.documentsAwaitingTransactions());
  }

  /** Fails the next matching write after the store has applied the batch. */
  public void failAfterWriting(Predicate<Batch> matches) {
    shouldFail = matches;
    isFailedWriteStored = true;
  }

  /** Fails the next matching write without changing the store. */
  public void failBeforeWriting(Predicate<Batch> matches) {
    shouldFail = matches;
    isFailedWriteStored = false;
  }

  /** Returns true if a batch starts or ends the wait of a document for a transaction. */
  public static boolean changesWaitingDocuments(Batch batch) {
    return batch.states().stream().anyMatch(record -> record.name().startsWith("held/"));
  }

  private final class FailingStore implements ForwardingStore {
    @Override
    public Store inner() {
      return store;
    }

    @Override
    public CommitResult commit(Batch batch) {
      if (isStoreDown) {
        throw new StoreException("the store is down");
      }
      if (!shouldFail.test(batch)) {
        return store.commit(batch);
      }
      shouldFail = any -> false;
      if (isFailedWriteStored) {
        CommitResult _ = store.commit(batch);
      }
      throw new StoreException("the test has failed this write");
    }
  }
}
