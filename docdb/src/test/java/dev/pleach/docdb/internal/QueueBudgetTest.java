package dev.pleach.docdb.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which queue of a {@link QueueBudget} loses its events, and how values are counted. */
class QueueBudgetTest {
  private static final int CAPACITY = 1_000_000;

  private final QueueBudget budget = new QueueBudget(CAPACITY);

  private final class Client implements EventQueue.Overflow {
    final EventQueue<EventQueue.Size> queue = new EventQueue<>(budget, size -> size, this);
    boolean hasLostEvents;

    void add(int count, int bytes) {
      for (int i = 0; i < count; i++) {
        queue.add(EventQueue.Size.of(bytes));
        budget.enforce();
        assertThat(budget.used()).isLessThanOrEqualTo(CAPACITY);
      }
    }

    @Override
    public void abort() {
      hasLostEvents = true;
      queue.clear();
    }
  }

  @Test
  void enforce_burstBesideManyStalledQueues_keepsTheBurst() {
    List<Client> stalled = Stream.generate(Client::new).limit(90).toList();
    stalled.forEach(client -> client.add(1, 10_000));
    Client reading = new Client();
    reading.add(48, 10_000);
    assertThat(reading.hasLostEvents).isFalse();
    assertThat(stalled.get(0).hasLostEvents).isTrue();
  }

  @Test
  void enforce_oldButSmallQueue_keepsItsEvents() {
    Client small = new Client();
    small.add(3, 100);
    Client large = new Client();
    large.add(100, 10_000);
    assertThat(small.hasLostEvents).isFalse();
    assertThat(large.hasLostEvents).isTrue();
  }

  @Test
  void used_versionsShareAValueAcrossQueues_countsTheValueOnceUntilItsLastEventIsRead() {
    Document first = Document.of("nested", Document.of("body", "x".repeat(100_000)));
    List<Client> clients = List.of(new Client(), new Client());
    for (int n = 0; n < 10; n++) {
      EventQueue.Size size =
          EventQueue.Size.of(Optional.of(first), Optional.of(first.with("n", n)));
      clients.forEach(client -> client.queue.add(size));
    }
    assertThat(budget.used()).isBetween(100_000L, 120_000L);
    clients.get(0).queue.clear();
    assertThat(budget.used()).isBetween(100_000L, 120_000L);
    clients.get(1).queue.clear();
    assertThat(budget.used()).isZero();
  }
}
