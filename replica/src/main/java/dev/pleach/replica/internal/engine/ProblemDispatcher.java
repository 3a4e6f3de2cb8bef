package dev.pleach.replica.internal.engine;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Problem;
import dev.pleach.replica.Subscription;
import dev.pleach.replica.internal.event.CorruptionListener;
import dev.pleach.replica.internal.event.ProblemListener;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers each {@link Problem} to the application's listeners. Each listener has its own queue, so
 * a slow listener blocks neither the engine nor another listener. Thread-safe.
 */
public final class ProblemDispatcher implements CorruptionListener, ProblemListener {
  private static final Logger LOG = LoggerFactory.getLogger(ProblemDispatcher.class);

  /** The maximum number of queued problems per listener. Further problems are only counted. */
  public static final int QUEUE_SIZE_MAX = 1_024;

  private final List<Watcher> watchers = new CopyOnWriteArrayList<>();

  /**
   * The store failure that was reported last. One exception may be reported at several levels of
   * the call stack.
   */
  private volatile @Nullable Throwable lastStoreFailure;

  /**
   * Registers a listener, which the executor calls for one problem at a time.
   *
   * @param source starts to send further problems to this listener alone
   */
  public Subscription watch(
      Executor executor,
      Consumer<Problem> listener,
      Function<Consumer<Problem>, Subscription> source) {
    Watcher watcher = new Watcher(executor, listener);
    watchers.add(watcher);
    watcher.source = source.apply(watcher::add);
    return watcher;
  }

  @Override
  public void problem(Problem problem) {
    if (problem.kind() == Problem.Kind.STORE_FAILED) {
      Throwable cause = problem.cause().orElse(null);
      if (cause != null && cause.equals(lastStoreFailure)) {
        return;
      }
      lastStoreFailure = cause;
    }
    watchers.forEach(watcher -> watcher.add(problem));
  }

  @Override
  public void documentCorrupted(ScopeId scope, DocumentId document) {
    problem(
        Problem.of(
                Problem.Kind.DOCUMENT_DAMAGED,
                "document "
                    + document.hex()
                    + " is corrupt, and is unavailable until a peer sends it again")
            .withDocument(scope, document));
  }

  /** Returns a wrapper of a store that reports each failed commit as a problem. */
  public Store reportingFailures(Store store) {
    return new ForwardingStore() {
      @Override
      public Store inner() {
        return store;
      }

      @Override
      public CommitResult commit(Batch batch) {
        try {
          return store.commit(batch);
        } catch (StoreException e) {
          problem(
              Problem.of(Problem.Kind.STORE_FAILED, String.valueOf(e.getMessage())).withCause(e));
          throw e;
        }
      }
    };
  }

  private final class Watcher implements Subscription {
    private final Executor executor;
    private final Consumer<Problem> listener;
    private final ArrayDeque<Problem> queue = new ArrayDeque<>();
    private long missed;
    private boolean isDelivering;
    private volatile boolean isClosed;
    private volatile Subscription source = () -> {};

    Watcher(Executor executor, Consumer<Problem> listener) {
      this.executor = executor;
      this.listener = listener;
    }

    void add(Problem problem) {
      if (!isClosed && enqueue(problem)) {
        try {
          executor.execute(this::deliver);
        } catch (RuntimeException e) {
          LOG.warn(
              "a problem listener was removed because its executor rejected a task: {}",
              e.toString());
          close();
        }
      }
    }

    /**
     * Queues a problem. Returns true if the caller must start the delivery, because no delivery is
     * running.
     */
    private synchronized boolean enqueue(Problem problem) {
      if (queue.size() < QUEUE_SIZE_MAX) {
        enqueueMissedCount();
        queue.add(problem);
      } else {
        missed++;
      }
      boolean isFirst = !isDelivering;
      isDelivering = true;
      return isFirst;
    }

    private void enqueueMissedCount() {
      if (missed > 0) {
        queue.add(
            Problem.of(
                    Problem.Kind.MISSED,
                    missed + " problems were dropped because the listener was too slow")
                .withCount(missed));
        missed = 0;
      }
    }

    private synchronized Optional<Problem> next() {
      if (queue.isEmpty()) {
        enqueueMissedCount();
      }
      isDelivering = !queue.isEmpty();
      return Optional.ofNullable(queue.poll());
    }

    private void deliver() {
      for (Optional<Problem> next = next(); next.isPresent() && !isClosed; next = next()) {
        try {
          listener.accept(next.get());
        } catch (RuntimeException e) {
          LOG.error("a problem listener failed", e);
        }
      }
    }

    @Override
    public void close() {
      isClosed = true;
      watchers.remove(this);
      source.close();
    }
  }
}
