package dev.pleach.docdb;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Founding;
import dev.pleach.dag.member.InviteSecret;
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
      Optional<DatabaseId> existing = find(name);
      if (existing.isPresent()) {
        return existing.get();
      }
      InviteSecret secret = newRecoverySecret();
      Founding genesis = prepare(options, secret);
      options.recoveryLinkHandler().orElseThrow().accept(recoveryInvite(genesis, secret).link());
      return store(name, genesis);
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

  /**
   * Computes the first entry of a recoverable database, and stores nothing. The entry contains no
   * secret.
   */
  Founding prepare(DatabaseOptions options, InviteSecret recovery) {
    return executor.await(
        () ->
            replica.createGenesisEntry(
                options.memberName(), options.hasKeyPerCollection(), Optional.of(recovery)));
  }

  Invite recoveryInvite(Founding genesis, InviteSecret recovery) {
    return invites.createForNewDatabase(idOf(genesis)).withSecret(recovery);
  }

  /**
   * Stores a prepared database, and throws {@link IllegalStateException} if another database has
   * the name.
   */
  DatabaseId store(String name, Founding genesis) {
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
    return named;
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
