package dev.pleach.docdb.internal.backup;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BackupResult;
import dev.pleach.docdb.InvalidArchiveException;
import dev.pleach.docdb.WholeFile;
import dev.pleach.port.support.internal.RetryingFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Stores a backup as one file for each archive. An index file lists the archives, and is replaced
 * atomically after all archives are on disk. The folder therefore contains the previous backup
 * until the new backup is complete. Other files in the folder are ignored. Not thread-safe.
 */
public final class BackupFolder {
  private static final String INDEX = "backup.index";
  private static final String LOCK = "backup.lock";
  private static final String ARCHIVE_NAME = "backup-[0-9a-f]+-[0-9]+[.]car";
  private static final Pattern ARCHIVE = Pattern.compile(ARCHIVE_NAME);

  /** Matches the archives, and the temporary files that a killed process leaves. */
  private static final Pattern REPLACED =
      Pattern.compile(ARCHIVE_NAME + "|(" + ARCHIVE_NAME + "|" + INDEX + ")[.][0-9a-f]+[.]part");

  /** Writes the archives of a backup. */
  public interface Writer {
    BackupResult writeTo(ArchiveTarget target) throws IOException;
  }

  private final Path folder;

  public BackupFolder(Path folder) {
    this.folder = folder;
  }

  /**
   * Replaces the backup in the folder.
   *
   * @throws IOException if a file cannot be written, or if another backup is writing to the folder
   */
  public BackupResult write(Writer writer) throws IOException {
    try (FileChannel lock =
        FileChannel.open(
            folder.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (!tryLock(lock)) {
        throw new IOException("another backup is writing to '" + folder + "'; wait until it ends");
      }
      List<String> names = new ArrayList<>();
      BackupResult result = writeArchives(writer, names);
      byte[] index = (String.join("\n", names) + "\n").getBytes(StandardCharsets.UTF_8);
      WholeFile.writePrivate(
          folder.resolve(INDEX),
          out -> {
            out.write(index);
            return true;
          });
      deleteOtherArchives(new HashSet<>(names));
      return result;
    }
  }

  private static boolean tryLock(FileChannel file) throws IOException {
    try {
      return file.tryLock() != null;
    } catch (OverlappingFileLockException _) {
      return false;
    }
  }

  /** Adds the name of each archive to a list. Deletes the new archives after a failure. */
  private BackupResult writeArchives(Writer writer, List<String> names) throws IOException {
    String prefix = "backup-" + Long.toHexString(new SecureRandom().nextLong());
    Optional<Path> previous = findPreviousArchive();
    try {
      return writer.writeTo(
          archive -> {
            String name = String.format(Locale.ROOT, "%s-%04d.car", prefix, names.size() + 1);
            names.add(name);
            Path file = folder.resolve(name);
            return WholeFile.writePrivate(file, previous.orElse(file), archive);
          });
    } catch (IOException | RuntimeException e) {
      try {
        RetryingFiles.deleteAll(names.stream().map(folder::resolve).toList());
      } catch (IOException notDeleted) {
        e.addSuppressed(notDeleted); // The next backup deletes the archives.
      }
      throw e;
    }
  }

  /** Returns an archive of the previous backup, whose permissions the new archives get. */
  private Optional<Path> findPreviousArchive() {
    try {
      return listArchives().stream().findFirst();
    } catch (IOException | InvalidArchiveException _) {
      return Optional.empty();
    }
  }

  private void deleteOtherArchives(Set<String> kept) throws IOException {
    List<Path> replaced = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        String name = String.valueOf(file.getFileName());
        if (REPLACED.matcher(name).matches() && !kept.contains(name)) {
          replaced.add(file);
        }
      }
    }
    RetryingFiles.deleteAll(replaced);
  }

  /**
   * Opens a file, or the archives of a folder as one stream.
   *
   * @throws InvalidArchiveException if a folder lacks its index or a listed file
   */
  public static InputStream open(Path fileOrFolder) throws IOException {
    if (!Files.isDirectory(fileOrFolder)) {
      return Files.newInputStream(fileOrFolder);
    }
    List<InputStream> archives = new ArrayList<>();
    try {
      // All files are opened now, because the next backup may delete the files during the restore.
      for (Path file : new BackupFolder(fileOrFolder).listArchives()) {
        archives.add(Files.newInputStream(file));
      }
    } catch (IOException e) {
      new SequenceInputStream(Collections.enumeration(archives)).close();
      throw e;
    }
    return new SequenceInputStream(Collections.enumeration(archives));
  }

  private List<Path> listArchives() throws IOException {
    if (!Files.isRegularFile(folder.resolve(INDEX))) {
      throw incomplete("the file " + INDEX + " is missing");
    }
    List<Path> files = new ArrayList<>();
    for (String name : Files.readAllLines(folder.resolve(INDEX), StandardCharsets.ISO_8859_1)) {
      if (!ARCHIVE.matcher(name).matches()) {
        throw incomplete("the file " + INDEX + " is corrupt");
      }
      if (!Files.isRegularFile(folder.resolve(name))) {
        throw incomplete("the file " + name + " is missing");
      }
      files.add(folder.resolve(name));
    }
    return files;
  }

  private RuntimeException incomplete(String reason) {
    return ApiBridge.newInvalidArchiveException(
        "the folder '"
            + folder
            + "' contains no complete backup, because "
            + reason
            + "; use an intact copy, or restore the remaining archives one by one");
  }
}
