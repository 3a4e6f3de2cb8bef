package dev.pleach.replica;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.CollectionSecret;
import java.util.List;
import java.util.Optional;

/**
 * By what a device finds the collections of a closed database. It keeps what it has had: one that
 * has read all, and is a limited reader now, has both parts.
 *
 * @param hasKeyPerCollection whether the database seals each collection under a key of its own; its
 *     scopes are those of {@link CollectionSecret} then
 * @param names as {@link MembersHandle#names}
 * @param shared the collections that it was given as a limited reader and that are not erased,
 *     those that it may still read last; none while it reads all
 */
public record ReadAccess(
    boolean hasKeyPerCollection, Optional<DatabaseId> names, List<CollectionSecret> shared) {
  /** Takes a copy of the list. */
  public ReadAccess {
    shared = List.copyOf(shared);
  }

  /** Returns true if the device finds no collection. */
  public boolean isNone() {
    return names.isEmpty() && shared.isEmpty();
  }
}
