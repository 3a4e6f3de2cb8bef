package dev.pleach.adapter.rocksdb;

import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * An estimate of the disk space that removed documents and chunks still use. The estimate is stored
 * as the record {@code garbage} of the default column family, in the same batch as the removal. The
 * record contains {@code sinceMillis} (8) and {@code bytes} (8), big-endian, and is absent if there
 * is no garbage.
 *
 * @param sinceMillis the wall-clock time of the first removal
 * @param bytes the estimated size; deleted data is not read, so the exact size is unknown
 */
record GarbageEstimate(long sinceMillis, long bytes) {
  static final byte[] KEY = "garbage".getBytes(StandardCharsets.US_ASCII);
  static final GarbageEstimate NONE = new GarbageEstimate(0, 0);

  /**
   * The compaction delay if the garbage is at least a tenth of the store. The delay lets the rest
   * of the same deletion arrive.
   */
  static final Duration SHORT_DELAY = Duration.ofMinutes(1);

  /** The compaction delay if the garbage is less than a tenth of the store. */
  static final Duration LONG_DELAY = Duration.ofHours(6);

  private static final int LARGE_FRACTION_DIVISOR = 10;
  private static final int RECORD_BYTES = 128;
  private static final int PACK_BYTES = 8 << 10;

  static GarbageEstimate read(byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    return value.length == 2 * Long.BYTES ? new GarbageEstimate(in.getLong(), in.getLong()) : NONE;
  }

  Optional<byte[]> value() {
    return isNone()
        ? Optional.empty()
        : Optional.of(
            ByteBuffer.allocate(2 * Long.BYTES).putLong(sinceMillis).putLong(bytes).array());
  }

  boolean isNone() {
    return bytes <= 0;
  }

  /**
   * Estimates the garbage of a batch that removes a document or a chunk, and returns 0 for other
   * batches. RocksDB's background compaction removes the rows that ordinary edits delete.
   */
  static long bytesOf(Batch batch) {
    long documents = batch.headMoves().stream().filter(move -> move.next().isEmpty()).count();
    long chunks = 0;
    long others = (documents + batch.dropped().size()) * RECORD_BYTES;
    for (IndexRow row : batch.indexRows()) {
      if (row.value().isEmpty()) {
        switch (row.index()) {
          case "chunk", "hosted-chunk" -> chunks += IndexRow.VALUE_BYTES_MAX;
          case "pack" -> others += PACK_BYTES;
          default -> others += RECORD_BYTES;
        }
      }
    }
    return documents + chunks == 0 ? 0 : chunks + others;
  }

  GarbageEstimate plus(long additionalBytes, long nowMillis) {
    return new GarbageEstimate(isNone() ? nowMillis : sinceMillis, bytes + additionalBytes);
  }

  /**
   * Returns true if the garbage should be compacted now. Also returns true if the clock was set
   * back, because compacting early is harmless.
   */
  boolean isDue(long storeBytes, long nowMillis) {
    long age = nowMillis - sinceMillis;
    return bytes >= storeBytes / LARGE_FRACTION_DIVISOR || age < 0 || age >= LONG_DELAY.toMillis();
  }
}
