package dev.pleach.benchmark.scenario;

import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the requests and bytes of wrapped remote storages until counting is stopped. */
final class StorageTrafficCounter {
  final AtomicLong requests = new AtomicLong();
  final AtomicLong bytes = new AtomicLong();

  /**
   * The number of sequential request steps. A listing, a record, or a group of contents that are
   * requested in parallel is one step.
   */
  int steps;

  private String previous = "";
  volatile boolean isStopped;
  private final boolean stopsAtNextPoll;

  /**
   * Starts counting.
   *
   * @param stopsAtNextPoll whether counting stops when the next poll of the storage begins
   */
  StorageTrafficCounter(boolean stopsAtNextPoll) {
    this.stopsAtNextPoll = stopsAtNextPoll;
  }

  private synchronized void countRequest(String kind) {
    isStopped |= stopsAtNextPoll && kind.equals("list") && requests.get() > 0;
    if (!isStopped) {
      requests.incrementAndGet();
      if (!kind.equals(previous)) {
        steps++;
        previous = kind;
      }
    }
  }

  private <T> T countBytes(T response, long length) {
    if (!isStopped) {
      bytes.addAndGet(length);
    }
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
    public Digest put(byte[] content) {
      traffic.countRequest("put");
      return traffic.countBytes(delegate.put(content), content.length);
    }

    @Override
    public Optional<byte[]> get(Digest name) {
      traffic.countRequest("get");
      Optional<byte[]> found = delegate.get(name);
      return traffic.countBytes(found, found.map(bytes -> bytes.length).orElse(0));
    }

    @Override
    public boolean has(Digest name, int length) {
      traffic.countRequest("has");
      return delegate.has(name, length);
    }

    @Override
    public void drop(Digest name) {
      traffic.countRequest("drop");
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
      traffic.countRequest("list");
      SortedMap<String, String> names = delegate.list(folder);
      return traffic.countBytes(names, names.keySet().stream().mapToInt(String::length).sum());
    }

    @Override
    public Optional<Named> read(String name) {
      traffic.countRequest("read");
      Optional<Named> found = delegate.read(name);
      return traffic.countBytes(found, found.map(one -> one.bytes().length).orElse(0));
    }

    @Override
    public Optional<String> write(String name, byte[] bytes, Optional<String> previous) {
      traffic.countRequest("write");
      return traffic.countBytes(delegate.write(name, bytes, previous), bytes.length);
    }

    @Override
    public void delete(String name) {
      traffic.countRequest("delete");
      delegate.delete(name);
    }

    @Override
    public void close() {
      delegate.close();
    }
  }
}
