package dev.pleach.replica.internal.kernel.event;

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
    ReplicaListener removed = recorder("removed");
    events.addObserver(removed);
    events.addObserver(recorder("early"));
    shuffled.forEach(position -> events.addListener(position, recorder(position)));
    events.addObserver(recorder("late"));
    events.removeObserver(removed);

    events.notifySyncRequestListeners(SyncRequestListener::syncRequested);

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

  @Test
  void addObserver_severalSubjects_receivesTheEventsOfEachSubject() {
    final class Observer implements SyncStateListener, ReplicatorListener {
      @Override
      public void syncStateChanged() {
        notified.add("state");
      }

      @Override
      public void replicatorDialEnded() {
        notified.add("dial");
      }
    }
    events.addObserver(recorder("other subject"));
    events.addObserver(new Observer());

    events.notifySyncStateListeners(SyncStateListener::syncStateChanged);
    events.notifyReplicatorListeners(ReplicatorListener::replicatorDialEnded);

    assertThat(notified).containsExactly("state", "dial");
  }

  @Test
  void notifyListeners_registrationsBetweenEvents_notifiesTheCurrentListeners() {
    ReplicaListener observer = recorder("observer");
    List<Runnable> changes =
        List.of(
            () -> {},
            () -> events.addObserver(observer),
            () -> events.addListener(ListenerOrder.VIEWS, recorder("component")),
            () -> events.removeObserver(observer));

    for (Runnable change : changes) {
      change.run();
      events.notifySyncRequestListeners(SyncRequestListener::syncRequested);
    }

    assertThat(notified).containsExactly("observer", "component", "observer", "component");
  }

  private ReplicaListener recorder(Object name) {
    return new SyncRequestListener() {
      @Override
      public void syncRequested() {
        notified.add(name);
      }
    };
  }
}
