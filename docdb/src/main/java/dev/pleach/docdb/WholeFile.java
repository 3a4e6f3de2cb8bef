package dev.pleach.docdb;

import dev.pleach.dag.InternalApi;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;

/**
 * Writes files atomically, so that a file appears under its name only when it is complete and on
 * disk. Until then, the content is in a temporary file in the same folder, whose name ends in
 * {@code .part}. Backups and exports use this class.
 *
 * @hidden
 */
@InternalApi
public final class WholeFile {
  /**
   * Produces the content of a file.
   *
   * @param <T> the type of the result that describes the written content
   * @hidden
   */
  @InternalApi
  public interface Content<T> {
    /** Writes the complete content, and returns a result. The caller closes the stream. */
    T writeTo(OutputStream out) throws IOException;
  }

  private WholeFile() {}

  /**
   * Writes a file atomically, and returns the result of the content function. If the write fails,
   * the file system is left unchanged. A pipe or a device, such as {@code /dev/null}, is written
   * directly.
   *
   * @param isReplacing whether to replace an existing file; if false, an existing file causes the
   *     write to fail
   */
  public static <T> T write(Path file, boolean isReplacing, Content<T> content) throws IOException {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.WRITE)) {
        return content.writeTo(out);
      }
    }
    if (Files.exists(file.resolveSibling(file.getFileName() + "-lock"))) {
      throw new IOException(file + " is a store and would be overwritten: specify another file");
    }
    String name =
        file.getFileName() + "." + Long.toHexString(new SecureRandom().nextLong()) + ".part";
    Path tempFile = file.resolveSibling(name);
    tempFile.toFile().deleteOnExit(); // Cleans up even if the process is interrupted.
    try {
      T result;
      try (OutputStream out = Files.newOutputStream(tempFile, StandardOpenOption.CREATE_NEW)) {
        result = content.writeTo(out);
      }
      try (FileChannel written = FileChannel.open(tempFile, StandardOpenOption.WRITE)) {
        written.force(true);
      }
      // A non-atomic replacement deletes the old file first, so a power failure could lose both.
      CopyOption[] options =
          isReplacing ? new CopyOption[] {StandardCopyOption.ATOMIC_MOVE} : new CopyOption[0];
      Path unused = Files.move(tempFile, file, options);
      boolean unusedIsForced = forceDirectory(file);
      return result;
    } finally {
      boolean unused = Files.deleteIfExists(tempFile);
    }
  }

  /**
   * Forces the directory entry of a file to disk. Returns false on systems that cannot force a
   * folder to disk, such as Windows.
   */
  private static boolean forceDirectory(Path file) {
    Path parent = file.toAbsolutePath().resolveSibling(".");
    try (FileChannel folder = FileChannel.open(parent, StandardOpenOption.READ)) {
      folder.force(true);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
