package dev.pleach.docdb.internal.write;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.EditException;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.DeleteResult;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.DuplicateIdException;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InsertManyResult;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Returned;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.docdb.internal.access.CollectionAccess;
import dev.pleach.docdb.internal.access.CommitLimit;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.executor.SequentialRunner;
import dev.pleach.docdb.internal.executor.Tasks;
import dev.pleach.docdb.internal.query.CollectionIndexes;
import dev.pleach.docdb.internal.schema.CollectionSchema;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.docdb.internal.subscription.EncodedFilter;
import dev.pleach.docdb.internal.update.DocumentLimits;
import dev.pleach.docdb.internal.update.UpdateTarget;
import dev.pleach.docdb.internal.value.DocumentIds;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.port.Entropy;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.EditResult;
import dev.pleach.replica.PartialSync;
import dev.pleach.replica.UnknownScopeException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Translates the write calls of a collection into edits. The documents to edit are looked up in the
 * view on the caller's thread. The filter is evaluated again on the state that the edit changes
 * (see {@link DeferrableWrite}), so that a concurrent write can neither interleave nor be
 * overwritten unnoticed. Thread-safe.
 */
public final class CollectionWriter {
  private final CollectionScope scope;
  private final CollectionAccess access;
  private final CollectionIndexes indexes;
  private final CollectionSchema schema;
  private final Entropy entropy;
  private final Predicate<Value> isFreshId;
  private final Optional<WriteLease> lease;
  private final EngineInvoker engine;
  private final DocumentLocks locks;

  /**
   * Creates a writer.
   *
   * @param isFreshId true for an id that this device has just generated, and that no peer can have
   */
  public CollectionWriter(
      CollectionScope scope,
      CollectionAccess access,
      CollectionIndexes indexes,
      CollectionSchema schema,
      Entropy entropy,
      Predicate<Value> isFreshId,
      EngineInvoker engine,
      DocumentLocks locks) {
    this.engine = engine;
    this.locks = locks;
    this.isFreshId = isFreshId;
    this.lease = Optional.empty();
    this.scope = scope;
    this.access = access;
    this.indexes = indexes;
    this.schema = schema;
    this.entropy = entropy;
  }

  private CollectionWriter(CollectionWriter base, PartialSync.Lease lease) {
    this.engine = base.engine;
    this.locks = base.locks;
    this.scope = base.scope;
    this.access = base.access;
    this.indexes = base.indexes;
    this.schema = base.schema;
    this.entropy = base.entropy;
    this.isFreshId = base.isFreshId;
    this.lease = Optional.of(new WriteLease(scope, access, lease));
  }

  /**
   * Runs a call with a writer for which the documents that a filter names by {@code _id} are local.
   */
  <T> CompletionStage<T> withDocuments(
      Filter filter, Function<CollectionWriter, CompletionStage<T>> call) {
    return withDocuments(() -> EncodedFilter.namedIds(filter).stream(), call);
  }

  <T> CompletionStage<T> withDocuments(
      Supplier<Stream<Value>> ids, Function<CollectionWriter, CompletionStage<T>> call) {
    List<Value> named =
        lease.isEmpty() && scope.needsLeases()
            ? ids.get().filter(DocumentIds::isValid).filter(isFreshId.negate()).toList()
            : List.of();
    if (named.isEmpty()) {
      return call.apply(this);
    }
    return scope
        .lease(named.stream().map(scope.idMapper()::originalName).toList())
        .thenCompose(
            granted ->
                Tasks.start(() -> call.apply(new CollectionWriter(this, granted)))
                    .whenComplete((result, failure) -> access.afterEnd(granted::release)));
  }

  private boolean lacksContent(Value id) {
    return lease.filter(one -> one.lacksContent(id)).isPresent();
  }

  private void onApplied(Value id, Change change, boolean isApplied) {
    lease.filter(any -> isApplied).ifPresent(one -> one.onApplied(id, change));
  }

  /** The outcome of one edit. Must be used only on the engine thread. */
  private static final class Outcome {
    private final boolean retainsBefore;
    private boolean matched;
    private boolean modified;
    private Optional<Document> before = Optional.empty();

    Outcome(boolean retainsBefore) {
      this.retainsBefore = retainsBefore;
    }

