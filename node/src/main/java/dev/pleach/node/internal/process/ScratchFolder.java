package dev.pleach.node.internal.process;

import dev.pleach.port.support.internal.RetryingFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A temporary folder that is deleted on close. */
public final class ScratchFolder implements AutoCloseable {
  private final Path path;

  public ScratchFolder(String prefix) {
    try {
      path = Files.createTempDirectory(prefix);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a temporary folder: " + e.getMessage(), e);
    }
  }

  public Path path() {
    return path;
  }

  /** Returns the total size of all files in the folder. */
  public long bytes() {
    return all().stream().filter(Files::isRegularFile).mapToLong(ScratchFolder::size).sum();
  }

  private static long size(Path file) {
    try {
      return Files.size(file);
    } catch (IOException _) {
      return 0;
    }
  }

  private List<Path> all() {
    try (Stream<Path> files = Files.walk(path)) {
      return files.sorted(Comparator.reverseOrder()).toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + path + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    try {
      RetryingFiles.deleteAll(all());
    } catch (IOException e) {
      System.err.println("pleach: cannot delete " + path + ": " + e.getMessage());
    }
  }
}
