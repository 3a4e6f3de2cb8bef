package dev.pleach.adapter.rocksdb;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Owns resources, mostly off-heap memory, and releases them in the reverse order of their creation.
 * The order matters because a later resource may point into an earlier one.
 */
final class NativeResources implements AutoCloseable {
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  <T extends AutoCloseable> T add(T object) {
    resources.push(object);
    return object;
  }

  /** Releases all resources, even if some of them throw. */
  @Override
  public void close() {
    RuntimeException failure = null;
    while (!resources.isEmpty()) {
      try {
        resources.pop().close();
      } catch (Exception e) { // the remaining resources must still be released
        failure = new IllegalStateException("a resource of the store cannot be released", e);
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
