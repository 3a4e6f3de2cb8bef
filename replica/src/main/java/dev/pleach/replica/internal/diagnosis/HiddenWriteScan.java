package dev.pleach.replica.internal.diagnosis;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.WriteFinding.Cause;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.scope.BlockOpener;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the stored writes of one scope that a decision or a rule has left without effect. The scan
 * reads documents only if the scope has rules, or if a member has lost a right. Must be used only
 * on the engine thread.
 */
final class HiddenWriteScan {
  private static final Logger LOG = LoggerFactory.getLogger(HiddenWriteScan.class);

  /** A step may read the whole history of each document. */
  private static final int PAGE_SIZE = 32;

  private final LocalStore local;
  private final Scopes scopes;
  private final HistoryReader histories;
  private final ScopeId scope;
  private final Findings findings;
  private final Set<DocumentId> purged = new HashSet<>();
  private final Set<DocumentId> withOwnWrites = new HashSet<>();

  HiddenWriteScan(LocalStore local, Scopes scopes, ScopeId scope, Findings findings) {
    this.local = local;
    this.scopes = scopes;
    this.histories = new HistoryReader(local, scopes);
    this.scope = scope;
    this.findings = findings;
  }

  /** Returns the job, or empty if no write of the scope can lack effect. */
  Optional<BackgroundJob> job() {
    LocalMemberLog log = scopes.logOf(scope).orElse(null);
    if (log == null || log.name().scope().equals(scope)) {
      return Optional.empty();
    }
    ScopeAccess access = scopes.access(scope);
    local.purges().unfinished(scope.bytes()).forEach(target -> purged.add(target.document()));
    boolean mayHideWrites =
        access.hasRules()
            || !purged.isEmpty()
            || !log.state().members().stream()
                .flatMap(member -> member.devices().stream())
                .flatMap(device -> device.authors().stream())
                .allMatch(access::isFullyAuthorized);
    return mayHideWrites ? Optional.of(BackgroundJob.scanning(this::scanPage)) : Optional.empty();
  }

  /** Returns true if the scan has found a revoked write of this device in a document. */
  boolean hasOwnRevokedWrite(DocumentId document) {
    return withOwnWrites.contains(document);
  }

  private Optional<byte[]> scanPage(byte[] from) {
    if (scopes.find(scope).isEmpty()) {
      return Optional.empty();
    }
    List<DocumentId> page = local.rows().pageOfScope(scope, from, PAGE_SIZE);
    for (DocumentId document : page) {
      try {
        local.name(document).filter(this::mayHaveHiddenWrites).ifPresent(this::check);
      } catch (CorruptDataException e) {
        LOG.debug("the writes of document {} cannot be read: {}", document, e.getMessage());
      }
    }
    return Optional.of(page)
        .filter(full -> full.size() == PAGE_SIZE)
        .map(full -> full.get(PAGE_SIZE - 1).bytes())
        .map(last -> Arrays.copyOf(last, last.length + 1));
  }

  private boolean mayHaveHiddenWrites(DocumentName name) {
    ScopeAccess access = scopes.access(scope);
    return WriteInspector.isUserDocument(name)
        && !local.corruption().isCorrupt(name.documentId())
        && (access.hasRules()
            || purged.contains(name.documentId())
            || histories.hasRestrictedAuthor(name));
  }

  private void check(DocumentName name) {
    DocumentId document = name.documentId();
    Set<Cid> withoutEffect = histories.revokedBlocks(document);
    if (withoutEffect.isEmpty()) {
      return;
    }
    ScopeAccess access = scopes.access(scope);
    BlockOpener opener = histories.opener(scope);
    List<Block> history = local.blocks().history(document);
    Set<Cid> violations = access.ruleViolations(history, access.reducedRoles(history));
    Map<Cause, Cid> last = new EnumMap<>(Cause.class);
    for (Block block : history) {
      if (opener.isRevokedStub(block)) {
        last.put(Cause.REVOKED_PURGE, block.cid());
      } else if (violations.contains(block.cid())) {
        last.put(Cause.RULE_VIOLATED, block.cid());
      } else if (withoutEffect.contains(block.cid())) {
        boolean isOwn = access.isLocalAuthor(block.author());
        last.put(isOwn ? Cause.OWN_REVOKED : Cause.REVOKED, block.cid());
      }
    }
    last.forEach((cause, block) -> findings.add(scope, cause, document, Optional.of(block)));
    if (last.containsKey(Cause.OWN_REVOKED)) {
      withOwnWrites.add(document);
    }
  }
}
