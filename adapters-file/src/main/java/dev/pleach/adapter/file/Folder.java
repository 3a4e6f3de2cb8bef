package dev.pleach.adapter.file;

import dev.pleach.port.ContentStore;
import dev.pleach.port.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A folder that devices share, be it through a tool that carries it from one to the other. It has
 * {@code contents} and {@code records}. A file has its name once it is whole; until then it lies
 * above them, named as such tools name what they leave alone, {@code ~….tmp}.
 */
final class Folder {
  private static final Duration UNFINISHED_KEPT = Duration.ofDays(1);

  /** What the longest content and what a file system needs for itself take at most. */
  private static final long ROOM_BYTES = 2L * ContentStore.BYTES_MAX;

  private final Path root;
  private final List<Path> drives;

  /** What the folder was on when it was first there. */
  private Optional<Object> drive = Optional.empty();

  /**
   * Does nothing yet.
   *
   * @param drives where the system shows drives that are plugged in
   */
  Folder(Path root, List<Path> drives) {
    this.root = root;
    this.drives = drives;
  }

  Path contents() {
    return ready().resolve("contents");
  }

  Path records() {
    return ready().resolve("records");
  }

  /**
   * Returns the folders that go by the same path. Where two devices have made a folder of one name
   * apart, Google Drive keeps both and shows one as {@code name (1)}, and iCloud as {@code name 2}.
   *
   * @param part {@link #contents} or {@link #records}
   * @param directory a name in it
   */
  List<Path> sameAs(Path part, String directory) {
    return sameAs(root).stream()
        .flatMap(one -> sameAs(one.resolve(part.getFileName())).stream())
        .flatMap(one -> sameAs(one.resolve(directory)).stream())
        .filter(Folder::isFolder)
        .toList();
  }

  private static List<Path> sameAs(Path folder) {
    List<Path> found = new ArrayList<>(List.of(folder));
    for (int i = 1; found.size() == i; i++) {
      Stream.of(folder.getFileName() + " (" + i + ")", folder.getFileName() + " " + (i + 1))
          .map(folder::resolveSibling)
          .filter(Folder::isFolder)
          .limit(1)
          .forEach(found::add);
    }
    return found;
  }

  /**
   * Returns true for a folder. What OneDrive shares over a network is neither a folder nor a file
   * to some releases of Java, only something else.
   */
  private static boolean isFolder(Path path) {
    return Files.isDirectory(path) || Files.exists(path) && !Files.isRegularFile(path);
  }

  /**
   * Returns the folder once it has both parts. Where a drive has gone, they must not be made on the
   * disk below.
   */
  private synchronized Path ready() {
    Path contents = root.resolve("contents");
    Path records = root.resolve("records");
    if (!isFolder(contents) || !isFolder(records)) {
      if (drive.isPresent() && !drive.equals(driveOfRoot())) {
        throw new StorageException("folder '" + root + "' has gone: is its drive plugged in?");
      }
      make(contents, records); // for the first time, or since somebody has emptied it
    }
    if (drive.isEmpty()) {
      drive = driveOfRoot();
      removeUnfinished();
    }
    return root;
  }

