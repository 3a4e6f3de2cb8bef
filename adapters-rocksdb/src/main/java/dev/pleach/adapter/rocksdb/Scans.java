package dev.pleach.adapter.rocksdb;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The scans that run. Each sees one moment, and so keeps rows and files of that moment on the disk.
 * For any number of threads.
 */
final class Scans {
  private final Map<CompletableFuture<Void>, Thread> running = new ConcurrentHashMap<>();

  /** Begins a scan; returns what ends it. */
  Runnable begin() {
    CompletableFuture<Void> over = new CompletableFuture<>();
    running.put(over, Thread.currentThread());
    return () -> {
      running.remove(over);
      over.complete(null);
    };
  }

  /** True if the caller is a visitor. */
  boolean isInside() {
    return running.containsValue(Thread.currentThread());
  }

  /** Waits for those that run now, and for none that begins later. */
  void awaitRunning() {
    List.copyOf(running.keySet()).forEach(CompletableFuture::join);
  }
}
