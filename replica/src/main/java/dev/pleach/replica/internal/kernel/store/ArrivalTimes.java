package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex.Target;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Stores checkpoints for the documents of scopes with a retention. A checkpoint states that some
 * heads had arrived on this device by a time of the retention clock. A missing checkpoint only
 * delays a purge. Must be used only on the engine thread. Sizes are in bytes:
 *
 * <ul>
 *   <li>Table {@code arrival}: scope(32) document(32) milliseconds(8) → the digests of the heads
 *       (32 each)
 * </ul>
 */
public final class ArrivalTimes {
  private static final String TABLE = StoreSchema.Tables.ARRIVAL_TIMES;

  /** A document keeps one checkpoint for each of these intervals, and one expired checkpoint. */
  private static final int INTERVALS_PER_PERIOD = 32;

  private final IndexStore index;

  /**
   * Saves a read for each removed document in a store without checkpoints. Empty until first use.
   */
  private Optional<Boolean> mayHaveRows = Optional.empty();

  ArrivalTimes(IndexStore index) {
    this.index = index;
  }

  /** Returns the newest heads that had arrived by a time, or an empty list if none are known. */
  public List<Cid> headsAt(Target target, long millis) {
    Map.Entry<Long, byte[]> checkpoint = read(target).floorEntry(millis);
    return checkpoint == null ? List.of() : BlockDigests.decode(checkpoint.getValue(), 0);
  }

  /**
   * Returns the writes that add a checkpoint for changed heads, and delete needless checkpoints.
   */
  public List<IndexRow> record(
      Target target, Frontier heads, long arrivalMillis, long periodMillis) {
    NavigableMap<Long, byte[]> checkpoints = read(target);
    byte[] digests = OwnPurges.encodeHeads(heads);
    Map.Entry<Long, byte[]> last = checkpoints.lastEntry();
    if (last != null && Arrays.equals(last.getValue(), digests)) {
      return List.of();
    }
    mayHaveRows = Optional.of(true);
    long newest = last == null ? arrivalMillis : Math.max(arrivalMillis, last.getKey() + 1);
    long interval = periodMillis / INTERVALS_PER_PERIOD + 1;
    List<IndexRow> rows = new ArrayList<>();
    rows.add(IndexRow.put(TABLE, key(target, newest), digests));
    long next = newest;
    for (long time : checkpoints.descendingMap().keySet()) {
      if (time / interval == next / interval || next <= newest - periodMillis) {
        rows.add(IndexRow.delete(TABLE, key(target, time)));
      } else {
        next = time;
      }
    }
    return Collections.unmodifiableList(rows);
  }

  /** Returns the deletions of all checkpoints of a document. */
  public List<IndexRow> deletions(Target target) {
    if (mayHaveRows.isEmpty()) {
      mayHaveRows = Optional.of(!deletions(new byte[0], 1).isEmpty());
    }
    return mayHaveRows.orElseThrow() ? deletions(target.key(), Integer.MAX_VALUE) : List.of();
  }

  /** Returns the deletions of at most {@code max} checkpoints of a scope. */
  public List<IndexRow> deletions(ScopeId scope, int max) {
    return deletions(scope.bytes(), max);
  }

  private List<IndexRow> deletions(byte[] prefix, int max) {
    List<IndexRow> rows = new ArrayList<>();
    index.scan(
        TABLE,
        prefix,
        prefix,
        (key, _) -> rows.add(IndexRow.delete(TABLE, key)) && rows.size() < max);
    return rows;
  }

  private NavigableMap<Long, byte[]> read(Target target) {
    NavigableMap<Long, byte[]> checkpoints = new TreeMap<>();
    byte[] prefix = target.key();
    index.scan(
        TABLE,
        prefix,
        prefix,
        (key, value) -> {
          checkpoints.put(ByteBuffer.wrap(key).getLong(prefix.length), value);
          return true;
        });
    return checkpoints;
  }

  private static byte[] key(Target target, long millis) {
    byte[] prefix = target.key();
    return ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(millis).array();
  }
}
