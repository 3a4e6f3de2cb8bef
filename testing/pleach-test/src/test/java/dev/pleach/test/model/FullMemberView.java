package dev.pleach.test.model;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.test.DeviceSnapshot;
import dev.pleach.test.NetworkInspector;
import dev.pleach.test.TestDevice;
import dev.pleach.test.TestNetwork;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Describes what a member without subscriptions shows after a sync with only the host.
 *
 * @param waiting the documents that wait for a part of a transaction
 */
record FullMemberView(Map<String, Contents> collections, Set<DocumentId> waiting) {
  record Contents(ScopeId scope, List<Document> documents) {}

  /**
   * Syncs a copy of the owner's device from the end of the setup with a copy of the host. The
   * copies run in a separate network, so that the scenario is not affected.
   */
  static FullMemberView read(Run run, DeviceSnapshot initialOwner) {
    try (TestNetwork network = run.newNetwork()) {
      network.disconnectAll();
      TestDevice host = network.device(run.host().name());
      NetworkInspector.restoreFromOtherNetwork(host, run.host().snapshot());
      Setup.startHosting(host, Integer.MAX_VALUE);
      TestDevice member = network.device(Run.OWNER, run::addWriteRule);
      NetworkInspector.restoreFromOtherNetwork(member, initialOwner);
      network.heal();
      network.settle();
      Database database = member.pleach().database(run.owner().databaseId);
      Map<String, Contents> collections = new HashMap<>();
      for (String name : database.localCollections()) {
        if (database.collectionState(name) == CollectionState.HERE) {
          collections.put(
              name,
              new Contents(
                  database.scope(name).scopeId(), database.collection(name).find().toList()));
        }
      }
      return new FullMemberView(
          collections,
          Set.copyOf(network.await(member.pleach().replica().documentsAwaitingTransactions())));
    }
  }
}
