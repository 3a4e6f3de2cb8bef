package dev.pleach.replica;

import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.NameSystem.Named;
import dev.pleach.port.RemoteStorage;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a file sync service that copies files between the folders of several devices, one file
 * at a time, late and in any order. If two devices have changed the same file, the version of the
 * device that syncs later is renamed.
 */
public final class CloudDrive {
  private final SortedMap<String, byte[]> files = new TreeMap<>();
  private final boolean needsReader;
  private int folders;

  /** Creates a drive whose folders count as a second copy at once. */
  public CloudDrive() {
    this(false);
  }

  /**
   * Creates a drive.
   *
   * @param needsReader true if a folder is a second copy only after another device has read it
   */
  public CloudDrive(boolean needsReader) {
    this.needsReader = needsReader;
  }

  /** The local folder of one device. */
  public final class Folder {
    private final int number = ++folders;
    private final SortedMap<String, byte[]> files = new TreeMap<>();

    /** The version of each file at the time of its last sync. */
    private final SortedMap<String, byte[]> lastSynced = new TreeMap<>();

    public RemoteStorage open() {
      return new RemoteStorage(
          "folder:/cloud", new FolderContentStore(this, needsReader), new FolderNameSystem(this));
    }

    /** Corrupts some files, by truncating a file or by flipping a bit. */
    public void corruptFiles(Random random) {
      for (String name : List.copyOf(files.keySet())) {
        byte[] bytes = files.get(name).clone();
        if (random.nextInt(3) == 0) {
          bytes[random.nextInt(bytes.length)] ^= 1;
          files.put(name, random.nextBoolean() ? bytes : Arrays.copyOf(bytes, bytes.length / 2));
        }
      }
    }

    /** Returns the contents of all files. */
    public List<byte[]> files() {
      return List.copyOf(files.values());
    }

    /** Returns the mutable map of files by name, so that a test can change the files. */
    public SortedMap<String, byte[]> filesByName() {
      return files;
    }

    /** Deletes all files in this folder. */
    public void deleteAllFiles() {
      files.clear();
    }

    /** Syncs each file with the probability {@code probability}. */
    public void sync(Random random, double probability) {
      SortedMap<String, byte[]> all = new TreeMap<>(files);
      all.putAll(lastSynced);
      all.putAll(CloudDrive.this.files);
      for (String name : all.keySet()) {
        if (random.nextDouble() < probability) {
          sync(name);
        }
      }
    }

    private void sync(String name) {
      byte[] local = files.get(name);
      byte[] last = lastSynced.get(name);
      byte[] remote = CloudDrive.this.files.get(name);
      if (!Arrays.equals(local, last)
          && !Arrays.equals(remote, last)
          && !Arrays.equals(local, remote)) {
        if (local != null) {
          String copy = name + " (conflicted copy of device " + number + ")";
          put(files, copy, local);
          put(lastSynced, copy, local);
          put(CloudDrive.this.files, copy, local);
        }
        put(files, name, remote);
      } else if (!Arrays.equals(local, last)) {
        put(CloudDrive.this.files, name, local);
      } else {
        put(files, name, remote);
      }
      put(lastSynced, name, files.get(name));
    }
  }

  private static void put(Map<String, byte[]> files, String name, byte @Nullable [] bytes) {
    if (bytes == null) {
      files.remove(name);
    } else {
      files.put(name, bytes);
    }
  }

  private record FolderContentStore(Folder folder, boolean isOnThisDevice) implements ContentStore {
    @Override
    public synchronized Digest put(byte[] content) {
      Digest name = Digest.sha256(content);
      folder.files.put("contents/" + name, content.clone());
      return name;
    }

    @Override
    public synchronized Optional<byte[]> get(Digest name) {
      return Optional.ofNullable(folder.files.get("contents/" + name))
          .filter(content -> Digest.sha256(content).equals(name));
    }

    @Override
    public synchronized boolean has(Digest name, int length) {
      return get(name).filter(content -> content.length == length).isPresent();
    }

    @Override
    public synchronized void drop(Digest name) {
      folder.files.remove("contents/" + name);
    }

    @Override
    public void close() {}
  }

  private record FolderNameSystem(Folder folder) implements NameSystem {
    private static String version(byte[] bytes) {
      return Digest.sha256(bytes).toString();
    }

    @Override
    public SortedMap<String, String> list(String folderName) {
      SortedMap<String, String> found = new TreeMap<>();
      folder
          .files
          .subMap("names/" + folderName + "/", "names/" + folderName + "0")
          .forEach((name, bytes) -> found.put(name.substring("names/".length()), version(bytes)));
      return found;
    }

    @Override
    public Optional<Named> read(String name) {
      return Optional.ofNullable(folder.files.get("names/" + name))
          .map(bytes -> new Named(bytes, version(bytes)));
    }

    @Override
    public Optional<String> write(String name, byte[] bytes, Optional<String> last) {
      if (!read(name).map(Named::version).equals(last)) {
        return Optional.empty();
      }
      folder.files.put("names/" + name, bytes);
      return Optional.of(version(bytes));
    }

    @Override
    public void delete(String name) {
      folder.files.remove("names/" + name);
    }

    @Override
    public void close() {}
  }
}
