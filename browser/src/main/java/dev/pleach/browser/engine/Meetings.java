package dev.pleach.browser.engine;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.Topic;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.ReplicationPool;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Meets the other peers of each database where a transport has a place for that: pages and nodes
 * that use one signalling server find each other there, with no node in the middle.
 */
final class Meetings {
  private final Pleach pleach;
  private final boolean hasPlace;
  private final Map<DatabaseId, ReplicationPool> pools = new HashMap<>();

  Meetings(Pleach pleach, PleachOptions options) {
    this.pleach = pleach;
    this.hasPlace =
        options.transports().stream()
            .anyMatch(one -> one.discovery().filter(PeerDiscovery::findsAll).isPresent());
    pleach.databases().forEach(database -> join(database.id()));
  }

  /** Returns true if pages find each other without any address. */
  boolean hasPlace() {
    return hasPlace;
  }

  /** Repeating does nothing. */
  void join(DatabaseId database) {
    if (hasPlace) {
      pools.computeIfAbsent(
          database, id -> pleach.replica().replicate(topic(id), PoolOptions.defaults()));
    }
  }

  void leave(DatabaseId database) {
    Optional.ofNullable(pools.remove(database)).ifPresent(ReplicationPool::close);
  }

  /** Whoever has the database's address knows it, and nobody else does; nodes have the same. */
  private static Topic topic(DatabaseId database) {
    return new Topic(Digest.sha256(database.address().getBytes(StandardCharsets.UTF_8)).hex());
  }
}
