package dev.pleach.docdb;

import dev.pleach.dag.DatabaseId;
import java.util.Optional;

/**
 * An evicted collection or a left database that still syncs, because it has changes that exist only
 * on this device.
 *
 * @param database the database
 * @param collection the evicted collection, or empty if the database was left
 */
public record PendingRemoval(DatabaseId database, Optional<String> collection) {}
