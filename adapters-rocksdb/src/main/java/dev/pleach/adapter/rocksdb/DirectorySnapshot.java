package dev.pleach.adapter.rocksdb;

import dev.pleach.port.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A point-in-time copy of a data directory in a temporary directory. The copy can be opened while
 * another process writes to the original, or if the original is read-only.
 *
 * <p>Table files are immutable, so the copy links to them. The write-ahead log and the manifests
 * are copied. If a manifest changes during the copy, a table file or a part of the log may be
 * missing, so the copy is repeated. The durability marker is copied first, because the marker may
 * lag behind the log but must not be ahead of the log.
 */
final class DirectorySnapshot implements AutoCloseable {
  /** The maximum number of copy attempts. A manifest changes once per several megabytes written. */
  private static final int MAX_ATTEMPTS = 20;

  private static final Logger LOG = LoggerFactory.getLogger(DirectorySnapshot.class);

  private final Path directory;

  /** The shutdown hook that deletes the copy if the process exits while the snapshot is open. */
  private final Thread shutdownHook = new Thread(this::deleteIfPossible, "pleach-snapshot-end");

  private DirectorySnapshot(Path directory) {
    this.directory = directory;
    Runtime.getRuntime().addShutdownHook(shutdownHook);
  }

  /**
   * Creates a snapshot of a data directory.
   *
   * @throws StoreException if the directory contains no store, or the store cannot be read
   */
  static DirectorySnapshot of(Path original) {
    try {
      for (int i = 0; i < MAX_ATTEMPTS; i++) {
        DirectorySnapshot snapshot =
            new DirectorySnapshot(Files.createTempDirectory("pleach-snapshot-"));
        if (snapshot.copyFrom(original)) {
          return snapshot;
        }
        snapshot.close();
      }
    } catch (IOException e) {
      throw new StoreException(
          "the store in " + original + " cannot be read: " + e.getMessage(), e);
    }
    throw new StoreException(
        "the store in " + original + " changes too fast to take a snapshot: try again later");
  }

  Path directory() {
    return directory;
  }

  /**
   * Copies the original directory. Returns false if concurrent changes made the copy inconsistent.
   */
  private boolean copyFrom(Path original) throws IOException {
    Path files = original.resolve("store");
    Path copies = Files.createDirectory(directory.resolve("store"));
    List<String> before = manifestVersions(files);
    try {
      if (Files.exists(DurabilityMarker.file(original))) {
        Files.copy(DurabilityMarker.file(original), DurabilityMarker.file(directory));
      }
      for (Path file : list(files)) {
        String name = file.getFileName().toString();
        if (name.endsWith(".sst") || name.endsWith(".blob")) {
          link(copies.resolve(name), file);
        } else if (!name.startsWith("LOG") && !name.equals("LOCK")) {
          Files.copy(file, copies.resolve(name));
        }
      }
    } catch (NoSuchFileException e) { // the file was deleted after it was listed
      return false;
    }
    return manifestVersions(files).equals(before);
  }

  private static List<Path> list(Path files) throws IOException {
    try (Stream<Path> found = Files.list(files)) {
      return found.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)).toList();
    }
  }

  /**
   * Returns the names and lengths of the manifests. A manifest changes only by growing or by
   * getting a new name.
   */
  private static List<String> manifestVersions(Path files) throws IOException {
    return list(files).stream()
        .filter(file -> file.getFileName().toString().startsWith("MANIFEST"))
        .map(file -> file.getFileName() + " " + file.toFile().length())
        .sorted()
        .toList();
  }

  private static void link(Path link, Path file) throws IOException {
    try {
      Files.createSymbolicLink(link, file.toRealPath());
    } catch (NoSuchFileException e) {
      throw e;
    } catch (IOException | UnsupportedOperationException e) { // e.g. most users on Windows
      Files.copy(file, link);
    }
  }

  private void deleteIfPossible() {
    try {
      EncryptionMigration.deleteRecursively(directory);
    } catch (IOException e) {
      LOG.warn("{} could not be deleted: {}", directory, e.getMessage());
    }
  }

  @Override
  public void close() {
    try {
      boolean unused = Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException e) {
      return; // the process is exiting, and the shutdown hook deletes the copy
    }
    deleteIfPossible();
  }
}
