package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.Requests;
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

  /** Omits the successor if the request would be too long. */
  byte[] encode() {
    List<Value> items =
        new ArrayList<>(List.of(KIND, Value.of(token), Value.of(database.address()), digest));
    byte[] plain = DagCbor.encode(Value.of(items));
    successor.ifPresent(address -> items.add(Value.of(address.text())));
    byte[] full = DagCbor.encode(Value.of(items));
    return full.length <= Requests.BYTES_MAX ? full : plain;
  }

  /** Returns the sum of the digests of scopes. Must be called on the engine thread. */
  static Value digestOf(Replica replica, Set<ScopeId> scopes) {
    return Value.of(
        scopes.stream()
            .filter(replica::hasJoined)
            .map(replica.internal()::digestOnLane)
            .reduce(Sum128.ZERO, Sum128::plus)
            .bytes());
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
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Returns a constant string, so that the token is never revealed. */
  @Override
  public String toString() {
    return "UnhostRequest";
  }
}
