package dev.pleach.adapter.rocksdb;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Checks and writes the format record, which identifies the {@link Layout} version of a store. */
final class FormatRecord {
  private static final String DESCRIPTION = "the format record";

  private final RocksEngine engine;
  private final Path directory;

  FormatRecord(RocksEngine engine, Path directory) {
    this.engine = engine;
    this.directory = directory;
  }

  /** Writes the format record if the store is empty, and throws if the store has another format. */
  void check() throws RocksDBException {
    Optional<byte[]> stored = engine.get(Family.DEFAULT, Layout.FORMAT_KEY, () -> DESCRIPTION);
    if (stored.isEmpty()) {
      initialize();
      return;
    }
    String format = new String(stored.get(), StandardCharsets.US_ASCII);
    RecordCodec codec = engine.codec();
    if (format.equals(codec.format(Layout.FORMAT))
        || format.equals(codec.format(Layout.FORMAT_WITH_DROPPED))) {
      return;
    }
    if (EncryptingRecordCodec.isEncryptedFormat(format)) {
      throw new StoreException(
          "the store in "
              + directory
              + " is encrypted: open it with the key that it was created with");
    }
    throw new StoreException(
        ("the store in %s has format %s, this version reads %s and %s: use the version that"
                + " wrote it")
            .formatted(directory, format, Layout.FORMAT, Layout.FORMAT_WITH_DROPPED));
  }

  private void initialize() throws RocksDBException {
    for (Family family : Family.values()) {
      engine.scan(
          family,
          new byte[0],
          new byte[0],
          () -> DESCRIPTION,
          (_, _) -> {
            throw new CorruptDataException(
                "the store in "
                    + directory
                    + " contains data but no format record: the store is corrupt");
          });
    }
    try (WriteBatch batch = new WriteBatch()) {
      write(engine, batch, Layout.FORMAT);
      engine.write(batch);
    }
  }

  /**
   * Adds the format record for a plaintext format version to a batch, in the form that the engine's
   * codec stores.
   */
  static void write(RocksEngine engine, WriteBatch batch, String format) throws RocksDBException {
    byte[] value = engine.codec().format(format).getBytes(StandardCharsets.US_ASCII);
    engine.put(batch, Family.DEFAULT, Layout.FORMAT_KEY, Optional.of(value));
  }
}
