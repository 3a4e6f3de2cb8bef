package dev.pleach.replica.internal;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.internal.CollectionSecret;
import java.util.List;
import java.util.Optional;

/**
 * The secrets with which a device locates the collections of a private database. A device retains
 * the secrets that it once had. A device that could read all collections and is now a limited
 * reader therefore has both {@code names} and {@code shared}.
 *
 * @param hasKeyPerCollection whether the database encrypts each collection with a separate key; if
 *     so, the scopes are derived from {@link CollectionSecret}
 * @param names the secret that {@link MembersHandle#names} returns
 * @param shared the collections that were shared with this device as a limited reader and are not
 *     erased. The collections that the device may still read come last. The list is empty while the
 *     device may read all collections
 */
public record ReadAccess(
    boolean hasKeyPerCollection, Optional<DatabaseId> names, List<CollectionSecret> shared) {
  /** Copies the list. */
  public ReadAccess {
    shared = List.copyOf(shared);
  }

  /** Returns true if the device cannot locate any collection. */
  public boolean isNone() {
    return names.isEmpty() && shared.isEmpty();
  }
}
