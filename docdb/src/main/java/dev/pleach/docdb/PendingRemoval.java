package dev.pleach.docdb;

import dev.pleach.dag.DatabaseId;
import dev.pleach.replica.RemovalReason;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An evicted collection or a left database that still syncs, because no other holder has accepted
 * its data. Two values are equal if they have the same database and collection, whatever the reason
 * is.
 *
 * @param database the database
 * @param collection the evicted collection, or empty if the database was left
 * @param reason why the removal waits now; {@link RemovalReason#remedy} says what to do
 */
public record PendingRemoval(
    DatabaseId database, Optional<String> collection, RemovalReason reason) {
  /** Creates a value for a comparison with the result of {@link Pleach#pendingRemovals}. */
  public PendingRemoval(DatabaseId database, Optional<String> collection) {
    this(database, collection, RemovalReason.NOT_ACCEPTED);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PendingRemoval removal
        && database.equals(removal.database)
        && collection.equals(removal.collection);
  }

  @Override
  public int hashCode() {
    return Objects.hash(database, collection);
  }
}
