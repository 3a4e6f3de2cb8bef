package dev.pleach.docdb.internal.history;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.PurgeIncompleteException;
import dev.pleach.docdb.internal.access.CollectionAccess;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.query.CollectionIndexes;
import dev.pleach.docdb.internal.store.CallPeers;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.subscription.EncodedFilter;
import dev.pleach.docdb.internal.value.DocumentIds;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.replica.Changes;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Position;
import dev.pleach.replica.Replica;
import dev.pleach.replica.Retention;
import dev.pleach.replica.internal.PartialSync;
import dev.pleach.replica.internal.PurgeResult;
import dev.pleach.replica.internal.RulesHandle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Finds documents of a collection, and erases them or purges their history. Thread-safe, but must
 * not be called on the engine thread.
 */
public final class DocumentEraser {

  private static final FieldPath ID_FIELD = FieldPath.parse(Document.ID);

  private final CollectionScope scope;
  private final CollectionAccess access;
  private final CollectionIndexes indexes;
  private final Replica replica;
  private final EngineInvoker executor;
  private final CallPeers peers;

  public DocumentEraser(
      CollectionScope scope,
      CollectionAccess access,
      CollectionIndexes indexes,
      Replica replica,
      EngineInvoker executor,
      CallPeers peers) {
    scope.requireOpen();
    this.scope = scope;
    this.access = access;
    this.indexes = indexes;
    this.replica = replica;
    this.executor = executor;
    this.peers = peers;
  }

  /**
   * Erases the documents with the given ids, and returns how many of them were stored on this
   * device.
   */
  public long erase(List<Value> ids) {
    return withDocuments(() -> ids, _ -> eraseLocally(ids));
  }

  /**
   * Makes documents local on a subscriber for the time of a call. The call receives a check for its
   * matches, which throws if a further named document may be on a peer that has not answered.
   */
  private long withDocuments(
      Supplier<List<Value>> ids, ToLongFunction<Consumer<List<Value>>> call) {
    if (!scope.needsLeases()) {
      return call.applyAsLong(_ -> {});
    }
    List<DocumentName> names =
        ids.get().stream()
            .filter(DocumentIds::isValid)
            .map(scope.idMapper()::originalName)
            .toList();
    PartialSync.Lease lease = executor.awaitWrite(() -> scope.lease(names, peers));
    try {
      return call.applyAsLong(matched -> scope.requireAnswered(lease, ids.get(), matched));
    } finally {
      lease.release();
    }
  }

  private long eraseLocally(List<Value> ids) {
    List<DocumentName> names =
        ids.stream().map(DocumentIds::require).map(scope.idMapper()::originalName).toList();
    return executor.awaitWrite(
        () -> replica.erasures().erase(scope.erasureList(), scope.membership(), names));
  }

  public long erase(Filter filter) {
    return withDocuments(
        () -> EncodedFilter.namedIds(filter),
        check -> {
          List<Value> ids = new ArrayList<>(access.ids(indexes.bind(filter)));
          Set<DocumentId> waiting =
              new HashSet<>(executor.await(replica::documentsAwaitingTransactions));
          for (Value id : absentIds(filter)) {
            DocumentHistory history = new DocumentHistory(scope, replica, id);
            if (matches(filter, history::lastStoredState)
                || (waiting.contains(scope.idMapper().currentName(id).documentId())
                    && matches(filter, history::stateBeforeDeletion))) {
              ids.add(id);
            }
          }
          check.accept(ids);
          return eraseLocally(ids);
        });
  }

  /**
   * Returns the {@code _id}s of the deleted documents that matched a filter before they were
   * deleted.
   */
  public List<Value> deletedIds(Filter filter) {
    return absentIds(filter).stream()
        .filter(id -> matches(filter, new DocumentHistory(scope, replica, id)::stateBeforeDeletion))
        .toList();
  }

  private boolean matches(Filter filter, Supplier<CompletionStage<Optional<Document>>> state) {
    return executor.await(state).filter(indexes.bind(filter)::matches).isPresent();
  }

  /** Returns the {@code _id}s that a filter may match, although queries find no such document. */
  private List<Value> absentIds(Filter filter) {
    Value requiredId = ApiBridge.condition(filter).equalities().get(ID_FIELD);
    return requiredId == null
        ? absentIds()
        : Stream.of(DocumentIds.normalize(requiredId))
            .filter(DocumentIds::isValid)
            .filter(id -> scope.get(id).isEmpty())
            .toList();
  }

  /**
   * Returns the {@code _id}s of all stored documents that queries do not find. A document that has
   * a row in the view is skipped without being merged.
   */
  private List<Value> absentIds() {
    Set<Long> visible = new HashSet<>();
    scope
        .requireOpen()
        .scan(
            new byte[0],
            row -> {
              visible.add(row.document().prefix64());
              return true;
            });
    Set<Value> ids = new LinkedHashSet<>();
    for (Changes page = changes(Position.START);
        !page.documents().isEmpty();
        page = changes(page.next())) {
      page.documents().stream()
          .filter(document -> !visible.contains(document.prefix64()))
          .forEach(document -> idIfAbsent(document).ifPresent(ids::add));
    }
    return List.copyOf(ids);
  }

  private Changes changes(Position after) {
    return executor.await(() -> replica.changes(scope.id(), after, Changes.DOCUMENTS_MAX));
  }

  private Optional<Value> idIfAbsent(DocumentId document) {
    return scope
        .snapshot(document)
        .filter(state -> !state.exists())
        .flatMap(
            _ ->
                scope
                    .idMapper()
                    .findIdInHistory(document, executor.await(() -> replica.history(document))));
  }

  /**
   * Purges the former values of the matching documents, and returns the number of those documents.
   *
   * @throws PurgeIncompleteException if some documents were skipped
   */
  public long purgeHistory(Filter filter) {
    return withDocuments(
        () -> EncodedFilter.namedIds(filter), check -> purgeLocally(filter, check));
  }

  private long purgeLocally(Filter filter, Consumer<List<Value>> check) {
    Map<DocumentId, Value> ids = new HashMap<>();
    List<DocumentName> names = new ArrayList<>();
    for (Value id : access.ids(indexes.bind(filter))) {
      ids.put(scope.idMapper().currentName(id).documentId(), id);
      names.add(scope.idMapper().originalName(id));
    }
    check.accept(List.copyOf(ids.values()));
    PurgeResult result;
    try {
      result = executor.awaitWrite(() -> replica.internal().purges().purge(names));
    } catch (NotAllowedException e) {
      if (!RulesHandle.isAboutWriteRule(e)) {
        throw e;
      }
      executor.await(scope::reportOtherWriteRule);
      return 0;
    }
    Map<Value, String> skipped = new LinkedHashMap<>();
    result
        .skipped()
        .forEach(
            (document, reason) ->
                skipped.put(ids.getOrDefault(document, Value.of(document.hex())), reason));
    if (!skipped.isEmpty()) {
      throw new PurgeIncompleteException(result.purged(), skipped);
    }
    return result.purged();
  }

  public void setRetention(Optional<Retention> retention) {
    executor.awaitWrite(
        () ->
            replica
                .internal()
                .purges()
                .setRetention(scope.id(), retention, scope.retentionOwner()));
  }

  public Optional<Retention> retention() {
    return executor.await(() -> replica.internal().purges().retention(scope.id()));
  }
}
