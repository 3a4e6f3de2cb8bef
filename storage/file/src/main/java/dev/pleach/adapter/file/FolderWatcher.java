package dev.pleach.adapter.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches a folder and its direct subdirectories for changes, using operating system notifications.
 * A dedicated thread blocks until a notification arrives.
 */
final class FolderWatcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FolderWatcher.class);

  /**
   * The local file system types. On other file systems the operating system does not report every
   * change.
   */
  private static final Set<String> LOCAL_FILE_SYSTEMS =
      Set.of("ext2", "ext3", "ext4", "btrfs", "xfs", "f2fs", "zfs", "tmpfs", "overlay", "ntfs");

  /** The interval at which the watcher checks whether a deleted folder exists again. */
  private static final long RETRY_SECONDS = 1;

  private static final WatchEvent.Kind<?>[] KINDS = {
    StandardWatchEventKinds.ENTRY_CREATE,
    StandardWatchEventKinds.ENTRY_MODIFY,
    StandardWatchEventKinds.ENTRY_DELETE
  };

  private final Path folder;
  private final WatchService service;
  private final Runnable onChange;

  private FolderWatcher(Path folder, WatchService service, Runnable onChange) {
    this.folder = folder;
    this.service = service;
    this.onChange = onChange;
  }

  /**
   * Starts watching a folder. Returns empty if the operating system does not report every change in
   * that folder.
   */
  static Optional<AutoCloseable> start(Path folder, Runnable onChange) {
    try {
      String type = Drives.of(folder).map(FileStore::type).orElse("unknown");
      String system = System.getProperty("os.name", "").toLowerCase(Locale.ROOT);
      if (!LOCAL_FILE_SYSTEMS.contains(type.toLowerCase(Locale.ROOT)) || system.contains("mac")) {
        return Optional.empty(); // On macOS the JDK polls, which the caller can do equally well.
      }
      FolderWatcher watch =
          new FolderWatcher(folder, folder.getFileSystem().newWatchService(), onChange);
      watch.register();
      Thread thread = new Thread(watch::run, "pleach-folder");
      thread.setDaemon(true);
      thread.start();
      return Optional.of(watch);
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("folder '{}' cannot be watched and is polled instead", folder, e);
      return Optional.empty();
    }
  }

  /** Registers the folder and its subdirectories. Registering a directory again has no effect. */
  private void register() throws IOException {
    folder.register(service, KINDS);
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
      for (Path entry : entries) {
        if (Files.isDirectory(entry)) {
          registerIfExists(entry);
        }
      }
    }
  }

  private void registerIfExists(Path entry) throws IOException {
    try {
      entry.register(service, KINDS);
    } catch (NoSuchFileException | NotDirectoryException _) {
      LOG.debug("'{}' no longer exists", entry);
    }
  }

  private void run() {
    boolean isWatched = true;
    try {
      while (true) {
        WatchKey key = isWatched ? service.take() : service.poll(RETRY_SECONDS, TimeUnit.SECONDS);
        if (key != null) {
          key.pollEvents();
          key.reset();
        }
        boolean wasWatched = isWatched;
        isWatched = tryRegister();
        if (isWatched || wasWatched) {
          onChange.run(); // The listener reads the folder and discovers any problem itself.
        }
      }
    } catch (ClosedWatchServiceException _) {
      LOG.debug("folder '{}' is no longer watched", folder);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Registers the folder again and returns false if the folder no longer exists. The operating
   * system drops the registration of a deleted folder and does not restore it when the folder is
   * recreated.
   */
  private boolean tryRegister() {
    try {
      register();
      return true;
    } catch (IOException e) {
      LOG.debug("folder '{}' cannot be watched now", folder, e);
      return false;
    }
  }

  @Override
  public void close() {
    try {
      service.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
