package dev.pleach.docdb;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.docdb.internal.access.Transactions;
import dev.pleach.docdb.internal.attachment.AttachmentFinder;
import dev.pleach.docdb.internal.attachment.AttachmentKeeper;
import dev.pleach.docdb.internal.catalog.Catalogue;
import dev.pleach.docdb.internal.catalog.CollectionFactory;
import dev.pleach.docdb.internal.catalog.DatabaseNames;
import dev.pleach.docdb.internal.catalog.Databases;
import dev.pleach.docdb.internal.catalog.Defaults;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.catalog.LeftAs;
import dev.pleach.docdb.internal.history.Backups;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.docdb.internal.lane.EngineThread;
import dev.pleach.docdb.internal.lane.Tasks;
import dev.pleach.docdb.internal.lane.TrackingScheduler;
import dev.pleach.docdb.internal.messaging.TopicFactory;
import dev.pleach.docdb.internal.network.Host;
import dev.pleach.docdb.internal.network.Neighbours;
import dev.pleach.docdb.internal.network.RoomSecret;
import dev.pleach.docdb.internal.store.CollectionPatterns;
import dev.pleach.docdb.internal.store.Records;
import dev.pleach.docdb.internal.store.WriteRules;
import dev.pleach.docdb.internal.undo.UndoManagers;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.ChunkSets;
import dev.pleach.replica.Problem;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.RoomUsage;
import dev.pleach.replica.StorageSync;
import dev.pleach.replica.Subscription;
import dev.pleach.replica.TransferProgress;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A node in this process: its databases and the replica that syncs them.
 *
 * <p>It runs on one thread, the engine's, which it owns unless the options bring a lane, and calls
 * the application's listeners on another. All threads are daemons. Safe for use by many threads;
 * calls that wait throw {@link IllegalStateException} on the engine's thread.
 */
public final class Pleach implements AutoCloseable {
  private final PleachOptions options;
  private final Runnable afterClose;
  private final Optional<EngineThread> thread;
  private final Scheduler events;
  private volatile boolean hasEnded;
  private final Replica replica;
  private final EngineLane lane;
  private final ChunkSets sets;
  private final Attachments attachments;
  private final DatabaseNames names;
  private final Transactions transactions;
  private final TopicFactory topics;
  private final UndoManagers undoManagers = new UndoManagers();
  private final Neighbours neighbours;
  private final Optional<AttachmentKeeper> keeper;
  private final Databases databases;
  private volatile Optional<Host> host = Optional.empty();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final List<RemoteStorage> storages = new CopyOnWriteArrayList<>();

  private Pleach(PleachOptions options, Runnable afterClose) {
    this.afterClose = afterClose;
    this.options = options;
    thread = options.scheduler().isPresent() ? Optional.empty() : Optional.of(new EngineThread());
    TrackingScheduler tracker =
        new TrackingScheduler(options.scheduler().orElseGet(thread::orElseThrow));
    events = Tasks.newWorker(tracker, "pleach-events");
    try {
      replica = openReplica(tracker);
      lane = new EngineLane(replica.scheduler(), tracker);
      sets = openSets(replica, lane);
      attachments = new Attachments(replica, lane, sets, options.entropy());
      keeper =
          options.keepsAttachments()
              ? Optional.of(
                  new AttachmentKeeper(
                      replica,
                      lane,
                      attachments,
                      Tasks.newWorker(tracker, "pleach-attachments"),
                      options.roomForAttachments()))
              : Optional.empty();
      names = new DatabaseNames(replica, lane, options.store().states());
      transactions = new Transactions(replica, lane, undoManagers);
      topics =
          new TopicFactory(
              options.transports(), replica.scheduler(), this::tell, options.entropy());
      CollectionFactory collections =
          new CollectionFactory(
              replica,
              lane,
              this::tell,
              options.entropy(),
              options.wallClock(),
              new WriteRules(options.rule(), options.entropy()),
              transactions,
              undoManagers);
      databases = new Databases(replica, lane, collections, keeper, options);
      neighbours = new Neighbours(replica);
    } catch (RuntimeException e) {
      end();
      throw e;
    }
  }

