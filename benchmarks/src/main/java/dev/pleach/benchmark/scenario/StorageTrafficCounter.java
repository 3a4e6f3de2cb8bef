package dev.pleach.benchmark.scenario;

import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes that are sent to and received from wrapped remote storages. */
final class StorageTrafficCounter {
  final AtomicLong bytes = new AtomicLong();

  private <T> T countBytes(T response, long length) {
    bytes.addAndGet(length);
    return response;
  }

  RemoteStorage wrap(RemoteStorage delegate) {
    return new RemoteStorage(
        delegate.address(),
        new CountingContentStore(this, delegate.contents()),
        new CountingNameSystem(this, delegate.names()));
  }

  private record CountingContentStore(StorageTrafficCounter traffic, ContentStore delegate)
      implements ContentStore {
    @Override
    public boolean isOnThisDevice() {
      return delegate.isOnThisDevice();
    }

    @Override
    public Digest put(byte[] content) {
      return traffic.countBytes(delegate.put(content), content.length);
    }

    @Override
    public Optional<byte[]> get(Digest name) {
      Optional<byte[]> found = delegate.get(name);
      return traffic.countBytes(found, found.map(bytes -> bytes.length).orElse(0));
    }

    @Override
    public boolean has(Digest name, int length) {
      return delegate.has(name, length);
    }

    @Override
    public void drop(Digest name) {
      delegate.drop(name);
    }

    @Override
    public void close() {
      delegate.close();
    }
  }

  private record CountingNameSystem(StorageTrafficCounter traffic, NameSystem delegate)
      implements NameSystem {
    @Override
    public SortedMap<String, String> list(String folder) {
      SortedMap<String, String> names = delegate.list(folder);
      return traffic.countBytes(names, names.keySet().stream().mapToInt(String::length).sum());
    }

    @Override
    public Map<String, String> unreachableWriters(String folder) {
      return delegate.unreachableWriters(folder);
    }

    @Override
    public Optional<Named> read(String name) {
      Optional<Named> found = delegate.read(name);
      return traffic.countBytes(found, found.map(one -> one.bytes().length).orElse(0));
    }

    @Override
    public Optional<String> write(String name, byte[] bytes, Optional<String> previous) {
      return traffic.countBytes(delegate.write(name, bytes, previous), bytes.length);
    }

    @Override
    public void delete(String name) {
      delegate.delete(name);
    }

    @Override
    public void close() {
      delegate.close();
    }
  }
}
