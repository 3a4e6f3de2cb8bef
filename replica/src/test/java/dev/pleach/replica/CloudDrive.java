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
 * Folders that a tool keeps alike on several devices, file by file, in no order, and late. Where
 * two devices have changed a file, that of the later one gets another name.
 */
final class CloudDrive {
  private final SortedMap<String, byte[]> files = new TreeMap<>();
  private int folders;

  /** The folder on one device. */
  final class Folder {
    private final int number = ++folders;
    private final SortedMap<String, byte[]> files = new TreeMap<>();

    /** The files as they were when both sides last had the same. */
    private final SortedMap<String, byte[]> before = new TreeMap<>();

    RemoteStorage open() {
      return new RemoteStorage("folder:/cloud", new Contents(this), new Names(this));
    }

    /** Some files are cut off, others have a bit turned. */
    void damage(Random random) {
      for (String name : List.copyOf(files.keySet())) {
        byte[] bytes = files.get(name).clone();
        if (random.nextInt(3) == 0) {
          bytes[random.nextInt(bytes.length)] ^= 1;
          files.put(name, random.nextBoolean() ? bytes : Arrays.copyOf(bytes, bytes.length / 2));
        }
      }
    }

    /** Returns what is in its files. */
    List<byte[]> files() {
      return List.copyOf(files.values());
    }

    /** Returns the files by their names, for a test to change. */
    SortedMap<String, byte[]> byName() {
      return files;
    }

    /** Somebody deletes everything. */
    void empty() {
      files.clear();
    }

    /** The tool gets a part of its work done. */
    void sync(Random random, double part) {
      SortedMap<String, byte[]> all = new TreeMap<>(files);
      all.putAll(before);
      all.putAll(CloudDrive.this.files);
      for (String name : all.keySet()) {
        if (random.nextDouble() < part) {
          sync(name);
        }
      }
    }

    private void sync(String name) {
      byte[] mine = files.get(name);
      byte[] last = before.get(name);
      byte[] there = CloudDrive.this.files.get(name);
      if (!Arrays.equals(mine, last)
          && !Arrays.equals(there, last)
          && !Arrays.equals(mine, there)) {
        if (mine != null) {
          String copy = name + " (conflicted copy of device " + number + ")";
          put(files, copy, mine);
          put(before, copy, mine);
          put(CloudDrive.this.files, copy, mine);
        }
        put(files, name, there);
      } else if (!Arrays.equals(mine, last)) {
        put(CloudDrive.this.files, name, mine);
      } else {
        put(files, name, there);
      }
      put(before, name, files.get(name));
    }
  }

  private static void put(Map<String, byte[]> files, String name, byte @Nullable [] bytes) {
    if (bytes == null) {
      files.remove(name);
    } else {
      files.put(name, bytes);
    }
  }

  private record Contents(Folder folder) implements ContentStore {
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

  private record Names(Folder folder) implements NameSystem {
    private static String version(byte[] bytes) {
      return Digest.sha256(bytes).toString();
    }

    @Override
    public SortedMap<String, String> list(String of) {
      SortedMap<String, String> found = new TreeMap<>();
      folder
          .files
          .subMap("names/" + of + "/", "names/" + of + "0")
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
