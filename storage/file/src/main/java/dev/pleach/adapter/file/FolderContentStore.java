package dev.pleach.adapter.file;

import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Stores contents as files that are named by their digest. The content with the digest {@code
 * ab12…} is in the file {@code contents/ab/ab12…}.
 */
final class FolderContentStore implements ContentStore {
  private final Folder folder;
  private final BooleanSupplier isOnThisDevice;
  private volatile boolean isClosed;

  FolderContentStore(Folder folder, BooleanSupplier isOnThisDevice) {
    this.folder = folder;
    this.isOnThisDevice = isOnThisDevice;
  }

  @Override
  public boolean isOnThisDevice() {
    return isOnThisDevice.getAsBoolean();
  }

  private Path file(Digest name) {
    if (isClosed) {
      throw new StorageException("folder '" + folder + "' is closed");
    }
    return folder.contents().resolve(directory(name)).resolve(name.hex());
  }

  /**
   * Returns the path of a content. The file may be at the standard path or in a duplicate directory
   * that another device created. Returns the standard path if the file does not exist.
   */
  private Path find(Digest name) {
    Path file = file(name);
    return Files.exists(file)
        ? file
        : folder.withDuplicates(folder.contents(), directory(name)).stream()
            .map(candidate -> candidate.resolve(name.hex()))
            .filter(Files::exists)
            .findFirst()
            .orElse(file);
  }

  private static String directory(Digest name) {
    return name.hex().substring(0, 2);
  }

  @Override
  public Digest put(byte[] content) {
    if (content.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "content must have at most " + BYTES_MAX + " bytes, got " + content.length);
    }
    Digest name = Digest.sha256(content);
    if (!isIntact(name, find(name), content.length)) {
      folder.write(file(name), content);
    }
    return name;
  }

  /**
   * Returns true if the file has the expected length and digest. Checks the length first, because a
   * sync tool may have to download a file that it has only listed.
   */
  private boolean isIntact(Digest name, Path file, int length) {
    try {
      return Files.size(file) == length && Digest.sha256(Files.readAllBytes(file)).equals(name);
    } catch (IOException _) {
      return false; // Writing the file again is harmless.
    }
  }

  @Override
  public Optional<byte[]> get(Digest name) {
    return folder
        .read(find(name), BYTES_MAX)
        .filter(content -> Digest.sha256(content).equals(name));
  }

  @Override
  public boolean has(Digest name, int length) {
    Path file = find(name);
    try {
      return Files.size(file) == length;
    } catch (NoSuchFileException _) {
      return Folder.isEvictedToIcloud(file);
    } catch (IOException e) {
      throw folder.failure("cannot be read", e);
    }
  }

  @Override
  public void drop(Digest name) {
    folder.delete(find(name));
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
