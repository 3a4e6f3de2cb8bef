package dev.pleach.docdb.internal.watch;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.ResultChange;
import dev.pleach.docdb.ResultListener;
import dev.pleach.docdb.Watch;
import dev.pleach.docdb.internal.lane.Tasks;
import dev.pleach.docdb.internal.value.Counts;
import dev.pleach.port.Scheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the result of a query up to date for a listener.
 *
 * <p>The engine thread and the listener thread alternate, and neither blocks on the other. The
 * engine thread only collects the new states of changed documents. The engine thread hands these
 * changes over in a separate task, which runs between two commits, and only after the listener has
 * processed the previous changes. A transaction is therefore delivered atomically, and a slow
 * listener receives many commits in one call. Queries and sorting run on the listener thread.
 */
final class LiveResult implements Watch {
  private static final Logger LOG = LoggerFactory.getLogger(LiveResult.class);

  private final String collection;
  private final CollectionObservers observers;
  private final Scheduler engine;
  private final Executor events;
  private final Filter filter;
  private final LongFunction<List<Document>> query;
  private final ResultListener listener;
  private final CompletionStage<Observation> observation;
  private volatile boolean closed;

  // Used only on the engine thread.
  private Map<Value, Optional<Document>> noted = new HashMap<>();
  private boolean isUnderWay = true;

  // Used only on the listener thread.
  private final ResultWindow window;
  private Optional<List<ResultWindow.Row>> told = Optional.empty();

  LiveResult(
      String collection,
      CollectionObservers observers,
      Scheduler engine,
      Executor events,
      Filter filter,
      LongFunction<List<Document>> query,
      ResultWindow window,
      ResultListener listener) {
    this.collection = collection;
    this.observers = observers;
    this.engine = engine;
    this.events = events;
    this.filter = filter;
    this.query = query;
    this.window = window;
    this.listener = listener;
    this.observation = observers.observe(List.of(), new ChangeObserver());
  }

  /** Runs the first query as soon as changes are observed. */
  void begin() {
    var unused =
        observation.whenComplete(
            (begun, failure) ->
                offLane(
                    () -> {
                      if (failure != null) {
                        throw Tasks.unwrapped(failure);
                      }
                      refill(window.room());
                    }));
  }

  private final class ChangeObserver implements Observation.Observer {
    @Override
    public void changed(
        Value id, Optional<Document> before, Optional<Document> after, boolean isLocal) {
      note(id, before, after);
    }

    @Override
    public void gone() {
      offLane(LiveResult.this::gone);
    }
  }

  @Override
  public void close() {
    closed = true;
    var unused = observation.thenAccept(observers::end);
  }

  // ---- On the engine thread

  private void note(Value id, Optional<Document> before, Optional<Document> after) {
    Optional<Document> now = after.filter(filter::matches);
    if (now.isPresent() || before.filter(filter::matches).isPresent()) {
      noted.put(id, now);
      if (!isUnderWay) {
        isUnderWay = true;
        engine.run(this::goOn);
      }
    }
  }

  private void goOn() {
    isUnderWay = !noted.isEmpty();
    if (isUnderWay) {
      handOver(
          changes -> {
            window.apply(changes);
            tellOrRefill(window.room());
          });
    }
  }

  private void handOver(Consumer<Map<Value, Optional<Document>>> taker) {
    Map<Value, Optional<Document>> changes = noted;
    noted = new HashMap<>();
    offLane(() -> taker.accept(changes));
  }

  private void offLane(Runnable work) {
    events.execute(() -> run(work));
  }

  // ---- On the listener thread

  private void run(Runnable work) {
    try {
      if (!closed) {
        work.run();
      }
    } catch (RuntimeException e) {
      if (!closed) {
        close();
        listener.failed(e);
      }
    }
  }

  /**
   * Runs the query to refill the window. If concurrent commits invalidate too much of the result,
   * the next query requests twice as many documents, so that some query eventually returns enough.
   */
  private void refill(long count) {
    List<Document> found = query.apply(count);
    Consumer<Map<Value, Optional<Document>>> fill =
        changes -> {
          window.fill(found, found.size() < count, changes);
          tellOrRefill(Counts.saturatedAdd(count, count));
        };
    engine.run(() -> handOver(fill));
  }

  private void tellOrRefill(long count) {
    if (window.isShort()) {
      refill(count);
      return;
    }
    List<ResultWindow.Row> now = window.shown();
    List<ResultChange> changes = ResultDifference.between(told.orElse(List.of()), now);
    if (told.isEmpty() || !changes.isEmpty()) {
      tell(now.stream().map(ResultWindow.Row::shown).toList(), changes);
    }
    told = Optional.of(now);
    engine.run(this::goOn);
  }

  /**
   * Reports an empty result and then fails the watch, because erased documents must not stay on a
   * screen.
   */
  private void gone() {
    tell(List.of(), ResultDifference.between(told.orElse(List.of()), List.of()));
    throw ApiBridge.newUnknownCollectionException(collection);
  }

  private void tell(List<Document> documents, List<ResultChange> changes) {
    try {
      if (!closed) {
        listener.changed(documents, changes);
      }
    } catch (RuntimeException e) {
      LOG.error("a result listener failed", e); // Omits the documents, which may be confidential.
    }
  }
}
