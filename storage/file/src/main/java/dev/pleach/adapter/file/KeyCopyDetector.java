package dev.pleach.adapter.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects whether a key file is a copy of the original file, for example in a data directory that
 * was restored from a backup. A copy must not continue the author chain of the original, because
 * the same edit of the same state would produce the same block and take effect only once.
 *
 * <p>The marker file {@code author.inode}, next to the key file, contains the inode number of the
 * key file in decimal. This class does not detect a copy if inode numbers are not stable (Windows,
 * FAT, network drives) or if a snapshot restores the inode number. In those cases the copy is
 * detected later, from the blocks that other peers send back.
 */
final class KeyCopyDetector {
  private static final Logger LOG = LoggerFactory.getLogger(KeyCopyDetector.class);

  /**
   * The file systems on which a file keeps the same inode number for as long as the file exists.
   */
  private static final Set<String> STABLE_INODE_TYPES =
      Set.of(
          "ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "tmpfs", "overlay", "apfs", "hfs");

  /**
   * The directory of app data on Android. Android does not report file system types, but this
   * directory is on ext4 or f2fs.
   */
  private static final String ANDROID_DATA_DIRECTORY = "/data";

  private final Path markerFile;

  private KeyCopyDetector(Path markerFile) {
    this.markerFile = markerFile;
  }

  /** Returns the detector whose marker file is next to the given key file. */
  static KeyCopyDetector of(Path key) {
    return new KeyCopyDetector(key.resolveSibling("author.inode"));
  }

  /**
   * Returns true if the inode number of the file differs from the recorded number. Creates the
   * marker file if it is missing.
   */
  boolean isCopy(Path file) throws IOException {
    Optional<String> inode = inode(file);
    if (inode.isEmpty()) {
      return false;
    }
    if (!Files.exists(markerFile, LinkOption.NOFOLLOW_LINKS)) {
      tryRecordInode(file); // An earlier release created the key.
      return false;
    }
    String recordedInode = new String(Files.readAllBytes(markerFile), StandardCharsets.ISO_8859_1);
    boolean isComplete =
        recordedInode.endsWith(
            "\n"); // The marker file may still be in the process of being written.
    return isComplete && !recordedInode.strip().equals(inode.get());
  }

  /**
   * Writes the marker file and ignores a failure. A full or read-only disk must not prevent the use
   * of a valid key.
   */
  private void tryRecordInode(Path file) {
    try {
      recordInode(file);
    } catch (IOException e) {
      LOG.debug("{} cannot be written: {}", markerFile, e.getMessage());
    }
  }

  /** Records the inode number of a file. The file keeps its inode number when it is renamed. */
  void recordInode(Path file) throws IOException {
    Optional<String> inode = inode(file);
    if (inode.isPresent()) {
      Files.write(markerFile, (inode.get() + "\n").getBytes(StandardCharsets.ISO_8859_1));
    }
  }

  private static Optional<String> inode(Path file) throws IOException {
    boolean hasStableInodes =
        file.getFileSystem().supportedFileAttributeViews().contains("unix")
            && Drives.of(file)
                .map(drive -> STABLE_INODE_TYPES.contains(drive.type()))
                .orElse(file.startsWith(ANDROID_DATA_DIRECTORY));
    return hasStableInodes
        ? Optional.of(
            String.valueOf(Files.getAttribute(file, "unix:ino", LinkOption.NOFOLLOW_LINKS)))
        : Optional.empty();
  }
}