  private Replica openReplica(Scheduler scheduler) {
    ReplicaPorts ports =
        new ReplicaPorts(
            options.store(),
            options.keys(),
            scheduler,
            options.ticker(),
            options.wallClock(),
            options.entropy(),
            options.transports());
    return Replica.open(ports, options.replica());
  }

  private ChunkSets openSets(Replica replica, EngineLane lane) {
    try {
      return lane.await(
          () -> replica.chunks().openSets(new AttachmentFinder(), options.roomBytesMax()));
    } catch (RuntimeException e) {
      replica.close();
      throw e;
    }
  }

  private void tell(Runnable event) {
    if (!hasEnded) {
      events.run(event);
    }
  }

  /**
   * Opens the node that lives in a folder, or makes it there, and begins to sync its databases.
   * Documents are in the SQLite file {@code pleach.db}, keys in {@code keys}; peers are reached
   * over libp2p, and those on the local network are found. Needs the artifact {@code
   * dev.pleach:pleach}.
   *
   * <p>It listens on all IPv4 interfaces, at the same port each time while that is free, or at the
   * addresses in the system property {@code pleach.listen}. Only those who know a database get
   * anything of it.
   *
   * @param folder this device's own: not one that some tool keeps alike on several
   * @throws dev.pleach.port.StoreInUseException if it is open already, in whichever process
   * @throws dev.pleach.port.StoreException if store or keys cannot be read
   */
  public static Pleach open(Path folder) {
    return open(folder, options -> {});
  }

  /**
   * As {@link #open(Path)}, with choices, such as {@code options -> options.offline()}. A store,
   * keys or transports that are given take the place of the usual ones; a store that is given stays
   * its maker's to close.
   */
  public static Pleach open(Path folder, Consumer<PleachOptions.Builder> choices) {
    Defaults defaults = new Defaults(folder);
    try {
      PleachOptions.Builder options = defaults.builder();
      choices.accept(options);
      return open(options.build(), defaults::close);
    } catch (RuntimeException e) {
      defaults.close();
      throw e;
    }
  }

  /**
   * Opens a node with the databases that its store remembers, and begins to sync them.
   *
   * @throws dev.pleach.port.StoreException if store or keys cannot be read
   * @throws dev.pleach.port.TransportException if a listen address cannot be had
   */
  public static Pleach open(PleachOptions options) {
    return open(options, () -> {});
  }

  private static Pleach open(PleachOptions options, Runnable afterClose) {
    Pleach pleach = new Pleach(options, afterClose);
    try {
      pleach.databases.resume().forEach(pleach::findPeers);
      return pleach;
    } catch (RuntimeException e) {
      pleach.close();
      throw e;
    }
  }

  /** Creates an open database with a random id, durably. */
  public Database createDatabase() {
    return joinDatabase(randomId());
  }

  private DatabaseId randomId() {
    byte[] id = new byte[32];
    options.entropy().fill(id);
    return DatabaseId.of(id);
  }

  /**
   * Returns the database that has a name on this device; if none has, an open one is created,
   * durably. The name stays here: the same name on another device is another database, until that
   * device {@linkplain #join(String) joins} this one and {@linkplain Database#setName names} it so.
   * A database that was left is joined again.
   *
   * @param name 1 to 255 characters without control characters; names that differ in case differ
   */
  public Database database(String name) {
    return joined(names.findOrGive(name, this::randomId));
  }

  /** Returns the database that has a name on this device, if one has; none is created. */
  public Optional<Database> findDatabase(String name) {
    return Records.named(options.store().states(), name)
        .filter(databases::contains)
        .map(this::database);
  }

  /**
   * Joins, durably, the open database of all who have the same secret; nobody has to create it.
   * They find each other on a local network, and elsewhere through a peer that both are connected
   * to. <b>Whoever guesses the secret may read and write</b>, and guesses cost next to nothing:
   * take a random one.
   *
   * @param secret at least 20 characters; white space around it does not count
   * @throws IllegalArgumentException if it is shorter
   */
  public Database room(String secret) {
    return joined(RoomSecret.database(secret));
  }

