package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.member.internal.AwaitedParts;
import dev.pleach.dag.member.internal.AwaitedParts.Chain;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.dag.member.internal.OpenDecision;
import dev.pleach.dag.member.internal.Seen;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.kernel.commit.TransactionMarker.Part;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Withdraws the transactions that a decision has listed in one collection, and of which the device
 * that decided another collection had no part. A single device with both collections would not have
 * listed these transactions. Must be used only on the engine thread, and for one amendment.
 */
final class IncompleteTransactions {
  /** Keeps the amendment within one entry. Further blocks follow in the next amendment. */
  private static final int BLOCKS_MAX = 4_000;

  /** The last block in effect of a chain. */
  private record End(ScopeId scope, Block block, List<Part> needed) {
    Part part() {
      return new Part(scope, block.document(), block.seq());
    }
  }

  private final LocalStore local;
  private final HistoryReader histories;
  private final OpenDecision decision;
  private final AwaitedParts awaited;
  private final Map<Chain, Long> awaitedSeqs;

  /** The chains that end with a part, by the nonce of the transaction. */
  private final Map<Long, List<End>> ends = new HashMap<>();

  private final Deque<Long> unchecked = new ArrayDeque<>();

  IncompleteTransactions(
      LocalStore local, HistoryReader histories, OpenDecision decision, AwaitedParts awaited) {
    this.local = local;
    this.histories = histories;
    this.decision = decision;
    this.awaited = awaited;
    this.awaitedSeqs = awaited.seqs();
  }

  /** Returns the payload of the amendment, or empty if there is no such transaction. */
  Optional<byte[]> withdraw(MemberState members, List<ScopeId> scopes) {
    for (ScopeId scope : scopes) {
      Map<AuthorId, Seen> inEffect = new HashMap<>();
      awaited.authors().forEach(author -> inEffect.put(author, members.counting(author, scope)));
      inEffect.values().removeIf(Seen::isAll);
      if (!inEffect.isEmpty() && !decision.staysWritable(scope)) {
        local.documentsOf(scope).forEach(document -> addEnds(scope, document, inEffect));
      }
    }
    Set<Cid> withdrawn = new HashSet<>();
    Map<ScopeId, List<Cid>> tips = new TreeMap<>();
    while (!unchecked.isEmpty()) {
      long nonce = unchecked.remove();
      List<End> parts = ends.getOrDefault(nonce, List.of());
      if (withdrawn.size() + parts.size() <= BLOCKS_MAX && isIncomplete(parts)) {
        ends.remove(nonce);
        for (End end : parts) {
          withdrawn.add(end.block().cid());
          for (Cid back : end.block().back().stream().toList()) {
            tips.computeIfAbsent(end.scope(), _ -> new ArrayList<>()).add(back);
            read(end.block().document(), back).ifPresent(block -> add(end.scope(), block));
          }
        }
      }
    }
    tips.values().forEach(blocks -> blocks.removeIf(withdrawn::contains));
    return withdrawn.isEmpty() ? Optional.empty() : Optional.of(decision.withdraw(withdrawn, tips));
  }

  private void addEnds(ScopeId scope, DocumentId document, Map<AuthorId, Seen> inEffect) {
    for (Tip tip : local.rows().tips(document)) {
      Seen listed = inEffect.get(tip.author());
      if (listed != null) {
        Optional<Block> last = read(document, tip.cid());
        while (last.filter(block -> !listed.names(block.cid())).isPresent()) {
          last = last.flatMap(Block::back).flatMap(back -> read(document, back));
        }
        last.filter(block -> decision.lists(scope, block.cid())).ifPresent(one -> add(scope, one));
      }
    }
  }

  private Optional<Block> read(DocumentId document, Cid cid) {
    try {
      return local.name(document).map(name -> histories.read(name, cid));
    } catch (CorruptDataException _) {
      return Optional.empty(); // The chain stays as it is.
    }
  }

  private void add(ScopeId scope, Block block) {
    TransactionMarker.read(block)
        .ifPresent(
            marker -> {
              List<End> parts = ends.computeIfAbsent(marker.nonce(), _ -> new ArrayList<>());
              parts.add(new End(scope, block, marker.parts()));
              if (!Long.valueOf(marker.nonce()).equals(unchecked.peekLast())) {
                unchecked.add(marker.nonce());
              }
            });
  }

  /** Returns true if the blocks are all that is in effect of a transaction with further parts. */
  private boolean isIncomplete(List<End> parts) {
    Set<Part> present = new HashSet<>();
    parts.forEach(end -> present.add(end.part()));
    boolean lacksPart = false;
    for (End end : parts) {
      AuthorId author = end.block().author();
      if (isAwaited(end.part(), author)) {
        return false;
      }
      for (Part part : end.needed()) {
        if (!present.contains(part)) {
          // An awaited part that arrives later restores the withdrawn blocks.
          if (!isAwaited(part, author)
              || !decision.isDecidedSeparately(end.scope(), part.scope())
              || !awaited.isCompleteFor(part.scope(), end.scope())) {
            return false;
          }
          lacksPart = true;
        }
      }
    }
    return lacksPart;
  }

  private boolean isAwaited(Part part, AuthorId author) {
    return awaitedSeqs.getOrDefault(Chain.of(part.document(), part.scope(), author), 0L)
        >= part.seq();
  }
}