    /** Forgets the outcome of an earlier call of the same edit. */
    void reset() {
      matched = false;
      modified = false;
    }

    void match(Document current) {
      matched = true;
      before = Optional.of(current).filter(any -> retainsBefore);
    }
  }

  /** Changes a matching document. Called on the engine thread. */
  public interface Change {
    void apply(DocumentEditor editor, DocumentSnapshot state, Document current);

    /**
     * Evaluates the filters and expressions of this change, and returns a change that only creates
     * the ops for the same state. Has no side effects, and may run on any thread.
     */
    default Change evaluate(DocumentSnapshot state, Document current) {
      return this;
    }

    /**
     * Returns the keys of the fields that the change sets or removes, or empty if the change
     * depends on current values.
     */
    default Optional<List<List<String>>> assignedPaths() {
      return Optional.empty();
    }
  }

  /** A change that determines all fields. */
  interface Overwrite extends Change {
    @Override
    default Optional<List<List<String>>> assignedPaths() {
      return Optional.of(List.of(List.of()));
    }
  }

  /** The result of a write to a single document, with the states before and after the write. */
  public record SingleResult(
      boolean isMatched,
      boolean isModified,
      Optional<Value> inserted,
      Optional<Document> before,
      Optional<Document> after,
      List<Cid> commits) {
    private static final SingleResult NO_MATCH =
        new SingleResult(
            false, false, Optional.empty(), Optional.empty(), Optional.empty(), List.of());

    public UpdateResult toUpdateResult() {
      return new UpdateResult(isMatched ? 1 : 0, isModified ? 1 : 0, inserted, commits);
    }

    public DeleteResult toDeleteResult() {
      return new DeleteResult(isMatched ? 1 : 0, commits);
    }

    public Optional<Document> select(Returned returned) {
      return returned == Returned.BEFORE ? before : after;
    }
  }

  public CompletionStage<InsertManyResult> insert(List<Document> documents) {
    return insert(documents, (editor, state, document) -> write(editor, document));
  }

  /**
   * Inserts documents. The given change writes each document, and receives the document with its
   * {@code _id}.
   */
  CompletionStage<InsertManyResult> insert(List<Document> documents, Change writeDocument) {
    return withDocuments(
        () -> documents.stream().flatMap(one -> one.id().stream()),
        writer -> writer.insertLocally(documents, writeDocument));
  }

  private CompletionStage<InsertManyResult> insertLocally(
      List<Document> documents, Change writeDocument) {
    List<Value> ids = new ArrayList<>(documents.size());
    InsertBatches<TwoPhaseEdit> batches = new InsertBatches<>();
    Set<Value> seenIds = new HashSet<>();
    for (Document document : documents) {
      Value id = document.id().map(DocumentIds::require).orElseGet(this::newId);
      Document full = document.id().isPresent() ? document : document.with(Document.ID, id);
      int bytes = DocumentLimits.requireDocument(full);
      if (!seenIds.add(id) || lacksContent(id)) {
        throw ApiBridge.newDuplicateIdException(scope.name(), id);
      }
      ids.add(id);
      batches.add(insertion(id, full, writeDocument), bytes);
    }
    scope.requireOpen(); // Throws if the collection was evicted or dropped.
    if (batches.all().size() > 1 && !access.isTransactional()) {
      requireInsertable(ids, documents);
    }
    List<Cid> commits = new ArrayList<>();
    return SequentialRunner.run(
            batches.all(), batch -> commitMany(batch).thenAccept(commits::addAll))
        .thenApply(all -> new InsertManyResult(ids, commits));
  }

  /**
   * Rejects duplicate ids and schema violations before anything is written. An insert that needs
   * several commits cannot rely on one failed commit to reject all documents.
   */
  private void requireInsertable(List<Value> ids, List<Document> documents) {
    for (int i = 0; i < ids.size(); i++) {
      Value id = ids.get(i);
      if (scope.get(id).isPresent()) {
        throw ApiBridge.newDuplicateIdException(scope.name(), id);
      }
      schema.validateInsert(documents.get(i).with(Document.ID, id));
    }
  }

