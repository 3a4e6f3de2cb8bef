package dev.pleach.benchmark.support;

import java.nio.file.Files;
import java.nio.file.Path;

/** Validates the output files that options name. */
public final class OutputFiles {
  private OutputFiles() {}

  /**
   * Returns the output file that an option names. Checks the path first, so that a run of several
   * minutes does not fail at its end.
   *
   * @throws BadInputException if the path is a folder, or if its parent folder does not exist
   */
  public static Path requireWritableFile(String option, String text) {
    Path file = Path.of(text);
    Path folder = file.toAbsolutePath().getParent();
    if (Files.isDirectory(file) || folder == null || !Files.isDirectory(folder)) {
      throw new BadInputException(
          option + " " + file + " cannot be written; name a file in an existing folder");
    }
    return file;
  }
}
