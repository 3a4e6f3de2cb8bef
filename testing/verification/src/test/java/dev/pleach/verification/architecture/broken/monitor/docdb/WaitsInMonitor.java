package dev.pleach.verification.architecture.broken.monitor.docdb;

import java.util.List;
import java.util.concurrent.CompletableFuture;

final class WaitsInMonitor {
  synchronized String inMethod(CompletableFuture<String> result) {
    return result.join();
  }

  void inBlock(List<CompletableFuture<String>> results) {
    synchronized (this) {
      awaitAll(results);
    }
  }

  private static void awaitAll(List<CompletableFuture<String>> results) {
    results.forEach(CompletableFuture::join);
  }
}
