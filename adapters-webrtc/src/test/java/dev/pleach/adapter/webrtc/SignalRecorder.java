package dev.pleach.adapter.webrtc;

import dev.pleach.adapter.webrtc.internal.room.PeerNegotiation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Records the ICE candidates and the kinds of the messages that pass through a {@link
 * FakeSignallingServer}.
 */
final class SignalRecorder implements UnaryOperator<FakeSignallingServer.Message> {
  private final List<String> candidates = new ArrayList<>();
  private final List<String> kinds = new ArrayList<>();

  @Override
  public synchronized FakeSignallingServer.Message apply(FakeSignallingServer.Message message) {
    String kind = message.data().text("kind");
    kinds.add(kind);
    if (kind.equals(PeerNegotiation.CANDIDATE)) {
      candidates.add(message.data().text("candidate"));
    }
    notifyAll();
    return message;
  }

  synchronized List<String> candidates() {
    return List.copyOf(candidates);
  }

  synchronized int count(String kind) {
    return (int) kinds.stream().filter(kind::equals).count();
  }

  /** Waits until the recorded messages satisfy a condition. */
  synchronized void await(String description, Predicate<SignalRecorder> condition) {
    long deadline = System.nanoTime() + RecordingPeer.TIMEOUT.toNanos();
    while (!condition.test(this)) {
      long remainingMillis = (deadline - System.nanoTime()) / 1_000_000;
      if (remainingMillis <= 0) {
        throw new AssertionError(
            "timed out waiting for " + description + ": " + kinds + candidates);
      }
      try {
        wait(remainingMillis);
      } catch (InterruptedException e) {
        throw new AssertionError("interrupted", e);
      }
    }
  }
}
