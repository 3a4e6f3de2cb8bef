package dev.pleach.replica.internal.feature.attachment.hosting;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.internal.feature.attachment.hosting.HostingMessage.Envelope;
import dev.pleach.replica.internal.kernel.event.NoticeKind;
import dev.pleach.replica.internal.kernel.event.NoticeListener;
import dev.pleach.replica.internal.kernel.event.PeerListener;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.peers.PeerNotices;
import dev.pleach.replica.internal.kernel.peers.PeerRequests;
import dev.pleach.replica.internal.kernel.scheduling.RetryTimer;
import java.util.concurrent.CompletableFuture;

/**
 * Sends requests to hosts, and repeats each request until its response arrives or the connection
 * ends. Must be used only on the engine thread.
 */
public final class HostingRequests implements NoticeListener, PeerListener {
  private static final RetryTimer.Delays DELAYS = RetryTimer.Delays.ofMillis(4_000, 20_000);
  private static final HostingMessage UNKNOWN = HostingMessage.of(HostingMessage.MessageType.RETRY);

  private final PeerLinks links;
  private final PeerNotices notices;
  private final PeerRequests<HostingMessage, HostingMessage> requests;
  private long lastNumber;

  public HostingRequests(Scheduler scheduler, PeerLinks links, PeerNotices notices) {
    this.requests = new PeerRequests<>(scheduler);
    this.links = links;
    this.notices = notices;
  }

  @Override
  public void noticeReceived(PeerId peer, NoticeKind kind, byte[] payload) {
    if (kind == NoticeKind.HOSTING_RESPONSE) {
      Envelope.decode(payload)
          .ifPresent(response -> requests.receive(peer, response.number(), response.message()));
    }
  }

  /** Completes with the response, or with {@code RETRY} if the host is not connected. */
  public CompletableFuture<HostingMessage> send(PeerId host, ScopeId log, HostingMessage message) {
    if (!links.isLinked(host)) {
      return CompletableFuture.completedFuture(UNKNOWN);
    }
    byte[] payload = new Envelope(++lastNumber, log, message).encode();
    CompletableFuture<HostingMessage> result = new CompletableFuture<>();
    requests.send(
        host,
        lastNumber,
        DELAYS,
        () -> notices.send(host, NoticeKind.HOSTING_REQUEST, payload),
        result::complete,
        result);
    return result;
  }

  @Override
  public void peerDisconnected(PeerId peer) {
    requests.abandon(peer, UNKNOWN);
  }
}
