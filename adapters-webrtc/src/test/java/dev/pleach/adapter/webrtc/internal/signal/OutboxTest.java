package dev.pleach.adapter.webrtc.internal.signal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import org.junit.jupiter.api.Test;

/**
 * Tests the send order and the rate limit of {@link Outbox} under load, with a manually advanced
 * clock.
 */
class OutboxTest {
  private record Alarm(long at, Runnable task) implements Comparable<Alarm> {
    @Override
    public int compareTo(Alarm other) {
      return Long.compare(at, other.at);
    }
  }

  private final Outbox outbox = new Outbox();
  private final PriorityQueue<Alarm> alarms = new PriorityQueue<>();
  private final Pace pace =
      new Pace((millis, task) -> alarms.add(new Alarm(this.now + millis, task)));
  private final List<String> sent = new ArrayList<>();
  private long now;

  private void sendAll() {
    Optional<String> next = outbox.next();
    while (next.isPresent() && pace.allows(next.get().length(), this::sendAll)) {
      outbox.sent();
      sent.add(next.get());
      next = outbox.next();
    }
  }

  private void until(long millis) {
    while (!alarms.isEmpty() && alarms.element().at() <= millis) {
      Alarm first = alarms.remove();
      now = first.at();
      first.task().run();
    }
    now = millis;
  }

  /**
   * Queues hellos for the maximum number of rooms that a server allows, each with the maximum
   * number of other members.
   */
  private void comeIntoFullRooms() {
    for (int room = 0; room < 64; room++) {
      for (int member = 0; member < 31; member++) {
        String hello = "hello " + room + " " + member + " " + "x".repeat(300);
        outbox.greet("room " + room, "member " + member, () -> hello);
      }
    }
  }

  @Test
  void clientInManyFullRooms_saysAllHellosAtItsPace() {
    comeIntoFullRooms();
    sendAll();
    for (int second = 1; second <= 180; second++) {
      int before = sent.size();
      until(1_000L * second);
      assertThat(sent.size() - before).isLessThanOrEqualTo(25);
    }
    assertThat(sent).hasSize(64 * 31).doesNotHaveDuplicates();
  }

  @Test
  void whatHasToBeSaid_waitsForNoHellosAndTakesTheirRoom() {
    comeIntoFullRooms();
    sendAll();
    for (int i = 0; i < Outbox.MESSAGES_MAX - 1; i++) {
      assertThat(outbox.say("offer " + i)).isTrue();
    }
    until(1_000);
    assertThat(sent.subList(26, 50)).allMatch(text -> text.startsWith("offer"));
    assertThat(outbox.say("more")).isTrue();
  }

  @Test
  void moreThanMayWait_isNotTaken() {
    for (int i = 0; i < Outbox.MESSAGES_MAX; i++) {
      assertThat(outbox.say("offer " + i)).isTrue();
    }
    assertThat(outbox.say("one too many")).isFalse();
  }

  @Test
  void helloToWhoIsGone_isNotSaid() {
    outbox.greet("one room", "a", () -> "to a");
    outbox.greet("one room", "b", () -> "to b");
    outbox.greet("another", "a", () -> "to a there");
    outbox.greet("a third", "c", () -> "to c");
    outbox.greet("a third", "c", () -> "to c again");
    outbox.forget("one room", "a");
    outbox.forget("another");
    sendAll();
    assertThat(sent).containsExactly("to b", "to c again");
  }
}