  /**
   * Returns what the folder itself lies on, or empty if it is not there. Where drives cannot be
   * told apart, the folder stands for its own.
   */
  private Optional<Object> driveOfRoot() {
    try {
      return isFolder(root)
          ? Drives.of(root).map(Object.class::cast).or(() -> Optional.of(root))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private void make(Path contents, Path records) {
    Path there = isFolder(root) ? root : root.getParent();
    if (there == null || !isFolder(there)) {
      throw new StorageException(
          "there is no folder '" + root + "', nor '" + there + "' to make it in");
    }
    try {
      if (!isFolder(contents) && isWithoutDrive(there)) {
        throw new StorageException(
            String.format(
                "no drive is plugged in at '%s'; if you want a folder on this disk, create '%s'"
                    + " yourself",
                root, contents));
      }
      makeDirectory(there, root);
      makeDirectory(root, contents);
      makeDirectory(root, records);
    } catch (IOException e) {
      throw failed("cannot be made", e);
    }
  }

  private boolean isWithoutDrive(Path there) throws IOException {
    for (Path place : drives) {
      if (there.startsWith(place)) {
        Path above = place.getParent();
        Optional<FileStore> below = Drives.of(there);
        return above == null || (below.isPresent() && below.equals(Drives.of(above)));
      }
    }
    return false;
  }

  private static void makeDirectory(Path parent, Path directory) throws IOException {
    try {
      Files.createDirectory(directory);
      force(parent);
    } catch (FileAlreadyExistsException e) {
      if (!isFolder(directory)) {
        throw e;
      }
    }
  }

  /** Removes what a process that died has left; what is younger may be another's, still writing. */
  private void removeUnfinished() {
    Instant before = Instant.now().minus(UNFINISHED_KEPT);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(root, "~pleach-*.tmp")) {
      for (Path file : files) {
        if (Files.getLastModifiedTime(file).toInstant().isBefore(before)) {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      return; // the folder can be read all the same
    }
  }

  /**
   * Writes a file whole, in the place of what is there. Once this returns, it survives a loss of
   * power.
   *
   * @param file in a folder that is made if it is missing
   */
  void write(Path file, byte[] bytes) {
    Path target = parent(file);
    Path unfinished = root.resolve("~pleach-" + UUID.randomUUID() + ".tmp");
    try {
      try {
        writeAndForce(unfinished, bytes);
        makeDirectory(parent(target), target);
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        force(target);
      } finally {
        Files.deleteIfExists(unfinished);
      }
    } catch (IOException e) {
      throw failed("cannot be written to" + (isFull() ? ", its disk is full" : ""), e);
    }
  }

  private static Path parent(Path file) {
    return Objects.requireNonNull(file.getParent());
  }

  private static void writeAndForce(Path file, byte[] bytes) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      ByteBuffer left = ByteBuffer.wrap(bytes);
      while (left.hasRemaining()) {
        channel.write(left);
      }
      channel.force(true);
    }
  }

  /** Neither Windows nor some network drives can force a directory; what is in it is there. */
  private static void force(Path directory) {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    } catch (IOException e) {
      return;
    }
  }

  /** Returns the bytes of a file, or empty if there is none, or one that is longer than allowed. */
  Optional<byte[]> read(Path file, int bytesMax) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(bytesMax + 1);
      return Optional.of(bytes).filter(whole -> whole.length <= bytesMax);
    } catch (NoSuchFileException e) {
      if (isInCloudAlone(file)) {
        throw new StorageException(
            String.format(
                "'%s' is in iCloud alone: let it keep the folder '%s' on this device", file, root));
      }
      return Optional.empty();
    } catch (IOException e) {
      throw failed("cannot be read", e);
    }
  }

  /**
   * Returns true if iCloud has taken a file off this device, and left a hidden one that says so.
   */
  static boolean isInCloudAlone(Path file) {
    return Files.exists(file.resolveSibling("." + file.getFileName() + ".icloud"));
  }

  void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw failed("cannot be written to", e);
    }
  }

  private boolean isFull() {
    try {
      Optional<FileStore> disk = Drives.of(root);
      return disk.isPresent()
          && !disk.get().isReadOnly()
          && disk.get().getUsableSpace() < ROOM_BYTES;
    } catch (IOException e) {
      return false;
    }
  }

  StorageException failed(String what, Exception cause) {
    String reason =
        cause instanceof AccessDeniedException denied
            ? "see the permissions of '" + denied.getFile() + "'"
            : String.valueOf(cause.getMessage());
    return new StorageException("folder '" + root + "' " + what + ": " + reason, cause);
  }

  @Override
  public String toString() {
    return root.toString();
  }
}
