package dev.pleach.docdb.internal.schema;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Misfit;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.query.PlannedQuery;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.CollectionView;
import dev.pleach.docdb.internal.store.DocumentMaterializer;
import dev.pleach.docdb.internal.store.EditHooks;
import dev.pleach.docdb.internal.store.MetadataRecords;
import dev.pleach.docdb.internal.store.RowCursor;
import dev.pleach.docdb.internal.store.RowValue;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ViewFunction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Stores the schema of a collection on this node, and validates local writes against the schema.
 * The documents that violate the schema are recorded in a dedicated view, so listing them reads no
 * other documents. Thread-safe.
 */
public final class CollectionSchema {
  private static final String VIEW = "misfits";
  private static final int VERSION = 1;
  private static final String REASON = "reason";

  private final CollectionScope scope;
  private final Replica replica;
  private final Executor events;
  private final Lock lock = new ReentrantLock();
  private CompletionStage<Void> lastChange = CompletableFuture.completedFuture(null);

  /** True from the start of a change until its success. */
  private volatile boolean isInterrupted;

  private volatile Optional<ActiveSchema> active = Optional.empty();

  public CollectionSchema(CollectionScope scope, Replica replica, Executor events) {
    this.scope = scope;
    this.replica = replica;
    this.events = events;
  }

  /**
   * The schema that is in effect on this node. {@code source} is the schema document as it was set,
   * and {@code schema} is the compiled schema without the version.
   */
  private record ActiveSchema(
      Document source, DocumentSchema schema, CompletionStage<CollectionView> violations) {}

  private String recordKey() {
    return MetadataRecords.schema(scope.id());
  }

  /** Loads and activates the schema that was stored before this node started. */
  public CompletionStage<Void> open() {
    return replica
        .state(recordKey())
        .thenAccept(
            stored ->
                stored
                    .map(bytes -> MetadataRecords.schema(recordKey(), bytes))
                    .map(SchemaVersion::ofStored)
                    .ifPresent(source -> activate(source, compile(source))));
  }

  private static DocumentSchema compile(Document source) {
    return new DocumentSchema(source.without(SchemaVersion.KEYWORD).toValue());
  }

  private void activate(Document source, DocumentSchema schema) {
    active =
        Optional.of(
            new ActiveSchema(
                source,
                schema,
                scope.openView(
                    VIEW, version(schema), new ViolationRows(schema, scope.materializer()))));
  }

  /**
   * Returns the version of the view for a schema. The rows of the view are derived from the schema,
   * so a different schema requires a different version of the view.
   */
  private static int version(DocumentSchema schema) {
    byte[] hash = Digest.sha256(DagCbor.encode(schema.source())).bytes();
    return ByteBuffer.wrap(hash).getInt() + VERSION;
  }

  public Document source() {
    scope.requireOpen();
    return active.map(ActiveSchema::source).orElse(Document.EMPTY);
  }

  /** Returns the version of this node's schema, or 0 if there is no version. */
  public int version() {
    return active.map(current -> SchemaVersion.of(current.source())).orElse(0);
  }

  /** Returns the schema version that the peers of the collection share. */
  public SchemaVersion sharedVersion() {
    return new SchemaVersion(scope, this, replica, events);
  }

