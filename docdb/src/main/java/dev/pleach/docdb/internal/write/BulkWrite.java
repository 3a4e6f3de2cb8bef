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
import dev.pleach.docdb.internal.lane.SequentialRunner;
import dev.pleach.docdb.internal.lane.Tasks;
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
 * select different documents by {@code _id}. If a shared commit fails, its writes are repeated one
 * at a time to identify the write that fails.
 */
public final class BulkWrite {
  /** The maximum number of writes that share a commit. */
  private static final int TOGETHER_MAX = 256;

  /** The maximum number of batches that run concurrently if the writes are unordered. */
  private static final int AT_ONCE_MAX = 256;

  private final Collection collection;
  private final Writer writer;
  private final Updates updates;
  private final List<WriteOperation> writes;
  private final BulkWriteOptions options;
  private final Outcome outcome = new Outcome();

  public BulkWrite(
      Collection collection,
      Writer writer,
      Updates updates,
      List<WriteOperation> writes,
      BulkWriteOptions options) {
    this.collection = collection;
    this.writer = writer;
    this.updates = updates;
    this.writes = writes;
    this.options = options;
  }

  /** A range of consecutive writes in the list, from an inclusive to an exclusive index. */
  private record Run(int from, int to) {}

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

    private void add(int index, boolean isDeletion, Writer.Touched touched) {
      if (isDeletion) {
        add(touched.deleted());
      } else {
        add(index, touched.updated());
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
  public static CompletionStage<BulkWriteResult> atomic(
      DirectAccess access, Function<CollectionAccess, CompletionStage<BulkWriteResult>> writes) {
    return access
        .runAtomically(writes, BulkWrite::withCommits)
        .exceptionally(
            failure -> {
              RuntimeException cause = Tasks.unwrapped(failure);
              throw cause instanceof BulkWriteException some
                  ? ApiBridge.newBulkWriteException(new Outcome().result(), some.failures())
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
    List<Run> runs = runs();
    int width = options.isOrdered() ? 1 : AT_ONCE_MAX;
    List<List<Run>> rounds = new ArrayList<>();
    for (int i = 0; i < runs.size(); i += width) {
      rounds.add(runs.subList(i, Math.min(runs.size(), i + width)));
    }
    return SequentialRunner.run(rounds, this::makeAtOnce).thenApply(nothing -> outcome.result());
  }

  private List<Run> runs() {
    List<Run> runs = new ArrayList<>();
    Set<Value> ids = new HashSet<>();
    int from = 0;
    for (int i = 0; i < writes.size(); i++) {
      if (i > from && (i - from == TOGETHER_MAX || !goesOn(from, i, ids))) {
        runs.add(new Run(from, i));
        from = i;
        ids.clear();
      }
      writes.get(i).named().ifPresent(named -> ids.add(named.id()));
    }
    runs.add(new Run(from, writes.size()));
    return runs;
  }

  private boolean goesOn(int from, int index, Set<Value> ids) {
    WriteOperation first = writes.get(from);
    WriteOperation next = writes.get(index);
    return first.inserted().isPresent()
        ? next.inserted().isPresent()
        : first.named().isPresent()
            && next.named().filter(named -> !ids.contains(named.id())).isPresent();
  }

  private CompletionStage<Void> makeAtOnce(List<Run> runs) {
    return CompletableFuture.allOf(runs.stream().map(this::make).toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<Void> make(Run run) {
    List<WriteOperation> some = writes.subList(run.from(), run.to());
    if (some.size() < 2 || hasEnded()) {
      return makeEach(run).toCompletableFuture();
    }
    CompletionStage<Void> together =
        some.get(0).inserted().isPresent() ? insert(run.from(), some) : change(run.from(), some);
    return together
        .toCompletableFuture()
        .handle((done, failure) -> failure == null)
        .thenCompose(isMade -> isMade ? together : makeEach(run));
  }

  private CompletionStage<Void> insert(int from, List<WriteOperation> some) {
    return collection
        .insertManyAsync(some.stream().flatMap(write -> write.inserted().stream()).toList())
        .thenAccept(done -> outcome.add(from, done));
  }

  private CompletionStage<Void> change(int from, List<WriteOperation> some) {
    List<WriteOperation.Named> named = some.stream().flatMap(one -> one.named().stream()).toList();
    return Tasks.start(
            () ->
                writer.changeEach(named.stream().map(one -> one.target().apply(updates)).toList()))
        .thenAccept(
            touched -> {
              for (int i = 0; i < named.size(); i++) {
                outcome.add(from + i, named.get(i).isDeletion(), touched.get(i));
              }
            });
  }

  private CompletionStage<Void> makeEach(Run run) {
    return SequentialRunner.run(
        IntStream.range(run.from(), run.to()).boxed().toList(), this::makeOne);
  }

  private boolean hasEnded() {
    return options.isOrdered() && outcome.hasFailed();
  }

  private CompletionStage<Void> makeOne(int index) {
    if (hasEnded()) {
      return CompletableFuture.completedFuture(null);
    }
    return writes
        .get(index)
        .step()
        .on(collection, outcome, index)
        .exceptionally(
            failure -> {
              outcome.fail(index, failure);
              return null;
            });
  }
}
