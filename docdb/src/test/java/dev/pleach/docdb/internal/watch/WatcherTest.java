package dev.pleach.docdb.internal.watch;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.ChangeListener;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.QueryMemoryException;
import dev.pleach.docdb.internal.PullListener;
import dev.pleach.docdb.internal.QueueBudget;
import dev.pleach.docdb.internal.executor.EvaluationBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how {@link Watcher} filters, coalesces and delivers change events. */
class WatcherTest {
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final EvaluationBudget budget = new EvaluationBudget(() -> 0, () -> 0);
  private final List<ChangeEvent> received = new ArrayList<>();
  private final QueueBudget memory = new QueueBudget(4 << 20);
  private final Map<Value, Document> stored = new HashMap<>();

  private static Optional<Document> doc(int id, int n) {
    return Optional.of(Document.of("_id", id).with("n", n));
  }

  private Watcher newWatcher(Filter filter, ChangeListener listener) {
    return new Watcher(filter, listener, tasks::add, budget, memory, new Source(true));
  }

  /** Reads {@link #stored}, and has no history. */
  private final class Source implements Watcher.DocumentSource {
    private final boolean isOpen;

    Source(boolean isOpen) {
      this.isOpen = isOpen;
    }

    @Override
    public CompletionStage<Boolean> read(Runnable task) {
      if (isOpen) {
        task.run();
      }
      return CompletableFuture.completedFuture(isOpen);
    }

    @Override
    public Optional<Document> current(Value id) {
      return Optional.ofNullable(stored.get(id));
    }

    @Override
    public Optional<Document> at(FormerState.Version version) {
      return Optional.empty();
    }
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void changed_slowListener_receivesCoalescedEventsInBoundedMemory() {
    Watcher watcher = newWatcher(Filter.all(), received::add);
    Map<Value, Document> result = new LinkedHashMap<>();
    int documents = 10;
    for (int n = 0; n < 1_000; n++) {
      for (int id = 0; id < documents; id++) {
        Optional<Document> before = n == 0 ? Optional.empty() : doc(id, n - 1);
        watcher.changed(Value.of((long) id), before, doc(id, n), true);
      }
    }
    watcher.changed(Value.of(3L), doc(3, 999), Optional.empty(), false);
    runTasks();
    assertThat(received).hasSizeLessThanOrEqualTo(Watcher.EVENTS_MAX + 1);
    for (ChangeEvent event : received) {
      assertThat(Optional.ofNullable(result.get(event.id()))).isEqualTo(event.before());
      event
          .after()
          .ifPresentOrElse(d -> result.put(event.id(), d), () -> result.remove(event.id()));
    }
    assertThat(result).hasSize(documents - 1).doesNotContainKey(Value.of(3L));
    assertThat(result.get(Value.of(9L)).int64("n")).hasValue(999);
  }

  @Test
  void coalescedEvents_cancelEachOther_produceNoEvent() {
    Watcher watcher = newWatcher(Filter.all(), received::add);
    for (int i = 0; i < Watcher.EVENTS_MAX / 2; i++) {
      Optional<Document> first = i % 2 == 0 ? doc(i, 0) : Optional.empty();
      Optional<Document> second = i % 2 == 0 ? Optional.empty() : doc(i, 0);
      watcher.changed(Value.of((long) i), first, second, true);
      watcher.changed(Value.of((long) i), second, first, true);
    }
    watcher.changed(Value.of(-1L), Optional.empty(), doc(-1, 0), true);
    runTasks();
    assertThat(received).extracting(ChangeEvent::id).containsExactly(Value.of(-1L));
  }

  private void write(Watcher watcher, int id, Optional<Document> after) {
    Value key = Value.of((long) id);
    Optional<Document> before = Optional.ofNullable(stored.remove(key));
    after.ifPresent(document -> stored.put(key, document));
    watcher.changed(key, before, after, true);
  }

  private static Optional<Document> largeDoc(int id, int n) {
    return doc(id, n).map(document -> document.with("body", "x".repeat(80_000)));
  }

