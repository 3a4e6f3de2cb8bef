package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Handles the call that returns the facts that the inspector needs and the public API lacks. */
final class InspectorCalls {
  private final Pleach pleach;

  InspectorCalls(Pleach pleach) {
    this.pleach = pleach;
  }

  Map<String, CallHandler> handlers() {
    return Map.of("inspect", _ -> inspect());
  }

  private Value inspect() {
    ReplicaStatus status = pleach.replica().status().toCompletableFuture().join();
    return Document.of(
            "author", pleach.replica().authorId().hex(),
            "peers", status.peers().stream().map(InspectorCalls::toDocument).toList(),
            "databases", pleach.databases().stream().map(InspectorCalls::toDocument).toList())
        .toValue();
  }

  private static Document toDocument(PeerStatus peer) {
    return Document.of(
        "peer", peer.peer().toString(),
        "sharedScopes", peer.shared().size(),
        "inSync", peer.isInSync(),
        "behind", peer.behind(),
        "route", CallResults.nameOf(peer.route()),
        "since", peer.since());
  }

  /** Links use the key, because the address of a public database gives access to the database. */
  private static Document toDocument(Database database) {
    return Document.of(
        "address", database.address(),
        "key", ApiBridge.keyOf(database.id()),
        "name", database.name().orElse(""),
        "isPrivate", database.isPrivate(),
        "syncedCollections", database.syncedCollections(),
        "localCollections", localCollections(database));
  }

  private static List<Document> localCollections(Database database) {
    List<Document> collections = new ArrayList<>();
    for (String name : database.localCollections()) {
      try {
        collections.add(
            Document.of("name", name, "state", CallResults.nameOf(database.collectionState(name))));
      } catch (UnknownCollectionException _) {
        // The collection was erased or evicted after the names were listed.
      }
    }
    return collections;
  }
}
