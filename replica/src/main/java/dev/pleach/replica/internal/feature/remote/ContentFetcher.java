package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StorageException;
import dev.pleach.replica.internal.kernel.scheduling.Workers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * Fetches several objects from a remote storage in parallel, and returns them in the requested
 * order.
 */
final class ContentFetcher {
  /** The maximum number of objects that are in flight or wait to be consumed. */
  private static final int MAX_IN_FLIGHT = 8;

  private final ContentStore contents;
  private final Scheduler scheduler;
  private final Executor threads;

  ContentFetcher(ContentStore contents, Scheduler scheduler) {
    this.contents = contents;
    this.scheduler = scheduler;
    this.threads = Workers.newPool(scheduler, MAX_IN_FLIGHT);
  }

  /** Returns an object, or empty if it is missing or does not match its hash. */
  Optional<byte[]> get(Digest address) {
    return contents.get(address).filter(bytes -> Digest.sha256(bytes).equals(address));
  }

  CompletableFuture<Optional<byte[]>> getAsync(Digest address) {
    return CompletableFuture.supplyAsync(() -> get(address), threads);
  }

  Prefetcher prefetch(List<Digest> addresses) {
    return new Prefetcher(addresses.iterator());
  }

  /** Prefetches a sequence of objects. */
  final class Prefetcher implements AutoCloseable {
    private final Iterator<Digest> addresses;
    private final Deque<CompletableFuture<Optional<byte[]>>> inFlight = new ArrayDeque<>();

    private Prefetcher(Iterator<Digest> addresses) {
      this.addresses = addresses;
    }

    /**
     * Returns the next object, or empty if it is missing.
     *
     * @throws StorageException if the storage fails
     */
    Optional<byte[]> next() {
      while (inFlight.size() < MAX_IN_FLIGHT && addresses.hasNext()) {
        inFlight.add(getAsync(addresses.next()));
      }
      CompletableFuture<Optional<byte[]>> first = inFlight.remove();
      Workers.awaitUninterruptibly(scheduler, first);
      try {
        return first.join();
      } catch (CompletionException e) {
        throw e.getCause() instanceof StorageException cause
            ? cause
            : new StorageException("a remote storage failed: " + e.getMessage(), e);
      }
    }

    @Override
    public void close() {
      inFlight.forEach(one -> one.cancel(false));
    }
  }
}