  @Test
  void changed_randomWritesBeyondTheBudget_eventsLeadToTheCurrentResult() {
    Random random = new Random(1);
    Watcher watcher = newWatcher(Filter.parse(json("{'n':{'$gt':0}}")), received::add);
    for (int i = 0; i < 3_000; i++) {
      int id = random.nextInt(30);
      write(
          watcher, id, random.nextInt(5) == 0 ? Optional.empty() : largeDoc(id, random.nextInt(4)));
      assertThat(memory.used()).isLessThanOrEqualTo(4 << 20);
      if (random.nextInt(40) == 0 && !tasks.isEmpty()) {
        tasks.remove().run();
      }
    }
    runTasks();

    Map<Value, Document> result = new HashMap<>();
    for (ChangeEvent event : received) {
      assertThat(Optional.ofNullable(result.remove(event.id()))).isEqualTo(event.before());
      event.after().ifPresent(document -> result.put(event.id(), document));
    }
    stored.values().removeIf(document -> document.int64("n").orElseThrow() == 0);
    assertThat(result).isEqualTo(stored);
    assertThat(memory.used()).isZero();
  }

  @Test
  void changed_formerStatesWithoutVersionsExceedTheBudget_reportsTheFailureOnce() {
    List<RuntimeException> failures = new ArrayList<>();
    Watcher watcher =
        newWatcher(
            Filter.all(),
            new ChangeListener() {
              @Override
              public void changed(ChangeEvent event) {
                received.add(event);
              }

              @Override
              public void failed(RuntimeException failure) {
                failures.add(failure);
              }
            });
    for (int id = 0; id < 200; id++) {
      watcher.changed(Value.of((long) id), largeDoc(id, 0), Optional.empty(), true);
    }
    runTasks();
    assertThat(failures).singleElement().isInstanceOf(QueryMemoryException.class);
    assertThat(received).isEmpty();
    assertThat(memory.used()).isZero();
  }

  @Test
  void changed_formerStatesAlmostFillTheBudget_deliversEveryEvent() {
    Watcher watcher = newWatcher(Filter.all(), received::add);
    for (int id = 0; id < 48; id++) {
      stored.put(Value.of((long) id), largeDoc(id, 0).orElseThrow());
      write(watcher, id, largeDoc(id, 1));
    }
    runTasks();
    assertThat(received).hasSize(48);
  }

  @Test
  void changed_collectionIsClosedWithDeferredEvents_freesTheEvents() {
    Watcher watcher =
        new Watcher(Filter.all(), received::add, tasks::add, budget, memory, new Source(false));
    for (int id = 0; id < 60; id++) {
      write(watcher, id, largeDoc(id, 0));
    }
    runTasks();
    assertThat(memory.used()).isZero();
  }

  @Test
  void onCollectionRemoved_deferredEventsAreUnread_failsWithoutAFurtherPull() {
    Puller puller = new Puller();
    Watcher watcher = newWatcher(Filter.all(), puller);
    for (int id = 0; id < 60; id++) {
      write(watcher, id, largeDoc(id, 0));
    }
    watcher.onCollectionRemoved();
    runTasks();
    assertThat(puller.failures).singleElement().isInstanceOf(QueryMemoryException.class);
  }

  /** Takes events only in {@link #takeAll}. */
  private final class Puller implements PullListener {
    private final List<RuntimeException> failures = new ArrayList<>();
    private Supplier<Optional<ChangeEvent>> events = Optional::empty;

    @Override
    public void failed(RuntimeException failure) {
      failures.add(failure);
    }

    @Override
    public void available(Supplier<Optional<ChangeEvent>> events) {
      this.events = events;
    }

    void takeAll() {
      do {
        runTasks();
        Stream.generate(events)
            .takeWhile(Optional::isPresent)
            .forEach(event -> received.add(event.orElseThrow()));
      } while (!tasks.isEmpty());
    }
  }

  @Test
  void pull_insertsBeyondTheBudget_returnsEveryDocument() {
    Puller puller = new Puller();
    Watcher watcher = newWatcher(Filter.all(), puller);
    for (int id = 0; id < 200; id++) {
      write(watcher, id, largeDoc(id, 0));
      runTasks();
      assertThat(memory.used()).isLessThanOrEqualTo(4 << 20);
    }
    puller.takeAll();
    assertThat(received)
        .extracting(event -> event.after().orElseThrow())
        .containsExactlyInAnyOrderElementsOf(stored.values());
    assertThat(memory.used()).isZero();
  }

