package dev.pleach.browser.engine;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.DocumentListener;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.ReplicaStatus;
import dev.pleach.replica.Replicator;
import dev.pleach.replica.Subscription;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Handles the calls that manage databases, collections and peers. */
final class DatabaseCalls {
  private static final long USUAL_TIMEOUT_MILLIS = 30_000;

  /** The calls that name a collection but do not open it. */
  static final Set<String> USING_NONE = Set.of("awaitCollection", "dropCollection");

  private final Pleach pleach;
  private final Meetings meetings;
  private final Links links;

  DatabaseCalls(Pleach pleach, Meetings meetings, Links links) {
    this.pleach = pleach;
    this.meetings = meetings;
    this.links = links;
  }

  Map<String, Call> all() {
    return Map.ofEntries(
        Map.entry(
            "databases",
            in -> Answers.ofDocuments(pleach.databases().stream().map(DatabaseCalls::shown))),
        Map.entry("createDatabase", this::create),
        Map.entry("join", this::join),
        Map.entry("leave", this::leave),
        Map.entry("share", in -> links.of(database(in).invite())),
        Map.entry("collections", in -> Answers.ofTexts(database(in).collectionNames().stream())),
        Map.entry("createCollection", in -> Value.of(collection(in).name())),
        Map.entry("dropCollection", this::dropCollection),
        Map.entry("addPeer", this::addPeer),
        Map.entry("removePeer", this::removePeer),
        Map.entry("status", in -> status()));
  }

  Map<String, Call.Late> allLate() {
    return Map.of("awaitCollection", this::awaitCollection, "awaitInSync", this::awaitInSync);
  }

  Database database(Arguments in) {
    return pleach.database(DatabaseId.parse(in.text("database")));
  }

  /** Returns the named collection. Like MongoDB, creates the collection if it does not exist. */
  Collection collection(Arguments in) {
    Database database = database(in);
    String name = in.text("collection");
    try {
      return database.collection(name);
    } catch (UnknownCollectionException e) {
      return database.createCollection(name);
    }
  }

  /** Opens or creates the named collection without blocking. */
  CompletionStage<Collection> open(Arguments in) {
    Database database = database(in);
    String name = in.text("collection");
    return database.collectionNames().contains(name)
        ? database.collectionAsync(name)
        : database.createCollectionAsync(name);
  }

  /** Subscribes to the commits in a scope. */
  Subscription listen(ScopeId scope, DocumentListener listener) {
    return pleach.replica().subscribe(scope, listener).toCompletableFuture().join();
  }

  private static Document shown(Database database) {
    return Document.of("address", database.address(), "isClosed", database.isClosed());
  }

  private Value create(Arguments in) {
    Database made =
        in.isSet("closed")
            ? pleach.createClosedDatabase(in.optionalText("owner").orElse(""))
            : pleach.createDatabase();
    return joined(made);
  }

  private Value joined(Database database) {
    meetings.join(database.id());
    return shown(database).toValue();
  }

  private Value join(Arguments in) {
    Invite invite = Invite.parse(in.text("invite"));
    return joined(pleach.join(invite, in.optionalText("device").orElse("")));
  }

  private Value leave(Arguments in) {
    DatabaseId database = DatabaseId.parse(in.text("database"));
    pleach.leaveDatabase(database);
    meetings.leave(database);
    return Call.nothing();
  }

  private Value dropCollection(Arguments in) {
    Database database = database(in);
    String name = in.text("collection");
    try {
      if (in.isSet("everywhere")) {
        database.dropCollectionEverywhere(name);
      } else {
        database.dropCollection(name);
      }
      return Value.of(true);
    } catch (UnknownCollectionException e) {
      return Value.of(false);
    }
  }

  private static Duration timeout(Arguments in) {
    return Duration.ofMillis(in.wholeNumber("timeoutMillis").orElse(USUAL_TIMEOUT_MILLIS));
  }

  private CompletionStage<Value> awaitCollection(Arguments in) {
    return database(in)
        .awaitCollectionAsync(in.text("collection"), timeout(in))
        .thenApply(collection -> Value.of(collection.name()));
  }

  private CompletionStage<Value> awaitInSync(Arguments in) {
    return pleach
        .replica()
        .awaitInSync()
        .thenApply(nothing -> Call.nothing())
        .toCompletableFuture()
        .orTimeout(timeout(in).toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Adds a replicator, which keeps the peer up to date now and whenever the page is open. */
  private Value addPeer(Arguments in) {
    PeerAddress address = new PeerAddress(in.text("address"));
    if (!pleach.replica().canDial(address)) {
      throw new IllegalArgumentException(
          "a web page can connect only to peers that listen for WebSockets, such as"
              + " /dns4/example.org/tcp/443/wss; got "
              + address);
    }
    pleach.replica().addReplicator(address).toCompletableFuture().join();
    return Call.nothing();
  }

  private Value removePeer(Arguments in) {
    PeerAddress address = new PeerAddress(in.text("address"));
    return Value.of(pleach.replica().removeReplicator(address).toCompletableFuture().join());
  }

  private Value status() {
    ReplicaStatus status = pleach.replica().status().toCompletableFuture().join();
    return Document.of(
            "peer", status.peer().toString(),
            "documents", status.documents(),
            "peers", status.peers().stream().map(DatabaseCalls::shown).toList(),
            "addresses", status.replicators().stream().map(DatabaseCalls::shown).toList())
        .toValue();
  }

  private static Document shown(PeerStatus peer) {
    return Document.of(
        "peer", peer.peer().toString(), "isInSync", peer.isInSync(), "behind", peer.behind());
  }

  private static Document shown(Replicator duty) {
    return Document.of(
        "address", duty.address().text(),
        "isConnected", duty.isConnected(),
        "lastError", Answers.textOrNull(duty.lastError()));
  }
}
