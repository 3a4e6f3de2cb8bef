package files;

import dev.pleach.port.PeerId;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Creates and removes the folders of connections. A connection folder contains a single folder,
 * {@code DIALLER.NUMBER}, with one inbox folder for each end. Connection folders appear and
 * disappear atomically, by being moved.
 */
final class Folders {
  private Folders() {}

  /**
   * Creates a connection folder unless it exists. If two peers dial each other at the same time,
   * exactly one succeeds.
   */
  static void create(Path folder, Path connectionFolder, PeerId self, PeerId remote)
      throws IOException {
    Path staging = Files.createTempDirectory(folder, "new");
    Path inboxes = staging.resolve(self + "." + staging.getFileName());
    Files.createDirectories(inboxes.resolve(self.toString()));
    Files.createDirectories(inboxes.resolve(remote.toString()));
    try {
      Files.move(staging, connectionFolder, StandardCopyOption.ATOMIC_MOVE);
    } catch (FileSystemException e) {
      delete(staging);
      if (!Files.exists(connectionFolder)) {
        throw e;
      }
    }
  }

  /** Ends a connection atomically for both ends, even while they are using its folder. */
  static void remove(Path connectionFolder) throws IOException {
    Path trash = Files.createTempDirectory(connectionFolder.getParent(), "old");
    try {
      Files.move(connectionFolder, trash, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      delete(trash);
    }
  }

  private static void delete(Path folder) throws IOException {
    List<Path> all;
    try (Stream<Path> walk = Files.walk(folder)) {
      all = walk.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path path : all) {
      Files.deleteIfExists(path);
    }
  }
}
