package dev.pleach.docdb.internal.access;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.access.TransactionMemory.Written;
import dev.pleach.docdb.internal.expression.BufferedRow;
import dev.pleach.docdb.internal.query.PlannedQuery;
import dev.pleach.docdb.internal.schema.CollectionSchema;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.docdb.internal.undo.UndoManagers;
import dev.pleach.docdb.internal.value.Counts;
import dev.pleach.docdb.internal.value.DocumentIds;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.EditResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Overlays a collection with the writes of a transaction, and tracks the reads. Thread-safe. */
final class TransactionalAccess implements CollectionAccess {
  /** Limits the time of the validation, which blocks the engine thread. */
  private static final int MATCHES_MAX = 1_000;

  /** A committed document that was counted, and that must still match at the commit. */
  private record Match(Value id, Optional<Digest> hash, Filter filter) {}

  private final OpenTransaction transaction;
  private final CollectionAccess committed;
  private final CollectionScope scope;
  private final CollectionSchema schema;
  private final UndoManagers undoManagers;

  private final Map<DocumentName, Value> ids = new ConcurrentHashMap<>();

  /** The state of each written document after the writes of the transaction. */
  private final Map<Value, Written> written = new ConcurrentHashMap<>();

  /** The hash of each written document before the transaction first wrote the document. */
  private final Map<Value, Optional<Digest>> originals = new ConcurrentHashMap<>();

  /**
   * The documents that the transaction function has read, with the hash that they must still have
   * at the commit.
   */
  private final Map<Value, Optional<Digest>> readSet = new ConcurrentHashMap<>();

