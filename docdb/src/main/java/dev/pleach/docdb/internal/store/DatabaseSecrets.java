package dev.pleach.docdb.internal.store;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.member.internal.CollectionSecret;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.ReadAccess;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Derives the secrets that hide the names of a database's collections and documents. In a private
 * database, only the readers know these secrets, and the documents of a collection use a separate
 * secret. Relays learn the scopes of collections, and must not be able to test guessed names.
 *
 * @param database the database
 * @param known the secrets from which all other secrets are derived
 * @param timesErased returns how often a collection name was erased; each erasure gives the name
 *     new secrets
 */
public record DatabaseSecrets(
    DatabaseId database, KnownSecrets known, ToIntFunction<String> timesErased) {
  public DatabaseSecrets(DatabaseId database, ReadAccess access) {
    this(database, new KnownSecrets(access), _ -> 0);
  }

  public DatabaseSecrets withErasureCounts(ToIntFunction<String> times) {
    return new DatabaseSecrets(database, known, times);
  }

  /**
   * Returns the collection name combined with its erasure count. The result is unambiguous, because
   * no name contains a control character. The catalogue itself is never erased.
   */
  private String incarnationName(String collection) {
    int times = collection.isEmpty() ? 0 : timesErased.applyAsInt(collection);
    return times == 0 ? collection : collection + "\0" + times;
  }

  public ScopeMembership membership(String collection) {
    ScopeSecret secret = scopeSecret(collection);
    return database.isPrivate()
        ? ScopeMembership.closed(secret, database)
        : ScopeMembership.open(secret);
  }

  private ScopeSecret scopeSecret(String collection) {
    if (!known.hasKeyPerCollection()) {
      return known.rootSecret().scopeSecret(incarnationName(collection));
    }
    return collection.isEmpty()
        ? CollectionSecret.catalogue(database)
        : collectionSecret(collection).scope();
  }

  /** Returns the secret from which the ids of a collection's documents are derived. */
  public ScopeSecret documentSecret(String collection) {
    return known
        .sharedSecret(collection)
        .map(CollectionSecret::documents)
        .orElseGet(
            () ->
                known
                    .rootSecret()
                    .scopeSecret((database.isPrivate() ? "\0" : "") + incarnationName(collection)));
  }

  /** Returns the secret that is shared with a limited reader of a collection. */
  public CollectionSecret collectionSecret(String collection) {
    return new CollectionSecret(collection, documentSecret(collection));
  }

  /**
   * Applies the current read access of this device. Returns the names of the shared collections
   * whose secret was removed or replaced.
   */
  public List<String> update(ReadAccess access) {
    Map<String, CollectionSecret> before = known.shared();
    known.update(access);
    return before.values().stream()
        .filter(
            previous ->
                !known.has(previous.name()) || !collectionSecret(previous.name()).equals(previous))
        .map(CollectionSecret::name)
        .toList();
  }
}