  /** Writes nothing for a database that is known, so that it opens on a full disk too. */
  private Database joined(DatabaseId database) {
    return databases.contains(database) ? database(database) : joinDatabase(database);
  }

  /**
   * Creates a closed database, durably: its members alone read and write, each by a role ({@link
   * Database#members}), and this device is the first of its owner.
   *
   * @param owner what the owner is called; only members that may read see it
   */
  public Database createClosedDatabase(String owner) {
    DatabaseId database = lane.await(() -> replica.foundDatabase(owner)).database();
    return joinDatabase(database);
  }

  /**
   * As {@link #createClosedDatabase}, with each collection sealed under a key of its own: a member
   * with the role {@code READ} can be limited to collections. A database cannot be changed to this
   * or from it, and releases that do not know of it cannot join.
   */
  public Database createClosedDatabaseWithKeyPerCollection(String owner) {
    return joinDatabase(lane.await(() -> replica.foundDatabase(owner, true)).database());
  }

  /**
   * Joins a database, durably: its catalogue and collections are synced with every peer that is in
   * it, now and after each restart. Joining again returns the database.
   *
   * @param database what {@link DatabaseId#parse} reads from an address
   */
  public Database joinDatabase(DatabaseId database) {
    return lane.await(() -> joinDatabaseAsync(database));
  }

  /**
   * Joins the database of an invite and takes on the duty to keep the peers that it names up to
   * date ({@link Replica#addReplicator}), now and after each restart. Joining again does no harm.
   * Of a closed database this device becomes a member as soon as it has met one; {@link
   * Database#awaitCollection} waits for that.
   *
   * <p>Addresses that no transport of this node dials are passed over; so are signalling servers
   * and topic, which are chosen with a transport.
   */
  public Database join(Invite invite) {
    return join(invite, "");
  }

  /**
   * As {@link #join(Invite)}, by the {@linkplain Invite#link link} of an invite.
   *
   * @throws IllegalArgumentException if it is none, or a letter is changed or missing
   */
  public Database join(String link) {
    return join(Invite.parse(link));
  }

  /**
   * As {@link #join(Invite)}.
   *
   * @param device what this device calls itself among the members of a closed database
   */
  public Database join(Invite invite, String device) {
    Database database = joinDatabase(invite.database());
    invite.secret().ifPresent(secret -> accept(invite.database(), secret, device));
    String self = "/p2p/" + replica().peerId();
    for (PeerAddress peer : invite.peers()) {
      if (replica().canDial(peer) && !peer.text().endsWith(self)) {
        lane.await(() -> replica().addReplicator(peer));
      }
    }
    return database;
  }

  /**
   * As {@link #join(Invite, String)}, for a device that is to keep a part: no other collection
   * comes by itself, not even for a moment.
   *
   * @param patterns as for {@link Database#keep}
   */
  public Database join(Invite invite, String device, List<String> patterns) {
    if (databases.contains(invite.database())) {
      Database known = database(invite.database());
      known.keep(patterns);
      known.release();
    } else {
      lane.await(() -> noteKept(invite.database(), new CollectionPatterns(patterns)));
    }
    return join(invite, device);
  }

  private CompletionStage<Void> noteKept(DatabaseId database, CollectionPatterns patterns) {
    return replica().putState(Records.kept(database, patterns));
  }

  private void accept(DatabaseId database, InviteSecret secret, String device) {
    lane.await(
        () ->
            replica
                .members(database)
                .thenCompose(members -> members.accept(secret.bytes(), device)));
  }

  /** As {@link #joinDatabase}. */
  public CompletionStage<Database> joinDatabaseAsync(DatabaseId database) {
    return databases
        .join(database)
        .thenApply(
            hold -> {
              findPeers(database);
              return handle(database, Optional.of(hold));
            });
  }

  private void findPeers(DatabaseId database) {
    if (options.findsPeers()) {
      neighbours.join(database);
    }
  }

  /**
   * Returns a database that was created or joined here.
   *
   * @throws UnknownDatabaseException if it was not
   */
  public Database database(DatabaseId database) {
    lane.requireOutside();
    return handle(database).load();
  }