  /** Sets the schema and stores the schema durably. An empty schema allows every document. */
  public CompletionStage<Void> set(Document source) {
    lock.lock();
    try {
      scope.requireOpen();
      DocumentSchema schema = compile(source);
      int version = SchemaVersion.of(source);
      StateRecord stored = MetadataRecords.schema(recordKey(), SchemaVersion.toStored(source));
      // Changes run sequentially. Otherwise the schema that is stored last might differ from the
      // schema that is in effect.
      lastChange =
          lastChange
              .exceptionally(_ -> null)
              .thenCompose(
                  _ ->
                      source.equals(source()) && !isInterrupted
                          ? CompletableFuture.completedFuture(null)
                          : change(source, schema, stored))
              .thenCompose(
                  _ ->
                      version == 0
                          ? CompletableFuture.completedFuture(null)
                          : sharedVersion().announce(version));
      return lastChange;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Retries after a store failure, because the stored schema and its view may then differ from the
   * active schema.
   */
  private CompletionStage<Void> change(Document source, DocumentSchema schema, StateRecord stored) {
    isInterrupted = true;
    CompletionStage<Void> changed =
        replica
            .putState(stored)
            .thenCompose(_ -> replica.dropView(scope.id(), VIEW))
            .thenAccept(
                _ -> {
                  if (source.isEmpty()) {
                    active = Optional.empty();
                  } else {
                    activate(source, schema);
                  }
                  isInterrupted = false;
                });
    scope.retryOnStoreFailure(changed, this::restoreIfInterrupted);
    return changed;
  }

  /** Stores the active schema again, because the caller was told that the change has failed. */
  private void restoreIfInterrupted() {
    lock.lock();
    try {
      if (isInterrupted && lastChange.toCompletableFuture().isDone()) {
        Stages.ignore(set(source()));
      }
    } finally {
      lock.unlock();
    }
  }

  public CompletionStage<Void> delete() {
    active = Optional.empty();
    return replica
        .dropView(scope.id(), VIEW)
        .thenCompose(_ -> replica.putState(StateRecord.delete(recordKey())));
  }

  // ---------------------------------------------------------------- schema violations

  /**
   * Derives one row for each document that violates the schema. The row is keyed by {@code _id} and
   * contains the reason.
   */
  private record ViolationRows(DocumentSchema schema, DocumentMaterializer materializer)
      implements ViewFunction {
    @Override
    public void derive(DocumentId document, DocumentSnapshot state, ViewFunction.Rows rows) {
      derive(document, state, List::of, rows);
    }

    @Override
    public void derive(
        DocumentId document,
        DocumentSnapshot state,
        Supplier<List<Block>> history,
        ViewFunction.Rows rows) {
      materializer.materialize(document, state, history).ifPresent(found -> put(found, rows));
    }

    private void put(DocumentMaterializer.Materialized found, ViewFunction.Rows rows) {
      List<ValidationError> errors = schema.validate(found.document().toValue());
      if (!errors.isEmpty()) {
        Document row =
            Document.of(Document.ID, found.id(), REASON, ValidationError.summarize(errors));
        rows.put(OrderedKey.of(found.id()), new RowValue(row).encode(IndexRow.VALUE_BYTES_MAX));
      }
    }
  }

  /**
   * Returns the documents that violate the schema. The stage completes when all documents have been
   * validated.
   */
  public CompletionStage<Stream<Misfit>> violations() {
    lock.lock();
    try {
      scope.requireOpen();
      if (lastChange.toCompletableFuture().isDone()) { // A running change opens the view itself.
        active
            .filter(
                current -> current.violations().toCompletableFuture().isCompletedExceptionally())
            .ifPresent(failed -> activate(failed.source(), failed.schema()));
      }
      return active
          .map(current -> current.violations().thenApply(CollectionSchema::violations))
          .orElseGet(() -> CompletableFuture.completedFuture(Stream.of()));
    } finally {
      lock.unlock();
    }
  }

  private static Stream<Misfit> violations(CollectionView view) {
    RowCursor.Rows rows =
        new RowCursor.Rows(view, row -> RowValue.read(row.value(), _ -> Optional.empty()));
    return PlannedQuery.stream(
            RowCursor.ascending(
                rows, List.of(OrderedKey.ANY), ApiBridge.order(Sort.BY_ID).comparator()))
        .map(row -> new Misfit(row.id().orElse(Value.NULL), row.text(REASON).orElse("")));
  }

  /**
   * Adds validation to edits of different documents, so that their request fails if a result
   * violates the schema.
   */
  public List<DocumentEdit> validated(List<DocumentEdit> edits) {
    if (active.isEmpty()) {
      return edits;
    }
    return edits.stream()
        .map(
            edit -> {
              SchemaValidation validation = new SchemaValidation();
              return EditHooks.after(track(validation, edit), (_, _) -> validation.validate());
            })
        .toList();
  }

  /** Adds an edit to a validation, if the collection has a schema. */
  public DocumentEdit track(SchemaValidation validation, DocumentEdit edit) {
    return active.map(current -> validation.track(scope, current.schema(), edit)).orElse(edit);
  }

  /**
   * Returns a replacement document that retains those fields of the old document that the schema
   * does not define. If the schema has no version, the replacement is returned unchanged.
   */
  public Document withUnknownFields(Document old, Document replacement) {
    return version() == 0
        ? replacement
        : new UnknownFields(source().toValue()).copyInto(old, replacement);
  }

  /**
   * Validates a new document against the schema, and throws if the document violates the schema.
   */
  public void validateInsert(Document inserted) {
    active.ifPresent(
        current ->
            current.schema().validateWrite(scope.name(), Optional::empty, inserted.toValue()));
  }

  /** Returns true if a document satisfies the schema. */
  public boolean accepts(Document document) {
    return active
        .map(current -> current.schema().validate(document.toValue()).isEmpty())
        .orElse(true);
  }
}
