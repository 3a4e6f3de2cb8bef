package dev.pleach.docdb.internal.store;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.CollectionSecret;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.ReadAccess;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The secrets that this device has of a database: the one below which all names are, or as a
 * limited reader those of single collections. Changed on the engine's lane; read by any thread.
 */
public final class KnownSecrets {
  private final boolean hasKeyPerCollection;

  /** With those that are shared no more: leaving a collection takes its secrets. */
  private final Map<String, CollectionSecret> everShared = new ConcurrentHashMap<>();

  private volatile Map<String, CollectionSecret> shared = Map.of();
  private volatile Optional<DatabaseId> names = Optional.empty();

  KnownSecrets(ReadAccess access) {
    hasKeyPerCollection = access.hasKeyPerCollection();
    take(access);
  }

  void take(ReadAccess access) {
    Map<String, CollectionSecret> now = new TreeMap<>();
    access.shared().forEach(one -> now.put(one.name(), one));
    everShared.putAll(now);
    names = access.names().or(() -> names);
    shared = now;
  }

  public boolean hasKeyPerCollection() {
    return hasKeyPerCollection;
  }

  /** Returns true if this device has the secrets of all names, the catalogue's among them. */
  public boolean hasAll() {
    return names.isPresent();
  }

  public boolean has(String collection) {
    return hasAll() || shared.containsKey(collection);
  }

  /** Returns the collections that this device was given as a limited reader; never changed. */
  public Map<String, CollectionSecret> shared() {
    return shared;
  }

  /** Returns the secret of a collection, unless it is to follow from {@link #names}. */
  Optional<CollectionSecret> given(String collection) {
    return Optional.ofNullable((hasAll() ? shared : everShared).get(collection));
  }

  /** Returns the secret below which names are: of an open database itself. */
  DatabaseId names() {
    return names.orElseThrow(KnownSecrets::limited);
  }

  public static NotAllowedException limited() {
    return new NotAllowedException(
        "this device may read some collections of the database, and nothing else; an admin can"
            + " change that");
  }
}