  /** Inserts a document unless it already exists. In both cases, the document exists afterwards. */
  public CompletionStage<List<EditResult>> insertIfAbsent(Document document) {
    Value id = document.id().orElseThrow();
    TwoPhaseEdit edit =
        TwoPhaseEdit.withoutEvaluation(
            id,
            (editor, state) -> {
              if (!state.exists()) {
                write(editor, document);
              }
            });
    return commit(List.of(edit));
  }

  private Value newId() {
    return DocumentIds.generate(scope.idPrefix(), entropy);
  }

  /** Returns an id with the form of the generated ids, without using random bytes. */
  Value exampleId() {
    return DocumentIds.generate(scope.idPrefix(), random -> {});
  }

  Value newUuid() {
    return DocumentIds.generateUuid(entropy);
  }

  private TwoPhaseEdit insertion(Value id, Document document, Change writeDocument) {
    return TwoPhaseEdit.withoutEvaluation(
        id,
        (editor, state) -> {
          if (state.exists()) {
            throw ApiBridge.newDuplicateIdException(scope.name(), id);
          }
          writeDocument.apply(editor, state, document);
        });
  }

  static void write(DocumentEditor editor, Document document) {
    document.fields().forEach((field, value) -> editor.set(Path.of(field), value));
  }

  /** Changes the first matching document in sort order. */
  public CompletionStage<SingleResult> changeOne(Filter filter, Sort sort, Change change) {
    return withDocuments(filter, writer -> writer.changeOneLocally(filter, sort, change));
  }

  private CompletionStage<SingleResult> changeOneLocally(Filter filter, Sort sort, Change change) {
    return engine
        .search(() -> access.firstId(indexes.bind(filter), sort))
        .thenCompose(
            id ->
                id.isEmpty()
                    ? CompletableFuture.completedFuture(SingleResult.NO_MATCH)
                    : changeFound(id.get(), filter, sort, change));
  }

  private CompletionStage<SingleResult> changeFound(
      Value id, Filter filter, Sort sort, Change change) {
    Outcome outcome = new Outcome(true);
    // If the document no longer matches, the search is repeated.
    return commit(List.of(edit(id, filter, change, outcome)))
        .thenCompose(
            done ->
                outcome.matched
                    ? CompletableFuture.completedFuture(toResult(id, change, outcome, done.get(0)))
                    : changeOneLocally(filter, sort, change));
  }

  private SingleResult toResult(Value id, Change change, Outcome outcome, EditResult done) {
    onApplied(id, change, true);
    Optional<Document> after =
        done.after().exists()
            ? Optional.of(DocumentIdMapper.materialize(id, done.after()))
            : Optional.empty();
    return new SingleResult(
        true, outcome.modified, Optional.empty(), outcome.before, after, done.commits());
  }

  /** Changes every document that matches, in one atomic batch. */
  public CompletionStage<UpdateResult> changeAll(Filter filter, Change change) {
    return withDocuments(filter, writer -> writer.changeAllLocally(filter, change));
  }

  private CompletionStage<UpdateResult> changeAllLocally(Filter unboundFilter, Change change) {
    Filter filter = indexes.bind(unboundFilter);
    return engine
        .search(() -> access.ids(filter))
        .thenCompose(ids -> changeAllFound(ids, filter, change));
  }

  private CompletionStage<UpdateResult> changeAllFound(
      List<Value> ids, Filter filter, Change change) {
    List<TwoPhaseEdit> edits = new ArrayList<>();
    List<Outcome> outcomes = new ArrayList<>();
    CommitLimit.requireWithinLimit(ids.size(), 1);
    for (Value id : ids) {
      Outcome outcome = new Outcome(false);
      outcomes.add(outcome);
      edits.add(edit(id, filter, change, outcome));
    }
    return commitMany(edits)
        .thenApply(
            commits -> {
              for (int i = 0; i < ids.size(); i++) {
                onApplied(ids.get(i), change, outcomes.get(i).matched);
              }
              return new UpdateResult(
                  outcomes.stream().filter(outcome -> outcome.matched).count(),
                  outcomes.stream().filter(outcome -> outcome.modified).count(),
                  Optional.empty(),
                  commits);
            });
  }

  /** A change to apply to the document with an {@code _id}, if the document matches the filter. */
  public record Target(Value id, Filter filter, Change change) {}

