package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicationPool;
import dev.pleach.replica.StorageStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The instance that an {@link AdminServer} serves. The default methods describe the instance of an
 * application. The node overrides them, because the node also knows its store, its transports and
 * its process. Implementations are thread-safe.
 */
public interface ServedNode {
  Pleach pleach();

  default Replica replica() {
    return pleach().replica();
  }

  /**
   * Returns true if the instance belongs to an application, which has no {@code pleach} command.
   */
  default boolean isEmbedded() {
    return true;
  }

  /** Returns true if the server offers only the read-only routes of the page. */
  default boolean isReadOnly() {
    return false;
  }

  /** Returns an invite with the signalling servers of this node. */
  default Invite withSignals(Invite invite) {
    return invite;
  }

  /** Joins the database of an invite, and sets the patterns of the collections to sync. */
  default Database join(Invite invite, Optional<List<String>> syncedCollections) {
    return syncedCollections.isPresent()
        ? pleach().join(invite, "", syncedCollections.get())
        : pleach().join(invite);
  }

  /** Returns the status of each remote storage that the node was started with. */
  default List<StorageStatus> storages() {
    return List.of();
  }

  /** Returns the replication pools of the topics that the node was started with. */
  default List<ReplicationPool> pools() {
    return List.of();
  }

  /** Returns the reason why the store rejects all writes, or empty if no such reason is known. */
  default Optional<String> writesRefused() {
    return Optional.empty();
  }

  /**
   * Returns the reason why the store currently can neither read nor write, for example because a
   * database server is unreachable. Returns empty if no such reason is known.
   */
  default Optional<String> storeFailure() {
    return Optional.empty();
  }

  /** Returns the size of the store in bytes, or empty if the store does not know its size. */
  default Optional<Long> storeBytes() {
    return pleach().usage().store().stream().boxed().findAny();
  }

  /**
   * Returns true if the node should download the attachments of peers, but lacks the disk space.
   */
  default boolean isWaitingForDiskSpace() {
    return false;
  }

  /**
   * Returns a stage that completes if the store must be opened again. See {@link
   * dev.pleach.port.Store#givenUp}.
   */
  default CompletionStage<String> storeReleased() {
    return new CompletableFuture<>();
  }

  /** Returns the part of the status that needs neither the engine nor the store. */
  default ObjectNode processStatus() {
    return Json.node();
  }

  default RequestMetrics counters() {
    return new RequestMetrics() {};
  }

  /**
   * Validates and returns a peer address that a user entered.
   *
   * @throws Failures.BadInputException if no transport of this node can dial the address
   */
  static PeerAddress dialable(Replica replica, PeerAddress peer) {
    if (!replica.canDial(peer)) {
      throw new Failures.BadInputException(
          "'"
              + peer
              + "' is not an address that this node can dial: use an address such as"
              + " /ip4/192.168.1.2/tcp/4001 or wss://node.example.org, or"
              + " RELAY/p2p-circuit/p2p/PEER through a relay");
    }
    return peer;
  }
}
