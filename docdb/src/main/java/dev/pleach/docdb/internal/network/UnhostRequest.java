package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Replica;
import dev.pleach.replica.Requests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A request that asks a hosting node to delete a database. The request is a DAG-CBOR list of {@code
 * "unhost"}, the token, the address of the database, and the sum of the digests of the requester's
 * scopes, or null to delete regardless. The address of another host may follow. The state of the
 * connection cannot replace the digest, because a peer does not report that it has left a scope.
 * The response is a list of one item: true if the database is deleted, false if the requester is
 * not in sync, or the reason for a refusal.
 */
public record UnhostRequest(
    String token, DatabaseId database, Value digest, Optional<PeerAddress> successor) {
  private static final Value KIND = Value.of("unhost");
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Sends a request, and removes the node from the hosts of the database. */
  public static void send(
      Replica replica,
      EngineInvoker executor,
      Database local,
      PeerAddress node,
      String token,
      UnsentChanges unsent) {
    DatabaseId database = local.id();
    PeerId peer = executor.await(() -> replica.connect(node));
    ScopeId common = JoinedDatabase.commonScopeOf(database);
    DatabaseHosts hosts = new DatabaseHosts(replica, database);
    Value digest = Value.NULL;
    if (unsent == UnsentChanges.KEEP) {
      requireNoPartialCollection(local);
      executor.await(() -> replica.syncOnce(TIMEOUT));
      Set<ScopeId> scopes = local.scopes();
      digest = executor.await(() -> executor.call(() -> digestOf(replica, scopes)));
      // The digest comes first, so that the host refuses if a later document adds an attachment.
      if (!executor.await(() -> replica.syncStates().keepLastCopies(peer, common, scopes))) {
        throw ApiBridge.newNotHostedException(
            node
                + " may have the last copy of an attachment that this device could not download:"
                + " free disk space and repeat the call, call hostAt for another host,"
                + " or use UnsentChanges.DISCARD (--discard-unsent)");
      }
    }
    Optional<PeerAddress> successor =
        executor.await(() -> hosts.listWithout(peer)).stream().findFirst();
    byte[] request = new UnhostRequest(token, database, digest, successor).encode();
    Value response =
        executor
            .await(() -> replica.requests().ask(peer, request, TIMEOUT))
            .flatMap(bytes -> HostRequest.decodeList(bytes).stream().findFirst())
            .orElse(Value.NULL);
    if (!response.equals(Value.of(true))) {
      throw ApiBridge.newNotHostedException(node + describeFailure(response));
    }
    // The connection would still report the deleted scopes as in sync. A replicator reconnects.
    executor.await(() -> replica.disconnect(peer));
    executor.await(() -> replica.syncStates().withdrawConfirmations(peer, common));
    executor.await(() -> hosts.remove(peer, node));
    if (unsent == UnsentChanges.KEEP && successor.isPresent()) {
      executor.await(() -> replica.syncOnce(TIMEOUT)); // Uploads what this call has downloaded.
    }
  }

  /** Omits the successor if the request would be too long. */
  private byte[] encode() {
    List<Value> items =
        new ArrayList<>(List.of(KIND, Value.of(token), Value.of(database.address()), digest));
    byte[] plain = DagCbor.encode(Value.of(items));
    successor.ifPresent(address -> items.add(Value.of(address.text())));
    byte[] full = DagCbor.encode(Value.of(items));
    return full.length <= Requests.BYTES_MAX ? full : plain;
  }

  /** Even a partial device that has all documents may evict them, relying on the host. */
  private static void requireNoPartialCollection(Database local) {
    for (String name : local.localCollections()) {
      if (local.collectionState(name) == CollectionState.PARTIAL) {
        throw ApiBridge.newNotHostedException(
            "collection '"
                + name
                + "' has subscriptions, so this device is no copy: call Subscriptions.syncAll first, or use UnsentChanges.DISCARD (--discard-unsent)");
      }
    }
  }

  /** Returns the sum of the digests of scopes. Must be called on the engine thread. */
  static Value digestOf(Replica replica, Set<ScopeId> scopes) {
    return Value.of(
        scopes.stream()
            .filter(replica::hasJoined)
            .map(replica::digestOnLane)
            .reduce(Sum128.ZERO, Sum128::plus)
            .bytes());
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

  static byte[] encodeResponse(boolean isDeleted) {
    return DagCbor.encode(Value.of(List.of(Value.of(isDeleted))));
  }

  /**
   * Decodes a request from an untrusted peer. Returns empty if the bytes are not a valid request.
   */
  static Optional<UnhostRequest> decode(byte[] bytes) {
    List<Value> items = HostRequest.decodeList(bytes);
    try {
      return items.size() >= 4
              && items.get(0).equals(KIND)
              && items.get(1) instanceof Value.Text token
              && items.get(2) instanceof Value.Text address
          ? Optional.of(
              new UnhostRequest(
                  token.value(),
                  DatabaseId.parse(address.value()),
                  items.get(3),
                  items.size() > 4 && items.get(4) instanceof Value.Text next
                      ? DatabaseHosts.parse(next.value())
                      : Optional.empty()))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns a constant string, so that the token is never revealed. */
  @Override
  public String toString() {
    return "UnhostRequest";
  }
}