  private final List<Match> matches = new CopyOnWriteArrayList<>();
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
    Written uncommitted = written.get(DocumentIds.normalize(id));
    return uncommitted != null ? uncommitted.document() : committed.get(id);
  }

  @Override
  public Stream<Document> find(Filter filter, Sort sort, long resultLimit) {
    transaction.requireOpen();
    Map<Value, Written> uncommitted = new HashMap<>(written);
    // Each written document may replace one of the committed documents.
    long limit = Counts.saturatedAdd(resultLimit, uncommitted.size());
    Stream<Document> others =
        committed
            .find(filter, sort, limit)
            .filter(item -> !uncommitted.containsKey(item.id().orElseThrow()));
    List<BufferedRow> own = new ArrayList<>();
    for (Written one : uncommitted.values()) {
      one.document()
          .filter(filter::matches)
          .map(ApiBridge.order(sort)::keysOf)
          .ifPresent(
              row -> own.add(new BufferedRow(row.keys(), one.value().orElseThrow(), row.score())));
    }
    Stream<Document> atStart = own.isEmpty() ? others : PlannedQuery.merge(others, own, sort);
    // The function may write a document before the stream reaches the document.
    return atStart
        .map(
            item -> {
              Written latest = written.get(item.id().orElseThrow());
              return latest == null ? Optional.of(item) : latest.document().filter(filter::matches);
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
    return countMatches(find(filter, Sort.BY_ID, Long.MAX_VALUE), filter);
  }

  @Override
  public long countMatches(Stream<Document> documents, Filter filter) {
    long count = 0;
    for (Iterator<Document> rest = documents.iterator(); rest.hasNext(); count++) {
      Document document = rest.next();
      if (matches.size() < MATCHES_MAX) {
        recordMatch(document, filter);
      }
    }
    return count;
  }

  private void recordMatch(Document document, Filter filter) {
    Value id = document.id().orElseThrow();
    Optional<Document> stored =
        written.containsKey(id)
            ? scope.get(id).filter(one -> isMatch(filter, one))
            : Optional.of(document);
    if (stored.isPresent()) {
      matches.add(new Match(id, hash(stored), filter));
    }
  }

  /** Returns true if a counted document no longer matches. */
  boolean hasOutdatedCount() {
    return !matches.stream().allMatch(this::stillMatches);
  }

  private boolean stillMatches(Match match) {
    Optional<Document> current = scope.get(match.id());
    return hash(current).equals(match.hash())
        || current.filter(one -> isMatch(match.filter(), one)).isPresent();
  }

  private static boolean isMatch(Filter filter, Document document) {
    try {
      return filter.matches(document);
    } catch (InvalidQueryException _) {
      return false; // Only a query of the function may report a failing expression.
    }
  }

  @Override
  public void onOutdatedResult() {
    transaction.onOutdatedCount();
  }

  @Override
  public int indexCount() {
    return committed.indexCount();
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
  public void recordRead(Value requested, Optional<Document> document) {
    Value id = DocumentIds.normalize(requested);
    Optional<Digest> stored =
        written.containsKey(id) ? Objects.requireNonNull(originals.get(id)) : hash(document);
    Optional<Digest> first = readSet.putIfAbsent(id, stored);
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
    return apply(edits, _ -> {}).thenApply(_ -> List.of());
  }

  @Override
  public <T> CompletionStage<T> asOneUndoStep(Supplier<CompletionStage<T>> call) {
    return committed.asOneUndoStep(call);
  }

  @Override
  public void retain(Value operand) {
    transaction.memory().retain(operand);
  }

  @Override
  public CompletionStage<List<EditResult>> edit(List<DocumentEdit> edits) {
    List<EditResult> results = new ArrayList<>();
    return apply(edits, results::add).thenApply(_ -> results);
  }

  private CompletionStage<Void> apply(List<DocumentEdit> edits, Consumer<EditResult> onResult) {
    List<Value> edited =
        edits.stream().map(item -> Objects.requireNonNull(ids.get(item.name()))).toList();
    boolean recordsUndo = undoManagers.shouldRecord(scope, true);
    int countBefore = originals.size();
    for (Value id : edited) {
      if (!written.containsKey(id)) {
        Optional<Document> original = scope.get(id);
        original.filter(_ -> recordsUndo).ifPresent(transaction.memory()::addUndoStates);
        originals.put(id, hash(original));
      }
    }
    Iterator<Value> nextId = edited.iterator();
    Map<Value, Written> results = new HashMap<>();
    return transaction.edit(
        recordsUndo ? transaction.recording().track(scope, schema, edits) : edits,
        originals.size() - countBefore,
        (result, payloadBytes) -> {
          Value id = nextId.next();
          Optional<Document> after =
              Optional.of(result.after())
                  .filter(DocumentSnapshot::exists)
                  .map(state -> DocumentIdMapper.materialize(id, state));
          if (recordsUndo
              && !written.containsKey(id)
              && Optional.empty().equals(originals.get(id))) {
            after.ifPresent(transaction.memory()::addUndoStates);
          }
          results.put(
              id,
              transaction
                  .memory()
                  .addEdit(
                      Optional.ofNullable(written.get(id)), after, payloadBytes, indexCount()));
          onResult.accept(result);
        },
        () -> written.putAll(results));
  }

  /**
   * Frees the states that only the transaction function reads, because the commit needs the memory.
   */
  void releaseWrittenStates() {
    written.clear();
  }

  private static Optional<Digest> hash(Optional<Document> document) {
    return document.map(
        one ->
            Digest.sha256(CborWriter.write(256, writer -> writer.valueOfAnyDepth(one.toValue()))));
  }

  /**
   * Returns true if all documents that the transaction has read are unchanged. The commit calls
   * this method on the engine thread, so that no other commit can happen between this check and the
   * commit of the transaction.
   */
  boolean isValid() {
    scope.requireOpen();
    return !hasInconsistentReads
        && readSet.entrySet().stream()
            .allMatch(item -> hash(scope.get(item.getKey())).equals(item.getValue()));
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
    transaction.afterEnd(_ -> action.run());
  }

  @Override
  public <T> T startBlocking(Supplier<T> call) {
    return transaction.startBlocking(call);
  }

  @Override
  public <T> CompletionStage<T> trackWrite(CompletionStage<T> write) {
    return transaction.trackWrite(write);
  }
}
