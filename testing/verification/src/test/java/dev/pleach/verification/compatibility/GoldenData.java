package dev.pleach.verification.compatibility;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Unpacks the data folders of earlier builds. The file {@code README.md} beside the archives says
 * how each archive was made. Each device has one database.
 */
final class GoldenData {
  static final Path ARCHIVES =
      Repository.root().resolve("testing/verification/src/test/resources/golden");

  /** The collection of all archives without photos. */
  static final String ITEMS = "items";

  static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** A time shortly after the clocks of the earlier builds have stopped. */
  private static final Instant CREATED = Instant.parse("2026-01-01T01:00:00Z");

  private GoldenData() {}

  /** Unpacks an archive, and returns its devices on the day of their creation. */
  static StoredDevices open(String archive, Path folder) throws IOException {
    unpack(archive, folder);
    return new StoredDevices(folder, CREATED);
  }

  /** Unpacks an archive, and returns its devices after their first invites have expired. */
  static StoredDevices openAfterExpiry(String archive, Path folder) throws IOException {
    unpack(archive, folder);
    return new StoredDevices(folder, CREATED.plus(Duration.ofDays(8)));
  }

  static void unpack(String archive, Path folder) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(ARCHIVES.resolve(archive + ".zip"))) {
      copy(zip.getPath("/"), folder);
    }
  }

  /** Copies the contents of a folder. Only the owner can read the copy, as keys require. */
  static void copy(Path source, Path target) throws IOException {
    boolean isPosix = target.getFileSystem().supportedFileAttributeViews().contains("posix");
    try (Stream<Path> entries = Files.walk(source)) {
      for (Path entry : entries.skip(1).toList()) {
        Path copy = Files.copy(entry, target.resolve(source.relativize(entry).toString()));
        if (isPosix) {
          String permissions = Files.isDirectory(copy) ? "rwx------" : "rw-------";
          Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString(permissions));
        }
      }
    }
  }

  static Database database(Pleach device) {
    return device.databases().getFirst();
  }

  static Collection items(Pleach device) {
    return database(device).collection(ITEMS);
  }

  /** Returns the items of a device, or an empty list if the collection has not arrived yet. */
  static List<Document> documents(Pleach device) {
    return database(device).localCollections().contains(ITEMS)
        ? items(device).find().toList()
        : List.of();
  }

  static Document json(String singleQuoted) {
    return Document.parse(singleQuoted.replace('\'', '"'));
  }
}
