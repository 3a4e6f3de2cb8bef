package dev.pleach.adapter.file;

import dev.pleach.dag.Digest;
import dev.pleach.port.NameSystem;
import dev.pleach.port.StorageException;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores records as files: the record {@code a/b} is the file {@code records/a/b}. A file that
 * another tool has put in the same directory, such as {@code a/b (conflicted copy 2026-01-02)}, is
 * also a record, unless it is an internal file of that tool or of the operating system.
 */
final class FolderRecordStore implements NameSystem {
  private static final Pattern DIRECTORY_NAME = Pattern.compile("[a-z0-9-]+");

  /**
   * Matches the names that operating systems, browsers and sync tools give to hidden and incomplete
   * files.
   */
  private static final Pattern IGNORED_FILE =
      Pattern.compile(
          "[.~].*|.*~|.*\\.(tmp|part|partial|drivepart|crdownload|!sync)"
              + "|desktop\\.ini|thumbs\\.db|icon\r",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  /** Matches the placeholder that iCloud leaves when it evicts a file from this device. */
  private static final Pattern ICLOUD_PLACEHOLDER = Pattern.compile("\\.(.+)\\.icloud");

  private final Folder folder;
  private volatile boolean isClosed;

  FolderRecordStore(Folder folder) {
    this.folder = folder;
  }

  private Path records() {
    if (isClosed) {
      throw new StorageException("folder '" + folder + "' is closed");
    }
    return folder.records();
  }

  @Override
  public SortedMap<String, String> list(String name) {
    SortedMap<String, String> found = new TreeMap<>();
    files(name)
        .forEach(
            (record, file) ->
                readRecord(file).ifPresent(named -> found.put(record, named.version())));
    return found;
  }

  /** Returns the files of a record directory, keyed by record name. */
  private SortedMap<String, Path> files(String name) {
    Path records = records();
    SortedMap<String, Path> files = new TreeMap<>();
    if (DIRECTORY_NAME.matcher(name).matches()) {
      int number = 1;
      for (Path directory : folder.withDuplicates(records, name)) {
        for (Path file : filesIn(directory)) {
          String record = name + "/" + file.getFileName();
          Path first = files.putIfAbsent(record, file);
          if (first != null && !first.equals(file)) {
            files.put(record + " of folder " + number, file);
          }
        }
        number++;
      }
    }
    return files;
  }

  private List<Path> filesIn(Path directory) {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(directory)) {
      for (Path file : all) {
        Matcher evicted = ICLOUD_PLACEHOLDER.matcher(file.getFileName().toString());
        if (evicted.matches()) {
          files.add(file.resolveSibling(evicted.group(1)));
        } else if (!IGNORED_FILE.matcher(file.getFileName().toString()).matches()
            && !Files.isDirectory(file)) {
          files.add(file);
        }
      }
    } catch (NoSuchFileException | NotDirectoryException _) {
      return files;
    } catch (DirectoryIteratorException | IOException e) {
      throw folder.failure("cannot be read", e);
    }
    return files;
  }

  private Optional<Named> readRecord(Path file) {
    return folder
        .read(file, RECORD_BYTES_MAX)
        .map(bytes -> new Named(bytes, Digest.sha256(bytes).hex()));
  }

  /**
   * Looks up a file by its name in the directory listing, so that no record name can refer to a
   * path outside the folder.
   */
  private Optional<Path> find(String name) {
    int slash = name.indexOf('/');
    return Optional.ofNullable(files(name.substring(0, Math.max(slash, 0))).get(name));
  }

  @Override
  public Optional<Named> read(String name) {
    return find(name).flatMap(this::readRecord);
  }

  /**
   * Writes a record if its current version is the expected one. Detects concurrent writes by this
   * process, but not a write by another process between the version check and the write.
   */
  @Override
  public Optional<String> write(String name, byte[] bytes, Optional<String> expectedVersion) {
    NameSystem.requireWritable(name, bytes);
    synchronized (FolderRecordStore.class) {
      if (!read(name).map(Named::version).equals(expectedVersion)) {
        return Optional.empty();
      }
      folder.write(find(name).orElseGet(() -> records().resolve(name)), bytes);
      return Optional.of(Digest.sha256(bytes).hex());
    }
  }

  @Override
  public void delete(String name) {
    find(name).ifPresent(folder::delete);
  }

  @Override
  public Optional<AutoCloseable> watch(Runnable onChange) {
    return FolderWatcher.start(records(), onChange);
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