  /** Applies a separate change to each of several documents, in one atomic batch. */
  CompletionStage<List<SingleResult>> changeEach(List<Target> targets) {
    return withDocuments(
        () -> targets.stream().map(Target::id), writer -> writer.changeEachLocally(targets));
  }

  private CompletionStage<List<SingleResult>> changeEachLocally(List<Target> targets) {
    List<Outcome> outcomes = targets.stream().map(target -> new Outcome(true)).toList();
    List<TwoPhaseEdit> edits = new ArrayList<>();
    for (int i = 0; i < targets.size(); i++) {
      Target target = targets.get(i);
      edits.add(edit(target.id(), target.filter(), target.change(), outcomes.get(i)));
    }
    return commit(edits)
        .thenApply(
            done ->
                IntStream.range(0, targets.size())
                    .mapToObj(
                        i ->
                            outcomes.get(i).matched
                                ? toResult(
                                    targets.get(i).id(),
                                    targets.get(i).change(),
                                    outcomes.get(i),
                                    done.get(i))
                                : SingleResult.NO_MATCH)
                    .toList());
  }

  private TwoPhaseEdit edit(Value id, Filter filter, Change change, Outcome outcome) {
    lease.ifPresent(one -> one.requireApplicable(id, filter, change));
    Filter bound = indexes.bind(filter);
    return new TwoPhaseEdit(
        id,
        (state, current) ->
            current.filter(bound::matches).map(found -> change.evaluate(state, found)),
        (editor, state, current, evaluated) -> {
          outcome.reset();
          if (evaluated.isPresent()) {
            outcome.match(current.orElseThrow());
            change(editor, state, current.orElseThrow(), id, evaluated.get());
            outcome.modified = !editor.isEmpty();
          }
        });
  }

  /**
   * Applies a change, and restores the {@code _id} field if a writer that bypasses the database API
   * has removed or overwritten the field.
   */
  private static void change(
      DocumentEditor editor, DocumentSnapshot state, Document current, Value id, Change change) {
    apply(change, editor, state, current);
    boolean hasId = state.get(Path.of(Document.ID)).equals(Optional.of(id));
    if (!editor.isEmpty() && !hasId && !isDeletion(change)) {
      editor.set(Path.of(Document.ID), id);
    }
  }

  private static void apply(
      Change change, DocumentEditor editor, DocumentSnapshot state, Document current) {
    try {
      change.apply(editor, state, current);
    } catch (EditException e) {
      throw new InvalidQueryException(
          "document "
              + current.id().map(JsonText::abbreviated).orElse("")
              + " cannot be changed "
              + e.getMessage());
    }
  }

  private static boolean isDeletion(Change change) {
    return change == DELETION;
  }

  /**
   * Deletes all fields, so that no part of the document is live. Values that other writers add
   * concurrently are preserved.
   */
  public static final Change DELETION = (Overwrite) (editor, state, current) -> editor.clear();

  /**
   * Returns a change that replaces the fields with those of another document, which must have the
   * same {@code _id} or none.
   */
  public static Change replacement(Document document) {
    DocumentLimits.requireDocument(document.without(Document.ID));
    return uncheckedReplacement(document);
  }

  /**
   * Returns a change like {@link #replacement}, but does not validate the document, because parts
   * of the document are already stored.
   */
  static Change uncheckedReplacement(Document document) {
    Document fields = document.without(Document.ID);
    return (Overwrite)
        (editor, state, current) -> {
          requireSameId(document, current);
          Set<String> removed = new TreeSet<>(current.fields().keySet());
          removed.removeAll(fields.fields().keySet());
          removed.remove(Document.ID);
          Value old = current.toValue();
          removed.forEach(field -> targetOf(editor, state, old, field).unset());
          fields
              .fields()
              .forEach((field, value) -> replace(targetOf(editor, state, old, field), value));
        };
  }

