package dev.pleach.replica.internal.kernel.store;

import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The commit sequence number of a store, which increases with each batch that changes documents.
 * The table {@code time} has one row: the byte 00 → current, changeLogStart and authorsStart (8
 * bytes each).
 *
 * @param current the number of batches that have changed documents
 * @param changeLogStart the number from which {@link ChangeLog} contains all changes
 * @param authorsStart the number from which {@link ScopeAuthors} contains the author of each block
 */
public record CommitSequence(long current, long changeLogStart, long authorsStart) {
  private static final String TABLE = StoreSchema.Tables.COMMIT_SEQUENCE;
  private static final byte[] ONLY_KEY = {0};
  private static final int VALUE_BYTES = 3 * Long.BYTES;

  /**
   * Reads the sequence number.
   *
   * @throws CorruptDataException if the row has a wrong length
   */
  public static CommitSequence read(IndexStore index) {
    byte[] value = index.get(TABLE, ONLY_KEY).orElseGet(() -> new byte[VALUE_BYTES]);
    if (value.length != VALUE_BYTES) {
      throw new CorruptDataException("the row of the table '" + TABLE + "' is corrupt");
    }
    ByteBuffer in = ByteBuffer.wrap(value);
    return new CommitSequence(in.getLong(), in.getLong(), in.getLong());
  }

  /** Returns the number that a batch stores, or empty if the batch leaves the number unchanged. */
  static Optional<Long> writtenBy(Batch batch) {
    for (IndexRow row : batch.indexRows()) {
      if (row.index().equals(TABLE)) {
        return row.value().map(value -> ByteBuffer.wrap(value).getLong());
      }
    }
    return Optional.empty();
  }

  /** Returns the sequence number of the next batch. */
  public CommitSequence next() {
    return new CommitSequence(current + 1, changeLogStart, authorsStart);
  }

  /** Returns the row that stores this sequence number. */
  public IndexRow row() {
    byte[] value =
        ByteBuffer.allocate(VALUE_BYTES)
            .putLong(current)
            .putLong(changeLogStart)
            .putLong(authorsStart)
            .array();
    return IndexRow.put(TABLE, ONLY_KEY, value);
  }
}
