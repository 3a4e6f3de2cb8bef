package dev.pleach.replica.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReplicaEventsTest {
  private final ReplicaEvents events = new ReplicaEvents();
  private final List<Object> notified = new ArrayList<>();

  @Test
  void notifyListeners_shuffledRegistration_notifiesComponentsInOrderAndThenObservers() {
    List<ListenerOrder> shuffled = new ArrayList<>(List.of(ListenerOrder.values()));
    Collections.shuffle(shuffled, new Random(1));
    ReplicaEvents.Listener removed = recorder("removed");
    events.addObserver(removed);
    events.addObserver(recorder("early"));
    shuffled.forEach(position -> events.addListener(position, recorder(position)));
    events.addObserver(recorder("late"));
    events.removeObserver(removed);

    events.notifyListeners(ReplicaEvents.Listener::syncRequested);

    List<Object> expected = new ArrayList<>(List.of(ListenerOrder.values()));
    expected.addAll(List.of("early", "late"));
    assertThat(notified).isEqualTo(expected);
  }

  @Test
  void addListener_occupiedPosition_throws() {
    events.addListener(ListenerOrder.VIEWS, recorder("first"));

    assertThatIllegalStateException()
        .isThrownBy(() -> events.addListener(ListenerOrder.VIEWS, recorder("second")))
        .withMessageContaining("VIEWS");
  }

  private ReplicaEvents.Listener recorder(Object name) {
    return new ReplicaEvents.Listener() {
      @Override
      public void syncRequested() {
        notified.add(name);
      }
    };
  }
}
