package dev.pleach.browser.engine;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PurgeWarning;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.DocumentListener;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.ReplicaStatus;
import dev.pleach.replica.Replicator;
import dev.pleach.replica.Subscription;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Handles the calls that manage databases, collections and peers. */
final class DatabaseCalls {
  private static final long DEFAULT_TIMEOUT_MILLIS = 30_000;

  /** The calls that name a collection but do not open it. */
  static final Set<String> CALLS_WITHOUT_OPENING = Set.of("awaitCollection", "dropCollection");

  private final Pleach pleach;
  private final DatabaseDiscovery discovery;
  private final InviteLinks links;

  DatabaseCalls(Pleach pleach, DatabaseDiscovery discovery, InviteLinks links) {
    this.pleach = pleach;
    this.discovery = discovery;
    this.links = links;
  }

  Map<String, CallHandler> handlers() {
    return Map.ofEntries(
        Map.entry(
            "databases",
            in ->
                CallResults.ofDocuments(
                    pleach.databases().stream().map(DatabaseCalls::toDocument))),
        Map.entry("createDatabase", this::create),
        Map.entry("join", this::join),
        Map.entry("leave", this::leave),
        Map.entry("share", in -> links.of(database(in).invite())),
        Map.entry(
            "collections", in -> CallResults.ofStrings(database(in).collectionNames().stream())),
        Map.entry("createCollection", in -> Value.of(collection(in).name())),
        Map.entry("dropCollection", this::dropCollection),
        Map.entry("addPeer", this::addPeer),
        Map.entry("removePeer", this::removePeer),
        Map.entry("status", in -> status()));
  }

  Map<String, CallHandler.Async> asyncHandlers() {
    return Map.of("awaitCollection", this::awaitCollection, "awaitInSync", this::awaitInSync);
  }

  Database database(Arguments in) {
    return pleach.database(DatabaseId.parse(in.string("database")));
  }

  /** Returns the named collection. Like MongoDB, creates the collection if it does not exist. */
  Collection collection(Arguments in) {
    Database database = database(in);
    String name = in.string("collection");
    try {
      return database.collection(name);
    } catch (UnknownCollectionException e) {
      return database.createCollection(name);
    }
  }

  /** Opens or creates the named collection without blocking. */
  CompletionStage<Collection> open(Arguments in) {
    Database database = database(in);
    String name = in.string("collection");
    return database.collectionNames().contains(name)
        ? database.collectionAsync(name)
        : database.createCollectionAsync(name);
  }

  /** Subscribes to the commits in a scope. */
  Subscription listen(ScopeId scope, DocumentListener listener) {
    return pleach.replica().subscribe(scope, listener).toCompletableFuture().join();
  }

  private static Document toDocument(Database database) {
    return Document.of("address", database.address(), "isClosed", database.isPrivate());
  }

  private Value create(Arguments in) {
    Database created =
        in.isSet("closed")
            ? pleach.createPrivateDatabase(in.optionalString("owner").orElse(""))
            : pleach.createDatabase();
    return onJoined(created);
  }

  private Value onJoined(Database database) {
    discovery.join(database.id());
    return toDocument(database).toValue();
  }

  private Value join(Arguments in) {
    Invite invite = Invite.parse(in.string("invite"));
    return onJoined(pleach.join(invite, in.optionalString("device").orElse("")));
  }

  private Value leave(Arguments in) {
    DatabaseId database = DatabaseId.parse(in.string("database"));
    // The page finds peers for the unsent changes until the page is closed.
    if (pleach.leaveDatabase(database, unsentChanges(in))) {
      discovery.leave(database);
    }
    return CallHandler.noResult();
  }

  private static UnsentChanges unsentChanges(Arguments in) {
    return in.isSet("discardUnsent") ? UnsentChanges.DISCARD : UnsentChanges.KEEP;
  }

  private Value dropCollection(Arguments in) {
    Database database = database(in);
    String name = in.string("collection");
    try {
      if (in.isSet("everywhere")) {
        database.dropCollectionEverywhere(name);
      } else {
        database.evictCollection(name, unsentChanges(in));
      }
      return Value.of(true);
    } catch (UnknownCollectionException e) {
      return Value.of(false);
    }
  }

  private static Duration timeout(Arguments in) {
    return Duration.ofMillis(in.optionalLong("timeoutMillis").orElse(DEFAULT_TIMEOUT_MILLIS));
  }

  private CompletionStage<Value> awaitCollection(Arguments in) {
    return database(in)
        .awaitCollectionAsync(in.string("collection"), timeout(in))
        .thenApply(collection -> Value.of(collection.name()));
  }

  private CompletionStage<Value> awaitInSync(Arguments in) {
    return pleach
        .replica()
        .awaitInSync()
        .thenApply(nothing -> CallHandler.noResult())
        .toCompletableFuture()
        .orTimeout(timeout(in).toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Adds a replicator, which keeps the peer up to date now and whenever the page is open. */
  private Value addPeer(Arguments in) {
    PeerAddress address = new PeerAddress(in.string("address"));
    if (!pleach.replica().canDial(address)) {
      throw new IllegalArgumentException(
          "a web page can connect only to peers that listen for WebSockets, such as"
              + " /dns4/example.org/tcp/443/wss; got "
              + address);
    }
    pleach.replica().addReplicator(address).toCompletableFuture().join();
    return CallHandler.noResult();
  }

  private Value removePeer(Arguments in) {
    PeerAddress address = new PeerAddress(in.string("address"));
    return Value.of(pleach.replica().removeReplicator(address).toCompletableFuture().join());
  }

  private Value status() {
    ReplicaStatus status = pleach.replica().status().toCompletableFuture().join();
    return Document.of(
            "peer", status.peer().toString(),
            "documents", status.documents(),
            "peers", status.peers().stream().map(DatabaseCalls::toDocument).toList(),
            "addresses", status.replicators().stream().map(DatabaseCalls::toDocument).toList())
        .with(
            "peersKeepingPurged",
            CallResults.ofStrings(
                pleach
                    .replica()
                    .purges()
                    .peersRetainingValues()
                    .toCompletableFuture()
                    .join()
                    .stream()
                    .map(Object::toString)))
        .with(
            "purgeProblems",
            CallResults.ofDocuments(pleach.purgeWarnings().stream().map(DatabaseCalls::toDocument)))
        .toValue();
  }

  private static Document toDocument(PurgeWarning warning) {
    return Document.of(
        "kind", warning.problem().kind().name().toLowerCase(Locale.ROOT),
        "collection", CallResults.stringOrNull(warning.collection()),
        "id", warning.id().orElse(Value.NULL),
        "peer", CallResults.stringOrNull(warning.problem().peer().map(Object::toString)));
  }

  private static Document toDocument(PeerStatus peer) {
    return Document.of(
        "peer", peer.peer().toString(), "isInSync", peer.isInSync(), "behind", peer.behind());
  }

  private static Document toDocument(Replicator replicator) {
    return Document.of(
        "address", replicator.address().text(),
        "isConnected", replicator.isConnected(),
        "lastError", CallResults.stringOrNull(replicator.lastError()));
  }
}
