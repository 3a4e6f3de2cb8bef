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
final class Openings {
  private static final Runnable NONE = () -> {};

  private final Function<Arguments, CompletionStage<Collection>> opener;
  private final Consumer<Runnable> later;
  private final Set<String> open = new HashSet<>();
  private final Map<String, Queue<Runnable>> waiting = new HashMap<>();

  /**
   * Creates an opener.
   *
   * @param later runs a task on an executor where blocking calls are allowed
   */
  Openings(Function<Arguments, CompletionStage<Collection>> opener, Consumer<Runnable> later) {
    this.opener = opener;
    this.later = later;
  }

  /**
   * Runs a call immediately, or after the earlier calls that are waiting for the same collection.
   */
  void run(Arguments in, Runnable call) {
    if (!isWaiting(in, call)) {
      call.run();
    }
  }

  private synchronized boolean isWaiting(Arguments in, Runnable call) {
    if (!in.has("collection") || !in.has("database")) {
      return false;
    }
    String place = in.text("database") + " " + in.text("collection");
    Queue<Runnable> others = waiting.get(place);
    if (others != null) {
      others.add(call);
      return true;
    }
    if (!open.add(place)) {
      return false;
    }
    CompletionStage<Collection> opening;
    try {
      opening = opener.apply(in);
    } catch (RuntimeException e) {
      open.remove(place);
      return false; // the call fails in the same way, and reports the failure
    }
    if (opening.toCompletableFuture().isDone()) {
      return false;
    }
    waiting.put(place, new ArrayDeque<>(List.of(call)));
    var unused = opening.whenComplete((done, failure) -> later.accept(() -> goOn(place)));
    return true;
  }

  private void goOn(String place) {
    for (Runnable call = next(place); call != NONE; call = next(place)) {
      call.run();
    }
  }

  /**
   * Returns the next queued call. Calls that arrive while the queue is being drained are appended
   * to the queue.
   */
  private synchronized Runnable next(String place) {
    Queue<Runnable> calls = waiting.getOrDefault(place, new ArrayDeque<>());
    if (calls.isEmpty()) {
      waiting.remove(place);
      return NONE;
    }
    return calls.remove();
  }
}
