package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What several writes did, durably.
 *
 * @param matchedCount documents that updates and replacements have found
 * @param modifiedCount those of them that were changed
 * @param deletedCount documents that are gone
 * @param insertedIds the {@code _id}s of inserted documents, by the place of the write in the list,
 *     from 0
 * @param upsertedIds the same of those that were inserted because none matched
 * @param commits the blocks written
 */
public record BulkWriteResult(
    long matchedCount,
    long modifiedCount,
    long deletedCount,
    SortedMap<Integer, Value> insertedIds,
    SortedMap<Integer, Value> upsertedIds,
    List<Cid> commits)
    implements WriteResult {
  /** Copies the maps and the list. */
  public BulkWriteResult {
    insertedIds = Collections.unmodifiableSortedMap(new TreeMap<>(insertedIds));
    upsertedIds = Collections.unmodifiableSortedMap(new TreeMap<>(upsertedIds));
    commits = List.copyOf(commits);
  }

  /** Returns how many documents were inserted, those of upserts not counted. */
  public long insertedCount() {
    return insertedIds.size();
  }
}
