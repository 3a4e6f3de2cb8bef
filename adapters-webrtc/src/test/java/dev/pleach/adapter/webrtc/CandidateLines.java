package dev.pleach.adapter.webrtc;

import dev.pleach.adapter.webrtc.internal.room.Meeting;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Records the ICE candidates and the kinds of the messages that pass through a {@link SignalHub}.
 */
final class CandidateLines implements UnaryOperator<SignalHub.Said> {
  private final List<String> candidates = new ArrayList<>();
  private final List<String> kinds = new ArrayList<>();

  @Override
  public synchronized SignalHub.Said apply(SignalHub.Said said) {
    String kind = said.data().text("kind");
    kinds.add(kind);
    if (kind.equals(Meeting.CANDIDATE)) {
      candidates.add(said.data().text("candidate"));
    }
    notifyAll();
    return said;
  }

  synchronized List<String> candidates() {
    return List.copyOf(candidates);
  }

  synchronized int count(String kind) {
    return (int) kinds.stream().filter(kind::equals).count();
  }

  /** Waits until the recorded messages satisfy a condition. */
  synchronized void await(String what, Predicate<CandidateLines> condition) {
    long deadline = System.nanoTime() + Party.PATIENCE.toNanos();
    while (!condition.test(this)) {
      long left = (deadline - System.nanoTime()) / 1_000_000;
      if (left <= 0) {
        throw new AssertionError("timed out waiting for " + what + ": " + kinds + candidates);
      }
      try {
        wait(left);
      } catch (InterruptedException e) {
        throw new AssertionError("interrupted", e);
      }
    }
  }
}
