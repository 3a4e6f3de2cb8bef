package dev.pleach.docdb;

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
 * Writes files that appear when they are whole and on disk, as backups and exports do: until then
 * they have another name beside it, which ends in {@code .part}.
 */
public final class WholeFile {
  /**
   * Writes what a file is to have.
   *
   * @param <T> what there is to say of it
   */
  public interface Content<T> {
    /** Writes all of it; the stream is closed by whoever opened it. */
    T writeTo(OutputStream out) throws IOException;
  }

  private WholeFile() {}

  /**
   * Writes a file, or leaves everything as it was; returns what the content has to say. A pipe or a
   * device, such as {@code /dev/null}, takes the content as it comes.
   *
   * @param isReplacing whether one that is there makes way; otherwise it is a failure
   */
  public static <T> T write(Path file, boolean isReplacing, Content<T> content) throws IOException {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.WRITE)) {
        return content.writeTo(out);
      }
    }
    if (Files.exists(file.resolveSibling(file.getFileName() + "-lock"))) {
      throw new IOException(file + " is a store, and would be lost: name another file");
    }
    String name =
        file.getFileName() + "." + Long.toHexString(new SecureRandom().nextLong()) + ".part";
    Path part = file.resolveSibling(name);
    part.toFile().deleteOnExit(); // also if somebody interrupts it
    try {
      T said;
      try (OutputStream out = Files.newOutputStream(part, StandardOpenOption.CREATE_NEW)) {
        said = content.writeTo(out);
      }
      try (FileChannel written = FileChannel.open(part, StandardOpenOption.WRITE)) {
        written.force(true);
      }
      // Other ways of replacing delete the former file first, and a power cut would leave none.
      CopyOption[] options =
          isReplacing ? new CopyOption[] {StandardCopyOption.ATOMIC_MOVE} : new CopyOption[0];
      Path unused = Files.move(part, file, options);
      boolean unusedToo = forceName(file);
      return said;
    } finally {
      boolean unused = Files.deleteIfExists(part);
    }
  }

  /** Returns false where folders cannot be forced to disk, as on Windows. */
  private static boolean forceName(Path file) {
    Path parent = file.toAbsolutePath().resolveSibling(".");
    try (FileChannel folder = FileChannel.open(parent, StandardOpenOption.READ)) {
      folder.force(true);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
