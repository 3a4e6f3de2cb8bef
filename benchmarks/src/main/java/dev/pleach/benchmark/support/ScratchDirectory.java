package dev.pleach.benchmark.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Holds the files of one benchmark run, private keys included.
 *
 * <p>The directory is created in the folder that contains {@code benchmarks.jar} or the compiled
 * classes, normally {@code benchmarks/target}. Git ignores that folder, so a run that is killed
 * leaves nothing that can be committed. The system's temporary folder is not used because it may be
 * in memory. The system property {@code pleach.benchmark.directory} selects another parent folder.
 */
public final class ScratchDirectory implements AutoCloseable {
  private final Path path;

  private ScratchDirectory(Path path) {
    this.path = path;
  }

  /** Creates an empty directory; throws {@link UncheckedIOException} if that fails. */
  public static ScratchDirectory create() {
    Path parent = parent();
    try {
      return new ScratchDirectory(Files.createTempDirectory(parent, "benchmark-data-"));
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot create a directory in "
              + parent.toAbsolutePath()
              + "; select another folder with -Dpleach.benchmark.directory",
          e);
    }
  }

  private static Path parent() {
    String named = System.getProperty("pleach.benchmark.directory");
    return named != null ? Path.of(named) : buildDirectory();
  }

  private static Path buildDirectory() {
    URL code = ScratchDirectory.class.getProtectionDomain().getCodeSource().getLocation();
    return Path.of(URI.create(code.toString())).resolve("..").normalize();
  }

  /** Returns the path of the directory. */
  public Path path() {
    return path;
  }

  /** Deletes the directory and its contents. */
  @Override
  public void close() {
    try (Stream<Path> found = Files.walk(path)) {
      List<Path> deepestFirst = found.sorted(Comparator.reverseOrder()).toList();
      for (Path file : deepestFirst) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + path, e);
    }
  }
}
