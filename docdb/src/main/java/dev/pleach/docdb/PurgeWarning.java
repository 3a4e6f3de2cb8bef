package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.replica.PurgeProblem;
import java.util.Optional;

/**
 * A problem with the purge of one document, with the names by which the application knows the
 * document.
 *
 * @param problem the kind of the problem, and the peer that the problem concerns
 * @param collection the name of the collection; empty if this device cannot read the database, or
 *     if the database is not in memory
 * @param id the {@code _id} of the document; empty if the collection is unknown, or if the document
 *     has not arrived
 */
public record PurgeWarning(PurgeProblem problem, Optional<String> collection, Optional<Value> id) {
  /** The maximum number of warnings that {@link Pleach#purgeWarnings} returns. */
  public static final int LISTED_MAX = 100;

  /**
   * Returns the id of the member whose revoked purge hides valid writes of the document, or empty
   * if no such write is hidden. {@link Members#acceptWrites} with this id restores the writes.
   */
  public Optional<String> purger() {
    return problem.purger().map(Members::id);
  }
}
