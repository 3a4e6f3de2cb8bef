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
final class CopyMark {
  private static final Logger LOG = LoggerFactory.getLogger(CopyMark.class);

  /**
   * The file systems on which a file keeps the same inode number for as long as the file exists.
   */
  private static final Set<String> LASTING =
      Set.of(
          "ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "tmpfs", "overlay", "apfs", "hfs");

  /**
   * The directory of app data on Android. Android does not report file system types, but this
   * directory is on ext4 or f2fs.
   */
  private static final String OF_ANDROID_APPS = "/data";

  private final Path mark;

  private CopyMark(Path mark) {
    this.mark = mark;
  }

  /** Returns the detector whose marker file is next to the given key file. */
  static CopyMark of(Path key) {
    return new CopyMark(key.resolveSibling("author.inode"));
  }

  /**
   * Returns true if the inode number of the file differs from the recorded number. Creates the
   * marker file if it is missing.
   */
  boolean isOfCopy(Path file) throws IOException {
    Optional<String> inode = inode(file);
    if (inode.isEmpty()) {
      return false;
    }
    if (!Files.exists(mark, LinkOption.NOFOLLOW_LINKS)) {
      writeIfPossible(file); // An earlier release created the key.
      return false;
    }
    String marked = new String(Files.readAllBytes(mark), StandardCharsets.ISO_8859_1);
    boolean isWhole =
        marked.endsWith("\n"); // The marker file may still be in the process of being written.
    return isWhole && !marked.strip().equals(inode.get());
  }

  /**
   * Writes the marker file and ignores a failure. A full or read-only disk must not prevent the use
   * of a valid key.
   */
  private void writeIfPossible(Path file) {
    try {
      write(file);
    } catch (IOException e) {
      LOG.debug("{} cannot be written: {}", mark, e.getMessage());
    }
  }

  /** Records the inode number of a file. The file keeps its inode number when it is renamed. */
  void write(Path file) throws IOException {
    Optional<String> inode = inode(file);
    if (inode.isPresent()) {
      Files.write(mark, (inode.get() + "\n").getBytes(StandardCharsets.ISO_8859_1));
    }
  }

  private static Optional<String> inode(Path file) throws IOException {
    boolean isLasting =
        file.getFileSystem().supportedFileAttributeViews().contains("unix")
            && Drives.of(file)
                .map(drive -> LASTING.contains(drive.type()))
                .orElse(file.startsWith(OF_ANDROID_APPS));
    return isLasting
        ? Optional.of(
            String.valueOf(Files.getAttribute(file, "unix:ino", LinkOption.NOFOLLOW_LINKS)))
        : Optional.empty();
  }
}
