package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import java.util.List;
import java.util.Optional;

/**
 * The result of an update whose changes are durable.
 *
 * @param matchedCount the number of documents that matched the filter
 * @param modifiedCount the number of matched documents that the update changed
 * @param upsertedId the {@code _id} of the document that an upsert inserted, or empty if no
 *     document was inserted
 * @param commits the CIDs of the blocks that were written; empty if nothing changed
 */
public record UpdateResult(
    long matchedCount, long modifiedCount, Optional<Value> upsertedId, List<Cid> commits)
    implements WriteResult {
  static final UpdateResult NOTHING = new UpdateResult(0, 0, Optional.empty(), List.of());

  /** Creates a result with an immutable copy of the list. */
  public UpdateResult {
    commits = List.copyOf(commits);
  }
}
