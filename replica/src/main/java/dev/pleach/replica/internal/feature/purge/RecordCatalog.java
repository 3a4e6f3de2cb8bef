package dev.pleach.replica.internal.feature.purge;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.event.ScopeListener;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Counts the purge records of the joined scopes, and indexes the records that an earlier release
 * has stored. Such a release forwards records like any other document, but does not index them.
 * Must be used only on the engine thread.
 *
 * <p>The state record {@code purges-indexed} contains the commit sequence number (8 bytes) at the
 * last idle time or shutdown. If the store has changed since, all documents are checked.
 */
final class RecordCatalog implements CommitListener, ScopeListener {
  private static final String RECORD = StoreSchema.Records.INDEXED_PURGES;
  private static final int PAGE_SIZE = 1_024;

  private final JobRunner jobs;
  private final LocalStore local;
  private final Scopes scopes;
  private final PurgeApplier applier;
  private final Map<ScopeId, Long> counts = new HashMap<>();

  /** The scopes whose records must be counted again. The empty value stands for all scopes. */
  private final Set<Optional<ScopeId>> stale = new HashSet<>(Set.of(Optional.empty()));

  private long total;
  private boolean isComplete;

  RecordCatalog(JobRunner jobs, LocalStore local, Scopes scopes, PurgeApplier applier) {
    this.scopes = scopes;
    this.jobs = jobs;
    this.local = local;
    this.applier = applier;
  }

  private long commitSequence() {
    return CommitSequence.read(local.store().indexes()).current();
  }

  void resume() {
    isComplete = commitSequence() == indexedUpTo();
    if (!isComplete) {
      jobs.register(JobRunner.Policy.RETRYING, BackgroundJob.scanning(this::indexPage)).start();
    }
  }

  private long indexedUpTo() {
    return local
        .store()
        .states()
        .get(RECORD)
        .map(value -> ByteBuffer.wrap(value).getLong())
        .orElse(0L);
  }

  private Optional<byte[]> indexPage(byte[] from) {
    List<DocumentId> page = new ArrayList<>();
    List<DocumentName> records = new ArrayList<>();
    local
        .rows()
        .forEachExpandedEntry(
            from,
            (id, entry) -> {
              if (entry.name().rootType() == PurgeRecord.ROOT_TYPE) {
                records.add(entry.name());
              }
              return page.add(id) && page.size() < PAGE_SIZE;
            });
    List<IndexRow> rows = new ArrayList<>();
    List<PurgeIndex.Target> targets = new ArrayList<>();
    for (DocumentName name : records) {
      local
          .purges()
          .read(name)
          .ifPresent(
              record -> {
                PurgeIndex.Target target = new PurgeIndex.Target(name.scope(), record.target());
                if (local.purges().entries(target).stream()
                    .noneMatch(entry -> entry.id().equals(record.id()))) {
                  rows.addAll(PurgeIndex.rowsFor(name, record.block()));
                  targets.add(target);
                }
              });
    }
    if (!rows.isEmpty()) {
      local.store().commit(new Batch(List.of(), List.of(), rows, List.of()));
      stale.add(Optional.empty());
      targets.forEach(applier::enqueue);
    }
    isComplete = page.size() < PAGE_SIZE;
    return RowKeys.afterPage(page, PAGE_SIZE);
  }

  /** Returns the record that lets the next start skip the check. */
  List<StateRecord> startupRecords() {
    return isComplete && indexedUpTo() != commitSequence()
        ? List.of(
            StateRecord.put(
                RECORD, ByteBuffer.allocate(Long.BYTES).putLong(commitSequence()).array()))
        : List.of();
  }

  @Override
  public void changed(CommitEvent change) {
    boolean mayHaveLostRecord = change.isRemoval() && counts.containsKey(change.scope());
    if (mayHaveLostRecord || change.addsBlockOfType(Block.TYPE_PURGE)) {
      stale.add(Optional.of(change.scope()));
    }
  }

  @Override
  public void scopeJoined(ScopeId scope) {
    recount(Optional.of(scope));
  }

  @Override
  public void scopeLeft(ScopeId scope) {
    forget(scope);
  }

  /** Returns the number of purge records in a joined scope. */
  long count(ScopeId scope) {
    refresh();
    return counts.getOrDefault(scope, 0L);
  }

  /** Returns the number of purge records in all joined scopes. */
  long total() {
    refresh();
    return total;
  }

  private void refresh() {
    if (!stale.isEmpty()) {
      stale.forEach(this::recount);
      stale.clear();
    }
  }

  private void forget(ScopeId scope) {
    total -= Optional.ofNullable(counts.remove(scope)).orElse(0L);
  }

  private void recount(Optional<ScopeId> scope) {
    scope.ifPresentOrElse(this::forget, () -> List.copyOf(counts.keySet()).forEach(this::forget));
    byte[] prefix = scope.map(ScopeId::bytes).orElse(new byte[0]);
    List<PurgeIndex.Entry> page = local.purges().page(prefix, prefix, PAGE_SIZE);
    while (!page.isEmpty()) {
      page.stream()
          .filter(entry -> entry.state() != PurgeIndex.State.DELETED)
          .filter(entry -> scopes.find(entry.scope()).isPresent())
          .forEach(
              entry -> {
                counts.merge(entry.scope(), 1L, Long::sum);
                total++;
              });
      page = local.purges().page(prefix, PurgeIndex.keyAfter(page.get(page.size() - 1)), PAGE_SIZE);
    }
  }
}
