package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PartialScopeRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the transactions that a change of rights has left incomplete, and the versions at which
 * their documents must wait. Must be used only on the engine thread, and for one change.
 */
final class SplitTransactions {
  private final LocalStore local;
  private final HistoryReader histories;
  private final TransactionGate gate;
  private final StoredParts parts;
  private final Set<Cid> checked;
  private final Map<DocumentId, List<Block>> cachedHistories = new HashMap<>();
  private final Map<Cid, List<Block>> cachedTransactions = new HashMap<>();
  private final Map<Writes, Map<Long, List<Block>>> cachedParts = new HashMap<>();
  private final Map<DocumentId, Set<Cid>> hidden = new TreeMap<>();
  private final Set<DocumentId> exposed = new TreeSet<>();

  private record Writes(ScopeId scope, AuthorId author) {}

  SplitTransactions(
      LocalStore local, HistoryReader histories, TransactionGate gate, Set<Cid> checked) {
    this.checked = checked;
    this.local = local;
    this.histories = histories;
    this.gate = gate;
    this.parts = new StoredParts(local, histories);
  }

  /**
   * Checks the transactions whose part in a document has lost or gained effect, and returns their
   * documents.
   *
   * @param wasListed tests whether a block and its earlier chain had effect before the change
   */
  List<DocumentId> check(DocumentName name, Predicate<Block> wasListed) {
    List<DocumentId> documents = new ArrayList<>();
    for (Block changed : parts.withChangedEffect(name, wasListed)) {
      if (!checked.contains(changed.cid()) && !TransactionMarker.partsIn(changed).isEmpty()) {
        List<Block> transaction = partsOf(changed);
        transaction.forEach(part -> checked.add(part.cid()));
        transaction.forEach(part -> documents.add(part.document()));
        List<TransactionMarker.Dependency> lacking =
            transaction.stream()
                .flatMap(
                    part ->
                        TransactionMarker.dependenciesIn(part).stream()
                            .filter(other -> gate.waiting().lacksPart(part, other)))
                .toList();
        if (!lacking.isEmpty()
            && !tryHide(transaction)
            && lacking.stream().anyMatch(this::isLostByDecision)) {
          transaction.stream()
              .filter(parts::hasEffect)
              .forEach(part -> exposed.add(part.document()));
        }
      }
    }
    return documents;
  }

  /**
   * Returns the stored parts of the transaction of a block. The markers do not lead to all parts in
   * a partial scope, because the unsubscribed parts interrupt the ring.
   */
  private List<Block> partsOf(Block block) {
    Set<Block> found = new LinkedHashSet<>(parts.reachableFrom(block));
    long nonce = TransactionMarker.read(block).orElseThrow().nonce();
    found.stream()
        .flatMap(part -> TransactionMarker.dependenciesIn(part).stream())
        .filter(this::mayBeUnsubscribed)
        .map(part -> new Writes(part.part().scope(), part.author()))
        .distinct()
        .toList()
        .forEach(
            writes ->
                found.addAll(
                    cachedParts
                        .computeIfAbsent(
                            writes, _ -> parts.byNonce(writes.scope(), writes.author()))
                        .getOrDefault(nonce, List.of())));
    return List.copyOf(found);
  }

  private boolean mayBeUnsubscribed(TransactionMarker.Dependency part) {
    return gate.waiting().isMissing(part)
        && PartialScopeRecord.exists(local.store(), part.part().scope());
  }

  /** A part that is absent from a partial scope may be outside the subscriptions. */
  private boolean isLostByDecision(TransactionMarker.Dependency part) {
    return gate.waiting().hasRestrictedAuthor(part) && !mayBeUnsubscribed(part);
  }

  /**
   * Hides parts from the first block of their edit on, their descendants, and the transactions of
   * those descendants. Hides nothing and returns false if this device has written one of the
   * blocks, because a user's own writes must stay visible.
   */
  private boolean tryHide(List<Block> transaction) {
    Map<Cid, Block> found = new HashMap<>();
    Set<Cid> queued = new HashSet<>();
    transaction.forEach(part -> queued.add(part.cid()));
    Deque<Block> next = new ArrayDeque<>(transaction);
    while (!next.isEmpty()) {
      Block part = next.remove();
      if (found.containsKey(part.cid())
          || hidden.getOrDefault(part.document(), Set.of()).contains(part.cid())
          || !parts.hasEffect(part)) {
        continue;
      }
      ScopeAccess access = histories.access(part.document());
      for (Block block : cachedHistories.computeIfAbsent(part.document(), histories::read)) {
        if (part.back().equals(Optional.of(block.cid())) && TransactionMarker.isContinued(block)) {
          next.add(block);
        }
        if (block.cid().equals(part.cid()) || block.links().stream().anyMatch(found::containsKey)) {
          if (access.isLocalAuthor(block.author())) {
            return false;
          }
          found.put(block.cid(), block);
          if (queued.add(block.cid())) {
            cachedTransactions
                .computeIfAbsent(block.cid(), _ -> parts.reachableFrom(block))
                .stream()
                .filter(other -> queued.add(other.cid()))
                .forEach(next::add);
          }
        }
      }
    }
    found.forEach(
        (cid, block) -> hidden.computeIfAbsent(block.document(), _ -> new HashSet<>()).add(cid));
    return true;
  }

  /** Returns the heads that stay visible in each document that must wait. */
  Map<DocumentId, Frontier> visibleVersions() {
    Map<DocumentId, Frontier> versions = new TreeMap<>();
    hidden.forEach(
        (document, blocks) -> {
          gate.waitingBlocks(document).forEach(block -> blocks.add(block.cid()));
          Set<Cid> heads = new TreeSet<>();
          for (Block block : local.blocks().history(document)) {
            if (!blocks.contains(block.cid())) {
              block.links().forEach(heads::remove);
              heads.add(block.cid());
            }
          }
          versions.put(document, Frontier.of(List.copyOf(heads)));
        });
    return versions;
  }

  /** Returns the documents that show a part of an incomplete transaction, and cannot wait. */
  Set<DocumentId> exposedDocuments() {
    return exposed;
  }

  /** Reports that a document shows a part of a transaction that a decision has left incomplete. */
  static void report(ChangePublisher publisher, DocumentName name) {
    publisher.events().report(SplitPartMonitor.toProblem(name, SplitPart.RESTRICTED_AUTHOR));
  }
}
