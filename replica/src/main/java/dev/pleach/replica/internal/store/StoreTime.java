package dev.pleach.replica.internal.store;

import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import java.nio.ByteBuffer;

/**
 * The commit sequence number of a store, which increases with each batch that changes documents.
 * The table {@code time} has one row: the byte 00 → current (8 bytes), changeLogStart (8 bytes).
 *
 * @param now the number of batches that have changed documents
 * @param since the number from which {@link MovedDocuments} contains all changes
 */
public record StoreTime(long now, long since) {
  private static final String TABLE = StoreSchema.Tables.COMMIT_SEQUENCE;
  private static final byte[] ONLY_KEY = {0};

  /**
   * Reads the sequence number. A value of only 8 bytes comes from an earlier release, which did not
   * write the change log.
   */
  public static StoreTime read(IndexStore index) {
    return index
        .get(TABLE, ONLY_KEY)
        .map(ByteBuffer::wrap)
        .map(in -> new StoreTime(in.getLong(), in.hasRemaining() ? in.getLong() : in.getLong(0)))
        .orElse(new StoreTime(0, 0));
  }

  /** Returns the sequence number of the next batch. */
  public StoreTime next() {
    return new StoreTime(now + 1, since);
  }

  /** Returns the row that stores this sequence number. */
  public IndexRow row() {
    byte[] value = ByteBuffer.allocate(2 * Long.BYTES).putLong(now).putLong(since).array();
    return IndexRow.put(TABLE, ONLY_KEY, value);
  }
}