  private Database handle(DatabaseId database) {
    return handle(database, Optional.empty());
  }

  private Database handle(DatabaseId database, Optional<Databases.Hold> hold) {
    return new Database(
        replica,
        lane,
        names,
        transactions,
        undoManagers,
        topics,
        this::members,
        databases,
        database,
        hold);
  }

  private Members members(JoinedDatabase database) {
    return new Members(replica, lane, this::tell, options.entropy(), options.wallClock(), database);
  }

  /** Returns what keeps and reads that which is too long for documents. */
  public Attachments attachments() {
    return attachments;
  }

  /**
   * Returns the databases created or joined here, in the order of their ids. Of more than 64, each
   * is loaded at the first call that needs more than its id, address or name; that call blocks.
   */
  public List<Database> databases() {
    boolean areFew = databases.count() <= Databases.FEW;
    return databases.ids().stream().map(id -> areFew ? database(id) : handle(id)).toList();
  }

  /** As {@link #databases}, but only those that are in memory: all, of up to 64. */
  public List<Database> loadedDatabases() {
    return databases.loadedIds().stream().map(this::handle).toList();
  }

  /** Returns the number of {@link #databases}, at once. */
  public int databaseCount() {
    return databases.count();
  }

  /**
   * Takes in, from now on, the databases of users who {@linkplain Database#hostAt ask for it}. They
   * stay over restarts; their limits hold from this call on, so make it after each start.
   *
   * @throws IllegalStateException if it was called before
   */
  public synchronized void hostFor(HostTerms terms) {
    Host made = new Host(replica, lane, options.store(), databases, terms);
    if (host.isPresent()) {
      throw new IllegalStateException("this node hosts databases already");
    }
    host = Optional.of(made);
    lane.await(() -> lane.call(made::start).thenCompose(started -> started));
  }

  /** Returns the users that have databases here, by name; none without {@link #hostFor}. */
  public List<HostedUser> hostedUsers() {
    return lane.await(() -> lane.call(() -> host.map(Host::users).orElse(List.of())));
  }

  /**
   * Leaves a database: nothing of it is synced any more, and a restart does not bring it back. Its
   * documents stay in the store; joining again shows them again.
   *
   * @throws UnknownDatabaseException if it is not known here
   */
  public void leaveDatabase(DatabaseId database) {
    CompletionStage<JoinedDatabase> open = databases.remove(database);
    neighbours.leave(database);
    host.ifPresent(one -> replica.scheduler().run(() -> one.left(database)));
    lane.await(
        () ->
            open.thenCompose(this::leave)
                .thenCompose(left -> replica.putState(Records.noDatabase(database)))
                .thenCompose(left -> replica.putState(LeftAs.removal(database)))
                .thenCompose(left -> replica.putState(Host.removal(database)))
                .thenCompose(left -> noteKept(database, CollectionPatterns.ALL)));
  }

  private CompletionStage<Void> leave(JoinedDatabase joined) {
    CompletionStage<Void> left =
        joined
            .readable()
            .map(Catalogue::leave)
            .orElseGet(() -> CompletableFuture.completedFuture(null));
    return joined.members().isEmpty()
        ? left
        : left.thenCompose(done -> replica.leaveClosed(joined.id()));
  }

  /**
   * Returns the topic of a name: short messages to all who listen under it, whatever databases they
   * have. The name goes over the network as it is, and whoever is told of it may listen; for
   * messages among the members of a database take {@link Database#topic}.
   *
   * @param name 1 to 256 characters
   */
  public MessageTopic topic(String name) {
    return topics.plain(name);
  }

  /**
   * Syncs all databases through a storage from now on, with whoever else does: a folder that some
   * tool keeps alike on several devices, a bucket, a stick. Nobody has to be online at the same
   * time. See {@link Replica#via}.
   *
   * @param address such as {@code folder:/home/ann/Dropbox/notes}; docs/SYNC-FOLDERS.md tells the
   *     others
   * @return how it goes; it ends with this node
   * @throws IllegalArgumentException if the address cannot be used; the message names it
   * @throws dev.pleach.port.StorageException if the storage refuses
   */
  public StorageSync via(String address) {
    RemoteStorage storage = options.storages().apply(address);
    storages.add(storage);
    return replica().via(storage);
  }

