package dev.pleach.adapter.file;

import dev.pleach.port.StoreException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/**
 * Creates and checks files and directories that only their owner may access, on file systems that
 * support ownership.
 */
final class OwnerOnlyFiles {
  private static final Set<PosixFilePermission> OWNER_PERMISSIONS =
      EnumSet.of(
          PosixFilePermission.OWNER_READ,
          PosixFilePermission.OWNER_WRITE,
          PosixFilePermission.OWNER_EXECUTE);

  private OwnerOnlyFiles() {}

  static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /**
   * Returns the attributes that set the permissions when a file is created. Setting the permissions
   * after creation would leave the file exposed for a moment.
   */
  static FileAttribute<?>[] attributes(Path path, String permissions) {
    return isPosix(path)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  /**
   * Creates a directory and returns true, or returns false if the directory already exists. A
   * symbolic link to a directory is rejected.
   */
  static boolean createDirectory(Path directory) throws IOException {
    try {
      Files.createDirectory(directory, attributes(directory, "rwx------"));
      OwnerAcl.apply(directory);
      return true;
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
        throw new StoreException(
            directory + " is a symbolic link or not a directory: specify the directory itself", e);
      }
      return false;
    }
  }

  /**
   * Rejects a path that anyone other than its owner may read or modify, if the file system enforces
   * permissions. FAT and some network drives report the same permissions for every file and ignore
   * permission changes.
   *
   * @param directory the path itself or the directory that contains the path
   */
  static void requireOwnerOnly(Path path, String mode, Path directory) throws IOException {
    if (!isPosix(path)) {
      return;
    }
    Set<PosixFilePermission> permissions =
        Files.getPosixFilePermissions(path, LinkOption.NOFOLLOW_LINKS);
    if (!OWNER_PERMISSIONS.containsAll(permissions) && !ignoresPermissions(directory)) {
      throw new StoreException(
          String.format(
              "%s is accessible to users other than its owner (%s): run 'chmod %s %s'",
              path, PosixFilePermissions.toString(permissions), mode, path));
    }
  }

  /**
   * Returns true if a file that is created in the directory with owner-only permissions is
   * nevertheless accessible to other users.
   */
  static boolean ignoresPermissions(Path directory) throws IOException {
    if (!isPosix(directory)) {
      return OwnerAcl.isMissing(directory);
    }
    Path probe =
        Files.createTempFile(directory, "probe-", ".part", attributes(directory, "rw-------"));
    try {
      return !OWNER_PERMISSIONS.containsAll(Files.getPosixFilePermissions(probe));
    } finally {
      Files.delete(probe);
    }
  }
}
