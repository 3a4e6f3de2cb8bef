package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.port.Store;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.internal.kernel.checkpoint.CheckpointTable;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Verifies the checkpoints of a closed store whose blocks are intact. */
public final class CheckpointCheck {
  private CheckpointCheck() {}

  /**
   * Verifies the hashes of all rows, and compares each checkpoint of a public database with a
   * replay. Other replays need the keys of a device.
   */
  public static void run(Store store, Consumer<String> findings) {
    Map<DocumentId, Boolean> intact = new CheckpointTable(store.indexes()).checkAll();
    if (intact.isEmpty()) {
      return;
    }
    LocalStore local = new LocalStore(store, new ReplicaEvents());
    DocumentCache documents =
        new DocumentCache(
            () -> AuthorId.of(new byte[32]),
            _ -> {},
            () -> 0,
            ReplicaOptions.defaults(),
            new HistoryReader(local, new Scopes()),
            () -> 0,
            Set.of(),
            _ -> Set.of());
    intact.forEach(
        (document, isIntact) -> {
          if (!isIntact) {
            findings.accept(
                "the checkpoint of document "
                    + document
                    + " is damaged; no data is lost, and the checkpoint is rebuilt after further edits of the document");
          } else if (local
              .name(document)
              .filter(name -> documents.open(name).equalsReplay(_ -> true))
              .isEmpty()) {
            findings.accept("the checkpoint of document " + document + " differs from its blocks");
          }
          documents.evictAll();
        });
  }
}
