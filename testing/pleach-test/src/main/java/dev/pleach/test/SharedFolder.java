package dev.pleach.test;

import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.StorageException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Stores a sync folder in memory for all devices that use the same address. Not thread-safe. */
final class SharedFolder {
  private final String address;
  private final Map<Digest, byte[]> contents = new HashMap<>();
  private final SortedMap<String, NameSystem.Named> records = new TreeMap<>();

  SharedFolder(String address) {
    this.address = address;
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
    List<byte[]> files = new ArrayList<>(contents.values());
    records.values().forEach(record -> files.add(record.bytes()));
    return files;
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

    private void beginWrite() {
      requireOpen();
      onWrite.run();
    }

    @Override
    public Digest put(byte[] content) {
      if (content.length > BYTES_MAX) {
        throw new IllegalArgumentException(
            "stored content may have at most " + BYTES_MAX + " bytes, not " + content.length);
      }
      beginWrite();
      Digest name = Digest.sha256(content);
      contents.put(name, content.clone());
      return name;
    }

    @Override
    public Optional<byte[]> get(Digest name) {
      requireOpen();
      return Optional.ofNullable(contents.get(name)).map(byte[]::clone);
    }

    @Override
    public boolean has(Digest name, int length) {
      requireOpen();
      byte[] content = contents.get(name);
      return content != null && content.length == length;
    }

    @Override
    public void drop(Digest name) {
      beginWrite();
      contents.remove(name);
    }

    @Override
    public SortedMap<String, String> list(String folder) {
      requireOpen();
      SortedMap<String, String> versions = new TreeMap<>();
      records
          .subMap(folder + "/", folder + "0") // The digit zero follows the slash in ASCII.
          .forEach((name, record) -> versions.put(name, record.version()));
      return versions;
    }

    @Override
    public Optional<Named> read(String name) {
      requireOpen();
      return Optional.ofNullable(records.get(name))
          .map(record -> new Named(record.bytes().clone(), record.version()));
    }

    @Override
    public Optional<String> write(String name, byte[] bytes, Optional<String> last) {
      NameSystem.requireWritable(name, bytes);
      if (!read(name).map(Named::version).equals(last)) {
        return Optional.empty();
      }
      beginWrite();
      String version = Digest.sha256(bytes).hex();
      records.put(name, new Named(bytes.clone(), version));
      return Optional.of(version);
    }

    @Override
    public void delete(String name) {
      beginWrite();
      records.remove(name);
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }
}
