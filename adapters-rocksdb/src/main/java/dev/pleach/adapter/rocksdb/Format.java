package dev.pleach.adapter.rocksdb;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Checks and writes the format record, which identifies the {@link Layout} version of a store. */
final class Format {
  private static final String WHAT = "the format record";

  private final Engine engine;
  private final Path directory;

  Format(Engine engine, Path directory) {
    this.engine = engine;
    this.directory = directory;
  }

  /** Writes the format record if the store is empty, and throws if the store has another format. */
  void check() throws RocksDBException {
    Optional<byte[]> stored = engine.get(Family.DEFAULT, Layout.FORMAT_KEY, () -> WHAT);
    if (stored.isEmpty()) {
      begin();
      return;
    }
    String format = new String(stored.get(), StandardCharsets.US_ASCII);
    RecordForm form = engine.form();
    if (format.equals(form.format(Layout.FORMAT))
        || format.equals(form.format(Layout.FORMAT_WITH_DROPPED))) {
      return;
    }
    if (EncryptedForm.isFormat(format)) {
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

  private void begin() throws RocksDBException {
    for (Family family : Family.values()) {
      engine.scan(
          family,
          new byte[0],
          new byte[0],
          () -> WHAT,
          (key, value) -> {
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
  static void write(Engine engine, WriteBatch batch, String format) throws RocksDBException {
    byte[] value = engine.form().format(format).getBytes(StandardCharsets.US_ASCII);
    engine.put(batch, Family.DEFAULT, Layout.FORMAT_KEY, Optional.of(value));
  }
}
