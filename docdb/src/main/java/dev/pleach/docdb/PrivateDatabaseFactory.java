package dev.pleach.docdb;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Founding;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.docdb.ApiBridge.DatabaseDraft;
import dev.pleach.docdb.internal.catalog.DatabaseNames;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.network.InviteFactory;
import dev.pleach.port.Entropy;
import dev.pleach.replica.Replica;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Stores the member log and the name of a new private database, which the caller then joins. See
 * docs/design/0052-opening-a-database.md. Thread-safe, but must not be called on the engine thread.
 */
final class PrivateDatabaseFactory {
  private final Replica replica;
  private final EngineInvoker executor;
  private final DatabaseNames names;
  private final InviteFactory invites;
  private final Entropy entropy;

  /** Prevents two threads from handing out different recovery links for one name. */
  private final Lock recoveryLock = new ReentrantLock();

  PrivateDatabaseFactory(
      Replica replica,
      EngineInvoker executor,
      DatabaseNames names,
      InviteFactory invites,
      Entropy entropy) {
    this.replica = replica;
    this.executor = executor;
    this.names = names;
    this.invites = invites;
    this.entropy = entropy;
  }

  /**
   * Returns the database with a name, and throws {@link IllegalStateException} if the database is
   * public.
   */
  Optional<DatabaseId> find(String name) {
    return names.find(name).map(id -> requirePrivate(name, id));
  }

  DatabaseId findOrCreate(String name, DatabaseOptions options) {
    executor.requireNotOnEngineThread();
    if (options.recoveryLinkHandler().isEmpty()) {
      return requirePrivate(
          name, names.findOrAssign(name, () -> create(options, Optional.empty())));
    }
    return find(name).orElseGet(() -> findOrCreateRecoverable(name, options));
  }

  private DatabaseId findOrCreateRecoverable(String name, DatabaseOptions options) {
    recoveryLock.lock();
    try {
      Optional<DatabaseId> database = find(name);
      while (database.isEmpty()) {
        DatabaseDraft draft = prepare(options);
        options.recoveryLinkHandler().orElseThrow().accept(draft.recoveryInvite().link());
        database = store(name, draft.genesis(), draft.author());
      }
      return database.get();
    } finally {
      recoveryLock.unlock();
    }
  }

  /** Creates a database without a name, and does not call the handler of the options. */
  DatabaseId create(DatabaseOptions options, Optional<InviteSecret> recovery) {
    return executor
        .await(
            () ->
                replica.createPrivateDatabase(
                    options.memberName(), options.hasKeyPerCollection(), recovery))
        .database();
  }

  InviteSecret newRecoverySecret() {
    return Members.newSecret(entropy).withKind(InviteSecret.Kind.RECOVERY);
  }

  /** Computes the first entry and the recovery link of a database, and stores nothing. */
  DatabaseDraft prepare(DatabaseOptions options) {
    InviteSecret secret = newRecoverySecret();
    AuthorId author = replica.authorId();
    Founding genesis =
        executor.await(
            () ->
                replica.createGenesisEntry(
                    options.memberName(), options.hasKeyPerCollection(), Optional.of(secret)));
    return new DatabaseDraft(
        genesis, author, invites.createForNewDatabase(idOf(genesis)).withSecret(secret));
  }

  /**
   * Stores a prepared database. Returns empty and stores nothing if this device has renewed its
   * author key meanwhile; the caller must then prepare another database.
   *
   * @throws IllegalStateException if another database has the name
   */
  Optional<DatabaseId> store(String name, Founding genesis, AuthorId author) {
    if (!author.equals(replica.authorId()) && names.find(name).isEmpty()) {
      return Optional.empty();
    }
    DatabaseId named =
        executor.runWrite(
            () ->
                names.findOrAssign(
                    name,
                    () -> executor.await(() -> replica.writeGenesisEntry(genesis)).database()));
    if (!named.equals(idOf(genesis))) {
      throw new IllegalStateException(
          "another database has received the name '"
              + name
              + "' meanwhile, so the new recovery link is invalid: discard the link,"
              + " and open that database or choose another name");
    }
    return Optional.of(named);
  }

  private static DatabaseId idOf(Founding genesis) {
    return DatabaseId.closed(genesis.database().bytes());
  }

  private static DatabaseId requirePrivate(String name, DatabaseId id) {
    if (!id.isPrivate()) {
      throw new IllegalStateException(
          "the database '"
              + name
              + "' is public and cannot become private: open the database with"
              + " database(name), or choose another name");
    }
    return id;
  }
}
