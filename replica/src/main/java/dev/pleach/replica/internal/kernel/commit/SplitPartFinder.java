package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.scope.ScopeCompleteness;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PartialScopeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the visible parts of incomplete transactions in the stored blocks. Must be used only on the
 * engine thread.
 */
public final class SplitPartFinder {
  /** The number of documents of a scope that are searched, from the last change backwards. */
  private static final int DOCUMENTS_MAX = 1_000;

  /** The number of blocks that are searched in each chain of a document. */
  private static final int CHAIN_BLOCKS_MAX = 64;

  /** The number of blocks that one search reads. The scopes get equal shares. */
  private static final int READS_MAX = 20_000;

  private final LocalStore local;
  private final Scopes scopes;
  private final HistoryReader histories;
  private final WaitingDocuments waiting;
  private final ScopeCompleteness completeness;
  private final StoredParts parts;

  public SplitPartFinder(
      LocalStore local,
      Scopes scopes,
      HistoryReader histories,
      WaitingDocuments waiting,
      ScopeCompleteness completeness) {
    this.local = local;
    this.scopes = scopes;
    this.histories = histories;
    this.waiting = waiting;
    this.completeness = completeness;
    this.parts = new StoredParts(local, histories);
  }

  /** Searches the latest blocks of the most recently changed documents of all scopes. */
  List<SplitPart> search() {
    List<SplitPart> found = new ArrayList<>();
    ChangeLog log = new ChangeLog(local.store().indexes());
    int reads = 0;
    int remainingScopes = scopes.all().size();
    for (ScopeId scope : scopes.all().keySet()) {
      int limit = reads + (READS_MAX - reads) / remainingScopes--;
      for (DocumentId document : log.latest(scope, Math.min(DOCUMENTS_MAX, limit - reads))) {
        Optional<DocumentName> name = reads < limit ? local.name(document) : Optional.empty();
        if (name.isPresent()) {
          reads += search(name.orElseThrow(), limit - reads, found);
        }
      }
    }
    return found;
  }

  /** Returns the number of blocks that were read. */
  private int search(DocumentName name, int readsMax, List<SplitPart> found) {
    int reads = 0;
    try {
      for (Tip tip : local.rows().tips(name.documentId())) {
        Optional<Cid> next = Optional.of(tip.cid());
        for (int i = 0; i < CHAIN_BLOCKS_MAX && reads < readsMax && next.isPresent(); i++) {
          Block block = histories.read(name, next.orElseThrow());
          reads++;
          TransactionMarker.dependenciesIn(block)
              .forEach(part -> check(name, block, part).ifPresent(found::add));
          next = block.back();
        }
      }
    } catch (CorruptDataException e) {
      local.corruption().reportSuspect(name.documentId(), e);
    }
    return reads;
  }

  /**
   * Returns the split if a block is visible without a part that the block refers to. Returns empty
   * if the part may be absent on purpose, because this device stores only some documents.
   */
  Optional<SplitPart> check(DocumentId document, Cid block, TransactionMarker.Dependency part) {
    return local
        .name(document)
        .filter(_ -> isExpected(part) && !local.corruption().isCorrupt(document))
        .filter(_ -> local.blocks().contains(document, block))
        .flatMap(name -> check(name, histories.read(name, block), part));
  }

  private Optional<SplitPart> check(
      DocumentName name, Block block, TransactionMarker.Dependency part) {
    if (!isExpected(part) || !waiting.lacksPart(block, part)) {
      return Optional.empty();
    }
    boolean isRestricted = waiting.hasRestrictedAuthor(part);
    return (isRestricted || isWhole(name.scope())) && isVisible(name, block)
        ? Optional.of(new SplitPart(name, block.cid(), part, isRestricted))
        : Optional.empty();
  }

  private boolean isExpected(TransactionMarker.Dependency part) {
    ScopeId scope = part.part().scope();
    return scopes.find(scope).isPresent() && (!waiting.isMissing(part) || isWhole(scope));
  }

  private boolean isWhole(ScopeId scope) {
    return completeness.isComplete(scope) && !PartialScopeRecord.exists(local.store(), scope);
  }

  private boolean isVisible(DocumentName name, Block block) {
    DocumentId document = name.documentId();
    return scopes.find(name.scope()).isPresent()
        && !local.hidden().contains(document)
        && !local.corruption().isCorrupt(document)
        && !waiting.blocksOf(document).contains(block.cid())
        && parts.hasEffect(block);
  }
}
