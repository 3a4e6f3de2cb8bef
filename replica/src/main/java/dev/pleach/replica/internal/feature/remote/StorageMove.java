package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Makes attachments follow the documents of one scope from other storages into one storage. An
 * upload covers only the local chunks, but a new phone may never have read the photos that the lost
 * phone has left in the former storage. Such attachments become unsent before this device writes
 * their documents. Must be used only on the storage's worker thread, unless a method says
 * otherwise.
 */
final class StorageMove {
  private final ScopeFolder folder;
  private final UnsentAttachments attachments;
  private final BooleanSupplier hasUsedOtherStorage;
  private final long storageId;

  /** The attachments that were found in the storage since the start. */
  private final Set<Digest> found = new HashSet<>();

  /**
   * Creates the component.
   *
   * @param hasUsedOtherStorage decides for a scope without a list of checked storages
   */
  StorageMove(
      ScopeFolder folder, UnsentAttachments attachments, BooleanSupplier hasUsedOtherStorage) {
    this.folder = folder;
    this.attachments = attachments;
    this.hasUsedOtherStorage = hasUsedOtherStorage;
    storageId = folder.syncState().id();
  }

  /** Makes the other storages repeat their check. Runs on the engine thread. */
  void beforeIngestion() {
    StorageSyncState state = folder.syncState();
    Optional<List<Long>> checked = state.checkedStorages();
    List<Long> remaining =
        checked.orElse(List.of(storageId)).contains(storageId) ? List.of(storageId) : List.of();
    if (!checked.equals(Optional.of(remaining))) {
      state.writeCheckedStorages(remaining);
    }
  }

  /** Checks the storage, if documents may have come from another storage since the last check. */
  void check() {
    BlockingEngineCalls engine = folder.engineCalls();
    StorageSyncState state = folder.syncState();
    Optional<List<Long>> checked = engine.call(state::checkedStorages);
    if (checked.filter(ids -> ids.contains(storageId)).isPresent()) {
      return;
    }
    long sequence = engine.call(state::commitSequence);
    if (checked.isPresent() || hasUsedOtherStorage.getAsBoolean()) {
      recallMissing();
    }
    engine.run(
        () -> {
          // Documents that have arrived during the check need another check.
          if (sequence == state.commitSequence()) {
            List<Long> ids = new ArrayList<>(state.checkedStorages().orElse(List.of()));
            ids.add(storageId);
            state.writeCheckedStorages(ids);
          }
        });
  }

  private void recallMissing() {
    BlockingEngineCalls engine = folder.engineCalls();
    Map<Digest, Supplier<Optional<ChunkSet>>> absent = new LinkedHashMap<>();
    BackgroundJob job = engine.call(() -> attachments.findAbsentJob(folder.scope(), absent::put));
    while (engine.call(job::step)) {
      // Each step is a separate task of the engine thread.
    }
    absent.keySet().removeAll(found);
    List<ChunkSet> missing = new ArrayList<>();
    for (Supplier<Optional<ChunkSet>> source : absent.values()) {
      engine.call(source::get).filter(set -> !isInStorage(set)).ifPresent(missing::add);
    }
    engine.run(() -> attachments.recall(missing));
  }

  /** The device that has uploaded the root chunk is responsible for the other chunks. */
  private boolean isInStorage(ChunkSet set) {
    ChunkSet.Part root = set.top();
    var contents = folder.storage().contents();
    boolean isFound =
        root.isLeaf()
            ? contents.has(root.name(), root.leafBytes())
            : contents.get(root.name()).isPresent();
    if (isFound) {
      found.add(set.id());
    }
    return isFound;
  }
}
