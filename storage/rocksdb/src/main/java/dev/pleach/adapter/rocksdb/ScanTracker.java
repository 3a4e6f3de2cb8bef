package dev.pleach.adapter.rocksdb;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the running scans. Each scan reads from a snapshot, and so keeps the rows and files of
 * that snapshot on disk. Thread-safe.
 */
final class ScanTracker {
  private final Map<CompletableFuture<Void>, Thread> running = new ConcurrentHashMap<>();

  /** Registers a scan, and returns the action that unregisters the scan. */
  Runnable begin() {
    CompletableFuture<Void> finished = new CompletableFuture<>();
    running.put(finished, Thread.currentThread());
    return () -> {
      running.remove(finished);
      finished.complete(null);
    };
  }

  /**
   * Returns true if the current thread is running a scan, which means that the caller is a visitor.
   */
  boolean isCurrentThreadScanning() {
    return running.containsValue(Thread.currentThread());
  }

  /** Waits for the scans that are running now. Does not wait for scans that start later. */
  void awaitRunning() {
    List.copyOf(running.keySet()).forEach(CompletableFuture::join);
  }
}
