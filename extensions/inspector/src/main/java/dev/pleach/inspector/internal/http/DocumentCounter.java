package dev.pleach.inspector.internal.http;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.UnknownCollectionException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Counts the documents that queries find, for one status request. A count reads no document, but
 * needs the collection's primary index, which a node builds at the first use of the collection. The
 * counter therefore limits its waiting time and the number of collections. Not thread-safe.
 */
final class DocumentCounter {
  static final int COLLECTIONS_MAX = 200;

  private long remainingNanos;
  private int remainingCollections = COLLECTIONS_MAX;

  /**
   * Creates a counter.
   *
   * @param timeLimit the time for all counts; an unfinished index build continues in the background
   */
  DocumentCounter(Duration timeLimit) {
    remainingNanos = timeLimit.toNanos();
  }

  /** Returns the count, or empty if a limit is reached or the collection is not available here. */
  Optional<Long> count(Database database, String name) {
    if (remainingNanos <= 0 || remainingCollections-- <= 0) {
      return Optional.empty();
    }
    long began = System.nanoTime();
    try {
      if (database.collectionState(name) == CollectionState.ELSEWHERE) {
        return Optional.empty(); // opening the collection would start a download
      }
      // The first count reads all keys, so the count also runs under the time limit.
      return Optional.of(
          database
              .collectionAsync(name)
              .thenApplyAsync(Collection::estimatedDocumentCount)
              .toCompletableFuture()
              .get(remainingNanos, TimeUnit.NANOSECONDS));
    } catch (TimeoutException | ExecutionException | UnknownCollectionException _) {
      return Optional.empty(); // the view of the collection reports a failure
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } finally {
      remainingNanos -= System.nanoTime() - began;
    }
  }
}