  /**
   * Writes only the differences, also within nested objects, so that concurrent writes to other
   * fields are preserved.
   */
  private static void replace(UpdateTarget updateTarget, Value value) {
    Optional<Value> old = updateTarget.current();
    if (old.equals(Optional.of(value))) {
      return; // A write would discard the conflicts of the field, and compete with other edits.
    }
    if (old.filter(PathValues::isObject).isEmpty() || !PathValues.isObject(value)) {
      // An array is atomic, because no writer intends a mix of two concurrently written arrays.
      updateTarget.set(value);
      return;
    }
    Map<String, Value> fields = ((Value.MapValue) value).entries();
    Set<String> removed = new TreeSet<>(((Value.MapValue) old.orElseThrow()).entries().keySet());
    removed.removeAll(fields.keySet());
    removed.forEach(field -> updateTarget.child(field).unset());
    fields.forEach((field, inner) -> replace(updateTarget.child(field), inner));
  }

  private static void requireSameId(Document replacement, Document current) {
    Optional<Value> id = replacement.id();
    if (id.isPresent() && !id.equals(current.id())) {
      throw new InvalidQueryException(
          "the document "
              + current.id().map(JsonText::abbreviated).orElse("")
              + " cannot be replaced by one with _id "
              + JsonText.abbreviated(id.get())
              + "; omit the _id, or insert the new document and delete the old one");
    }
  }

  private static UpdateTarget targetOf(
      DocumentEditor editor, DocumentSnapshot state, Value current, String field) {
    return new UpdateTarget(editor, state, current, new FieldPath(List.of(field)));
  }

  /**
   * Inserts a document and applies a change to it, because no document matched. If a peer or
   * another thread has inserted the document in the meantime and the document matches, the document
   * is updated instead.
   *
   * @throws DuplicateIdException if the document exists and does not match
   */
  CompletionStage<SingleResult> upsert(
      Filter filter, Document base, Change change, Change onInsert) {
    Value id = base.id().map(DocumentIds::require).orElseGet(this::newId);
    Document full = base.with(Document.ID, id);
    DocumentLimits.requireDocument(full);
    boolean isUpdate = lacksContent(id);
    Outcome outcome = new Outcome(true);
    TwoPhaseEdit update = edit(id, filter, change, outcome);
    Change ifAbsent = isUpdate && !(change instanceof Overwrite) ? change : onInsert;
    TwoPhaseEdit edit =
        new TwoPhaseEdit(
            id,
            (state, current) ->
                state.exists()
                    ? update.evaluator().evaluate(state, current)
                    : Optional.of(ifAbsent.evaluate(state, full)),
            (editor, state, current, evaluated) -> {
              if (state.exists()) {
                update.applier().apply(editor, state, current, evaluated);
                if (!outcome.matched) {
                  throw ApiBridge.newDuplicateIdException(scope.name(), id);
                }
                return;
              }
              write(editor, full);
              apply(evaluated.orElseThrow(), editor, state, full);
              outcome.matched = isUpdate;
              outcome.modified = isUpdate;
            });
    return commit(List.of(edit))
        .thenApply(
            done ->
                outcome.matched
                    ? toResult(id, change, outcome, done.get(0))
                    : new SingleResult(
                        false,
                        false,
                        Optional.of(id),
                        Optional.empty(),
                        Optional.of(DocumentIdMapper.materialize(id, done.get(0).after())),
                        done.get(0).commits()));
  }

  private CompletionStage<List<EditResult>> commit(List<TwoPhaseEdit> edits) {
    return commit(edits, access::edit);
  }

  private CompletionStage<List<Cid>> commitMany(List<TwoPhaseEdit> edits) {
    return commit(edits, access::editMany);
  }

  private <R> CompletionStage<List<R>> commit(
      List<TwoPhaseEdit> edits, Function<List<DocumentEdit>, CompletionStage<List<R>>> write) {
    scope.requireOpen(); // Throws if the collection was evicted or dropped.
    if (edits.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }

    DeferrableWrite<List<R>> deferrable =
        new DeferrableWrite<>(
            engine,
            locks,
            access,
            edits,
            attempt -> {
              scope.requireOpen();
              return write.apply(schema.validated(attempt));
            });
    return access
        .trackWrite(deferrable.run())
        .exceptionally(
            failure -> {
              throw translateFailure(Tasks.unwrapped(failure));
            });
  }

  private RuntimeException translateFailure(RuntimeException failure) {
    if (failure instanceof EditException) {
      return new InvalidDocumentException(failure.getMessage() + "; write it in several steps");
    }
    return failure instanceof UnknownScopeException
        ? ApiBridge.newUnknownCollectionException(scope.name())
        : failure;
  }
}
