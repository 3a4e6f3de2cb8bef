package dev.pleach.replica.internal.state;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.internal.feature.question.Answer;
import dev.pleach.replica.internal.feature.question.ScopeReport.Flag;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.scope.Acceptance;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Asks the peers that count to keep the data of one scope. Must be used only on the engine thread.
 */
final class DeletionRequest implements Acceptance.Request {
  /** The longest time for which a call waits for connected peers before it defers the deletion. */
  static final Duration WAIT_MAX = Duration.ofSeconds(5);

  private final ScopeId scope;
  private final DeletionPolicy policy;
  private final Function<Acceptance, CompletionStage<?>> listener;
  private final Inquiries.Inquiry inquiry;
  private final Set<PeerId> awaited;
  private final CompletableFuture<Void> answered = new CompletableFuture<>();

  DeletionRequest(
      ScopeId scope,
      Scheduler scheduler,
      PeerLinks links,
      Inquiries inquiries,
      DeletionPolicy policy,
      Function<Acceptance, CompletionStage<?>> listener) {
    this.scope = scope;
    this.policy = policy;
    this.listener = listener;
    Predicate<PeerId> counts = peer -> policy.counts(peer, scope);
    awaited = links.peersSharing(scope).stream().filter(counts).collect(Collectors.toSet());
    inquiry = inquiries.start(scope, Set.of(Flag.KEEP), counts, this::onAnswer);
    inquiry.askAll();
    if (awaited.isEmpty()) {
      answered.complete(null);
    } else {
      Scheduler.Cancellation timer = scheduler.runAfter(WAIT_MAX, () -> answered.complete(null));
      var unused = answered.thenRun(timer::cancel);
    }
  }

  private void onAnswer(Answer answer) {
    PeerId peer = answer.peer();
    if (!answer.has(Flag.KEEP) || !policy.counts(peer, scope)) {
      onFinished(peer);
    } else if (answer.isInSync()) {
      boolean coversAll = answer.hasAllLocalData() && policy.countsForOnlyCopy(peer, scope);
      listener
          .apply(new Acceptance(peer, answer.syncedUpTo().orElseThrow(), coversAll))
          .whenComplete((done, failure) -> onFinished(peer));
    }
  }

  private void onFinished(PeerId peer) {
    awaited.remove(peer);
    if (awaited.isEmpty()) {
      answered.complete(null);
    }
  }

  @Override
  public CompletionStage<Void> answered() {
    return answered;
  }

  @Override
  public void close() {
    inquiry.close();
    answered.complete(null);
  }
}
