package dev.pleach.docdb;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.replica.ScopeMembership;
import java.util.function.ToIntFunction;

/**
 * What the names of a database's collections and documents are hidden by. In a closed one that is
 * something that only its readers know, and documents have a secret of their own: relays are told
 * the scopes of collections, and must not be able to try names.
 *
 * @param database the database
 * @param names the secret below which names are: of an open database itself
 * @param timesErased of a collection's name, which has other secrets each time
 */
record Secrets(DatabaseId database, DatabaseId names, ToIntFunction<String> timesErased) {
  Secrets(DatabaseId database, DatabaseId names) {
    this(database, names, collection -> 0);
  }

  Secrets with(ToIntFunction<String> times) {
    return new Secrets(database, names, times);
  }

  /** No name has a control character. The catalogue's own is never erased. */
  private String life(String collection) {
    int times = collection.isEmpty() ? 0 : timesErased.applyAsInt(collection);
    return times == 0 ? collection : collection + "\0" + times;
  }

  ScopeMembership membership(String collection) {
    ScopeSecret secret = names.scopeSecret(life(collection));
    return database.isClosed()
        ? ScopeMembership.closed(secret, database)
        : ScopeMembership.open(secret);
  }

  /** Returns the secret of the ids of a collection's documents. */
  ScopeSecret documents(String collection) {
    return names.scopeSecret((database.isClosed() ? "\0" : "") + life(collection));
  }
}
