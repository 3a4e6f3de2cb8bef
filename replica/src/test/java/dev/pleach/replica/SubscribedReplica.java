package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.dag.sync.Delivery;
import dev.pleach.dag.sync.PackRecord;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * A replica with a subscriber, a manual clock, and a store that can fail a chosen write. A test
 * delivers blocks directly, one document at a time.
 */
final class SubscribedReplica {
  /** The time after which the engine has resolved an in-doubt commit. */
  static final Duration RECOVERY_DELAY = Duration.ofSeconds(5);

  final ManualScheduler scheduler = new ManualScheduler();
  final CorruptibleStore store = new CorruptibleStore(InMemStore.create());
  final List<DocumentChange> changes = new ArrayList<>();
  final Replica replica;

  /** Fails every write while true. */
  boolean isStoreDown;

  private Predicate<Batch> shouldFail = batch -> false;
  private boolean isFailedWriteStored;

  SubscribedReplica(int seed) {
    Random random = new Random(seed);
    replica =
        Replica.open(
            new ReplicaPorts(
                new FailingStore(),
                InMemKeyStore.create(random::nextBytes),
                scheduler,
                scheduler,
                () -> 1_700_000_000_000L + scheduler.nanos() / 1_000_000,
                random::nextBytes,
                List.of()),
            ReplicaOptions.defaults());
    await(replica.join(StandaloneReplica.SCOPE));
    await(replica.subscribe(StandaloneReplica.ID, changes::add));
  }

  static DocumentId id(String document) {
    return Histories.name(document).documentId();
  }

  static DocumentEdit titleEdit(String document, String title) {
    return new DocumentEdit(
        Histories.name(document),
        (editor, current) -> editor.set(Path.of("title"), Value.of(title)));
  }

  /**
   * Runs all ready tasks, and returns the result. A result that is still pending fails the test.
   */
  <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> result = run(stage);
    assertThat(result).isDone();
    return result.join();
  }

  /** Runs all ready tasks, and returns the future in its current state. */
  <T> CompletableFuture<T> run(CompletionStage<T> stage) {
    scheduler.runUntilIdle();
    return stage.toCompletableFuture();
  }

  CompletableFuture<List<EditResult>> setTitle(String document, String title) {
    return run(replica.edit(List.of(titleEdit(document, title))));
  }

  /** Edits two documents in one transaction. */
  void commitTransaction(String first, String second) {
    Transaction transaction = replica.transaction();
    await(transaction.edit(List.of(titleEdit(first, "one"), titleEdit(second, "two"))));
    assertThat(await(transaction.commit(() -> true))).isPresent();
  }

  /** Delivers all blocks that the sender has of one document. */
  void receive(SubscribedReplica sender, String document) {
    DocumentName name = Histories.name(document);
    List<PackRecord> records =
        sender.await(sender.replica.history(id(document))).stream()
            .map(block -> sender.store.blocks().get(block.cid()).orElseThrow())
            .map(signed -> new PackRecord(signed.block().bytes(), signed.signature()))
            .toList();
    Delivery delivery =
        new Delivery(
            1, name.scope(), id(document), Optional.of(name), Delivery.Origin.EXCHANGE, records);
    await(
        replica.executor.call(
            () ->
                replica
                    .engine
                    .blockReceiver()
                    .receive(List.of(delivery), sender.replica.peerId())));
  }

  List<DocumentChange> changesOf(String document) {
    return changes.stream().filter(change -> change.document().equals(id(document))).toList();
  }

  List<ChangeCause> causesOf(String document) {
    return changesOf(document).stream().map(DocumentChange::cause).toList();
  }

  List<DocumentId> waitingDocuments() {
    return await(replica.documentsAwaitingTransactions());
  }

  /** Fails the next matching write after the store has applied the batch. */
  void failAfterWriting(Predicate<Batch> matches) {
    shouldFail = matches;
    isFailedWriteStored = true;
  }

  /** Fails the next matching write without changing the store. */
  void failBeforeWriting(Predicate<Batch> matches) {
    shouldFail = matches;
    isFailedWriteStored = false;
  }

  /** Returns true if a batch starts or ends the wait of a document for a transaction. */
  static boolean changesWaitingDocuments(Batch batch) {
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
        CommitResult unused = store.commit(batch);
      }
      throw new StoreException("the test has failed this write");
    }
  }
}
