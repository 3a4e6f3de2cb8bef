package dev.pleach.replica.internal.commit;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.member.MemberState;
import dev.pleach.dag.member.Seen;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.scope.HistoryReader;
import dev.pleach.replica.internal.store.LocalStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Chooses the last blocks of a member that stay in effect when the member loses the right to write.
 * The rest of an incomplete transaction will have no effect, so the received parts must have no
 * effect either. Must be used only on the engine thread, and for one decision.
 *
 * <p>A visible part stays in effect if the member has edited the document afterwards, because those
 * edits would lose their effect too.
 */
public final class TransactionCutoff {
  private final LocalStore local;
  private final HistoryReader histories;
  private final TransactionGate gate;

  /**
   * A part that is missing from such a scope may exist on peers, because this device lacks some
   * documents there.
   */
  private final Set<ScopeId> partialScopes = new HashSet<>();

  private final Map<ScopeId, List<Cid>> result = new TreeMap<>();

  /** The chains that ended with a part of a transaction when they were found. */
  private final List<Chain> chains = new ArrayList<>();

  /** The sequence number of the last remaining block of each chain that was shortened. */
  private final Map<DocumentId, Map<AuthorId, Long>> limits = new HashMap<>();

  /** The blocks of one author in one document that stay in effect. */
  private final class Chain {
    final DocumentName name;
    Optional<Block> last = Optional.empty();
    Optional<Cid> lastCid;
    Optional<TransactionMarker.Marker> marker = Optional.empty();

    /** Markers refer to positions in the longest chain of an author. */
    final boolean isLongest;

    Chain(DocumentName name, Tip tip) {
      this.isLongest = tip.seq() == local.rows().seq(name.documentId(), tip.author());
      this.name = name;
      this.lastCid = Optional.of(tip.cid());
      readLast();
    }

    private void readLast() {
      try {
        last = lastCid.map(cid -> histories.read(name, cid));
      } catch (CorruptDataException e) {
        last = Optional.empty(); // The chain stays as it is.
      }
      marker = last.flatMap(TransactionMarker::read);
    }

    void removeLast() {
      Block removed = last.orElseThrow();
      if (isLongest) {
        limits
            .computeIfAbsent(name.documentId(), any -> new HashMap<>())
            .put(removed.author(), removed.seq() - 1);
      }
      lastCid = removed.back();
      readLast();
    }
  }

  public TransactionCutoff(LocalStore local, HistoryReader histories, TransactionGate gate) {
    this.local = local;
    this.histories = histories;
    this.gate = gate;
  }

  /**
   * Returns the last blocks of the authors that stay in effect, for each of the scopes.
   *
   * @param members the state before the decision; blocks that are already revoked stay revoked
   */
  public Map<ScopeId, List<Cid>> lastBlocks(
      List<ScopeId> scopes, List<ScopeId> complete, Set<AuthorId> authors, MemberState members) {
    partialScopes.addAll(scopes);
    complete.forEach(partialScopes::remove);
    for (ScopeId scope : scopes) {
      result.put(scope, new ArrayList<>());
      local.documentsOf(scope).forEach(document -> addChains(document, authors, members));
    }
    boolean hasChanged = true;
    while (hasChanged) {
      hasChanged = removeIncompleteTransactions();
    }
    chains.forEach(this::keep);
    return result;
  }

  private void addChains(DocumentId document, Set<AuthorId> authors, MemberState members) {
    for (Tip tip : local.rows().tips(document)) {
      if (authors.contains(tip.author())) {
        Chain chain = new Chain(local.name(document).orElseThrow(), tip);
        Seen inEffect = members.counting(tip.author(), chain.name.scope());
        while (chain.last.filter(block -> !inEffect.names(block.cid())).isPresent()) {
          chain.removeLast();
        }
        Set<Cid> hidden =
            partialScopes.isEmpty()
                ? gate.hiddenTransactionBlocks(document, tip.author())
                : Set.of();
        while (chain.last.filter(block -> hidden.contains(block.cid())).isPresent()) {
          chain.removeLast();
        }
        if (chain.marker.isPresent()) {
          chains.add(chain);
        } else {
          keep(chain);
        }
      }
    }
  }

  private void keep(Chain chain) {
    chain.lastCid.ifPresent(Objects.requireNonNull(result.get(chain.name.scope()))::add);
  }

  /** Shortens the chains that end with a part of an incomplete transaction. */
  private boolean removeIncompleteTransactions() {
    Set<Long> incomplete = new HashSet<>();
    for (Chain chain : chains) {
      chain
          .marker
          .filter(marker -> marker.parts().stream().anyMatch(part -> isMissing(chain, part)))
          .ifPresent(marker -> incomplete.add(marker.nonce()));
    }
    chains.stream()
        .filter(chain -> chain.marker.filter(one -> incomplete.contains(one.nonce())).isPresent())
        .forEach(Chain::removeLast);
    return !incomplete.isEmpty();
  }

  private boolean isMissing(Chain chain, TransactionMarker.Part part) {
    AuthorId author = chain.last.orElseThrow().author();
    return (!partialScopes.contains(part.scope())
            && gate.isMissing(new TransactionMarker.Dependency(part, author)))
        || limits.getOrDefault(part.document(), Map.of()).getOrDefault(author, Long.MAX_VALUE)
            < part.seq();
  }
}
