package dev.pleach.adapter.file;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** What files lie on. */
final class Drives {
  private Drives() {}

  /** Returns the drive of a file, or empty where nobody may ask, as on Android. */
  static Optional<FileStore> of(Path file) throws IOException {
    try {
      return Optional.of(Files.getFileStore(file));
    } catch (SecurityException e) {
      return Optional.empty();
    }
  }
}