  @Test
  void pull_manyUpdatesWithinTheBudget_returnsEveryUpdate() {
    Puller puller = new Puller();
    Watcher watcher = newWatcher(Filter.all(), puller);
    for (int n = 0; n < 2 * Watcher.EVENTS_MAX; n++) {
      write(watcher, 1, doc(1, n));
    }
    puller.takeAll();
    assertThat(received).hasSize(2 * Watcher.EVENTS_MAX);
  }

  @Test
  void changed_documentStopsMatchingFilter_reportsRemoval() {
    Watcher watcher = newWatcher(Filter.parse(json("{'n':1}")), received::add);
    watcher.changed(Value.of(1L), Optional.empty(), doc(1, 2), true);
    watcher.changed(Value.of(1L), doc(1, 2), doc(1, 1), true);
    watcher.changed(Value.of(1L), doc(1, 1), doc(1, 3), true);
    runTasks();
    assertThat(received)
        .extracting(ChangeEvent::kind)
        .containsExactly(ChangeEvent.Kind.ADDED, ChangeEvent.Kind.REMOVED);
  }

  @Test
  void close_discardsQueuedAndLaterEvents() {
    Watcher watcher = newWatcher(Filter.all(), received::add);
    watcher.changed(Value.of(1L), Optional.empty(), doc(1, 1), true);
    watcher.close();
    watcher.changed(Value.of(2L), Optional.empty(), doc(2, 1), true);
    runTasks();
    assertThat(received).isEmpty();
  }

  @Test
  void changed_listenerThrows_nextEventIsDelivered() {
    ChangeListener failingListener =
        event -> {
          received.add(event);
          throw new IllegalStateException("on purpose");
        };
    Watcher watcher = newWatcher(Filter.all(), failingListener);
    watcher.changed(Value.of(1L), Optional.empty(), doc(1, 1), true);
    watcher.changed(Value.of(2L), Optional.empty(), doc(2, 1), true);
    runTasks();
    assertThat(received).hasSize(2);
  }

  @Test
  void changed_listenerThrowsError_deliversLaterEvents() {
    ChangeListener failsOnce =
        event -> {
          received.add(event);
          if (received.size() == 1) {
            throw new AssertionError("first");
          }
        };
    Watcher watcher = newWatcher(Filter.all(), failsOnce);
    watcher.changed(Value.of(1L), Optional.empty(), doc(1, 1), true);
    watcher.changed(Value.of(2L), Optional.empty(), doc(2, 1), true);

    assertThatThrownBy(this::runTasks).hasMessage("first");
    runTasks();

    assertThat(received).hasSize(2);
  }

  @Test
  void changed_duringDelivery_keepsOrderWithOtherTasks() {
    List<Integer> receivedBeforeTask = new ArrayList<>();
    List<Watcher> watchers = new ArrayList<>();
    ChangeListener causesNextEvent =
        event -> {
          received.add(event);
          int n = received.size();
          if (n < 4) {
            tasks.add(() -> receivedBeforeTask.add(received.size()));
            watchers.get(0).changed(Value.of(1L), doc(1, n), doc(1, n + 1), true);
            tasks.add(() -> receivedBeforeTask.add(received.size()));
          }
        };
    watchers.add(newWatcher(Filter.all(), causesNextEvent));

    watchers.get(0).changed(Value.of(1L), Optional.empty(), doc(1, 1), true);
    runTasks();

    assertThat(receivedBeforeTask).containsExactly(1, 2, 2, 3, 3, 4);
  }

  @Test
  void changed_listenerThrowsError_deliversQueuedEventsInTheSameTask() {
    ChangeListener fails =
        event -> {
          received.add(event);
          throw new AssertionError("event " + received.size());
        };
    Watcher watcher = newWatcher(Filter.all(), fails);
    watcher.changed(Value.of(1L), Optional.empty(), doc(1, 1), true);
    watcher.changed(Value.of(2L), Optional.empty(), doc(2, 1), true);

    assertThatThrownBy(this::runTasks).hasMessage("event 1");

    assertThat(received).hasSize(2);
  }
}
