package dev.pleach.adapter.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Guesses whether a folder is on a volume of this device, and not on a portable drive or a server.
 * Thread-safe.
 */
final class OwnVolumeCheck implements BooleanSupplier {
  private final Path folder;
  private final List<Path> ownFolders;

  /** A {@link Folder} does not switch its drive, so the first result stays valid. */
  private volatile Optional<Boolean> result = Optional.empty();

  /**
   * Creates the object without accessing the file system, because a drive may be mounted later.
   *
   * @param ownFolders folders that are known to be on this device
   */
  OwnVolumeCheck(Path folder, List<Path> ownFolders) {
    this.folder = folder;
    this.ownFolders = ownFolders;
  }

  /** Returns true if the volume is unknown, because that answer never makes work count as saved. */
  @Override
  public boolean getAsBoolean() {
    if (result.isEmpty() && Files.exists(folder)) {
      Optional<Object> volume = volumeOf(folder);
      result =
          Optional.of(
              volume.isEmpty()
                  || ownFolders.stream()
                      .filter(Files::exists)
                      .map(OwnVolumeCheck::volumeOf)
                      .anyMatch(volume::equals));
    }
    return result.orElse(true);
  }

  /**
   * Returns the number of the device where the platform has one. Unlike a {@code FileStore}, the
   * number is equal for all bind mounts of a volume, as in a container or a systemd service.
   */
  private static Optional<Object> volumeOf(Path file) {
    try {
      return file.getFileSystem().supportedFileAttributeViews().contains("unix")
          ? Optional.of(Files.getAttribute(file, "unix:dev"))
          : Drives.of(file).map(Object.class::cast);
    } catch (IOException | SecurityException | UnsupportedOperationException e) {
      return Optional.empty();
    }
  }
}
