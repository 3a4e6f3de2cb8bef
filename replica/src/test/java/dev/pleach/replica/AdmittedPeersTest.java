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
class AdmittedPeersTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final HandTurnedLane lane = new HandTurnedLane();
  private final InMemNetwork network = InMemNetwork.on(lane::run);
  private final TappedDevice alice = new TappedDevice(lane, network, 1);
  private final TappedDevice bob = new TappedDevice(lane, network, 2);

  private void ask(Function<PeerId, CompletionStage<Boolean>> check) {
    alice.around = inner -> Admission.of(inner, check, TIMEOUT, lane);
    alice.restart();
    alice.write("hers");
    bob.write("his");
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void peer_getsNoFrameUntilTheAnswerIsYes(boolean isAliceDialling) {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    List<PeerId> asked = new ArrayList<>();
    ask(
        peer -> {
          asked.add(peer);
          return answer;
        });
    CompletionStage<PeerId> dial =
        isAliceDialling
            ? alice.replica.connect(bob.address())
            : bob.replica.connect(alice.address());
    lane.pass(TIMEOUT.dividedBy(2));
    assertThat(alice.framesSent).isZero();
    assertThat(alice.status().peers()).isEmpty();

    answer.complete(true);
    lane.pass(Duration.ofMinutes(1));

    assertThat(dial.toCompletableFuture()).isCompleted();
    assertThat(asked).containsExactly(bob.replica.peerId());
    assertThat(bob.blocks()).hasSize(2).isEqualTo(alice.blocks());
  }

  @ParameterizedTest
  @CsvSource({"no", "throws", "fails", "null", "late"})
  void everyOtherAnswer_meansNo(String how) {
    ask(
        peer ->
            switch (how) {
              case "no" -> CompletableFuture.completedFuture(false);
              case "throws" -> throw new IllegalStateException("injected failure");
              case "fails" ->
                  CompletableFuture.failedFuture(new IllegalStateException("injected failure"));
              case "null" -> null;
              default -> lateYes();
            });

    CompletableFuture<PeerId> dial = alice.replica.connect(bob.address()).toCompletableFuture();
    lane.pass(Duration.ofMinutes(1));

    assertThatThrownBy(() -> dial.getNow(null)).hasMessageContaining("not admitted");
    assertThat(alice.framesSent).isZero();
    assertThat(alice.blocks()).hasSize(1);
    assertThat(bob.status().peers()).isEmpty();
  }

  private CompletionStage<Boolean> lateYes() {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    lane.runAfter(TIMEOUT.plusSeconds(1), () -> answer.complete(true));
    return answer;
  }
}
