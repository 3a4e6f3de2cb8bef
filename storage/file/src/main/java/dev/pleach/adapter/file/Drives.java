package dev.pleach.adapter.file;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Looks up the drive that contains a file. */
final class Drives {
  private Drives() {}

  /** Returns the drive of a file, or empty if the platform forbids the query, as Android does. */
  static Optional<FileStore> of(Path file) throws IOException {
    try {
      return Optional.of(Files.getFileStore(file));
    } catch (SecurityException _) {
      return Optional.empty();
    }
  }
}
