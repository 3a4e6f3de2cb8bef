package dev.pleach.docdb;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.catalog.Catalogue;
import dev.pleach.docdb.internal.catalog.DatabaseCollections;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.store.CollectionName;
import dev.pleach.docdb.internal.store.DatabaseSecrets;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the collection and the {@code _id} of documents with revoked writes, which the replica
 * knows only by hashes. The methods block.
 *
 * @param names the collections that this device knows, by scope
 */
record RevokedIdFinder(
    Replica replica, EngineInvoker executor, JoinedDatabase database, Map<ScopeId, String> names) {
  /** The number of successive erasures of a collection whose hidden scopes are searched. */
  private static final int HIDDEN_SCOPES_MAX = 3;

  /** Returns the ids by the name of their collection. */
  Map<String, List<Value>> find(Map<ScopeId, List<DocumentId>> found) {
    Map<String, List<Value>> byCollection = new TreeMap<>();
    int laterMax = names.keySet().containsAll(found.keySet()) ? 0 : HIDDEN_SCOPES_MAX;
    for (String collection : names.values()) {
      DatabaseSecrets current = database.requireCollections().catalogue().secrets();
      Set<Value> ids = new LinkedHashSet<>();
      boolean isRestored = false;
      for (int later = 0; later <= laterMax; later++) {
        int count = current.timesErased().applyAsInt(collection) + later;
        DatabaseSecrets secrets = current.withErasureCounts(_ -> count);
        ScopeId scope = secrets.membership(collection).scopeId();
        List<DocumentId> documents = found.getOrDefault(scope, List.of());
        ids.addAll(idsOf(secrets, collection, documents));
        // The erasure list stands for the revoked erasure of the whole collection.
        isRestored |= documents.contains(ScopeMembership.erasureListName(scope).documentId());
      }
      if (isRestored || !ids.isEmpty()) {
        byCollection.put(collection, new ArrayList<>(ids));
      }
    }
    return byCollection;
  }

  /** Also includes the collections whose entries in the catalogue are among the documents. */
  Map<String, List<Value>> findWithEntries(Map<ScopeId, List<DocumentId>> found) {
    Map<String, List<Value>> byCollection = find(found);
    database.collectionsIfReadable().map(DatabaseCollections::catalogue).stream()
        .filter(catalogue -> catalogue.secrets().known().hasAll())
        .flatMap(
            catalogue ->
                idsOf(
                    catalogue.secrets(),
                    Catalogue.LISTING,
                    found.getOrDefault(catalogue.scope(), List.of()))
                    .stream())
        .flatMap(entry -> CollectionName.fromId(entry).stream())
        .forEach(name -> byCollection.putIfAbsent(name, List.of()));
    return byCollection;
  }

  private List<Value> idsOf(
      DatabaseSecrets secrets, String collection, List<DocumentId> documents) {
    DocumentIdMapper mapper =
        new DocumentIdMapper(
            secrets.documentSecret(collection),
            secrets.membership(collection).scopeId(),
            replica.erasures());
    List<Value> ids = new ArrayList<>();
    for (DocumentId document : documents) {
      executor
          .await(
              () ->
                  replica.history(document).thenApply(all -> mapper.findIdInHistory(document, all)))
          .ifPresent(ids::add);
    }
    return ids;
  }
}
