package dev.pleach.docdb.internal.access;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.query.PlannedQuery;
import dev.pleach.docdb.internal.schema.CollectionSchema;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.docdb.internal.undo.UndoManagers;
import dev.pleach.docdb.internal.value.Counts;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.EditResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Overlays a collection with the writes of a transaction, and tracks the reads. Thread-safe. */
final class TransactionalAccess implements CollectionAccess {
  private final OpenTransaction transaction;
  private final CollectionAccess committed;
  private final CollectionScope scope;
  private final CollectionSchema schema;
  private final UndoManagers undoManagers;

  private final Map<DocumentName, Value> ids = new ConcurrentHashMap<>();

  /** The state of each written document after the writes of the transaction. */
  private final Map<Value, Optional<Document>> written = new ConcurrentHashMap<>();

  /** The state of each written document before the transaction first wrote the document. */
  private final Map<Value, Optional<Document>> originals = new ConcurrentHashMap<>();

  /**
   * The documents that the transaction function has read, in the state that they must still have at
   * the commit.
   */
  private final Map<Value, Optional<Document>> readSet = new ConcurrentHashMap<>();

  private volatile boolean hasInconsistentReads;

  TransactionalAccess(
      OpenTransaction transaction,
      CollectionAccess committed,
      CollectionScope scope,
      CollectionSchema schema,
      UndoManagers undoManagers) {
    this.transaction = transaction;
    this.committed = committed;
    this.scope = scope;
    this.schema = schema;
    this.undoManagers = undoManagers;
  }

  @Override
  public boolean isTransactional() {
    return true;
  }

  @Override
  public Optional<Document> get(Value id) {
    transaction.requireOpen();
    Optional<Document> uncommitted = written.get(id);
    return uncommitted != null ? uncommitted : committed.get(id);
  }

  @Override
  public Stream<Document> find(Filter filter, Sort sort, long resultLimit) {
    transaction.requireOpen();
    Map<Value, Optional<Document>> uncommitted = new HashMap<>(written);
    // Each written document may replace one of the committed documents.
    long limit = Counts.saturatedAdd(resultLimit, uncommitted.size());
    Stream<Document> others =
        committed
            .find(filter, sort, limit)
            .filter(item -> !uncommitted.containsKey(item.id().orElseThrow()));
    List<Document> own =
        uncommitted.values().stream().flatMap(Optional::stream).filter(filter::matches).toList();
    Stream<Document> atStart = own.isEmpty() ? others : PlannedQuery.merge(others, own, sort);
    // The function may write a document before the stream reaches the document.
    return atStart
        .map(
            item -> {
              Optional<Document> latest = written.get(item.id().orElseThrow());
              return latest == null ? Optional.of(item) : latest.filter(filter::matches);
            })
        .filter(Optional::isPresent)
        .map(Optional::orElseThrow);
  }

  @Override
  public Stream<Document> findUnordered(Filter filter) {
    return find(filter, Sort.BY_ID, Long.MAX_VALUE);
  }

  @Override
  public long count(Filter filter) {
    return find(filter, Sort.BY_ID, Long.MAX_VALUE).count();
  }

  @Override
  public <T> T readLatest(Supplier<T> query) {
    return committed.readLatest(query);
  }

  @Override
  public boolean hasUncommittedWrites() {
    return !written.isEmpty();
  }

  @Override
  public void recordRead(Value id, Optional<Document> document) {
    Optional<Document> stored =
        written.containsKey(id) ? originals.getOrDefault(id, document) : document;
    Optional<Document> first = readSet.putIfAbsent(id, stored);
    hasInconsistentReads = hasInconsistentReads || (first != null && !first.equals(stored));
  }

  @Override
  public Stream<Document> recordReads(Stream<Document> documents) {
    return documents.peek(item -> recordRead(item.id().orElseThrow(), Optional.of(item)));
  }

  @Override
  public void requireWritable() {}

  @Override
  public DocumentEdit newEdit(Value id, DocumentEdit.Edit edit) {
    DocumentEdit documentEdit = committed.newEdit(id, edit);
    ids.put(documentEdit.name(), id);
    return documentEdit;
  }

  @Override
  public CompletionStage<List<Cid>> editMany(List<DocumentEdit> edits) {
    return edit(edits).thenApply(results -> List.of());
  }

  @Override
  public <T> CompletionStage<T> asOneUndoStep(Supplier<CompletionStage<T>> call) {
    return committed.asOneUndoStep(call);
  }

  @Override
  public CompletionStage<List<EditResult>> edit(List<DocumentEdit> edits) {
    List<Value> edited =
        edits.stream().map(item -> Objects.requireNonNull(ids.get(item.name()))).toList();
    int countBefore = originals.size();
    for (Value id : edited) {
      if (!written.containsKey(id)) {
        originals.put(id, scope.get(id));
      }
    }
    return transaction.edit(
        undoManagers.shouldRecord(scope, true)
            ? transaction.recording().track(scope, schema, edits)
            : edits,
        originals.size() - countBefore,
        results -> {
          for (int i = 0; i < edited.size(); i++) {
            Value id = edited.get(i);
            written.put(
                id,
                Optional.of(results.get(i).after())
                    .filter(DocumentSnapshot::exists)
                    .map(after -> DocumentIdMapper.materialize(id, after)));
          }
        });
  }

  /**
   * Returns true if all documents that the transaction has read are unchanged. Must be called on
   * the engine thread, so that no other commit can happen between this check and the commit of the
   * transaction.
   */
  boolean isValid() {
    scope.requireOpen();
    return !hasInconsistentReads
        && readSet.entrySet().stream()
            .allMatch(item -> scope.get(item.getKey()).equals(item.getValue()));
  }

  @Override
  public void afterCommit(Runnable action) {
    transaction.afterEnd(
        isCommitted -> {
          if (isCommitted) {
            action.run();
          }
        });
  }

  @Override
  public void afterEnd(Runnable action) {
    transaction.afterEnd(isCommitted -> action.run());
  }

  @Override
  public <T> CompletionStage<T> trackWrite(CompletionStage<T> write) {
    return transaction.trackWrite(write);
  }
}
