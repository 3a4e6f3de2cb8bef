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
 * Discovers the other peers of each database, if a transport supports discovery. Pages and nodes
 * that use the same signalling server find each other there, without a node in between.
 */
final class DatabaseDiscovery {
  private final Pleach pleach;
  private final boolean isAvailable;
  private final Map<DatabaseId, ReplicationPool> pools = new HashMap<>();

  DatabaseDiscovery(Pleach pleach, PleachOptions options) {
    this.pleach = pleach;
    this.isAvailable =
        options.transports().stream()
            .anyMatch(
                transport -> transport.discovery().filter(PeerDiscovery::findsAll).isPresent());
    pleach.databases().forEach(database -> join(database.id()));
  }

  /** Returns true if pages can discover each other without knowing any address. */
  boolean isAvailable() {
    return isAvailable;
  }

  /** Starts discovering the peers of a database. Does nothing if discovery has already started. */
  void join(DatabaseId database) {
    if (isAvailable) {
      pools.computeIfAbsent(
          database, id -> pleach.replica().replicate(topic(id), PoolOptions.defaults()));
    }
  }

  void leave(DatabaseId database) {
    Optional.ofNullable(pools.remove(database)).ifPresent(ReplicationPool::close);
  }

  /**
   * Returns the discovery topic of a database. Only peers that have the database's address can
   * derive the topic. Nodes derive the same topic.
   */
  private static Topic topic(DatabaseId database) {
    return new Topic(Digest.sha256(database.address().getBytes(StandardCharsets.UTF_8)).hex());
  }
}
