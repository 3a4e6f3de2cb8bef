package dev.pleach.docdb.internal.catalog;

import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.store.DatabaseSecrets;
import dev.pleach.docdb.internal.store.OpenResources;
import dev.pleach.replica.Replica;
import java.util.concurrent.CompletionStage;

/** The components that manage the collections of a database that this device can read. */
public record DatabaseCollections(
    Catalogue catalogue,
    CollectionStates states,
    CollectionWaits waits,
    CollectionSelector selector,
    CollectionOpener opener,
    CollectionRemover remover) {

  /** Creates the components, and completes when all collections that should be local are joined. */
  static CompletionStage<DatabaseCollections> open(
      Replica replica,
      EngineInvoker executor,
      OpenResources resources,
      CollectionFactory factory,
      DatabaseSecrets baseSecrets,
      SyncSelection selection,
      int collectionsMax) {
    Catalogue catalogue = new Catalogue(replica, resources, factory, baseSecrets);
    JoinedCollections joined =
        new JoinedCollections(replica, resources, factory, catalogue, selection);
    CollectionStates states = new CollectionStates(catalogue, selection, joined);
    CollectionWaits waits = new CollectionWaits(executor, selection, joined, states);
    CollectionSelector selector =
        new CollectionSelector(
            replica,
            executor,
            resources,
            catalogue,
            selection,
            joined,
            states,
            waits,
            collectionsMax);
    CollectionOpener opener =
        new CollectionOpener(replica, executor, catalogue, joined, states, selector);
    CollectionRemover remover =
        new CollectionRemover(replica, executor, catalogue, selection, joined, states, selector);
    return selector
        .start()
        .thenApply(
            _ -> new DatabaseCollections(catalogue, states, waits, selector, opener, remover));
  }
}
