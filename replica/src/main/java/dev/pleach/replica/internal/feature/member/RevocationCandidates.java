package dev.pleach.replica.internal.feature.member;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.member.internal.AuthorRights;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import dev.pleach.replica.internal.kernel.store.ScopeAuthors;
import dev.pleach.replica.internal.kernel.store.ScopeAuthors.ScanResult;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the documents of a collection that may have revoked writes, and caches them in {@link
 * ScopeAuthors}. A document is a candidate because of the blocks and the rights of one author. The
 * job therefore reads no document while the authors who have lost a right keep their rights and
 * store no block. After such a block, the job reads only the documents that have changed.
 *
 * <p>The job also stores the authors of the collection if the authors are unknown. An instance runs
 * once, and must be used only on the engine thread.
 */
final class RevocationCandidates implements BackgroundJob {
  private static final Logger LOG = LoggerFactory.getLogger(RevocationCandidates.class);
  private static final int PAGE_SIZE = 256;

  private final LocalStore local;
  private final Scopes scopes;
  private final LocalMemberLog log;
  private final ScopeId scope;
  private final boolean storesResults;
  private final Map<AuthorId, Author> authors = new HashMap<>();
  private Iterator<DocumentId> remaining = Collections.emptyIterator();

  /** Empty before the first step. */
  private Optional<Progress> progress = Optional.empty();

  /**
   * The inputs and the result of the search for one author.
   *
   * @param laterRules the changes of rules that may bind the author, and their listings
   */
  record Author(AuthorRights rights, Set<Cid> laterRules, Set<DocumentId> candidates) {
    static Author of(MemberState state, Scopes scopes, ScopeId scope, AuthorId author) {
      return new Author(
          state.rights(author, scope),
          scopes.access(scope).laterRules().map(one -> one.entriesFor(author)).orElse(Set.of()),
          new TreeSet<>());
    }

    /** Returns true if a decision may have revoked an act of the author. */
    boolean isRestricted() {
      return !rights.writes().isAll() || rights.hasLostRole() || !laterRules.isEmpty();
    }
  }

  private record Progress(
      MemberState state, boolean hasRules, boolean knowsAuthors, Position position) {}

  /**
   * Creates the job.
   *
   * @param storesResults false for a query of the application, which must not write to the store
   */
  RevocationCandidates(
      LocalStore local, Scopes scopes, LocalMemberLog log, ScopeId scope, boolean storesResults) {
    this.storesResults = storesResults;
    this.local = local;
    this.scopes = scopes;
    this.log = log;
    this.scope = scope;
  }

  /** Returns the one iterator over the candidates. Must be called after the last step. */
  Iterator<DocumentId> found() {
    return remaining;
  }

  @Override
  public boolean step() {
    if (scopes.find(scope).isEmpty()) {
      return false;
    }
    if (progress.filter(this::hasOtherInputs).isPresent()) {
      authors.clear();
      progress = Optional.empty();
    }
    progress = progress.or(this::loadCachedResults);
    boolean hasMore = progress.isPresent() && scanPage(progress.get());
    if (!hasMore) {
      Set<DocumentId> all = new TreeSet<>();
      authors.values().forEach(author -> all.addAll(author.candidates()));
      remaining = all.iterator();
    }
    return hasMore;
  }

  /** Returns the start of the scan, or empty if the cached results are current. */
  private Optional<Progress> loadCachedResults() {
    MemberState state = log.state();
    boolean hasRules = scopes.access(scope).hasRules();
    Optional<Map<AuthorId, Optional<ScanResult>>> stored = local.authors().read(scope);
    long scanned = stored.isPresent() ? Long.MAX_VALUE : 0;
    for (var row : stored.orElse(Map.of()).entrySet()) {
      Author author = authorOf(state, row.getKey());
      if (author.isRestricted()) {
        Optional<ScanResult> cached = row.getValue().filter(one -> isValid(one, author, hasRules));
        cached.ifPresent(one -> author.candidates().addAll(one.documents()));
        if (cached.map(ScanResult::isOutdated).orElse(true)) {
          scanned = Math.min(scanned, cached.map(ScanResult::sequence).orElse(0L));
        }
      }
    }
    if (scanned == Long.MAX_VALUE) {
      return Optional.empty();
    }
    Position start = scanned == 0 ? Position.START : ChangeLog.positionAfter(scanned);
    return Optional.of(new Progress(state, hasRules, stored.isPresent(), start));
  }

