package dev.pleach.adapter.inmem;

import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.StorageException;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An in-memory remote storage for tests. The data lasts as long as this object, even if the
 * storages that {@link #open} returned are closed.
 */
public final class InMemStorage {
  private static final byte[] NONE = {};

  private final Map<Digest, byte[]> contents = new ConcurrentHashMap<>();
  private final SortedMap<String, byte[]> records = new TreeMap<>();

  /** Opens the storage. The storage may be opened several times at once. */
  public RemoteStorage open() {
    return new RemoteStorage("memory:", new Contents(), new Names());
  }

  private abstract static class Closeable implements AutoCloseable {
    private volatile boolean isClosed;

    void requireOpen() {
      if (isClosed) {
        throw new StorageException("the in-memory storage is closed");
      }
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }

  private final class Contents extends Closeable implements ContentStore {
    @Override
    public boolean isOnThisDevice() {
      return false; // The storage stands for a server.
    }

    @Override
    public Digest put(byte[] content) {
      requireOpen();
      if (content.length > BYTES_MAX) {
        throw new IllegalArgumentException(
            "content must have at most " + BYTES_MAX + " bytes, got " + content.length);
      }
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
      return contents.getOrDefault(name, NONE).length == length && contents.containsKey(name);
    }

    @Override
    public void drop(Digest name) {
      requireOpen();
      contents.remove(name);
    }
  }

  private final class Names extends Closeable implements NameSystem {
    private static String version(byte[] bytes) {
      return Digest.sha256(bytes).toString();
    }

    @Override
    public SortedMap<String, String> list(String folder) {
      requireOpen();
      SortedMap<String, String> found = new TreeMap<>();
      synchronized (records) {
        records
            .subMap(folder + "/", folder + "0") // '0' is the character after '/'.
            .forEach((name, bytes) -> found.put(name, version(bytes)));
      }
      return found;
    }

    @Override
    public Optional<Named> read(String name) {
      requireOpen();
      synchronized (records) {
        return Optional.ofNullable(records.get(name))
            .map(bytes -> new Named(bytes.clone(), version(bytes)));
      }
    }

    @Override
    public Optional<String> write(String name, byte[] bytes, Optional<String> expectedVersion) {
      requireOpen();
      NameSystem.requireWritable(name, bytes);
      synchronized (records) {
        if (!Optional.ofNullable(records.get(name)).map(Names::version).equals(expectedVersion)) {
          return Optional.empty();
        }
        records.put(name, bytes.clone());
        return Optional.of(version(bytes));
      }
    }

    @Override
    public void delete(String name) {
      requireOpen();
      synchronized (records) {
        records.remove(name);
      }
    }
  }
}
