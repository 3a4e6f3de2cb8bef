package dev.pleach.adapter.rocksdb;

import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * What removed documents and chunks still take in the files. It is the record {@code garbage} of
 * the default family, written in the batch that removes them: {@code sinceMillis} (8) and {@code
 * bytes} (8), big-endian; absent if there is none.
 *
 * @param sinceMillis time of day at which the first of them went
 * @param bytes a guess, since nobody reads what is deleted
 */
record Garbage(long sinceMillis, long bytes) {
  static final byte[] KEY = "garbage".getBytes(StandardCharsets.US_ASCII);
  static final Garbage NONE = new Garbage(0, 0);

  /** For what is a tenth of the store or more: time for the rest of one deletion to come. */
  static final Duration SOON = Duration.ofMinutes(1);

  /** For less. */
  static final Duration LATER = Duration.ofHours(6);

  private static final int MUCH_PART = 10;
  private static final int RECORD_BYTES = 128;
  private static final int PACK_BYTES = 8 << 10;

  static Garbage read(byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    return value.length == 2 * Long.BYTES ? new Garbage(in.getLong(), in.getLong()) : NONE;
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
   * Returns what a batch leaves if it removes a document or a chunk, else 0: what every edit
   * deletes, the database clears away in its own time.
   */
  static long bytesOf(Batch batch) {
    long documents = batch.headMoves().stream().filter(move -> move.next().isEmpty()).count();
    long chunks = 0;
    long others = (documents + batch.dropped().size()) * RECORD_BYTES;
    for (IndexRow row : batch.indexRows()) {
      if (row.value().isEmpty()) {
        switch (row.index()) {
          case "chunk" -> chunks += IndexRow.VALUE_BYTES_MAX;
          case "pack" -> others += PACK_BYTES;
          default -> others += RECORD_BYTES;
        }
      }
    }
    return documents + chunks == 0 ? 0 : chunks + others;
  }

  Garbage plus(long more, long nowMillis) {
    return new Garbage(isNone() ? nowMillis : sinceMillis, bytes + more);
  }

  /** True if it is to go now. A clock that was set back makes it so: early does no harm. */
  boolean isDue(long storeBytes, long nowMillis) {
    long age = nowMillis - sinceMillis;
    return bytes >= storeBytes / MUCH_PART || age < 0 || age >= LATER.toMillis();
  }
}
