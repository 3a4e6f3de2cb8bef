package dev.pleach.docdb;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.internal.access.Transactions;
import dev.pleach.docdb.internal.catalog.Catalogue;
import dev.pleach.docdb.internal.catalog.DatabaseNames;
import dev.pleach.docdb.internal.catalog.Databases;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.catalog.LocalCollection;
import dev.pleach.docdb.internal.history.Backups;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.docdb.internal.lane.Tasks;
import dev.pleach.docdb.internal.messaging.TopicFactory;
import dev.pleach.docdb.internal.network.HostRequest;
import dev.pleach.docdb.internal.network.Reach;
import dev.pleach.docdb.internal.store.CollectionName;
import dev.pleach.docdb.internal.store.CollectionPatterns;
import dev.pleach.docdb.internal.store.Records;
import dev.pleach.docdb.internal.undo.UndoManagers;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.Direction;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaStatus;
import dev.pleach.replica.ScopeMembership;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A database: collections under one address. Whoever knows the address of an open one may join,
 * read and write; a closed one has {@link #members}.
 *
 * <p>The names of the collections are the documents of its <em>catalogue</em>, which is replicated
 * like any collection. Who joins a database gets the catalogue first and then, without any call,
 * every collection in it that they {@linkplain #keep keep}; so does everybody when a collection is
 * created. The others are known by name, and come when they are asked for.
 *
 * <p>A collection that is here stays, and is synced, until it is dropped. {@link #dropCollection}
 * is a decision about this device, and deletes its documents here. {@link
 * #dropCollectionEverywhere} has all who see the catalogue leave the collection; its documents stay
 * in their stores, and creating it again brings them back.
 *
 * <p>Safe for use by many threads; calls that wait throw {@link IllegalStateException} on the
 * engine's thread.
 */
public final class Database {
  private final Replica replica;
  private final EngineLane lane;
  private final DatabaseNames databaseNames;
  private final Transactions transactions;
  private final UndoManagers undoManagers;
  private final TopicFactory topics;
  private final Function<JoinedDatabase, Members> membersFactory;
  private final Databases databases;
  private final DatabaseId id;

  /** Empty until the first call that needs the database in memory, and once it is released. */
  private final AtomicReference<Optional<Databases.Hold>> hold;

  Database(
      Replica replica,
      EngineLane lane,
      DatabaseNames databaseNames,
      Transactions transactions,
      UndoManagers undoManagers,
      TopicFactory topics,
      Function<JoinedDatabase, Members> membersFactory,
      Databases databases,
      DatabaseId id,
      Optional<Databases.Hold> hold) {
    this.replica = replica;
    this.lane = lane;
    this.databaseNames = databaseNames;
    this.transactions = transactions;
    this.undoManagers = undoManagers;
    this.topics = topics;
    this.membersFactory = membersFactory;
    this.databases = databases;
    this.id = id;
    this.hold = new AtomicReference<>(hold);
  }

  private JoinedDatabase database() {
    Optional<Databases.Hold> known = Objects.requireNonNull(hold.get());
    if (known.isEmpty()) {
      Databases.Hold taken = databases.hold(id);
      if (!hold.compareAndSet(known, Optional.of(taken))) {
        taken.release().run();
      }
      return database();
    }
    CompletableFuture<JoinedDatabase> joined = known.get().joined().toCompletableFuture();
    try {
      return joined.isDone() && !joined.isCompletedExceptionally()
          ? joined.join()
          : lane.await(() -> joined);
    } catch (RuntimeException e) {
      release(); // so that the next call tries again
      throw e;
    }
  }

  /**
   * Asks a node that {@linkplain Pleach#hostFor hosts} for its users to keep this database, and
   * keeps that node up to date from now on, over restarts too. The invites of this device name it.
   * Repeating does no harm, and tells how much room is left. Waits up to 30 seconds for the answer.
   *
   * <p>The node can read and write an open database. Of a closed one it becomes a relay, which
   * reads nothing; that takes an admin.
   *
   * @param node its address; with {@code /p2p/} and its id, nobody else can get token and database
   * @param token from its operator
   * @return what the user has there who brought the database first
   * @throws NotHostedException if it refuses or does not answer
   * @throws dev.pleach.port.TransportException if it cannot be reached
   */
  public HostedUser hostAt(String node, String token) {
    return HostRequest.send(
        replica, lane, this, new PeerAddress(node), token, Duration.ofSeconds(30));
  }

  /** Returns this, with the database in memory. */
  Database load() {
    JoinedDatabase unused = database();
    return this;
  }

  /**
   * Says that this object, and the collections got from it, are not in use any more. It matters on
   * a node with more than 64 databases: there one may leave memory once all its objects are
   * released, and its collections then throw {@link UnknownCollectionException}. The database goes
   * on syncing, and a further call on this object takes it up again. Repeating does nothing.
   */
  public void release() {
    Objects.requireNonNull(hold.getAndSet(Optional.empty())).ifPresent(one -> one.release().run());
  }

  private Catalogue catalogue() {
    return database().require();
  }

  /** Returns the id; of an open database it is a secret among those who may read and write. */
  public DatabaseId id() {
    return id;
  }

  /** Returns what this device calls the database; empty if it has no name here. */
  public Optional<String> name() {
    return databaseNames.of(id());
  }

  /**
   * Sets, durably, the name by which {@link Pleach#database(String)} opens this database, in place
   * of its former one. The name stays on this device.
   *
   * @param name 1 to 255 characters without control characters; names that differ in case differ
   * @return this database
   * @throws IllegalArgumentException if another database has the name here
   */
  public Database setName(String name) {
    databaseNames.set(id(), name);
    return this;
  }

  /** Returns true if the database has members; false if its address gives every right. */
  public boolean isClosed() {
    return id.isClosed();
  }

  /**
   * Returns who may do what.
   *
   * @throws IllegalStateException if the database is open
   */
  public Members members() {
    if (!isClosed()) {
      throw new IllegalStateException(
          "the database is open: whoever has its address may read and write; only one that was"
              + " created closed has members");
    }
    return membersFactory.apply(database());
  }

  /**
   * Returns the scope of a collection, for those who look at blocks.
   *
   * @throws NotAMemberException if this device cannot read the database
   */
  public ScopeMembership scope(String collection) {
    return catalogue().secrets().membership(collection);
  }

  /**
   * Returns the scopes that this node has joined for the database, for those who look at blocks; of
   * a closed one also those that it cannot read.
   */
  public Set<ScopeId> scopes() {
    Set<ScopeId> scopes = new TreeSet<>();
    database()
        .readable()
        .ifPresent(
            all -> {
              scopes.add(all.scope());
              all.here().forEach(name -> scopes.add(scope(name).scopeId()));
            });
    if (isClosed()) {
      scopes.add(database().commonScope());
      members().scopes().forEach(scopes::add);
    }
    return scopes;
  }

  /** Returns the address by which others join; as secret as the id. */
  public String address() {
    return id().address();
  }

  /**
   * Returns an invite for another device, which takes it to {@link Pleach#join}: it names where
   * this node can be reached, or else members that it keeps up to date. Addresses that only this
   * machine can reach are left out, unless there are no others ({@link
   * Invite#isForThisMachineOnly}). That of a closed database gives no right ({@link
   * Members#invite}): it shows a member's way to a device that is invited already.
   */
  public Invite invite() {
    ReplicaStatus status = lane.await(replica::status);
    List<PeerAddress> peers = Reach.of(database().commonScope(), replica.listenAddresses(), status);
    return new Invite(id, Reach.withHosts(peers, HostRequest.hosts(replica, lane, id), status));
  }

  /**
   * Returns the topic of a name among the members of this database: short messages that nobody else
   * can read, or send.
   *
   * @param name 1 to 256 characters
   */
  public MessageTopic topic(String name) {
    return isClosed()
        ? topics.over(database().broadcasters(topics), name)
        : topics.sealed(id(), name);
  }

  /**
   * Returns the names of the collections that {@link #collection} opens, sorted: those that are
   * here, and those that this device does not keep. One that it would keep and has dropped or left
   * out is not among them; none is while this device cannot read the database. Reads the whole
   * catalogue.
   */
  public List<String> collectionNames() {
    return database().readable().map(Catalogue::names).orElse(List.of());
  }

  /** Returns the names of the collections that are on this device or arriving, sorted. */
  public List<String> collectionsHere() {
    return database().readable().map(Catalogue::here).orElse(List.of());
  }

  /**
   * Returns where the documents of a collection are, without asking for them.
   *
   * @throws UnknownCollectionException if it is not among {@link #collectionNames}
   */
  public CollectionState collectionState(String name) {
    return catalogue().state(name);
  }

  /**
   * Sets, durably, which collections come here by themselves, instead of those set before; at first
   * all do. Nothing is deleted: what is here stays until it is dropped, and what was dropped while
   * it was kept stays away until it is created again.
   *
   * @param patterns up to 256, each as long as a name may be; {@code *} stands for any characters,
   *     as in {@code house-5/*}. With none, only what is asked for comes
   * @throws IllegalArgumentException if they are more, or one could be no name
   */
  public void keep(List<String> patterns) {
    lane.await(() -> database().keep(new CollectionPatterns(patterns)));
  }

  /** Returns the patterns of {@link #keep}. */
  public List<String> kept() {
    String record = Records.kept(id());
    return Records.kept(record, lane.await(() -> replica.state(record))).texts();
  }

  /**
   * Returns the names of collections that others have created and this node has not joined, because
   * it had as many as {@link PleachOptions#collectionsMax} allows; sorted. What it had joined stays
   * joined. Creating one of these here joins it, once there is room.
   */
  public List<String> collectionsLeftOut() {
    return database().readable().map(Catalogue::leftOut).orElse(List.of());
  }

  /**
   * Creates a collection, durably, or returns the one there is: two peers that create the same name
   * concurrently have created one collection.
   *
   * <p>Throws an {@link IllegalStateException}, and writes nothing, if this node has as many
   * collections as {@link PleachOptions#collectionsMax} allows.
   *
   * @param name 1 to 255 characters without control characters; names that differ in case differ
   */
  public Collection createCollection(String name) {
    return lane.await(() -> createCollectionAsync(name));
  }

  /** As {@link #createCollection}. */
  public CompletionStage<Collection> createCollectionAsync(String name) {
    Catalogue catalogue = catalogue();
    return catalogue
        .create(CollectionName.require(name))
        .thenApply(local -> handle(catalogue, local));
  }

  /**
   * Returns a collection. One that was known by name alone is here from now on, and its documents
   * are on their way: {@link #awaitHere} waits for them.
   *
   * @throws UnknownCollectionException if it is not among {@link #collectionNames}
   * @throws IllegalStateException if it would be one more than {@link PleachOptions#collectionsMax}
   */
  public Collection collection(String name) {
    return lane.await(() -> collectionAsync(name));
  }

  /**
   * Returns a collection whose documents are objects of a class: one that {@link Mapping#of} takes.
   * {@link Collection#as} has converters, trees and lifts besides.
   *
   * @throws UnknownCollectionException if the catalogue as known here does not list it
   * @throws InvalidDocumentException if the class is none of those
   */
  public <T> TypedCollection<T> collection(String name, Class<T> type) {
    return new TypedCollection<>(collection(name), type);
  }

  /** As {@link #collection(String)}. */
  public CompletionStage<Collection> collectionAsync(String name) {
    return open(catalogue(), name);
  }

  private CompletionStage<Collection> open(Catalogue catalogue, String name) {
    return catalogue.open(name).thenApply(local -> handle(catalogue, local));
  }

  private Collection handle(Catalogue catalogue, LocalCollection local) {
    return new Collection(
        local, local.access(), lane, name -> lane.await(() -> open(catalogue, name)));
  }

  /**
   * Runs a function and commits all that it has written through its transaction, in any of this
   * database's collections: whole or not at all, durably. If it throws, nothing is written and this
   * throws the same. Peers show the changes together too; see docs/TRANSACTIONS.md.
   *
   * <p><b>The function may run several times</b>: again whenever a document that it has read was
   * changed meanwhile. That is about this device alone: what others write offline is merged with
   * the transaction as with any write. The transactions of a node run one after the other; other
   * reads and writes do not wait for them.
   *
   * @throws TransactionConflictException if it has run 100 times in vain
   */
  public TransactionResult commit(Consumer<Transaction> function) {
    return new TransactionResult(
        transactions.commit(open -> function.accept(new Transaction(open, this::collection))));
  }

  /**
   * Returns a manager that can undo what this device writes from now on, until it is closed.
   *
   * @param collections the names of those that it follows, which need not exist yet; none for all.
   *     A transaction that writes to one of them is followed in all its collections
   * @throws NotAMemberException if this device cannot read the database
   */
  public UndoManager undoManager(String... collections) {
    Set<String> names = new TreeSet<>();
    List.of(collections).forEach(name -> names.add(CollectionName.require(name)));
    return new UndoManager(replica, lane, transactions, undoManagers, catalogue().scope(), names)
        .open();
  }

  /**
   * Asks for a collection as {@link #collection(String)} does, and waits while it is {@linkplain
   * CollectionState#ARRIVING arriving}: until a peer or a storage that has it has given all it has,
   * and no connected peer is known to have more. That is needed once; afterwards this returns at
   * once, offline and after restarts too.
   *
   * @return false if the time is over first, or it is dropped meanwhile; it goes on arriving
   */
  public boolean awaitHere(String name, Duration timeout) {
    return lane.await(() -> awaitHereAsync(name, timeout));
  }

  /** As {@link #awaitHere}. */
  public CompletionStage<Boolean> awaitHereAsync(String name, Duration timeout) {
    return catalogue().awaitHere(name, timeout);
  }

  /**
   * Waits until so many peers have each said that they hold a write durably, and never returns true
   * earlier. They need not be connected at one time, or now. What is waited for is the write's
   * documents as they are here now; storages do not count. See docs/SYNC.md.
   *
   * @param peers at least 1
   * @param timeout zero to ask what is known already
   * @return false if the time is over first, or a document is erased; the write goes on to peers
   *     all the same. False at once for a result without commits: it changed nothing, or is of a
   *     call within a transaction, whose own result is the one to wait for
   */
  public boolean awaitPeers(WriteResult write, int peers, Duration timeout) {
    return lane.await(() -> awaitPeersAsync(write, peers, timeout));
  }

  /** As {@link #awaitPeers}; no thread waits. */
  public CompletionStage<Boolean> awaitPeersAsync(WriteResult write, int peers, Duration timeout) {
    return replica
        .awaitPeers(write.commits(), peers, timeout)
        .thenApply(isSafe -> isSafe && !write.commits().isEmpty());
  }

  /**
   * Returns a collection as soon as the catalogue lists it; for those who have just joined. Its
   * documents may still be on their way.
   *
   * @throws UnknownCollectionException if it is not listed in time
   */
  public Collection awaitCollection(String name, Duration timeout) {
    return lane.await(() -> awaitCollectionAsync(name, timeout));
  }

  /** As {@link #awaitCollection}. */
  public CompletionStage<Collection> awaitCollectionAsync(String name, Duration timeout) {
    CompletableFuture<Catalogue> readable = database().catalogue().copy();
    if (!readable.isDone()) {
      // The timer is on a worker, because the engine drops its timers when it closes.
      Scheduler.Cancellation timer =
          Tasks.newWorker(replica.scheduler(), "pleach-timer")
              .runAfter(timeout, () -> readable.cancel(false));
      var unused = readable.whenComplete((catalogue, failure) -> timer.cancel());
    }
    return readable
        .exceptionally(
            late -> {
              throw unread(name);
            })
        .thenCompose(all -> all.awaitListed(name, timeout).thenCompose(nothing -> open(all, name)));
  }

  private static UnknownCollectionException unread(String name) {
    return new UnknownCollectionException(name);
  }

  /**
   * Takes on the duty to keep a peer up to date with some collections, in both directions, for ever
   * and over restarts. Nothing else is exchanged with that peer, but for the names of all
   * collections. Those that are known by name alone are asked for. Repeating adds further ones.
   * Pause and end it by the {@link Pleach#replica replica}, which also takes on the duty for
   * everything.
   *
   * @throws UnknownCollectionException if one of them is not known here, or dropped
   * @throws IllegalArgumentException if none is named, if no transport can dial the address, or if
   *     everything is replicated by it already
   */
  public void addReplicator(PeerAddress peer, List<String> collections) {
    lane.await(() -> catalogue().replicate(peer, collections, Optional.empty()));
  }

  /**
   * As {@link #addReplicator(PeerAddress, List)}, and sets which way all collections of this
   * replicator go, their names too; calls without a direction leave it as it is.
   */
  public void addReplicator(PeerAddress peer, List<String> collections, Direction direction) {
    lane.await(() -> catalogue().replicate(peer, collections, Optional.of(direction)));
  }

  /**
   * Writes a backup for {@link Pleach#restore}: the collections that are here, as they all were at
   * one moment of this call, with their histories and the attachments that are here. Others read,
   * write and sync meanwhile. The file gets its name, in place of a former one, once it is whole
   * and on disk.
   *
   * <p><b>Whoever has the backup may read and write</b>: in a closed database as a further device
   * of this one's member. What is set on this device alone is not in it: name, indexes, schemas.
   *
   * @throws IOException if the file fails, or the temporary one that holds histories beyond 8 MB
   */
  public BackupResult backup(Path file) throws IOException {
    return WholeFile.write(file, true, this::backup);
  }

  /** As {@link #backup(Path)}, to a stream, which is flushed and not closed. */
  public BackupResult backup(OutputStream out) throws IOException {
    return backup(out, BackupOptions.defaults());
  }

  /** As {@link #backup(OutputStream)}, with choices. */
  public BackupResult backup(OutputStream out, BackupOptions options) throws IOException {
    return new Backups(replica, lane).of(this, out, options);
  }

  /**
   * Deletes a collection from this device, with its documents, their histories, its indexes and its
   * schema; returns when they are gone. Others keep it. <b>Changes that no peer or storage has got
   * are lost for ever.</b>
   *
   * <p>It comes again, from peers, when it is created here; one that this device does not {@link
   * #keep} stays known by name, and comes whenever it is asked for.
   *
   * @throws UnknownCollectionException if it is not known here, or dropped before
   */
  public void dropCollection(String name) {
    lane.await(() -> catalogue().drop(name));
  }

  /**
   * Takes a collection out of the catalogue, so that everybody who sees it leaves the collection.
   * Who creates it at the same time keeps it alive.
   *
   * @throws UnknownCollectionException if it is not known here
   */
  public void dropCollectionEverywhere(String name) {
    lane.await(() -> catalogue().dropEverywhere(name));
  }

  /**
   * Erases a collection and its name for good, on all devices, with what they write into it until
   * they hear of it. In a closed database it takes an admin. Created again, it is empty. See
   * docs/ERASING.md.
   *
   * @throws UnknownCollectionException if it was never known here, or is erased already
   */
  public void eraseCollection(String name) {
    lane.await(() -> catalogue().erase(CollectionName.require(name)));
  }
}
