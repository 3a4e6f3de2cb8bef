package dev.pleach.docdb.internal.write;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BulkWriteException;
import dev.pleach.docdb.BulkWriteOptions;
import dev.pleach.docdb.BulkWriteResult;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.DeleteResult;
import dev.pleach.docdb.InsertManyResult;
import dev.pleach.docdb.InsertOneResult;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.docdb.internal.access.CollectionAccess;
import dev.pleach.docdb.internal.access.DirectAccess;
import dev.pleach.docdb.internal.executor.SequentialRunner;
import dev.pleach.docdb.internal.executor.Tasks;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Executes the list of writes of one bulk call. Each commit waits for the disk, so consecutive
 * writes share a commit if their order is irrelevant. This applies to inserts, and to writes that
 * select different documents by {@code _id}. If a shared commit is rejected, its writes are
 * repeated one at a time to identify the write that fails.
 */
public final class BulkWrite {
  /** The maximum number of writes that share a commit. */
  private static final int BATCH_SIZE_MAX = 256;

  /** The maximum number of batches that run concurrently if the writes are unordered. */
  private static final int CONCURRENT_BATCHES_MAX = 256;

  private final Collection collection;
  private final CollectionWriter writer;
  private final UpdateRunner updates;
  private final List<WriteOperation> writes;
  private final BulkWriteOptions options;
  private final Outcome outcome = new Outcome();

  public BulkWrite(
      Collection collection,
      CollectionWriter writer,
      UpdateRunner updates,
      List<WriteOperation> writes,
      BulkWriteOptions options) {
    this.collection = collection;
    this.writer = writer;
    this.updates = updates;
    this.writes = writes;
    this.options = options;
  }

  /** A range of consecutive writes in the list, from an inclusive to an exclusive index. */
  private record Batch(int from, int to) {}

  /** Accumulates the results of the writes. Thread-safe. */
  public static final class Outcome {
    private final SortedMap<Integer, Value> inserted = new TreeMap<>();
    private final SortedMap<Integer, Value> upserted = new TreeMap<>();
    private final SortedMap<Integer, RuntimeException> failures = new TreeMap<>();
    private final List<Cid> commits = new ArrayList<>();
    private long matched;
    private long modified;
    private long deleted;

    public synchronized void add(int index, InsertOneResult done) {
      inserted.put(index, done.insertedId());
      commits.addAll(done.commits());
    }

    private synchronized void add(int from, InsertManyResult done) {
      for (int i = 0; i < done.insertedIds().size(); i++) {
        inserted.put(from + i, done.insertedIds().get(i));
      }
      commits.addAll(done.commits());
    }

    public synchronized void add(int index, UpdateResult done) {
      matched += done.matchedCount();
      modified += done.modifiedCount();
      done.upsertedId().ifPresent(id -> upserted.put(index, id));
      commits.addAll(done.commits());
    }

    public synchronized void add(DeleteResult done) {
      deleted += done.deletedCount();
      commits.addAll(done.commits());
    }

    private void add(int index, boolean isDeletion, CollectionWriter.SingleResult singleResult) {
      if (isDeletion) {
        add(singleResult.toDeleteResult());
      } else {
        add(index, singleResult.toUpdateResult());
      }
    }

    private synchronized void fail(int index, Throwable failure) {
      failures.put(index, Tasks.unwrapped(failure));
    }

    private synchronized boolean hasFailed() {
      return !failures.isEmpty();
    }

    private synchronized BulkWriteResult result() {
      BulkWriteResult result =
          new BulkWriteResult(matched, modified, deleted, inserted, upserted, commits);
      if (!failures.isEmpty()) {
        throw ApiBridge.newBulkWriteException(result, failures);
      }
      return result;
    }
  }

  /** Executes all writes in one transaction. */
  public static CompletionStage<BulkWriteResult> runAtomically(
      DirectAccess access, Function<CollectionAccess, CompletionStage<BulkWriteResult>> writes) {
    return access
        .runAtomically(writes, BulkWrite::withCommits)
        .exceptionally(
            failure -> {
              RuntimeException cause = Tasks.unwrapped(failure);
              throw cause instanceof BulkWriteException subset
                  ? ApiBridge.newBulkWriteException(new Outcome().result(), subset.failures())
                  : cause;
            });
  }

