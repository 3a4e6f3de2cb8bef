package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the event ordering, cancellation and error detection of {@link Timeline}. */
class TimelineTest {
  private final Timeline timeline = new Timeline();
  private final List<String> seen = new ArrayList<>();

  private Scheduler.Cancellation after(int millis, String label) {
    return timeline.after(
        Duration.ofMillis(millis), () -> seen.add(label + "@" + timeline.elapsed().toMillis()));
  }

  @Test
  void events_runInOrderOfTimeThenSubmission() {
    after(20, "c");
    after(10, "a");
    after(10, "b");
    timeline.runFor(Duration.ofMillis(15));
    assertThat(seen).containsExactly("a@10", "b@10");
    assertThat(timeline.elapsed()).isEqualTo(Duration.ofMillis(15));
    timeline.runFor(Duration.ofMillis(5));
    assertThat(seen).containsExactly("a@10", "b@10", "c@20");
  }

  @Test
  void cancelledEvent_doesNotRun() {
    after(10, "a").cancel();
    after(10, "b");
    timeline.runFor(Duration.ofMillis(10));
    assertThat(seen).containsExactly("b@10");
  }

  @Test
  void runUntil_stopsAtConditionOrTimeout() {
    after(10, "a");
    after(20, "b");
    assertThat(timeline.runUntil(() -> !seen.isEmpty(), Duration.ofMillis(50))).isTrue();
    assertThat(seen).containsExactly("a@10");
    assertThat(timeline.runUntil(() -> seen.size() == 2, Duration.ofMillis(9))).isFalse();
  }

  @Test
  void after_calledFromOtherThread_throws() {
    CompletableFuture<Void> otherThreadCall = CompletableFuture.runAsync(() -> after(1, "x"));
    assertThatThrownBy(otherThreadCall::join).hasMessageContaining("a simulation has one thread");
  }

  @Test
  @Tag("long")
  void runFor_livelock_throws() {
    Runnable[] again = new Runnable[1];
    again[0] = () -> timeline.after(Duration.ZERO, again[0]);
    again[0].run();
    assertThatThrownBy(() -> timeline.runFor(Duration.ofMillis(1)))
        .hasMessageContaining("virtual time does not advance");
  }
}
