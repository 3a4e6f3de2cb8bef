package dev.pleach.replica.internal.state;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.internal.attachment.LocalAttachment;
import dev.pleach.replica.internal.peers.PeerLinks;
import dev.pleach.replica.internal.peers.PeerNotices;
import dev.pleach.replica.internal.scheduling.RetryDelays;
import dev.pleach.replica.internal.state.ScopeReport.Flag;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Sends questions to peers, and repeats each question until its answer arrives or the connection
 * ends. Must be used only on the engine thread.
 */
final class Questions implements ReplicaEvents.Listener {
  /**
   * The maximum number of unanswered questions to one peer. Questions and answers then fit the
   * queue of notices.
   */
  static final int SENT_MAX = 48;

  private static final Duration RETRY_DELAY_MIN = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY_MAX = Duration.ofSeconds(30);

  /** The first delay for a question for whose answer a write waits. */
  private static final Duration URGENT_RETRY_DELAY = Duration.ofMillis(350);

  private record Question(
      ScopeId scope,
      Set<Flag> flags,
      Optional<LocalAttachment> attachment,
      Value.ByteString documents,
      CompletableFuture<Answer> result) {}

  private record Sent(Question question, ScopeReport report, long sequence) {}

  private static final class PeerQueue {
    final Deque<Question> waiting = new ArrayDeque<>();
    final Map<Long, Sent> sent = new LinkedHashMap<>();
  }

  private final Scheduler scheduler;
  private final PeerLinks links;
  private final PeerNotices notices;
  private final ScopeReporter reporter;
  private final EarlierPeers earlierPeers;
  private final Map<PeerId, PeerQueue> queues = new HashMap<>();

  /**
   * An answer is valid only on the connection of its question, so the numbers need not survive a
   * restart.
   */
  private long lastNumber;

  Questions(
      Scheduler scheduler,
      PeerLinks links,
      PeerNotices notices,
      ScopeReporter reporter,
      EarlierPeers earlierPeers) {
    this.scheduler = scheduler;
    this.links = links;
    this.notices = notices;
    this.reporter = reporter;
    this.earlierPeers = earlierPeers;
    notices.setHandler(
        PeerNotices.Kind.ANSWER,
        (peer, payload) -> ScopeReport.decode(payload).ifPresent(report -> onAnswer(peer, report)));
  }

  CompletableFuture<Answer> ask(PeerId peer, ScopeId scope, Set<Flag> flags) {
    return ask(peer, scope, flags, Optional.empty());
  }

  /** The result never fails. The caller may cancel the result. */
  CompletableFuture<Answer> ask(
      PeerId peer, ScopeId scope, Set<Flag> flags, Optional<LocalAttachment> attachment) {
    if (!links.shares(peer, scope) || (attachment.isPresent() && !links.sendsReports(peer))) {
      return CompletableFuture.completedFuture(Answer.none(peer));
    }
    if (!links.sendsReports(peer)) {
      return earlierPeers.ask(peer, scope, flags);
    }
    return enqueue(
        peer,
        new Question(scope, flags, attachment, DocumentEntries.NONE, new CompletableFuture<>()));
  }

  /**
   * Completes with true if a peer does not offer a scope, even after its pending joins.
   *
   * @param shared a scope that the peer shares
   */
  CompletableFuture<Boolean> askWhetherDeclined(PeerId peer, ScopeId scope, ScopeId shared) {
    Set<Flag> flags = Set.of(Flag.WAIT);
    return links.sendsReports(peer)
        ? enqueue(
                peer,
                new Question(
                    scope,
                    flags,
                    Optional.empty(),
                    DocumentEntries.NONE,
                    new CompletableFuture<>()))
            .thenApply(answer -> answer.has(Flag.DECLINES))
        : ask(peer, shared, flags)
            .thenApply(answer -> answer.has(Flag.SHARES) && !links.shares(peer, scope));
  }

  /** Sends {@link DocumentEntries} to a connected peer that supports them. */
  CompletableFuture<Answer> askAboutDocuments(
      PeerId peer, ScopeId scope, Set<Flag> flags, Value.ByteString entries) {
    if (!links.shares(peer, scope)) {
      return CompletableFuture.completedFuture(Answer.none(peer));
    }
    return enqueue(
        peer, new Question(scope, flags, Optional.empty(), entries, new CompletableFuture<>()));
  }

  private CompletableFuture<Answer> enqueue(PeerId peer, Question question) {
    PeerQueue queue = queues.computeIfAbsent(peer, any -> new PeerQueue());
    queue.waiting.add(question);
    sendWaiting(peer, queue);
    return question.result;
  }

  /** Returns false while a further question would have to wait for earlier answers. */
  boolean hasCapacity(PeerId peer) {
    return Optional.ofNullable(queues.get(peer))
        .map(queue -> queue.sent.size() < SENT_MAX)
        .orElse(true);
  }

  private void sendWaiting(PeerId peer, PeerQueue queue) {
    while (queue.sent.size() < SENT_MAX && !queue.waiting.isEmpty()) {
      Question question = queue.waiting.remove();
      if (!question.result.isDone()) {
        ScopeReport report =
            reporter
                .create(++lastNumber, peer, question.scope, question.flags, question.attachment)
                .withDocuments(question.documents);
        queue.sent.put(lastNumber, new Sent(question, report, reporter.commitSequence()));
        var unused =
            question.result.whenComplete(
                (answer, cancelled) -> {
                  queue.sent.remove(report.number());
                  sendWaiting(peer, queue);
                });
        send(
            peer,
            report,
            question.result,
            report.has(Flag.DOCUMENTS) && !report.has(Flag.KEEP)
                ? URGENT_RETRY_DELAY
                : RETRY_DELAY_MIN);
      }
    }
  }

  private void send(
      PeerId peer, ScopeReport report, CompletableFuture<Answer> result, Duration delay) {
    notices.send(peer, PeerNotices.Kind.QUESTION, report.encode());
    Scheduler.Cancellation timer =
        scheduler.runAfter(
            delay,
            () -> {
              if (!result.isDone()) {
                send(peer, report, result, nextDelay(delay));
              }
            });
    var unused = result.whenComplete((answer, cancelled) -> timer.cancel());
  }

  static Duration nextDelay(Duration delay) {
    return RetryDelays.next(delay, RETRY_DELAY_MAX);
  }

  private void onAnswer(PeerId peer, ScopeReport report) {
    PeerQueue queue = queues.get(peer);
    Sent sent = queue == null ? null : queue.sent.get(report.number());
    if (sent != null && sent.report.scope().equals(report.scope())) {
      Answer current = reporter.receive(peer, report);
      sent.question.result.complete(
          (current.isInSync()
                  ? current
                  : reporter.receive(peer, report, sent.report, sent.sequence))
              .withDocuments(report.documents()));
    }
  }

  /** The state at the time of a question proves nothing once documents have been deleted. */
  @Override
  public void scopeLeft(ScopeId scope) {
    new TreeMap<>(queues)
        .forEach(
            (peer, queue) ->
                List.copyOf(queue.sent.values()).stream()
                    .filter(sent -> sent.question.scope.equals(scope))
                    .forEach(sent -> sent.question.result.complete(Answer.none(peer))));
  }

  @Override
  public void peerDisconnected(PeerId peer) {
    PeerQueue queue = queues.remove(peer);
    if (queue != null) {
      List<Question> all = new ArrayList<>(queue.waiting);
      queue.waiting.clear();
      queue.sent.values().forEach(sent -> all.add(sent.question));
      all.forEach(question -> question.result.complete(Answer.none(peer)));
    }
  }
}
