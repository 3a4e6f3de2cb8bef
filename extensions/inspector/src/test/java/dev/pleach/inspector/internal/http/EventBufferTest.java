package dev.pleach.inspector.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.internal.EventQueue;
import dev.pleach.docdb.internal.QueueBudget;
import dev.pleach.inspector.internal.text.Json;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests the sharing and the limits of {@link EventBuffer}. */
class EventBufferTest {
  private final QueueBudget budget = new QueueBudget(1_000_000);
  private final EventBuffer buffer = new EventBuffer(3, budget);
  private final List<EventBuffer.Sink> sources = new ArrayList<>();

  private EventBuffer.Reader open(String key) {
    return buffer.open(
        key,
        listener -> {
          sources.add(listener);
          return () -> sources.remove(listener);
        });
  }

  private void publish(int source, String... events) {
    publish(source, 0, events);
  }

  private void publish(int source, long bytes, String... events) {
    for (String event : events) {
      sources
          .get(source)
          .add(() -> Json.MAPPER.getNodeFactory().textNode(event), EventQueue.Size.of(bytes));
    }
  }

  private static List<String> read(EventBuffer.Reader reader) throws InterruptedException {
    EventBuffer.Batch batch = reader.read(Duration.ZERO);
    List<String> all = new ArrayList<>(batch.isAfterGap() ? List.of("gap") : List.of());
    batch.events().stream()
        .map(Supplier::get)
        .forEach(json -> all.add(new String(json, 1, json.length - 2, StandardCharsets.UTF_8)));
    return all;
  }

  @Test
  void open_sameKey_sharesTheSourceUntilTheLastReaderCloses() throws InterruptedException {
    try (var first = open("a")) {
      publish(0, "1");
      try (var second = open("a")) {
        publish(0, "2");
        assertThat(read(second)).containsExactly("2");
        assertThat(sources).hasSize(1);
      }
      publish(0, "3");
      assertThat(read(first)).containsExactly("1", "2", "3");
    }
    assertThat(sources).isEmpty();
  }

  @Test
  void read_beyondTheLimit_reportsAGapOnlyToTheSlowReader() throws InterruptedException {
    try (var slow = open("a");
        var fast = open("a")) {
      for (String event : List.of("1", "2", "3", "4")) {
        publish(0, event);
        assertThat(read(fast)).containsExactly(event);
      }
      assertThat(read(slow)).containsExactly("gap");
      assertThat(budget.used()).isZero();
    }
  }

  @Test
  void read_twoReaders_shareTheEncodedEvent() throws InterruptedException {
    try (var first = open("a");
        var second = open("a")) {
      publish(0, "1");
      assertThat(first.read(Duration.ZERO).events().get(0).get())
          .isSameAs(second.read(Duration.ZERO).events().get(0).get());
    }
  }

  @Test
  void read_eventCannotBeEncoded_failsInTheReader() {
    try (var reader = open("a")) {
      sources.get(0).add(() -> Json.parse("an event", "{"), EventQueue.Size.of(0));
      assertThatThrownBy(() -> read(reader)).hasMessageContaining("not JSON");
    }
  }

  @Test
  void read_beyondTheBudget_reportsAGapOnlyToTheReaderOfTheOldestEvent()
      throws InterruptedException {
    try (var stalled = open("a");
        var behind = open("a");
        var other = open("b")) {
      publish(0, 400_000, "1", "2");
      assertThat(read(behind)).containsExactly("1");
      publish(1, 300_000, "3");
      assertThat(read(stalled)).containsExactly("gap");
      assertThat(read(behind)).containsExactly("2");
      assertThat(read(other)).containsExactly("3");
    }
  }

  @Test
  void read_olderQueueCannotShrink_keepsTheEventsOfTheReader() throws InterruptedException {
    List<EventQueue<Long>> stalled = new ArrayList<>();
    EventQueue.Overflow likeAWatch =
        new EventQueue.Overflow() {
          @Override
          public void abort() {
            stalled.get(0).clear();
          }
        };
    stalled.add(new EventQueue<>(budget, EventQueue.Size::of, likeAWatch));
    stalled.get(0).add(700_000L);
    try (var reader = open("a")) {
      publish(0, 400_000, "1");
      assertThat(read(reader)).containsExactly("1");
      assertThat(stalled.get(0).size()).isZero();
    }
  }

  @Test
  void tryPause_allReadersAreBehind_pausesUntilOneReaderCatchesUp() throws InterruptedException {
    List<String> calls = new ArrayList<>();
    try (var first = open("a")) {
      publish(0, 100_000, "1", "2");
      assertThat(sources.get(0).tryPause(() -> calls.add("early"))).isFalse();
      publish(0, 100_000, "3");
      assertThat(sources.get(0).tryPause(() -> calls.add("resumed"))).isTrue();
      try (var second = open("a")) {
        assertThat(sources).hasSize(2);
        assertThat(read(second)).isEmpty();
      }
      assertThat(calls).isEmpty();
      assertThat(read(first)).containsExactly("1");
      assertThat(calls).containsExactly("resumed");
    }
  }

  @Test
  void read_sourceHasFailed_reportsAGapAndTheNextReaderStartsANewSource()
      throws InterruptedException {
    try (var first = open("a")) {
      sources.get(0).fail();
      assertThat(read(first)).containsExactly("gap");
      try (var second = open("a")) {
        publish(1, "1");
        assertThat(read(second)).containsExactly("1");
      }
    }
  }
}
