package dev.pleach.replica.internal.upgrade;

import dev.pleach.dag.DocumentId;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import dev.pleach.replica.internal.kernel.pack.HistoryCompactor;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Packs the long histories that formats 1 and 2 have stored with one record per block. After a
 * restart, the job examines all documents again. Must be used only on the engine thread.
 */
final class HistoryPacker implements BackgroundJob {
  private static final String UNFINISHED = StoreSchema.Records.UPGRADE + "packs";
  private static final int DOCUMENTS_PER_STEP = 1_000;

  private final LocalStore local;
  private final HistoryCompactor compactor;
  private final Deque<DocumentId> longDocuments = new ArrayDeque<>();
  private Optional<byte[]> nextPage = Optional.of(new byte[0]);

  HistoryPacker(LocalStore local, HistoryCompactor compactor) {
    this.local = local;
    this.compactor = compactor;
  }

  /** Returns the records that schedule the job, unless an earlier release has done its work. */
  static List<StateRecord> plan(UpgradeStore store) {
    if (store.states().get(FormerSchema.ALL_PACKED).isPresent()) {
      return List.of(StateRecord.delete(FormerSchema.ALL_PACKED));
    }
    return store.hasRows(StoreSchema.Tables.DOCUMENTS)
        ? List.of(StateRecord.put(UNFINISHED, new byte[0]))
        : List.of();
  }

  static boolean isPlanned(StateStore states) {
    return states.get(UNFINISHED).isPresent();
  }

  @Override
  public boolean step() {
    if (!longDocuments.isEmpty()) {
      if (!compactor.packNow(longDocuments.element())) {
        longDocuments.remove();
      }
    } else if (nextPage.isPresent()) {
      nextPage = findLongDocuments(nextPage.get());
    } else {
      local.store().commit(Batch.ofStates(List.of(StateRecord.delete(UNFINISHED))));
      return false;
    }
    return true;
  }

  private Optional<byte[]> findLongDocuments(byte[] from) {
    List<DocumentId> page = new ArrayList<>();
    local
        .rows()
        .forEachExpandedEntry(
            from,
            (document, entry) -> {
              if (compactor.hasLongHistory(entry)) {
                longDocuments.add(document);
              }
              return page.add(document) && page.size() < DOCUMENTS_PER_STEP;
            });
    return RowKeys.afterPage(page, DOCUMENTS_PER_STEP);
  }
}
