package dev.pleach.docdb.internal.network;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.executor.Waiter;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Asks a hosting node to delete a database. Must not be used on the engine thread. */
public final class HostRemoval {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Replica replica;
  private final EngineInvoker executor;
  private final Waiter waiter;
  private final Database local;
  private final PeerAddress node;
  private final ScopeId common;
  private final DatabaseHosts hosts;

  public HostRemoval(
      Replica replica, EngineInvoker executor, Waiter waiter, Database local, PeerAddress node) {
    this.replica = replica;
    this.executor = executor;
    this.waiter = waiter;
    this.local = local;
    this.node = node;
    this.common = JoinedDatabase.commonScopeOf(local.id());
    this.hosts = new DatabaseHosts(replica, local.id());
  }

  /** Sends an {@link UnhostRequest}, and removes the node from the hosts of the database. */
  public CompletionStage<Void> start(String token, UnsentChanges unsent) {
    return HostRequest.connect(replica, waiter, node)
        .thenCompose(
            peer ->
                unsent == UnsentChanges.KEEP
                    ? download(peer)
                        .thenCompose(digests -> requestDeletion(peer, token, digests))
                        .thenCompose(this::uploadToSuccessor)
                    : requestDeletion(peer, token, List.of(Value.NULL)).thenAccept(_ -> {}));
  }

  /**
   * Downloads the data that only the node has, and completes with the digests of the local copy.
   */
  private CompletionStage<List<Value>> download(PeerId peer) {
    requireNoPartialCollection();
    return waiter
        .waitFor(replica.internal().syncOnce(TIMEOUT))
        .thenCompose(_ -> downloadAttachments(peer));
  }

  private CompletionStage<List<Value>> downloadAttachments(PeerId peer) {
    Set<ScopeId> active = local.scopes();
    Set<ScopeId> scopes = new HashSet<>(active);
    for (ScopeId other : ApiBridge.otherStoredScopes(local)) {
      // The host of a public database may lack a dropped collection.
      if (executor.await(
          () -> executor.call(() -> replica.internal().syncStates().isSharedWith(peer, other)))) {
        scopes.add(other);
      }
    }
    // The digests come first, so that the host refuses if a later document adds an attachment. The
    // second digest omits the dropped collections, because a public host may store further ones.
    List<Value> digests =
        executor.await(
            () ->
                executor.call(
                    () ->
                        Stream.of(scopes, local.id().isPrivate() ? scopes : active)
                            .map(one -> UnhostRequest.digestOf(replica, one))
                            .distinct()
                            .toList()));
    return waiter
        .waitFor(replica.internal().syncStates().keepLastCopies(peer, common, scopes))
        .thenApply(
            hasAll -> {
              if (!hasAll) {
                throw ApiBridge.newNotHostedException(
                    node
                        + " may have the last copy of an attachment that this device could not"
                        + " download: free disk space and repeat the call, call hostAt for"
                        + " another host, or use UnsentChanges.DISCARD (--discard-unsent)");
              }
              return digests;
            });
  }

  /** Completes after the deletion, with true if the database has another host. */
  private CompletionStage<Boolean> requestDeletion(PeerId peer, String token, List<Value> digests) {
    Optional<PeerAddress> successor =
        executor.await(() -> hosts.listWithout(peer)).stream().findFirst();
    return ask(
            peer,
            digests.stream()
                .map(digest -> new UnhostRequest(token, local.id(), digest, successor))
                .toList())
        .thenAccept(this::requireDeleted)
        // The connection would still report the deleted scopes as in sync. The replicators of other
        // databases reconnect.
        .thenCompose(_ -> waiter.waitFor(replica.disconnect(peer)))
        .thenApply(
            _ -> {
              executor.await(
                  () -> replica.internal().syncStates().withdrawConfirmations(peer, common));
              executor.await(() -> hosts.remove(peer, node));
              executor.await(() -> replica.internal().syncStates().removeReplicator(peer, common));
              return successor.isPresent();
            });
  }

  /**
   * Sends the next request if the node has found a different digest. Completes with the response.
   */
  private CompletionStage<Value> ask(PeerId peer, List<UnhostRequest> requests) {
    return waiter
        .waitFor(replica.internal().requests().ask(peer, requests.get(0).encode(), TIMEOUT))
        .thenApply(
            encoded ->
                encoded
                    .flatMap(bytes -> HostRequest.decodeList(bytes).stream().findFirst())
                    .orElse(Value.NULL))
        .thenCompose(
            response ->
                response.equals(Value.of(false)) && requests.size() > 1
                    ? ask(peer, requests.subList(1, requests.size()))
                    : CompletableFuture.completedFuture(response));
  }

  private CompletionStage<Void> uploadToSuccessor(boolean hasSuccessor) {
    return hasSuccessor
        ? waiter.waitFor(replica.internal().syncOnce(TIMEOUT)).thenAccept(_ -> {})
        : CompletableFuture.completedFuture(null);
  }

  private void requireDeleted(Value response) {
    if (!response.equals(Value.of(true))) {
      throw ApiBridge.newNotHostedException(node + describeFailure(response));
    }
  }

  /** Even a partial device that has all documents may evict them, relying on the host. */
  private void requireNoPartialCollection() {
    for (String name : local.localCollections()) {
      if (local.collectionState(name) == CollectionState.PARTIAL) {
        throw ApiBridge.newNotHostedException(
            "collection '"
                + name
                + "' has subscriptions, so this device is no copy: call Subscriptions.syncAll first, or use UnsentChanges.DISCARD (--discard-unsent)");
      }
    }
  }

  private static String describeFailure(Value response) {
    if (response instanceof Value.Text reason) {
      return " refuses: " + reason.value().replaceAll("\\p{Cntrl}", " ");
    }
    return response.equals(Value.of(false))
        ? " may have changes that this device lacks: sync all collections first,"
            + " or use UnsentChanges.DISCARD (--discard-unsent)"
        : " did not respond within "
            + TIMEOUT.toSeconds()
            + " s: repeat the call to learn whether the database is deleted";
  }
}