  private static BulkWriteResult withCommits(BulkWriteResult done, List<Cid> commits) {
    return new BulkWriteResult(
        done.matchedCount(),
        done.modifiedCount(),
        done.deletedCount(),
        done.insertedIds(),
        done.upsertedIds(),
        commits);
  }

  public CompletionStage<BulkWriteResult> run() {
    List<Batch> batches = splitIntoBatches();
    int concurrency = options.isOrdered() ? 1 : CONCURRENT_BATCHES_MAX;
    List<List<Batch>> rounds = new ArrayList<>();
    for (int i = 0; i < batches.size(); i += concurrency) {
      rounds.add(batches.subList(i, Math.min(batches.size(), i + concurrency)));
    }
    return SequentialRunner.run(rounds, this::executeConcurrently).thenApply(_ -> outcome.result());
  }

  private List<Batch> splitIntoBatches() {
    List<Batch> batches = new ArrayList<>();
    Set<Value> ids = new HashSet<>();
    int from = 0;
    for (int i = 0; i < writes.size(); i++) {
      if (i > from && (i - from == BATCH_SIZE_MAX || !canJoinBatch(from, i, ids))) {
        batches.add(new Batch(from, i));
        from = i;
        ids.clear();
      }
      writes.get(i).byId().ifPresent(byId -> ids.add(byId.id()));
    }
    batches.add(new Batch(from, writes.size()));
    return batches;
  }

  private boolean canJoinBatch(int from, int index, Set<Value> ids) {
    WriteOperation first = writes.get(from);
    WriteOperation next = writes.get(index);
    return first.inserted().isPresent()
        ? next.inserted().isPresent()
        : first.byId().isPresent()
            && next.byId().filter(byId -> !ids.contains(byId.id())).isPresent();
  }

  private CompletionStage<Void> executeConcurrently(List<Batch> batches) {
    return CompletableFuture.allOf(
        batches.stream().map(this::executeBatch).toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<Void> executeBatch(Batch batch) {
    List<WriteOperation> subset = writes.subList(batch.from(), batch.to());
    if (subset.size() < 2 || isAborted()) {
      return executeIndividually(batch).toCompletableFuture();
    }
    CompletionStage<Void> sharedCommit =
        subset.get(0).inserted().isPresent()
            ? insert(batch.from(), subset)
            : change(batch.from(), subset);
    return sharedCommit
        .toCompletableFuture()
        .handle((_, failure) -> failure == null ? sharedCommit : onSharedFailure(batch, failure))
        .thenCompose(next -> next);
  }

  /**
   * A store that reports a failure may have written the commit, so a repetition could double it.
   */
  private CompletionStage<Void> onSharedFailure(Batch batch, Throwable failure) {
    RuntimeException cause = Tasks.unwrapped(failure);
    if (!(cause instanceof StoreException) || cause instanceof CorruptDataException) {
      return executeIndividually(batch);
    }
    int end = options.isOrdered() ? batch.from() + 1 : batch.to();
    IntStream.range(batch.from(), end).forEach(index -> outcome.fail(index, cause));
    return CompletableFuture.completedFuture(null);
  }

  private CompletionStage<Void> insert(int from, List<WriteOperation> subset) {
    return Tasks.start(
            () ->
                writer.insertAtomically(
                    subset.stream().flatMap(write -> write.inserted().stream()).toList()))
        .thenAccept(done -> outcome.add(from, done));
  }

  private CompletionStage<Void> change(int from, List<WriteOperation> subset) {
    List<WriteOperation.WriteById> byId =
        subset.stream().flatMap(item -> item.byId().stream()).toList();
    return Tasks.start(
            () ->
                writer.changeEach(byId.stream().map(item -> item.target().apply(updates)).toList()))
        .thenAccept(
            singleResult -> {
              for (int i = 0; i < byId.size(); i++) {
                outcome.add(from + i, byId.get(i).isDeletion(), singleResult.get(i));
              }
            });
  }

  private CompletionStage<Void> executeIndividually(Batch batch) {
    return SequentialRunner.run(
        IntStream.range(batch.from(), batch.to()).boxed().toList(), this::executeOne);
  }

  private boolean isAborted() {
    return options.isOrdered() && outcome.hasFailed();
  }

  private CompletionStage<Void> executeOne(int index) {
    if (isAborted()) {
      return CompletableFuture.completedFuture(null);
    }
    return writes
        .get(index)
        .step()
        .execute(collection, outcome, index)
        .exceptionally(
            failure -> {
              outcome.fail(index, failure);
              return null;
            });
  }
}
