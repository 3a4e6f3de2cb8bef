package dev.pleach.replica.internal.feature.purge;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.event.ScopeListener;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Counts the purge records of the joined scopes. Must be used only on the engine thread. */
final class RecordCatalog implements CommitListener, ScopeListener {
  private static final int PAGE_SIZE = 1_024;

  private final LocalStore local;
  private final Scopes scopes;
  private final Map<ScopeId, Long> counts = new HashMap<>();

  /** The scopes whose records must be counted again. The empty value stands for all scopes. */
  private final Set<Optional<ScopeId>> stale = new HashSet<>(Set.of(Optional.empty()));

  private long total;

  RecordCatalog(LocalStore local, Scopes scopes) {
    this.local = local;
    this.scopes = scopes;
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
