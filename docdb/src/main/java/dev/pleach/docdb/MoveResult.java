package dev.pleach.docdb;

import dev.pleach.dag.DatabaseId;
import java.util.List;

/**
 * The result of {@link Hosting#move}.
 *
 * @param databases the databases that this call has moved; empty if an earlier call has moved all
 * @param user the usage and the quota of the user on the new host
 */
public record MoveResult(List<DatabaseId> databases, HostedUser user) {
  /** Copies the list. */
  public MoveResult {
    databases = List.copyOf(databases);
  }
}
