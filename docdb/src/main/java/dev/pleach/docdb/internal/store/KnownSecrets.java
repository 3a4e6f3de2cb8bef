package dev.pleach.docdb.internal.store;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.internal.CollectionSecret;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.internal.ReadAccess;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The secrets that this device has for a database. A full reader has the root secret, from which
 * the secrets of all collection names are derived. A limited reader has only the secrets of
 * individual collections. Changes happen on the engine thread. Any thread may read.
 */
public final class KnownSecrets {
  private final boolean hasKeyPerCollection;

  /**
   * All secrets that were ever shared, including those that are no longer shared, because leaving a
   * collection requires its secrets.
   */
  private final Map<String, CollectionSecret> everShared = new ConcurrentHashMap<>();

  private volatile Map<String, CollectionSecret> shared = Map.of();
  private volatile Optional<DatabaseId> rootSecret = Optional.empty();

  KnownSecrets(ReadAccess access) {
    hasKeyPerCollection = access.hasKeyPerCollection();
    update(access);
  }

  void update(ReadAccess access) {
    Map<String, CollectionSecret> current = new TreeMap<>();
    access.shared().forEach(secret -> current.put(secret.name(), secret));
    everShared.putAll(current);
    rootSecret = access.names().or(() -> rootSecret);
    shared = current;
  }

  public boolean hasKeyPerCollection() {
    return hasKeyPerCollection;
  }

  /** Returns true if this device has the secrets of all collections and of the catalogue. */
  public boolean hasAll() {
    return rootSecret.isPresent();
  }

  public boolean has(String collection) {
    return hasAll() || shared.containsKey(collection);
  }

  /**
   * Returns the collections that are shared with this device as a limited reader. The returned map
   * is never modified.
   */
  public Map<String, CollectionSecret> shared() {
    return shared;
  }

  /**
   * Returns the shared secret of a collection, or empty if the secret must be derived from {@link
   * #rootSecret}.
   */
  Optional<CollectionSecret> sharedSecret(String collection) {
    return Optional.ofNullable((hasAll() ? shared : everShared).get(collection));
  }

  /**
   * Returns the root secret, from which the secrets of all collection names are derived. For a
   * public database, the root secret is the database id.
   */
  DatabaseId rootSecret() {
    return rootSecret.orElseThrow(KnownSecrets::limitedReaderException);
  }

  public static NotAllowedException limitedReaderException() {
    return new NotAllowedException(
        "this device may read only some collections of the database; an admin can change that");
  }
}
