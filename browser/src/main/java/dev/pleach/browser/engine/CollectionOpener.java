package dev.pleach.browser.engine;

import dev.pleach.docdb.Collection;
import dev.pleach.port.support.internal.Stages;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Opens a collection before the calls that need it, and queues these calls until it is open.
 * Opening a collection for the first time reads all its documents, which may take long. Calls for
 * other collections run in the meantime. Only their queries may overtake a waiting write, so that
 * writes keep their order.
 */
final class CollectionOpener {
  private static final Runnable NONE = () -> {};
  private static final String NO_COLLECTION = "";
  private static final Set<String> QUERIES =
      Set.of("find", "count", "distinct", "spans", "observe", "observeText", "watch", "watchText");

  private final Function<Arguments, CompletionStage<Collection>> opener;
  private final Consumer<Runnable> executor;
  private final Set<String> open = new HashSet<>();
  private final Map<String, Queue<Runnable>> waiting = new HashMap<>();

  /** The calls behind a write that waits for its collection. */
  private final Queue<Runnable> delayed = new ArrayDeque<>();

  /** The collections of the waiting write and of the delayed calls; empty if no write waits. */
  private final Set<String> delayedCollections = new HashSet<>();

  private String collectionOfWaitingWrite = NO_COLLECTION;

  /**
   * Creates an opener.
   *
   * @param executor runs a task on an executor where blocking calls are allowed
   */
  CollectionOpener(
      Function<Arguments, CompletionStage<Collection>> opener, Consumer<Runnable> executor) {
    this.opener = opener;
    this.executor = executor;
  }

  /** Runs a call immediately, or after the earlier calls that the call must not overtake. */
  void run(String name, Arguments in, Runnable call) {
    String collectionKey =
        in.has("collection") && in.has("database")
            ? in.string("database") + " " + in.string("collection")
            : NO_COLLECTION;
    Runnable start =
        () -> {
          if (!enqueue(name, collectionKey, in, call)) {
            call.run();
          }
        };
    if (!delayBehindWrite(name, collectionKey, start)) {
      start.run();
    }
  }

  private synchronized boolean delayBehindWrite(String name, String collectionKey, Runnable start) {
    if (delayedCollections.isEmpty()
        || (QUERIES.contains(name)
            && !delayedCollections.contains(collectionKey)
            && !delayedCollections.contains(NO_COLLECTION))) {
      return false;
    }
    delayedCollections.add(collectionKey);
    return delayed.add(start);
  }

  private synchronized boolean enqueue(
      String name, String collectionKey, Arguments in, Runnable call) {
    boolean isQueued =
        !collectionKey.equals(NO_COLLECTION)
            && !DatabaseCalls.CALLS_WITHOUT_OPENING.contains(name)
            && enqueueIfOpening(collectionKey, in, call);
    if (isQueued && !QUERIES.contains(name)) {
      collectionOfWaitingWrite = collectionKey;
      delayedCollections.add(collectionKey);
    }
    return isQueued;
  }

  private boolean enqueueIfOpening(String collectionKey, Arguments in, Runnable call) {
    Queue<Runnable> queued = waiting.get(collectionKey);
    if (queued != null) {
      queued.add(call);
      return true;
    }
    if (!open.add(collectionKey)) {
      return false;
    }
    CompletionStage<Collection> opening;
    try {
      opening = opener.apply(in);
    } catch (RuntimeException _) {
      open.remove(collectionKey);
      return false; // the call fails in the same way, and reports the failure
    }
    if (opening.toCompletableFuture().isDone()) {
      return false;
    }
    waiting.put(collectionKey, new ArrayDeque<>(List.of(call)));
    Stages.onEnd(opening, (_, _) -> executor.accept(() -> runQueuedCalls(collectionKey)));
    return true;
  }

  @SuppressWarnings("ReferenceEquality") // NONE is a marker object.
  private void runQueuedCalls(String collectionKey) {
    for (Runnable call = next(collectionKey); call != NONE; call = next(collectionKey)) {
      call.run();
    }
    if (endWaitOfWrite(collectionKey)) {
      for (Runnable start = nextDelayed(); start != NONE; start = nextDelayed()) {
        start.run();
      }
    }
  }

  /** Returns true if a write has waited for the collection. */
  private synchronized boolean endWaitOfWrite(String collectionKey) {
    boolean hasWaited = collectionOfWaitingWrite.equals(collectionKey);
    if (hasWaited) {
      collectionOfWaitingWrite = NO_COLLECTION;
    }
    return hasWaited;
  }

  private synchronized Runnable nextDelayed() {
    if (!collectionOfWaitingWrite.equals(NO_COLLECTION)) {
      return NONE;
    }
    if (delayed.isEmpty()) {
      delayedCollections.clear();
      return NONE;
    }
    return delayed.remove();
  }

  /**
   * Returns the next queued call. Calls that arrive while the queue is being drained are appended
   * to the queue.
   */
  private synchronized Runnable next(String collectionKey) {
    Queue<Runnable> calls = waiting.getOrDefault(collectionKey, new ArrayDeque<>());
    if (calls.isEmpty()) {
      waiting.remove(collectionKey);
      return NONE;
    }
    return calls.remove();
  }
}
