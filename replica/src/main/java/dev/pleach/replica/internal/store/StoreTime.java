package dev.pleach.replica.internal.store;

import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import java.nio.ByteBuffer;

/**
 * The time of a store: it goes on with each batch that moves documents. Table {@code time}: one
 * byte 00 → now (8), since (8).
 *
 * @param now the number of batches that have moved documents
 * @param since from when on {@link MovedDocuments} knows all moves
 */
public record StoreTime(long now, long since) {
  private static final String TABLE = StoreSchema.Tables.COMMIT_SEQUENCE;
  private static final byte[] ONLY_KEY = {0};

  /** Reads the time. Whoever wrote 8 bytes, an earlier release, has recorded no moves. */
  public static StoreTime read(IndexStore index) {
    return index
        .get(TABLE, ONLY_KEY)
        .map(ByteBuffer::wrap)
        .map(in -> new StoreTime(in.getLong(), in.hasRemaining() ? in.getLong() : in.getLong(0)))
        .orElse(new StoreTime(0, 0));
  }

  /** Returns the time of the next batch. */
  public StoreTime next() {
    return new StoreTime(now + 1, since);
  }

  /** Returns what writes it. */
  public IndexRow row() {
    byte[] value = ByteBuffer.allocate(2 * Long.BYTES).putLong(now).putLong(since).array();
    return IndexRow.put(TABLE, ONLY_KEY, value);
  }
}
