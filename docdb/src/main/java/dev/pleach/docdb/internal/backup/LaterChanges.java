package dev.pleach.docdb.internal.backup;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Counts the documents that a restore leaves different from the backup, because they were deleted
 * or changed later. Not thread-safe, and must not be used on the engine thread.
 */
final class LaterChanges {
  private final Replica replica;
  private final EngineInvoker executor;
  private final List<String> warnings = new ArrayList<>();
  private long deleted;
  private long newer;

  LaterChanges(Replica replica, EngineInvoker executor) {
    this.replica = replica;
    this.executor = executor;
  }

  /**
   * Adds the documents of a database.
   *
   * @param changed the documents that have more commits on this device than in the archive
   */
  void count(Database database, Map<ScopeId, List<DocumentId>> changed) {
    if (changed.isEmpty()) {
      return;
    }
    for (String name : database.localCollections()) {
      for (DocumentId document : changed.getOrDefault(database.scope(name).scopeId(), List.of())) {
        if (executor
            .await(() -> replica.read(document))
            .filter(DocumentSnapshot::exists)
            .isPresent()) {
          newer++;
        } else {
          deleted++;
        }
      }
    }
    for (String name : ApiBridge.droppedCollections(database, changed)) {
      warnings.add(
          "the collection '"
              + name
              + "' stays dropped, because it was dropped after the backup; call restoreCollection"
              + " to get its documents back");
    }
  }

  long deleted() {
    return deleted;
  }

  long newer() {
    return newer;
  }

  List<String> warnings() {
    List<String> all = new ArrayList<>(warnings);
    if (deleted + newer > 0) {
      all.add(
          "a restore merges, so "
              + deleted
              + " of the archive's documents stay deleted, and "
              + newer
              + " keep a newer version; to get the archive's versions, restore the archive into an"
              + " empty folder that stays offline, and copy the documents from there");
    }
    return List.copyOf(all);
  }
}
