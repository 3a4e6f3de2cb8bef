package dev.pleach.docdb.internal.query;

import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.IndexStatus;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.CollectionView;
import dev.pleach.docdb.internal.store.Records;
import dev.pleach.docdb.internal.store.RowCursor;
import dev.pleach.docdb.internal.store.RowValue;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, opens and drops the indexes of a collection on this node. Each index is a separate view
 * that is built in the background. Queries use only the indexes that are ready. Thread-safe.
 */
public final class Indexes {
  private static final Logger LOG = LoggerFactory.getLogger(Indexes.class);

  private static final String TEXT = "$text";

  private final CollectionScope scope;
  private final Replica replica;
  private final Map<String, Own> all = new ConcurrentSkipListMap<>();

  public Indexes(CollectionScope scope, Replica replica) {
    this.scope = scope;
    this.replica = replica;
  }

  private record Own(Index index, IndexRows rows, CompletableFuture<CollectionView> view) {
    Optional<CollectionView> ready() {
      return view.isCompletedExceptionally()
          ? Optional.empty()
          : Optional.ofNullable(view.getNow(null));
    }
  }

  /**
   * Opens the indexes that were created before this startup. The indexes catch up in the
   * background.
   */
  public CompletionStage<Void> open() {
    return stored().thenAccept(known -> known.forEach(this::begin));
  }

  private CompletionStage<List<Index>> stored() {
    return stored(record(false))
        .thenCompose(
            plain ->
                stored(record(true))
                    .thenApply(text -> Stream.concat(plain.stream(), text.stream()).toList()));
  }

  private CompletionStage<List<Index>> stored(String record) {
    return replica
        .state(record)
        .thenApply(value -> value.map(bytes -> Records.indexes(record, bytes)).orElse(List.of()));
  }

  /** Completes with true if the collection has any index, even if the indexes are not open. */
  public CompletionStage<Boolean> areThere() {
    return stored().thenApply(indexes -> !indexes.isEmpty());
  }

  private String record(boolean isText) {
    return isText ? Records.words(scope.id()) : Records.indexes(scope.id());
  }

  /**
   * Returns the map key of an index. The single text index has a key that no field path can have.
   */
  private static String name(Index index) {
    return index.isText() ? TEXT : index.toString();
  }

  private Own begin(Index index) {
    return all.computeIfAbsent(
        name(index),
        name -> {
          IndexRows rows = new IndexRows(scope.shown(), index);
          CompletableFuture<CollectionView> view =
              scope
                  .openView(viewOf(index), IndexRows.VERSION, rows)
                  .thenApply(
                      opened -> {
                        rows.look(opened);
                        return opened;
                      })
                  .toCompletableFuture();
          var unused =
              view.whenComplete(
                  (done, failure) -> {
                    if (failure != null) {
                      LOG.debug("could not build the index on {}", index, failure);
                    }
                  });
          return new Own(index, rows, view);
        });
  }

  private static String viewOf(Index index) {
    Value paths = Value.of(index.paths().stream().map(Value::of).toList());
    return (index.isText() ? "words/" : "index/") + Digest.sha256(DagCbor.encode(paths)).hex();
  }

  /** Creates an index durably, and completes when the index is ready. */
  public CompletionStage<Void> create(Index index) {
    scope.requireOpen();
    Own own = begin(index);
    if (index.isText() && !own.index().equals(index)) {
      throw new InvalidQueryException(
          "a collection can have only one text index, and this collection has one on "
              + own.index()
              + "; drop that index first");
    }
    return store(index.isText()).thenCompose(done -> own.view()).thenAccept(ready -> {});
  }

  /** Deletes an index. Completes with false if the index does not exist. */
  public CompletionStage<Boolean> drop(Index index) {
    scope.requireOpen();
    Own own = all.get(name(index));
    return own == null
            || (index.isText() && !own.index().equals(index))
            || !all.remove(name(index), own)
        ? CompletableFuture.completedFuture(false)
        : store(index.isText())
            .thenCompose(done -> replica.dropView(scope.id(), viewOf(index)))
            .thenApply(done -> true);
  }

  private CompletionStage<Void> store(boolean isText) {
    List<Index> now =
        all.values().stream().map(Own::index).filter(one -> one.isText() == isText).toList();
    return replica.putState(Records.indexes(record(isText), now));
  }

  /** Deletes all indexes, including those that were not opened since startup. */
  public CompletionStage<Void> forget() {
    return stored()
        .thenCompose(
            known -> {
              all.clear();
              List<CompletableFuture<Void>> gone = new ArrayList<>();
              for (Index index : known) {
                gone.add(replica.dropView(scope.id(), viewOf(index)).toCompletableFuture());
              }
              gone.add(store(false).toCompletableFuture());
              gone.add(store(true).toCompletableFuture());
              return CompletableFuture.allOf(gone.toArray(CompletableFuture[]::new));
            });
  }

  public CompletionStage<List<IndexStatus>> status() {
    return replica
        .documentCount(scope.id())
        .thenApply(
            count ->
                all.values().stream()
                    .map(
                        own ->
                            new IndexStatus(
                                own.index(),
                                own.ready().isPresent(),
                                Math.min(count, own.rows().derived()),
                                count))
                    .toList());
  }

  /**
   * Returns a filter whose text searches apply to the field paths of the text index, whether or not
   * the index is ready.
   */
  public Filter bound(Filter filter) {
    Own text = all.get(TEXT);
    return text == null ? filter : ApiBridge.searching(filter, ApiBridge.fieldPaths(text.index()));
  }

  /** Returns the text index, if the index is ready and covers exactly the given paths. */
  Optional<WordIndex> words(List<FieldPath> paths) {
    return Optional.ofNullable(all.get(TEXT))
        .filter(own -> ApiBridge.fieldPaths(own.index()).equals(paths))
        .flatMap(own -> own.ready().map(view -> new WordIndex(own.index(), view)));
  }

  /** Returns an access path for each index that is ready, except for the text index. */
  List<AccessPath> ways(Map<FieldPath, List<List<KeyRange>>> wanted) {
    List<AccessPath> ways = new ArrayList<>();
    for (Own own : all.values()) {
      own.ready()
          .filter(view -> !own.index().isText())
          .map(view -> new RowCursor.Rows(view, 1, row -> RowValue.read(row.value(), scope::get)))
          .ifPresent(
              rows -> ways.add(AccessPath.by(own.index(), rows, wanted, own.rows().hasLists())));
    }
    return ways;
  }
}
