package dev.pleach.replica.internal.engine;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Tip;
import dev.pleach.replica.internal.scheduling.JobRunner;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.LocalStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Finds the documents with local writes that have no effect because this device has lost write
 * access. Scans only the collections that may be affected, in time slices. Must be used only on the
 * engine thread.
 */
final class RevokedWriteScan {
  /** The number of document ids that are read at a time. */
  private static final int PAGE_SIZE = 256;

  private final LocalStore local;
  private final Scopes scopes;

  private final ArrayDeque<ScopeId> remaining;
  private final Map<ScopeId, List<DocumentId>> found = new TreeMap<>();

  private byte[] from = new byte[0];

  private RevokedWriteScan(LocalStore local, Scopes scopes, List<ScopeId> searched) {

    this.local = local;
    this.scopes = scopes;

    this.remaining = new ArrayDeque<>(searched);
  }

  /**
   * Returns the documents grouped by collection. Collections without such a document are omitted.
   */
  static CompletionStage<Map<ScopeId, List<DocumentId>>> scan(
      JobRunner jobs, LocalStore local, Scopes scopes, List<ScopeId> searched) {
    RevokedWriteScan search = new RevokedWriteScan(local, scopes, searched);
    return jobs.runNow(JobRunner.Policy.CONTINUOUS, jobs.timeSliced(search::step))
        .thenApply(done -> search.found);
  }

  private boolean step() {
    if (!remaining.isEmpty()) {
      step(remaining.element());
    }
    return !remaining.isEmpty();
  }

  private void step(ScopeId scope) {
    Optional<Predicate<Tip>> isRevoked = scopes.access(scope).revokedLocalTips();
    List<DocumentId> page =
        isRevoked.isPresent() ? local.rows().pageOfScope(scope, from, PAGE_SIZE) : List.of();
    for (DocumentId document : page) {
      if (local.rows().tips(document).stream().anyMatch(isRevoked.orElseThrow())) {
        found.computeIfAbsent(scope, any -> new ArrayList<>()).add(document);
      }
    }
    if (page.size() < PAGE_SIZE) {
      remaining.remove();
      from = new byte[0];
    } else {
      byte[] last = page.get(PAGE_SIZE - 1).bytes();
      from = Arrays.copyOf(last, last.length + 1);
    }
  }
}
