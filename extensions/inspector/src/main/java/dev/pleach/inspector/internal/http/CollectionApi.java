package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.replica.StorageStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Implements the HTTP endpoints that list, select and drop the collections on this node. */
final class CollectionApi {
  /** The default time that a request waits for a collection that is being downloaded. */
  private static final int WAIT_SECONDS = 10;

  private static final int WAIT_SECONDS_MAX = 3_600;

  private final ServedNode node;
  private final Function<JsonNode, Database> databases;

  /** Creates the endpoints with a function that resolves the database of a request. */
  CollectionApi(ServedNode node, Function<JsonNode, Database> databases) {
    this.node = node;
    this.databases = databases;
  }

  Map<String, AdminServer.Handler> handlers() {
    return Map.of(
        "database/keep", this::syncedCollections,
        "collection/list", this::list,
        "collection/status", (in, out) -> out.send(status(in)),
        "collection/drop", this::drop,
        "collection/declare-complete", this::declareCollectionComplete,
        "database/declare-complete", this::declareDatabaseComplete);
  }

  /**
   * Returns the collection of a request after its initial sync, or immediately if the request sets
   * {@code partial}.
   */
  static Collection awaitCollection(Database database, JsonNode in) {
    String name = AdminApi.requiredString(in, "collection");
    int seconds = waitSeconds(in);
    if (!in.path("partial").asBoolean()
        && database.collectionState(name) == CollectionState.PARTIAL) {
      throw new Failures.FailedException(
          ("this node stores only the subscribed documents of collection '%s'. Use --partial to work with those documents, 'client subscription query' to ask the peers, or 'client subscription sync-all' to download all documents")
              .formatted(name));
    }
    if (!in.path("partial").asBoolean()
        && database.isRequested(name)
        && !awaitInitialSync(database, name, Duration.ofSeconds(seconds))) {
      throw new Failures.FailedException(
          ("collection '%s' was requested but has not arrived within %d s: no peer or"
                  + " storage has delivered the complete collection yet. Try again, increase"
                  + " --wait, or use --partial to work with the documents that are already on the"
                  + " node")
              .formatted(name, seconds));
    }
    return database.collection(name);
  }

  /** Waits without the permit of the route, which the requests for other collections need. */
  private static boolean awaitInitialSync(Database database, String name, Duration timeout) {
    RequestLimiter.Request request = RequestLimiter.current();
    boolean hasArrived = request.await(() -> database.awaitInitialSync(name, timeout));
    request.acquireRoutePermit();
    return hasArrived;
  }

  static int waitSeconds(JsonNode in) {
    JsonNode wait = in.path("wait");
    boolean isValid = wait.isInt() && wait.asInt() >= 0 && wait.asInt() <= WAIT_SECONDS_MAX;
    if (!wait.isMissingNode() && !isValid) {
      throw new Failures.BadInputException(
          "'wait' must be an integer number of seconds from 0 to "
              + WAIT_SECONDS_MAX
              + ", got "
              + wait);
    }
    return wait.asInt(WAIT_SECONDS);
  }

  private void syncedCollections(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Database database = databases.apply(in);
    if (in.has("patterns")) {
      database.setSyncedCollections(AdminApi.stringList(in, "patterns"));
    }
    out.send(Json.node("kept", database.syncedCollections()));
  }

  private void declareCollectionComplete(JsonNode in, AdminServer.ResponseWriter out)
      throws IOException {
    Database database = databases.apply(in);
    String name = AdminApi.requiredString(in, "collection");
    database.declareComplete(name);
    out.send(toJson(name, database.collectionState(name)));
  }

  private void declareDatabaseComplete(JsonNode in, AdminServer.ResponseWriter out)
      throws IOException {
    databases.apply(in).declareComplete();
    out.send(Json.node("complete", true));
  }

  private void list(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Database database = databases.apply(in);
    List<String> local = database.localCollections();
    Set<String> joined = new HashSet<>(local);
    out.sendEach(
        in.path("here").asBoolean() ? local : database.collectionNames(),
        name ->
            toJson(
                name,
                joined.contains(name)
                    ? database.collectionState(name)
                    : CollectionState.ELSEWHERE));
  }

  private static ObjectNode toJson(String name, CollectionState state) {
    return Json.node("name", name, "state", state.name().toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the number of documents that a drop would delete, and the known copies of the
   * collection. Does not start a download of the collection.
   */
  private ObjectNode status(JsonNode in) {
    Database database = databases.apply(in);
    String name = AdminApi.requiredString(in, "collection");
    ObjectNode json = toJson(name, database.collectionState(name));
    ScopeId scope = database.scope(name).scopeId();
    json.put("documents", AdminApi.await(node.replica().documentCount(scope)));
    return json.setAll(Json.node("copies", copies(scope, countsStorages(database, name))));
  }

  /**
   * Returns the peers and remote storages that have a complete copy now. Earlier states are
   * ignored, because a peer may have dropped the collection since.
   */
  private List<String> copies(ScopeId scope, boolean countsStorages) {
    List<String> copies = new ArrayList<>();
    AdminApi.await(node.replica().status()).peers().stream()
        .filter(peer -> peer.isInSync() && peer.shared().contains(scope))
        .filter(
            peer ->
                AdminApi.await(node.replica().internal().syncedScopes(peer.peer(), Set.of(scope)))
                    .contains(scope))
        .forEach(peer -> copies.add(peer.peer().toString()));
    node.storages().stream()
        .filter(storage -> countsStorages && hasAll(storage))
        .forEach(storage -> copies.add(storage.address()));
    return copies;
  }

  private static boolean isPartial(Database database, String name) {
    return database.localCollections().contains(name)
        && database.collectionState(name) == CollectionState.PARTIAL;
  }

  private static boolean hasAll(StorageStatus storage) {
    return storage.lastSync().isPresent()
        && storage.unwritten() == 0
        && storage.trouble().isEmpty();
  }

  private void drop(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Database database = databases.apply(in);
    String name = AdminApi.requiredString(in, "collection");
    ScopeId scope = database.scope(name).scopeId();
    ObjectNode dropped =
        Json.node(
            "dropped",
            name,
            "documents",
            AdminApi.await(node.replica().documentCount(scope)),
            "copies",
            copies(scope, countsStorages(database, name)));
    if (!database.evictCollection(name, DatabaseApi.unsentChanges(in))) {
      dropped.put("pending", true);
    }
    out.send(dropped);
  }

  /** A storage has no partial collection, and an unread folder on this device is no copy. */
  private static boolean countsStorages(Database database, String name) {
    return !isPartial(database, name) && !database.syncState().isInFolder();
  }
}
