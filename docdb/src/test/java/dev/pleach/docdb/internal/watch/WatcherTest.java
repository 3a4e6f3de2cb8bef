package dev.pleach.docdb.internal.watch;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.ChangeListener;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.internal.executor.EvaluationBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how {@link Watcher} filters, coalesces and delivers change events. */
class WatcherTest {
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final EvaluationBudget budget = new EvaluationBudget(() -> 0, () -> 0);
  private final List<ChangeEvent> received = new ArrayList<>();

  private static Optional<Document> doc(int id, int n) {
    return Optional.of(Document.of("_id", id).with("n", n));
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void changed_slowListener_receivesCoalescedEventsInBoundedMemory() {
    Watcher watcher = new Watcher(Filter.all(), received::add, tasks::add, budget);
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
    ChangeEvent removed = ChangeEvents.of(Value.of(1L), doc(1, 1), Optional.empty(), true).get();
    ChangeEvent restored = ChangeEvents.of(Value.of(1L), Optional.empty(), doc(1, 1), true).get();
    assertThat(Watcher.mergeByDocument(List.of(removed, restored))).isEmpty();
    assertThat(Watcher.mergeByDocument(List.of(restored, removed))).isEmpty();
  }

  @Test
  void changed_documentStopsMatchingFilter_reportsRemoval() {
    Watcher watcher = new Watcher(Filter.parse(json("{'n':1}")), received::add, tasks::add, budget);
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
    Watcher watcher = new Watcher(Filter.all(), received::add, tasks::add, budget);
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
    Watcher watcher = new Watcher(Filter.all(), failingListener, tasks::add, budget);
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
    Watcher watcher = new Watcher(Filter.all(), failsOnce, tasks::add, budget);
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
    watchers.add(new Watcher(Filter.all(), causesNextEvent, tasks::add, budget));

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
    Watcher watcher = new Watcher(Filter.all(), fails, tasks::add, budget);
    watcher.changed(Value.of(1L), Optional.empty(), doc(1, 1), true);
    watcher.changed(Value.of(2L), Optional.empty(), doc(2, 1), true);

    assertThatThrownBy(this::runTasks).hasMessage("event 1");

    assertThat(received).hasSize(2);
  }
}
