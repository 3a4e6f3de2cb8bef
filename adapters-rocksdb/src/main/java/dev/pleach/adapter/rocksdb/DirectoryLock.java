package dev.pleach.adapter.rocksdb;

import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reserves a data directory for one store by locking {@code DIRECTORY/store.lock}. The file is
 * never deleted. The lock is released at the latest when the process ends.
 *
 * <p>RocksDB has its own lock, but reports the reason for a failed lock only as a localized system
 * message.
 */
final class DirectoryLock implements AutoCloseable {
  /**
   * The directories that this process has locked. File locks belong to the process, so opening and
   * closing the lock file a second time would release the first lock.
   */
  private static final Set<Path> LOCKED_DIRECTORIES = ConcurrentHashMap.newKeySet();

  private final Path lockedDirectory;
  private final FileChannel file;

  private DirectoryLock(Path lockedDirectory, FileChannel file) {
    this.lockedDirectory = lockedDirectory;
    this.file = file;
  }

  /**
   * Locks an existing directory.
   *
   * @throws StoreInUseException if another store holds the lock
   */
  static DirectoryLock acquire(Path directory) {
    boolean isInterrupted = Thread.interrupted(); // an interrupt would close the channel
    try {
      Path real = directory.toRealPath();
      if (!LOCKED_DIRECTORIES.add(real)) {
        throw inUse(directory);
      }
      try {
        return new DirectoryLock(real, lock(directory));
      } catch (IOException | RuntimeException e) {
        LOCKED_DIRECTORIES.remove(real);
        throw e;
      }
    } catch (IOException e) {
      throw new StoreException(
          "data directory " + directory + " cannot be locked: " + e.getMessage(), e);
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static FileChannel lock(Path directory) throws IOException {
    Set<OpenOption> options =
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    FileChannel file =
        FileChannel.open(
            directory.resolve("store.lock"),
            options,
            DataDirectory.ownerOnly(directory, "rw-------"));
    try {
      if (file.tryLock() != null) {
        return file;
      }
    } catch (OverlappingFileLockException e) {
      // Another copy of this class in the same process holds the lock.
    } catch (IOException e) {
      file.close();
      throw e;
    }
    file.close();
    throw inUse(directory);
  }

  private static StoreInUseException inUse(Path directory) {
    return new StoreInUseException(
        "data directory "
            + directory
            + " is in use by another process or store: stop that process or store, or specify"
            + " another directory");
  }

  @Override
  public void close() throws IOException {
    file.close();
    LOCKED_DIRECTORIES.remove(lockedDirectory);
  }
}
