package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.port.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a replica syncs only with the peers that its application's admission check accepts.
 * Alice is the replica with the check.
 */
class PeerAdmissionTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final InstrumentedDevice alice = new InstrumentedDevice(scheduler, network, 1);
  private final InstrumentedDevice bob = new InstrumentedDevice(scheduler, network, 2);

  private void setUpWithAdmissionCheck(Function<PeerId, CompletionStage<Boolean>> check) {
    alice.transportWrapper = inner -> Admission.of(inner, check, TIMEOUT, scheduler);
    alice.restart();
    alice.write("hers");
    bob.write("his");
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void admission_checkIsPending_sendsNoFramesUntilAccepted(boolean isAliceDialling) {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    List<PeerId> checkedPeers = new ArrayList<>();
    setUpWithAdmissionCheck(
        peer -> {
          checkedPeers.add(peer);
          return answer;
        });
    CompletionStage<PeerId> dial =
        isAliceDialling
            ? alice.replica.connect(bob.address())
            : bob.replica.connect(alice.address());
    scheduler.advance(TIMEOUT.dividedBy(2));
    assertThat(alice.framesSent).isZero();
    assertThat(alice.status().peers()).isEmpty();

    answer.complete(true);
    scheduler.advance(Duration.ofMinutes(1));

    assertThat(dial.toCompletableFuture()).isCompleted();
    assertThat(checkedPeers).containsExactly(bob.replica.peerId());
    assertThat(bob.blocks()).hasSize(2).isEqualTo(alice.blocks());
  }

  @ParameterizedTest
  @CsvSource({"no", "throws", "fails", "null", "late"})
  void admission_checkDeniesFailsOrTimesOut_rejectsPeer(String outcome) {
    setUpWithAdmissionCheck(
        peer ->
            switch (outcome) {
              case "no" -> CompletableFuture.completedFuture(false);
              case "throws" -> throw new IllegalStateException("injected failure");
              case "fails" ->
                  CompletableFuture.failedFuture(new IllegalStateException("injected failure"));
              case "null" -> null;
              default -> acceptAfterTimeout();
            });

    CompletableFuture<PeerId> dial = alice.replica.connect(bob.address()).toCompletableFuture();
    scheduler.advance(Duration.ofMinutes(1));

    assertThatThrownBy(() -> dial.getNow(null)).hasMessageContaining("not admitted");
    assertThat(alice.framesSent).isZero();
    assertThat(alice.blocks()).hasSize(1);
    assertThat(bob.status().peers()).isEmpty();
  }

  private CompletionStage<Boolean> acceptAfterTimeout() {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    scheduler.runAfter(TIMEOUT.plusSeconds(1), () -> answer.complete(true));
    return answer;
  }
}
