package dev.pleach.test;

import dev.pleach.docdb.Database;
import dev.pleach.replica.internal.ReplicaInternals;
import java.util.Optional;

/** Creates private databases as earlier releases did, without a recovery link or a one-time key. */
public final class EarlierDatabases {
  private EarlierDatabases() {}

  /** Creates a database without a local name, whose owner has a name. */
  public static Database create(
      TestNetwork network, TestDevice device, String owner, boolean hasKeyPerCollection) {
    ReplicaInternals replica = device.pleach().replica().internal();
    return device
        .pleach()
        .joinDatabase(
            network
                .await(
                    replica
                        .createGenesisEntry(owner, hasKeyPerCollection, Optional.empty())
                        .thenCompose(replica::writeGenesisEntry))
                .database());
  }
}
