package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The result of a bulk write whose changes are durable.
 *
 * @param matchedCount the number of documents that updates and replacements matched
 * @param modifiedCount the number of matched documents that were changed
 * @param deletedCount the number of documents that were deleted
 * @param insertedIds the {@code _id} of each inserted document, keyed by the zero-based index of
 *     the write in the list
 * @param upsertedIds the {@code _id} of each document that was inserted because no document
 *     matched, keyed by the index of the write
 * @param commits the CIDs of the blocks that were written
 */
public record BulkWriteResult(
    long matchedCount,
    long modifiedCount,
    long deletedCount,
    SortedMap<Integer, Value> insertedIds,
    SortedMap<Integer, Value> upsertedIds,
    List<Cid> commits)
    implements WriteResult {
  /** Creates a result with immutable copies of the maps and the list. */
  public BulkWriteResult {
    insertedIds = Collections.unmodifiableSortedMap(new TreeMap<>(insertedIds));
    upsertedIds = Collections.unmodifiableSortedMap(new TreeMap<>(upsertedIds));
    commits = List.copyOf(commits);
  }

  /** Returns the number of inserted documents, not counting upserts. */
  public long insertedCount() {
    return insertedIds.size();
  }
}