  private Author authorOf(MemberState state, AuthorId author) {
    return authors.computeIfAbsent(author, _ -> Author.of(state, scopes, scope, author));
  }

  /** The change log also returns the documents that change during the scan. */
  private boolean scanPage(Progress now) {
    ScopeAccess access = scopes.access(scope);
    Changes page = new ChangeLog(local.store().indexes()).changes(scope, now.position(), PAGE_SIZE);
    for (DocumentId document : page.documents()) {
      for (Tip tip : local.rows().tips(document)) {
        Author author = authorOf(log.state(), tip.author());
        if (!author.rights().writes().names(tip.cid())
            || (author.rights().hasLostRole() && needsFormerRole(access, document, tip.author()))
            || access
                .laterRules()
                .filter(one -> one.bindsAny(document, tip.author()))
                .isPresent()) {
          author.candidates().add(document);
        }
      }
    }
    progress =
        Optional.of(new Progress(log.state(), now.hasRules(), now.knowsAuthors(), page.next()));
    if (page.documents().isEmpty() && storesResults) {
      storeResults(now);
    }
    return !page.documents().isEmpty();
  }

  /** Returns true if the rules or the rights have changed since the previous step. */
  @SuppressWarnings("ReferenceEquality") // every change of the log creates a new state
  private boolean hasOtherInputs(Progress last) {
    return scopes.access(scope).hasRules() != last.hasRules()
        || (log.state() != last.state() && hasOtherRights());
  }

  private boolean hasOtherRights() {
    return authors.entrySet().stream()
        .anyMatch(
            one ->
                !inputsOf(one.getValue(), false)
                    .equals(inputsOf(Author.of(log.state(), scopes, scope, one.getKey()), false)));
  }

  /** Returns true if a block was concurrent with a demotion, and the role may matter. */
  private boolean needsFormerRole(ScopeAccess access, DocumentId document, AuthorId author) {
    boolean isPurge =
        local.name(document).filter(name -> name.rootType() == PurgeRecord.ROOT_TYPE).isPresent();
    if (!isPurge && !access.hasRules()) {
      return false;
    }
    if (local.corruption().isCorrupt(document)) {
      return true;
    }
    List<Block> blocks =
        local.blocks().history(document).stream()
            .filter(block -> block.author().equals(author))
            .toList();
    return isPurge
        ? !blocks.stream().allMatch(access::trustsStubsOf)
        : !access.reducedRoles(blocks).isEmpty();
  }

  private void storeResults(Progress end) {
    long sequence = CommitSequence.read(local.store().indexes()).current();
    Map<AuthorId, Optional<ScanResult>> rows = new HashMap<>();
    authors.forEach(
        (id, author) -> {
          if (author.isRestricted()
              && author.candidates().size() <= ScopeAuthors.RESULT_DOCUMENTS_MAX) {
            Digest inputs = inputsOf(author, end.hasRules());
            List<DocumentId> candidates = List.copyOf(author.candidates());
            rows.put(id, Optional.of(new ScanResult(inputs, sequence, false, candidates)));
          } else if (!end.knowsAuthors()) {
            rows.put(id, Optional.empty());
          }
        });
    try {
      if (!rows.isEmpty() || !end.knowsAuthors()) {
        local.authors().store(scope, sequence, rows);
      }
    } catch (StoreException e) { // The candidates are still correct, and the next job scans again.
      LOG.debug("the result of a scan of scope {} was not stored", scope, e);
    }
  }

  /** Rules only add candidates, and an application may set its write rule late in a start. */
  private static boolean isValid(ScanResult result, Author author, boolean hasRules) {
    return result.inputs().equals(inputsOf(author, hasRules))
        || (!hasRules && result.inputs().equals(inputsOf(author, true)));
  }

  private static Digest inputsOf(Author author, boolean hasRules) {
    AuthorRights rights = author.rights();
    Set<Cid> entries = new TreeSet<>(rights.version());
    entries.addAll(author.laterRules());
    return Digest.sha256(
        DagCbor.encode(
            Value.of(
                List.of(
                    Value.of(StoreFormat.SEMANTICS_VERSION),
                    Value.of(hasRules),
                    rights.writes().toValue(),
                    Value.of(rights.hasLostRole()),
                    Value.of(entries.stream().map(Value::of).toList())))));
  }
}
