package dev.pleach.benchmark;

import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the requests and bytes of wrapped remote storages until counting is stopped. */
final class StorageTraffic {
  final AtomicLong requests = new AtomicLong();
  final AtomicLong bytes = new AtomicLong();

  /**
   * The number of sequential request steps. A listing, a record, or a group of contents that are
   * requested in parallel is one step.
   */
  int steps;

  private String last = "";
  volatile boolean isOver;
  private final boolean isOneLook;

  /**
   * Starts counting.
   *
   * @param isOneLook whether counting stops when the next poll of the storage begins
   */
  StorageTraffic(boolean isOneLook) {
    this.isOneLook = isOneLook;
  }

  private synchronized void ask(String kind) {
    isOver |= isOneLook && kind.equals("list") && requests.get() > 0;
    if (!isOver) {
      requests.incrementAndGet();
      if (!kind.equals(last)) {
        steps++;
        last = kind;
      }
    }
  }

  private <T> T count(T answer, long length) {
    if (!isOver) {
      bytes.addAndGet(length);
    }
    return answer;
  }

  RemoteStorage counting(RemoteStorage sound) {
    return new RemoteStorage(
        sound.address(), new Contents(this, sound.contents()), new Names(this, sound.names()));
  }

  private record Contents(StorageTraffic traffic, ContentStore sound) implements ContentStore {
    @Override
    public Digest put(byte[] content) {
      traffic.ask("put");
      return traffic.count(sound.put(content), content.length);
    }

    @Override
    public Optional<byte[]> get(Digest name) {
      traffic.ask("get");
      Optional<byte[]> found = sound.get(name);
      return traffic.count(found, found.map(bytes -> bytes.length).orElse(0));
    }

    @Override
    public boolean has(Digest name, int length) {
      traffic.ask("has");
      return sound.has(name, length);
    }

    @Override
    public void drop(Digest name) {
      traffic.ask("drop");
      sound.drop(name);
    }

    @Override
    public void close() {
      sound.close();
    }
  }

  private record Names(StorageTraffic traffic, NameSystem sound) implements NameSystem {
    @Override
    public SortedMap<String, String> list(String folder) {
      traffic.ask("list");
      SortedMap<String, String> names = sound.list(folder);
      return traffic.count(names, names.keySet().stream().mapToInt(String::length).sum());
    }

    @Override
    public Optional<Named> read(String name) {
      traffic.ask("read");
      Optional<Named> found = sound.read(name);
      return traffic.count(found, found.map(one -> one.bytes().length).orElse(0));
    }

    @Override
    public Optional<String> write(String name, byte[] bytes, Optional<String> last) {
      traffic.ask("write");
      return traffic.count(sound.write(name, bytes, last), bytes.length);
    }

    @Override
    public void delete(String name) {
      traffic.ask("delete");
      sound.delete(name);
    }

    @Override
    public void close() {
      sound.close();
    }
  }
}
