package dev.pleach.adapter.rocksdb;

import dev.pleach.port.StoreException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;
import java.util.Set;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the last acknowledged sequence number in a file next to the RocksDB files, so that a
 * truncated write-ahead log or manifest is detected.
 *
 * <p>A log may have lost its end, or its last records may be unreadable because one length field is
 * corrupt. To RocksDB, both cases look like an unacknowledged torn write, and RocksDB silently
 * discards the rest of the log. Therefore RocksDB's sequence number is written to the marker after
 * each forced write and before the acknowledgement. The marker can lag behind the log but is never
 * ahead of the log. A store that recovers less than the marker has lost acknowledged writes.
 *
 * <p>After a process crash, the marker is exact. A power failure may lose marker updates that were
 * not forced to disk. Forcing every update would make commits twice as slow, so only the first
 * update and every {@value #UPDATES_PER_SYNC}th update after it are forced.
 *
 * <p>The file {@code DIRECTORY/store.acknowledged} has 12 bytes, big-endian: sequence number (8),
 * CRC32C of those eight bytes (4). A malformed file is ignored.
 */
final class DurabilityMarker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DurabilityMarker.class);
  private static final int BYTES = 12;
  private static final int UPDATES_PER_SYNC = 256;

  private final Path file;

  /**
   * The marker file. This is not a channel, because an interrupt of the committing thread would
   * close a channel.
   */
  private final RandomAccessFile bytes;

  private long updateCount;

  private DurabilityMarker(Path file, RandomAccessFile bytes) {
    this.file = file;
    this.bytes = bytes;
  }

  static DurabilityMarker open(Path directory) {
    Path file = file(directory);
    Set<OpenOption> options =
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    try {
      FileChannel.open(file, options, DataDirectory.ownerOnly(directory, "rw-------")).close();
      return new DurabilityMarker(file, new RandomAccessFile(file.toFile(), "rw"));
    } catch (IOException e) {
      throw new StoreException(file + " cannot be opened: " + e.getMessage(), e);
    }
  }

  static Path file(Path directory) {
    return directory.resolve("store.acknowledged");
  }

  Path file() {
    return file;
  }

  /**
   * Returns the sequence number that recovery must reach, or 0 if the file is corrupt. Returns
   * empty if the file did not exist, either because the store is new or because the user deleted
   * the file to continue with the remaining data.
   */
  OptionalLong acknowledged() {
    byte[] read = new byte[BYTES];
    try {
      if (bytes.length() == 0) {
        return OptionalLong.empty();
      }
      bytes.seek(0);
      ByteBuffer record = ByteBuffer.wrap(read, 0, Math.max(0, bytes.read(read)));
      if (bytes.length() == BYTES && record.getInt(Long.BYTES) == checksum(record.getLong(0))) {
        return OptionalLong.of(record.getLong(0));
      }
      LOG.warn("{} is corrupt and is ignored", file);
      return OptionalLong.of(0);
    } catch (IOException e) {
      throw new StoreException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  /**
   * Records the sequence number that is about to be acknowledged. Not thread-safe. A failure
   * weakens the recovery check but loses no data.
   */
  void update(long sequence) {
    ByteBuffer record = ByteBuffer.allocate(BYTES);
    record.putLong(sequence).putInt(checksum(sequence));
    try {
      bytes.seek(0);
      bytes.write(record.array());
      if (updateCount++ % UPDATES_PER_SYNC == 0) {
        bytes.getFD().sync();
      }
    } catch (IOException e) {
      LOG.warn("{} cannot be written: {}", file, e.getMessage());
    }
  }

  private static int checksum(long sequence) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Long.BYTES).putLong(sequence).flip());
    return (int) crc.getValue();
  }

  @Override
  public void close() throws IOException {
    bytes.close();
  }
}
