package dev.pleach.replica.internal.hosting;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.internal.hosting.HostingMessage.Envelope;
import dev.pleach.replica.internal.peers.PeerLinks;
import dev.pleach.replica.internal.peers.PeerNotices;
import dev.pleach.replica.internal.scheduling.RetryDelays;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Sends requests to hosts, and repeats each request until its response arrives or the connection
 * ends. Must be used only on the engine thread.
 */
public final class HostingRequests implements ReplicaEvents.Listener {
  private static final Duration RETRY_DELAY_MIN = Duration.ofSeconds(4);
  private static final Duration RETRY_DELAY_MAX = Duration.ofSeconds(20);

  private record Pending(PeerId host, Envelope request, CompletableFuture<HostingMessage> result) {}

  private final Scheduler scheduler;
  private final PeerLinks links;
  private final PeerNotices notices;
  private final Map<Long, Pending> pending = new LinkedHashMap<>();
  private long lastNumber;

  public HostingRequests(Scheduler scheduler, PeerLinks links, PeerNotices notices) {
    this.scheduler = scheduler;
    this.links = links;
    this.notices = notices;
    notices.setHandler(
        PeerNotices.Kind.HOSTING_RESPONSE,
        (peer, payload) ->
            Envelope.decode(payload).ifPresent(response -> onResponse(peer, response)));
  }

  /** Completes with the response, or with {@code RETRY} if the host is not connected. */
  public CompletableFuture<HostingMessage> send(PeerId host, ScopeId log, HostingMessage message) {
    Pending one =
        new Pending(host, new Envelope(++lastNumber, log, message), new CompletableFuture<>());
    pending.put(lastNumber, one);
    sendWithRetry(one, RETRY_DELAY_MIN);
    return one.result;
  }

  private void sendWithRetry(Pending one, Duration delay) {
    if (!links.isLinked(one.host)) {
      complete(one, HostingMessage.of(HostingMessage.MessageType.RETRY));
    } else if (!one.result.isDone()) {
      notices.send(one.host, PeerNotices.Kind.HOSTING_REQUEST, one.request.encode());
      var unused =
          scheduler.runAfter(
              delay, () -> sendWithRetry(one, RetryDelays.next(delay, RETRY_DELAY_MAX)));
    }
  }

  private void onResponse(PeerId peer, Envelope response) {
    Pending one = pending.get(response.number());
    if (one != null && one.host.equals(peer)) {
      complete(one, response.message());
    }
  }

  private void complete(Pending one, HostingMessage response) {
    pending.remove(one.request.number());
    one.result.complete(response);
  }

  @Override
  public void peerDisconnected(PeerId peer) {
    List.copyOf(pending.values()).stream()
        .filter(one -> one.host.equals(peer))
        .forEach(one -> complete(one, HostingMessage.of(HostingMessage.MessageType.RETRY)));
  }
}
