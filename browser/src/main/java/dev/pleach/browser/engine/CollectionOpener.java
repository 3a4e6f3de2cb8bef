package dev.pleach.browser.engine;

import dev.pleach.docdb.Collection;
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
 * other collections run in the meantime.
 */
final class CollectionOpener {
  private static final Runnable NONE = () -> {};

  private final Function<Arguments, CompletionStage<Collection>> opener;
  private final Consumer<Runnable> executor;
  private final Set<String> open = new HashSet<>();
  private final Map<String, Queue<Runnable>> waiting = new HashMap<>();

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

  /**
   * Runs a call immediately, or after the earlier calls that are waiting for the same collection.
   */
  void run(Arguments in, Runnable call) {
    if (!enqueueIfOpening(in, call)) {
      call.run();
    }
  }

  private synchronized boolean enqueueIfOpening(Arguments in, Runnable call) {
    if (!in.has("collection") || !in.has("database")) {
      return false;
    }
    String collectionKey = in.string("database") + " " + in.string("collection");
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
    } catch (RuntimeException e) {
      open.remove(collectionKey);
      return false; // the call fails in the same way, and reports the failure
    }
    if (opening.toCompletableFuture().isDone()) {
      return false;
    }
    waiting.put(collectionKey, new ArrayDeque<>(List.of(call)));
    var unused =
        opening.whenComplete(
            (done, failure) -> executor.accept(() -> runQueuedCalls(collectionKey)));
    return true;
  }

  private void runQueuedCalls(String collectionKey) {
    for (Runnable call = next(collectionKey); call != NONE; call = next(collectionKey)) {
      call.run();
    }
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
