package dev.pleach.docdb.internal.store;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.member.CollectionSecret;
import dev.pleach.replica.ReadAccess;
import dev.pleach.replica.ScopeMembership;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * What the names of a database's collections and documents are hidden by. In a closed one that is
 * something that only its readers know, and documents have a secret of their own: relays are told
 * the scopes of collections, and must not be able to try names.
 *
 * @param database the database
 * @param known the secrets that all others follow from
 * @param timesErased of a collection's name, which has other secrets each time
 */
public record Secrets(DatabaseId database, KnownSecrets known, ToIntFunction<String> timesErased) {
  public Secrets(DatabaseId database, ReadAccess access) {
    this(database, new KnownSecrets(access), collection -> 0);
  }

  public Secrets with(ToIntFunction<String> times) {
    return new Secrets(database, known, times);
  }

  /** No name has a control character. The catalogue's own is never erased. */
  private String life(String collection) {
    int times = collection.isEmpty() ? 0 : timesErased.applyAsInt(collection);
    return times == 0 ? collection : collection + "\0" + times;
  }

  public ScopeMembership membership(String collection) {
    ScopeSecret secret = scope(collection);
    return database.isClosed()
        ? ScopeMembership.closed(secret, database)
        : ScopeMembership.open(secret);
  }

  private ScopeSecret scope(String collection) {
    if (!known.hasKeyPerCollection()) {
      return known.names().scopeSecret(life(collection));
    }
    return collection.isEmpty() ? CollectionSecret.catalogue(database) : of(collection).scope();
  }

  /** Returns the secret of the ids of a collection's documents. */
  public ScopeSecret documents(String collection) {
    return known
        .given(collection)
        .map(CollectionSecret::documents)
        .orElseGet(
            () -> known.names().scopeSecret((database.isClosed() ? "\0" : "") + life(collection)));
  }

  /** Returns what a limited reader is told of a collection. */
  public CollectionSecret of(String collection) {
    return new CollectionSecret(collection, documents(collection));
  }

  /** Takes up what this device has now; returns the names that have lost what they stood for. */
  public List<String> take(ReadAccess access) {
    Map<String, CollectionSecret> before = known.shared();
    known.take(access);
    return before.values().stream()
        .filter(was -> !known.has(was.name()) || !of(was.name()).equals(was))
        .map(CollectionSecret::name)
        .toList();
  }
}
