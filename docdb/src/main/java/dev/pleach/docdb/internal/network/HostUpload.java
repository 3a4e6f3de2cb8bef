package dev.pleach.docdb.internal.network;

import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.NotHostedException;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.port.PeerId;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Waits until a hosting node has stored a database. Must not be used on the engine thread. */
final class HostUpload {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** The number of polls after which the node is asked for its state. */
  private static final int POLLS_PER_REQUEST = 20;

  /** Fewer bytes are no progress, because the repeated requests alone send some bytes. */
  private static final int PROGRESS_BYTES_MIN = 32_768;

  private final Replica replica;
  private final EngineInvoker executor;
  private final PeerId node;
  private final Supplier<HostRequest.Response> repeatRequest;

  HostUpload(
      Replica replica,
      EngineInvoker executor,
      PeerId node,
      Supplier<HostRequest.Response> repeatRequest) {
    this.replica = replica;
    this.executor = executor;
    this.node = node;
    this.repeatRequest = repeatRequest;
  }

  /**
   * Returns the usage after each scope has been in sync with the node and the node has fetched the
   * attachments, or after the quota is exhausted.
   *
   * @param usage the usage before the upload
   * @throws NotHostedException if the upload makes no progress within the timeout
   */
  HostedUser await(Set<ScopeId> scopes, HostedUser usage, Duration timeout) {
    Set<ScopeId> pending = new HashSet<>(scopes);
    HostRequest.Response latest = new HostRequest.Response(usage, false);
    Duration idle = Duration.ZERO;
    long bytesAtProgress = 0;
    for (int polls = 1; !latest.user().isFull(); polls++) {
      long usedBefore = latest.user().bytes();
      boolean hasSynced =
          pending.removeAll(executor.await(() -> replica.syncedScopes(node, Set.copyOf(pending))));
      if ((hasSynced || polls == 1) && pending.isEmpty() || polls % POLLS_PER_REQUEST == 0) {
        latest = refresh(latest.user());
        if (pending.isEmpty() && !latest.isFetchingAttachments()) {
          break;
        }
      }
      long bytes = polls % POLLS_PER_REQUEST == 0 ? bytesSent() : bytesAtProgress;
      idle = idle.plus(POLL_INTERVAL);
      if (hasSynced
          || latest.user().bytes() != usedBefore
          || Math.abs(bytes - bytesAtProgress) > PROGRESS_BYTES_MIN) {
        idle = Duration.ZERO;
        bytesAtProgress = bytes;
      } else if (idle.compareTo(timeout) > 0) {
        throw ApiBridge.newNotHostedException(
            "the node "
                + node
                + " has accepted the database, but has received nothing more for "
                + timeout.toSeconds()
                + " s; the upload continues in the background, so call again to wait for its end");
      }
      pause();
    }
    return latest.user();
  }

  /** Returns the bytes that were sent to the node on the current connection. */
  private long bytesSent() {
    return executor.await(replica::status).peers().stream()
        .filter(peer -> peer.peer().equals(node))
        .mapToLong(PeerStatus::bytesOut)
        .sum();
  }

  /** A node may refuse a repeated request, for example because its tokens are valid only once. */
  private HostRequest.Response refresh(HostedUser known) {
    try {
      return repeatRequest.get();
    } catch (NotHostedException e) {
      return new HostRequest.Response(known, false);
    }
  }

  private void pause() {
    CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
    replica.scheduler().runAfter(POLL_INTERVAL, () -> elapsed.complete(true));
    executor.await(() -> elapsed);
  }
}
