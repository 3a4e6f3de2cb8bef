package dev.pleach.replica.internal.feature.question;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.Flow;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.feature.question.ScopeReport.Flag;
import dev.pleach.replica.internal.kernel.event.NoticeKind;
import dev.pleach.replica.internal.kernel.event.NoticeListener;
import dev.pleach.replica.internal.kernel.event.PeerListener;
import dev.pleach.replica.internal.kernel.peers.LinkUpdater;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.peers.PeerNotices;
import dev.pleach.replica.internal.kernel.peers.SharedScopeState;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Derives the answers of peers whose release sends no reports, from the state of the session and
 * from the notice STAYING. Such a peer counts as complete unless the peer has subscriptions. Must
 * be used only on the engine thread.
 */
public final class EarlierPeers implements NoticeListener, PeerListener {
  /** The time that such a peer gets to join new scopes or to answer LEAVING. */
  private static final Duration DELAY = Duration.ofSeconds(1);

  private record Key(PeerId peer, ScopeId scope) {}

  private final Scheduler scheduler;
  private final PeerLinks links;
  private final PeerNotices notices;
  private final LinkUpdater updater;
  private final DocumentRows rows;
  private final ScopeReporter reporter;
  private final Map<Key, List<CompletableFuture<Answer>>> awaitingStaying = new LinkedHashMap<>();

  public EarlierPeers(
      Scheduler scheduler,
      PeerLinks links,
      PeerNotices notices,
      LinkUpdater updater,
      DocumentRows rows,
      ScopeReporter reporter) {
    this.scheduler = scheduler;
    this.links = links;
    this.notices = notices;
    this.updater = updater;
    this.rows = rows;
    this.reporter = reporter;
  }

  @Override
  public void noticeReceived(PeerId peer, NoticeKind kind, byte[] payload) {
    if (kind == NoticeKind.STAYING) {
      notices.decodeSharedScope(peer, payload).ifPresent(scope -> onStaying(peer, scope));
    }
  }

  CompletableFuture<Answer> ask(PeerId peer, ScopeId scope, Set<Flag> flags) {
    CompletableFuture<Answer> result = new CompletableFuture<>();
    if (flags.contains(Flag.KEEP) && !notices.ignoresNotices(peer)) {
      List<CompletableFuture<Answer>> waiting =
          awaitingStaying.computeIfAbsent(new Key(peer, scope), any -> new ArrayList<>());
      waiting.removeIf(CompletableFuture::isDone);
      waiting.add(result);
      notices.send(peer, NoticeKind.LEAVING, scope.bytes());
      scheduler.runAfter(DELAY.multipliedBy(10), () -> result.complete(Answer.none(peer)));
    } else if (flags.contains(Flag.WAIT)) {
      scheduler.run(() -> probe(peer, scope, result));
    } else {
      complete(result, peer, scope, flags);
    }
    return result;
  }

  /**
   * Asks about any document, because the protocol of such a peer has no ping, and the connection
   * may be dead.
   */
  private void probe(PeerId peer, ScopeId scope, CompletableFuture<Answer> result) {
    long bytes = links.bytesFrom(peer);
    List<DocumentId> documents = rows.pageOfScope(scope, new byte[0], 1);
    documents.forEach(document -> updater.requestDocumentState(peer, document));
    scheduler.runAfter(
        DELAY,
        () -> {
          if (documents.isEmpty() || !links.shares(peer, scope) || links.bytesFrom(peer) != bytes) {
            complete(result, peer, scope, Set.of());
          } else if (!result.isDone()) {
            probe(peer, scope, result);
          }
        });
  }

  private void onStaying(PeerId peer, ScopeId scope) {
    Optional.ofNullable(awaitingStaying.remove(new Key(peer, scope)))
        .ifPresent(all -> all.forEach(result -> complete(result, peer, scope, Set.of(Flag.KEEP))));
  }

  private void complete(
      CompletableFuture<Answer> result, PeerId peer, ScopeId scope, Set<Flag> further) {
    try {
      result.complete(
          links
              .stateOf(peer, scope)
              .map(state -> answer(peer, scope, state, further))
              .orElse(Answer.none(peer)));
    } catch (StoreException e) {
      result.complete(Answer.none(peer)); // The next comparison repeats the question.
    }
  }

  private Answer answer(PeerId peer, ScopeId scope, SharedScopeState state, Set<Flag> further) {
    Set<Flag> flags = EnumSet.of(Flag.SHARES);
    flags.addAll(further);
    if (!state.isInSync()) {
      return new Answer(peer, flags, OptionalLong.empty(), false);
    }
    flags.add(Flag.IN_SYNC);
    if (state.peerRequestsAll()) {
      flags.add(Flag.COMPLETE);
    }
    Sum128 digest = state.flow() == Flow.BOTH ? state.digest() : Sum128.ZERO;
    return reporter.receive(peer, new ScopeReport(0, scope, flags, digest, Optional.empty()));
  }

  @Override
  public void peerDisconnected(PeerId peer) {
    for (Key key : List.copyOf(awaitingStaying.keySet())) {
      if (key.peer.equals(peer)) {
        Objects.requireNonNull(awaitingStaying.remove(key))
            .forEach(result -> result.complete(Answer.none(peer)));
      }
    }
  }
}
