package dev.pleach.adapter.sqlite;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The bytes of a store's database file and write-ahead log, as a killed process leaves them. */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
record StoreImage(byte[] file, byte[] log) {
  static StoreImage of(Path file) throws IOException {
    Path log = WalFile.pathOf(file);
    return new StoreImage(
        Files.readAllBytes(file), Files.exists(log) ? Files.readAllBytes(log) : new byte[0]);
  }

  /** Writes both files into a new subfolder, and returns the path of the database file. */
  Path writeToNewSubfolder(Path folder) throws IOException {
    Path written = Files.createTempDirectory(folder, "image").resolve("pleach.db");
    Files.write(WalFile.pathOf(written), log);
    return Files.write(written, file);
  }

  boolean contains(String word) {
    return Stream.of(file, log)
        .anyMatch(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains(word));
  }

  static List<String> names(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(found -> found.getFileName().toString()).toList();
    }
  }
}
