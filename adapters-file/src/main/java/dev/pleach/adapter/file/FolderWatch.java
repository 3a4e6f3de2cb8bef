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
 * Told by the system when something changes in a folder or right below it, on a thread that sleeps
 * meanwhile.
 */
final class FolderWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FolderWatch.class);

  /** File systems of this machine alone: of others the system does not hear all that happens. */
  private static final Set<String> LOCAL =
      Set.of("ext2", "ext3", "ext4", "btrfs", "xfs", "f2fs", "zfs", "tmpfs", "overlay", "ntfs");

  /** Pause after which a folder that has gone is looked for again. */
  private static final long AGAIN_SECONDS = 1;

  private static final WatchEvent.Kind<?>[] KINDS = {
    StandardWatchEventKinds.ENTRY_CREATE,
    StandardWatchEventKinds.ENTRY_MODIFY,
    StandardWatchEventKinds.ENTRY_DELETE
  };

  private final Path folder;
  private final WatchService service;
  private final Runnable changed;

  private FolderWatch(Path folder, WatchService service, Runnable changed) {
    this.folder = folder;
    this.service = service;
    this.changed = changed;
  }

  /** Begins to watch, or returns nothing if the system does not hear of all changes there. */
  static Optional<AutoCloseable> begin(Path folder, Runnable changed) {
    try {
      String type = Drives.of(folder).map(FileStore::type).orElse("unknown");
      String system = System.getProperty("os.name", "").toLowerCase(Locale.ROOT);
      if (!LOCAL.contains(type.toLowerCase(Locale.ROOT)) || system.contains("mac")) {
        return Optional.empty(); // on a Mac the JDK looks again and again, as others can as well
      }
      FolderWatch watch =
          new FolderWatch(folder, folder.getFileSystem().newWatchService(), changed);
      watch.register();
      Thread thread = new Thread(watch::run, "pleach-folder");
      thread.setDaemon(true);
      thread.start();
      return Optional.of(watch);
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("folder '{}' is looked at from time to time", folder, e);
      return Optional.empty();
    }
  }

  /** Watching a folder again does nothing. */
  private void register() throws IOException {
    folder.register(service, KINDS);
    try (DirectoryStream<Path> all = Files.newDirectoryStream(folder)) {
      for (Path one : all) {
        if (Files.isDirectory(one)) {
          registerIfThere(one);
        }
      }
    }
  }

  private void registerIfThere(Path one) throws IOException {
    try {
      one.register(service, KINDS);
    } catch (NoSuchFileException | NotDirectoryException e) {
      LOG.debug("'{}' has gone", one);
    }
  }

  private void run() {
    boolean isWatched = true;
    try {
      while (true) {
        WatchKey key = isWatched ? service.take() : service.poll(AGAIN_SECONDS, TimeUnit.SECONDS);
        if (key != null) {
          key.pollEvents();
          key.reset();
        }
        boolean wasWatched = isWatched;
        isWatched = isRegistered();
        if (isWatched || wasWatched) {
          changed.run(); // whoever looks finds out what is the matter
        }
      }
    } catch (ClosedWatchServiceException e) {
      LOG.debug("folder '{}' is not watched any more", folder);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns false if the folder has gone; the system forgets it then, also if it comes back. */
  private boolean isRegistered() {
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
