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
 * Tells whether a key file is a copy of the one that was made, as in a data directory restored from
 * a backup. A copy must not write on in its original's chain: the same edit of the same state would
 * be the same block, and count once.
 *
 * <p>The file {@code author.inode} beside the key holds the key file's inode number in decimal.
 * Where that does not last (Windows, FAT, network drives), or a snapshot brings it back, nothing is
 * noticed here; then blocks that come back from others tell.
 */
final class CopyMark {
  private static final Logger LOG = LoggerFactory.getLogger(CopyMark.class);

  /** File systems on which a file has one inode number as long as it is there. */
  private static final Set<String> LASTING =
      Set.of(
          "ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "tmpfs", "overlay", "apfs", "hfs");

  /** Android names no file system; what apps keep here is on ext4 or f2fs. */
  private static final String OF_ANDROID_APPS = "/data";

  private final Path mark;

  private CopyMark(Path mark) {
    this.mark = mark;
  }

  /** Returns the mark beside a key. */
  static CopyMark of(Path key) {
    return new CopyMark(key.resolveSibling("author.inode"));
  }

  /** True if the file is not the one that was marked; without a mark it gets one. */
  boolean isOfCopy(Path file) throws IOException {
    Optional<String> inode = inode(file);
    if (inode.isEmpty()) {
      return false;
    }
    if (!Files.exists(mark, LinkOption.NOFOLLOW_LINKS)) {
      writeIfPossible(file); // an earlier release made the key
      return false;
    }
    String marked = new String(Files.readAllBytes(mark), StandardCharsets.ISO_8859_1);
    boolean isWhole = marked.endsWith("\n"); // it may be just being written
    return isWhole && !marked.strip().equals(inode.get());
  }

  /** A full disk, or one that is only read, must not keep a sound key from being used. */
  private void writeIfPossible(Path file) {
    try {
      write(file);
    } catch (IOException e) {
      LOG.debug("{} cannot be written: {}", mark, e.getMessage());
    }
  }

  /** Marks a file, which keeps its inode when it gets another name. */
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
