package dev.pleach.test;

import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Stores a sync folder in memory. Either several devices share the folder, or one device shares the
 * folder with the sync tool of a {@link CloudFolder}. A file's path is {@code contents/} and a
 * hash, or {@code records/} and the name of a record. Not thread-safe.
 */
final class SharedFolder {
  private static final String CONTENTS = "contents/";
  private static final String RECORDS = "records/";

  private final String address;
  private final SortedMap<String, NameSystem.Named> files = new TreeMap<>();
  private final Optional<Consumer<String>> syncTool;
  private final List<Runnable> watchers = new ArrayList<>();

  /** Creates a folder that devices poll, as on a file server. */
  SharedFolder(String address) {
    this.address = address;
    syncTool = Optional.empty();
  }

  /**
   * Creates a folder that a device watches, as on a local disk.
   *
   * @param syncTool receives the path of each file that the device has written or deleted
   */
  SharedFolder(String address, Consumer<String> syncTool) {
    this.address = address;
    this.syncTool = Optional.of(syncTool);
  }

  /**
   * Opens the folder for one process.
   *
   * @param isAlive returns false once the process has ended, and must not use the folder
   * @param onWrite runs after each change
   */
  RemoteStorage open(BooleanSupplier isAlive, Runnable onWrite) {
    Handle handle = new Handle(isAlive, onWrite);
    return new RemoteStorage(address, handle, handle);
  }

  List<byte[]> files() {
    return files.values().stream().map(NameSystem.Named::bytes).toList();
  }

  List<String> paths() {
    return List.copyOf(files.keySet());
  }

  /** Returns the file with a path. The caller must not change the bytes. */
  Optional<NameSystem.Named> file(String path) {
    return Optional.ofNullable(files.get(path));
  }

  /** Stores or deletes a file for the sync tool, and notifies the watchers of a changed record. */
  void replace(String path, Optional<NameSystem.Named> file) {
    store(path, file);
    if (path.startsWith(RECORDS)) {
      List.copyOf(watchers).forEach(Runnable::run);
    }
  }

  private void store(String path, Optional<NameSystem.Named> file) {
    file.ifPresentOrElse(present -> files.put(path, present), () -> files.remove(path));
  }

  private final class Handle implements ContentStore, NameSystem {
    private final BooleanSupplier isAlive;
    private final Runnable onWrite;
    private boolean isClosed;

    Handle(BooleanSupplier isAlive, Runnable onWrite) {
      this.isAlive = isAlive;
      this.onWrite = onWrite;
    }

    private void requireOpen() {
      if (isClosed || !isAlive.getAsBoolean()) {
        throw new StorageException(address + " is closed");
      }
    }

    private void change(String path, Optional<Named> file) {
      requireOpen();
      onWrite.run();
      store(path, file);
      syncTool.ifPresent(tool -> tool.accept(path));
    }

    @Override
    public Digest put(byte[] content) {
      if (content.length > BYTES_MAX) {
        throw new IllegalArgumentException(
            "stored content may have at most " + BYTES_MAX + " bytes, not " + content.length);
      }
      Digest name = Digest.sha256(content);
      change(CONTENTS + name.hex(), Optional.of(new Named(content.clone(), name.hex())));
      return name;
    }

    @Override
    public Optional<byte[]> get(Digest name) {
      requireOpen();
      return file(CONTENTS + name.hex()).map(file -> file.bytes().clone());
    }

    @Override
    public boolean has(Digest name, int length) {
      requireOpen();
      return file(CONTENTS + name.hex()).filter(file -> file.bytes().length == length).isPresent();
    }

    @Override
    public boolean isOnThisDevice() {
      return syncTool.isPresent();
    }

    @Override
    public void drop(Digest name) {
      change(CONTENTS + name.hex(), Optional.empty());
    }

    @Override
    public SortedMap<String, String> list(String folder) {
      requireOpen();
      SortedMap<String, String> versions = new TreeMap<>();
      // The digit zero follows the slash in ASCII.
      files
          .subMap(RECORDS + folder + "/", RECORDS + folder + "0")
          .forEach((path, file) -> versions.put(path.substring(RECORDS.length()), file.version()));
      return versions;
    }

    /** A server lists all folders at once, as a bucket does. */
    @Override
    public Map<String, SortedMap<String, String>> listTogether(Set<String> folders) {
      return isOnThisDevice()
          ? Map.of()
          : folders.stream().collect(Collectors.toMap(folder -> folder, this::list));
    }

    @Override
    public Optional<Named> read(String name) {
      requireOpen();
      return file(RECORDS + name)
          .map(record -> new Named(record.bytes().clone(), record.version()));
    }

    @Override
    public Optional<String> write(String name, byte[] bytes, Optional<String> last) {
      NameSystem.requireWritable(name, bytes);
      if (!read(name).map(Named::version).equals(last)) {
        return Optional.empty();
      }
      String version = Digest.sha256(bytes).hex();
      change(RECORDS + name, Optional.of(new Named(bytes.clone(), version)));
      return Optional.of(version);
    }

    @Override
    public void delete(String name) {
      change(RECORDS + name, Optional.empty());
    }

    @Override
    public Optional<AutoCloseable> watch(Runnable changed) {
      if (syncTool.isEmpty()) {
        return Optional.empty();
      }
      Runnable watcher =
          () -> {
            if (!isClosed && isAlive.getAsBoolean()) {
              changed.run();
            }
          };
      watchers.add(watcher);
      return Optional.of(() -> watchers.remove(watcher));
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }
}