  /** As {@link Database#backup(Path)}, of all databases and all attachments. */
  public BackupResult backup(Path file) throws IOException {
    return WholeFile.write(file, true, out -> backup(out, BackupOptions.defaults()));
  }

  /** As {@link #backup(Path)}, to a stream, which is flushed and not closed. */
  public BackupResult backup(OutputStream out, BackupOptions choices) throws IOException {
    List<Database> all = databases();
    try {
      return new Backups(replica, lane).ofAll(all, out, choices);
    } finally {
      all.forEach(Database::release);
    }
  }

  /**
   * Merges a backup with what is here, durably, and joins its databases. Hashes and signatures are
   * checked; collections, watches and peers see the documents as they come. Nothing is taken back:
   * what was changed, deleted or erased since stays so. Repeating does no harm.
   *
   * @throws InvalidArchiveException if it is damaged or none; what came before the damage stays
   */
  public RestoreResult restore(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return restore(in);
    }
  }

  /** As {@link #restore(Path)}, from a stream, which is read to its end and not closed. */
  public RestoreResult restore(InputStream in) throws IOException {
    return restore(in, (blocks, of) -> {});
  }

  /** As {@link #restore(InputStream)}, telling now and then how far it has come. */
  public RestoreResult restore(InputStream in, TransferProgress progress) throws IOException {
    return new Backups(replica, lane).restore(in, progress, this::joinRestored);
  }

  /** The invite comes first, so that a closed database can be read once it is joined. */
  private Database joinRestored(DatabaseId database, Optional<InviteSecret> secret) {
    secret.ifPresent(one -> accept(database, one, ""));
    return joinDatabase(database);
  }

  /**
   * Clears the store's files of what was erased or dropped, and gives its room back ({@link
   * dev.pleach.port.Store#compact}). Returns when that is done, which takes as long as writing the
   * store anew; others read and write meanwhile. Stores do it by themselves after a while.
   *
   * <p>Attachments go with it that only such documents have named, which otherwise takes a day.
   *
   * @throws dev.pleach.port.StoreException if the medium fails or lacks room; nothing is lost
   */
  public void compact() {
    lane.await(sets::collect);
    options.store().compact();
  }

  /** Returns what takes the room of this device, without reading documents or attachments. */
  public RoomUsage usage() {
    return lane.await(sets::usage);
  }

  /**
   * As {@link #usage}.
   *
   * @deprecated It has nothing to do with {@link #room(String)}; call {@link #usage}.
   */
  @Deprecated
  public RoomUsage room() {
    return usage();
  }

  /**
   * Tells a listener of what goes wrong in the background from now on, on a thread of its own. It
   * may be slow or throw; see {@link Replica#watchProblems(Consumer)}.
   */
  public Subscription watchProblems(Consumer<Problem> listener) {
    return replica().watchProblems(listener);
  }

  /** Returns the replica, for peers, replicators and status. */
  public Replica replica() {
    return replica;
  }

  /**
   * Closes connections, threads and transports, within ten seconds; what was acknowledged is
   * durable, and edits that were taken before are finished first. If the store is away, they fail
   * with a {@link dev.pleach.replica.ReplicaClosedException}. Repeating does nothing. Not to be
   * called on the engine's thread.
   */
  @Override
  public void close() {
    lane.requireOutside();
    if (closed.compareAndSet(false, true)) {
      databases.close();
      host.ifPresent(one -> replica.scheduler().run(one::flush));
      keeper.ifPresent(AttachmentKeeper::close);
      replica.close();
      lane.close();
      end();
      storages.forEach(storage -> Tasks.runAndLogFailure(storage::close));
      afterClose.run();
    }
  }

  /** Closes the transports and threads. A transport that fails to close does not stop the rest. */
  private void end() {
    options.transports().forEach(transport -> Tasks.runAndLogFailure(transport::close));
    hasEnded = true;
    thread.ifPresent(EngineThread::close);
  }
}
