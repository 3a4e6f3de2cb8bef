package dev.pleach.replica.internal.feature.erasure.legacy;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.feature.erasure.Erasure;
import dev.pleach.replica.internal.feature.erasure.ErasureBatch;
import dev.pleach.replica.internal.feature.erasure.legacy.PendingPurges.PendingPurge;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.commit.DocumentRemoval;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reverts the replacement of documents whose next history generation was discarded or no longer
 * takes effect. The entries of such a document wait for the generation again, and peers that still
 * have the document send it.
 *
 * <p>Requests are not stored, because every start validates all replacements.
 *
 * <p>Must be used only on the engine thread.
 */
final class ReplacementValidator {
  private static final Logger LOG = LoggerFactory.getLogger(ReplacementValidator.class);
  private static final int DOCUMENTS_PER_STEP = 32;
  private static final Optional<Tombstones.Tombstone> REPLACED =
      Optional.of(Tombstones.Tombstone.REPLACED);

  private final LocalStore local;
  private final Scopes scopes;
  private final Tombstones tombstones;
  private final PendingPurges pendingPurges;

  /** The scopes that the next pass validates. */
  private final Set<ScopeId> requested = new HashSet<>();

  /** The scopes that the current pass validates. */
  private final Set<ScopeId> running = new HashSet<>();

  /** The entries of the current pass, by the generation that the entries lead to. */
  private final Map<DocumentName, List<PendingPurge>> entries = new HashMap<>();

  /** The keys of {@link #entries} that the current pass has yet to validate. */
  private final Set<DocumentName> remaining = new LinkedHashSet<>();

  /** False if the store is known to contain no replaced name, which makes requests free. */
  private boolean mayHaveReplacedNames = true;

  ReplacementValidator(LocalStore local, Scopes scopes, PendingPurges pendingPurges) {
    this.local = local;
    this.scopes = scopes;
    this.tombstones = local.tombstones();
    this.pendingPurges = pendingPurges;
  }

  /**
   * Returns true if the next generation may replace the document: the awaited block is stored and
   * takes effect, or the generation has a tombstone itself.
   */
  @SuppressWarnings("ReferenceEquality") // PUBLIC is a singleton.
  boolean isReady(PendingPurge purge) {
    DocumentName next = purge.next();
    if (tombstones.find(next).isPresent()) {
      return true;
    }
    DocumentId id = next.documentId();
    if (local.rows().entry(id).isEmpty() || !local.blocks().contains(id, purge.block())) {
      return false;
    }
    ScopeAccess access = scopes.access(next.scope());
    return access == ScopeAccess.PUBLIC
        || !access.revokedBlocks(local.blocks().history(id)).contains(purge.block());
  }

  void onReplaced() {
    mayHaveReplacedNames = true;
  }

  /** Requests a validation of the replacements that a scope contains or lists. */
  void request(ScopeId scope) {
    if (mayHaveReplacedNames) {
      requested.add(scope);
    }
  }

  /** Repeats an unfinished pass from its beginning, because an erasure list has changed. */
  void restart() {
    requested.addAll(running);
    endPass();
  }

  private void endPass() {
    running.clear();
    entries.clear();
    remaining.clear();
  }

  boolean isIdle() {
    return requested.isEmpty() && remaining.isEmpty();
  }

  /** Begins a pass, or validates the next documents of the current pass and commits the batch. */
  void step(ErasureBatch batch) {
    if (remaining.isEmpty()) {
      beginPass();
    } else {
      List<DocumentName> page = remaining.stream().limit(DOCUMENTS_PER_STEP).toList();
      List<DocumentName> reverted = new ArrayList<>();
      for (DocumentName generation : page) {
        List<PendingPurge> purges = entries.getOrDefault(generation, List.of());
        if (isInvalid(purges)) {
          revert(purges, batch.removal());
          reverted.add(purges.get(0).name());
        }
      }
      batch.commit(false);
      page.forEach(remaining::remove);
      // The replacement of the previous generation may have depended on the cleared tombstone.
      reverted.stream().filter(entries::containsKey).forEach(remaining::add);
    }
    if (remaining.isEmpty()) {
      endPass();
    }
  }

  private void beginPass() {
    endPass();
    mayHaveReplacedNames = tombstones.hasReplacedNames();
    if (mayHaveReplacedNames) {
      Map<DocumentName, List<PendingPurge>> found = new LinkedHashMap<>();
      scopes.all().values().forEach(list -> readEntries(list, found));
      entries.putAll(found);
      remaining.addAll(found.keySet());
      running.addAll(requested);
    }
    requested.clear();
  }

  private void readEntries(ScopeMembership list, Map<DocumentName, List<PendingPurge>> found) {
    DocumentId id = ScopeMembership.erasureListName(list.scopeId()).documentId();
    if (local.rows().entry(id).isEmpty() || local.corruption().isCorrupt(id)) {
      return;
    }
    List<Block> history;
    try {
      history = local.blocks().history(id);
    } catch (CorruptDataException e) {
      local.corruption().reportSuspect(id, e); // The repair requests another pass.
      return;
    }
    Predicate<Block> isAuthorized = scopes.access(list.scopeId()).erasureFilter(() -> history);
    for (Block block : history) {
      Erasure.of(block)
          .filter(one -> requested.contains(list.scopeId()) || requested.contains(one.scope(list)))
          .ifPresent(one -> addEntries(one, one.scope(list), isAuthorized.test(block), found));
    }
  }

  private static void addEntries(
      Erasure erasure,
      ScopeId scope,
      boolean isAuthorized,
      Map<DocumentName, List<PendingPurge>> found) {
    for (Erasure.Entry entry : erasure.entries()) {
      if (entry.nextGenerationBlock().isPresent()) {
        PendingPurge purge = PendingPurge.of(entry.name(scope), entry, isAuthorized);
        found.computeIfAbsent(purge.next(), _ -> new ArrayList<>()).add(purge);
      }
    }
  }

  /** Returns true if a document is replaced although none of its entries allows a replacement. */
  private boolean isInvalid(List<PendingPurge> purges) {
    PendingPurge first = purges.get(0);
    if (!tombstones.find(first.name()).equals(REPLACED)
        || tombstones.isScopeErased(first.name().scope())
        || local.corruption().isCorrupt(first.next().documentId())) {
      return false;
    }
    try {
      return purges.stream().noneMatch(this::isReady);
    } catch (CorruptDataException e) {
      local.corruption().reportSuspect(first.next().documentId(), e);
      return false;
    }
  }

  private void revert(List<PendingPurge> purges, DocumentRemoval removal) {
    PendingPurge first = purges.get(0);
    LOG.info(
        "{} is accepted again, because its next generation is missing or has no effect",
        first.name().documentId());
    removal.addReplacement(first.next(), first.name()); // The generation is no longer visible.
    removal.setTombstone(first.name(), Optional.empty());
    purges.forEach(one -> removal.put(pendingPurges.put(one)));
  }
}
