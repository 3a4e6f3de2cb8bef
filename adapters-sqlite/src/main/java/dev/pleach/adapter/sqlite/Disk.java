package dev.pleach.adapter.sqlite;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** What the store asks of the file system. */
final class Disk {
  static final boolean IS_POSIX = File.separatorChar == '/';

  private Disk() {}

  /** Makes the folder of a file if it is missing, and returns the file's name without links. */
  static Path place(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException("it is a folder");
    }
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      return file.toRealPath(); // throws for a link to a disk that is not there
    }
    Path folder = folderOf(file.toAbsolutePath());
    makeFolder(folder);
    return folder.toRealPath().resolve(file.getFileName());
  }

  private static void makeFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      makeFolder(folderOf(folder));
      Files.createDirectories(folder, ownerOnly("rwx------"));
      syncFolderOf(folder);
    }
  }

  static Path folderOf(Path absolute) throws IOException {
    Path folder = absolute.getParent();
    if (folder == null) {
      throw new IOException(absolute + " is in no folder");
    }
    return folder;
  }

  /** Returns the file whose name is longer by an ending. */
  static Path beside(Path file, String ending) {
    return file.resolveSibling(file.getFileName() + ending);
  }

  static FileAttribute<?>[] ownerOnly(String permissions) {
    return IS_POSIX
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  /** Forces the name of a file to disk, where the system lets one: Windows opens no folder. */
  static void syncFolderOf(Path file) throws IOException {
    Path folder = folderOf(file);
    if (!IS_POSIX || !Files.isReadable(folder)) {
      return;
    }
    boolean isInterrupted = Thread.interrupted(); // it would close the channel
    try (FileChannel names = FileChannel.open(folder, StandardOpenOption.READ)) {
      names.force(true);
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
