package dev.pleach.adapter.sqlite;

import dev.pleach.port.StoreInUseException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves a database file for one store by locking {@code FILE-lock}. The lock file is never
 * deleted. The lock is released at the latest when the process ends.
 */
final class StoreLock {
  private static final Logger LOG = LoggerFactory.getLogger(StoreLock.class);

  /**
   * The files that this process has locked. File locks belong to the process, so opening and
   * closing the lock file a second time would release the first lock.
   */
  private static final Set<Path> LOCKED_FILES = ConcurrentHashMap.newKeySet();

  private final Path file;
  private final FileChannel channel;

  private StoreLock(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /**
   * Locks a file, or throws {@link StoreInUseException}. The path must contain no symbolic links.
   */
  static StoreLock acquire(Path file) throws IOException {
    if (!LOCKED_FILES.add(file)) {
      throw SqliteExceptions.inUse(file);
    }
    try {
      return new StoreLock(file, lock(file));
    } catch (IOException | RuntimeException e) {
      LOCKED_FILES.remove(file);
      throw e;
    }
  }

  private static FileChannel lock(Path file) throws IOException {
    FileChannel channel =
        FileChannel.open(
            FileOperations.withSuffix(file, "-lock"),
            EnumSet.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
            FileOperations.ownerOnly("rw-------"));
    try {
      if (channel.tryLock() != null) {
        return channel;
      }
    } catch (OverlappingFileLockException e) {
      // Another copy of this class in the same process holds the lock.
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    channel.close();
    throw SqliteExceptions.inUse(file);
  }

  void close() {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.warn("the lock of {} cannot be closed: {}", file, e.toString());
    }
    LOCKED_FILES.remove(file);
  }
}
