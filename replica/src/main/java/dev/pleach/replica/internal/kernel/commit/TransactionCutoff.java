package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.member.internal.AwaitedParts;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.dag.member.internal.OpenDecision;
import dev.pleach.dag.member.internal.ReceivedBlocks;
import dev.pleach.dag.member.internal.Seen;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the last blocks of a member that stay in effect when the member loses the right to write,
 * so that each transaction is kept or revoked as a whole (docs/design/0017-transactions.md). Must
 * be used only on the engine thread, and for one listing.
 *
 * <p>An incomplete transaction is revoked, unless the member has edited a visible part afterwards,
 * because those edits would lose their effect too. The listing then awaits the missing parts.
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

  /** The chains that ended with a part of a transaction when they were found. */
  private final List<Chain> chains = new ArrayList<>();

  /** The sequence number of the last remaining block of each chain that was shortened. */
  private final Map<DocumentId, Map<AuthorId, Long>> limits = new HashMap<>();

  /** The blocks of one author in one document that stay in effect. */
  private final class Chain {
    final DocumentName name;
    Optional<Block> last = Optional.empty();
    Optional<Tip> lastTip;
    Optional<TransactionMarker.Marker> marker = Optional.empty();

    /** Markers refer to positions in the longest chain of an author. */
    final boolean isLongest;

    Chain(DocumentName name, Tip tip) {
      this.isLongest = tip.seq() == local.rows().seq(name.documentId(), tip.author());
      this.name = name;
      this.lastTip = Optional.of(tip);
      readLast();
    }

    private void readLast() {
      try {
        last = lastTip.map(tip -> histories.read(name, tip.cid()));
      } catch (CorruptDataException _) {
        last = Optional.empty(); // The chain stays as it is.
      }
      marker = last.flatMap(TransactionMarker::read);
    }

    void removeLast() {
      Block removed = last.orElseThrow();
      if (isLongest) {
        limits
            .computeIfAbsent(name.documentId(), _ -> new HashMap<>())
            .put(removed.author(), removed.seq() - 1);
      }
      lastTip = removed.back().map(cid -> new Tip(removed.author(), removed.seq() - 1, cid));
      readLast();
    }
  }

  public TransactionCutoff(LocalStore local, HistoryReader histories, TransactionGate gate) {
    this.local = local;
    this.histories = histories;
    this.gate = gate;
  }

  /**
   * Returns the listing that decides some collections.
   *
   * @param members the state before the decision
   * @param scopes the joined collections; a transaction may have a revoked part in any of them
   * @param complete the collections that this device has whole
   * @param undecided all known collections that the listing does not decide
   * @param staysWritable true for a collection in which the decision revokes no write
   */
  public ReceivedBlocks decide(
      MemberState members,
      Set<AuthorId> authors,
      List<ScopeId> scopes,
      List<ScopeId> complete,
      Set<ScopeId> undecided,
      Predicate<ScopeId> staysWritable) {
    partialScopes.addAll(scopes);
    complete.forEach(partialScopes::remove);
    List<ScopeId> decided = scopes.stream().filter(one -> !undecided.contains(one)).toList();
    var listing =
        new TransactionClosure(local, histories, members, (_, one) -> decided.contains(one));
    Consumer<Chain> keep =
        chain ->
            chain
                .lastTip
                .filter(_ -> !undecided.contains(chain.name.scope()))
                .ifPresent(tip -> listing.add(chain.name, tip));
    boolean revokesWrites =
        !Stream.concat(scopes.stream(), undecided.stream()).allMatch(staysWritable);
    for (ScopeId scope : scopes) {
      // A part in a writable collection counts in any case, and so needs the other parts.
      boolean keepsAll = revokesWrites && staysWritable.test(scope);
      local.documentsOf(scope).forEach(one -> addChains(one, authors, members, keepsAll, keep));
    }
    Map<AuthorId, AwaitedParts> awaited = new HashMap<>();
    authors.forEach(author -> awaited.put(author, AwaitedParts.of(members, author)));
    Map<AwaitedParts.Chain, Long> seqs = new HashMap<>();
    awaited.values().stream()
        .distinct()
        .forEach(parts -> parts.seqs().forEach((chain, seq) -> seqs.merge(chain, seq, Math::max)));
    // The listings of another collection would await this part if they had kept the transaction.
    BiPredicate<Chain, TransactionMarker.Part> isRevokedElsewhere =
        (chain, part) -> {
          Block last = chain.last.orElseThrow();
          AuthorId author = last.author();
          return !complete.contains(part.scope())
              && seqs.getOrDefault(
                      AwaitedParts.Chain.of(last.document(), chain.name.scope(), author), 0L)
                  < last.seq()
              && members.counting(author, chain.name.scope()).isAll()
              && !members.counting(author, part.scope()).isAll()
              && Objects.requireNonNull(awaited.get(author))
                  .isCompleteFor(part.scope(), chain.name.scope());
        };
    boolean hasChanged = true;
    while (hasChanged) {
      hasChanged = removeIncompleteTransactions(isRevokedElsewhere.or(this::isMissing));
    }
    chains.forEach(keep);
    if (!revokesWrites) {
      return new ReceivedBlocks(listing.tips(decided), Optional.of(undecided));
    }
    awaited.values().forEach(parts -> listing.addAwaited(parts, decided));
    return listing.close(decided, Optional.of(undecided));
  }

  /**
   * Returns the listing of the awaited parts that are stored and revoked, which may be empty.
   *
   * @param onLacking receives each decided collection in which a part has not arrived
   */
  public ReceivedBlocks acceptAwaited(
      MemberState members, List<ScopeId> scopes, AwaitedParts parts, Consumer<ScopeId> onLacking) {
    TransactionClosure listing = newAcceptance(members);
    listing.addAwaited(parts, scopes).forEach(onLacking);
    return listing.close(List.of(), Optional.empty());
  }

  /** Returns the parts that the revoked blocks up to some tips need, and that are not stored. */
  public Map<AwaitedParts.Chain, Long> awaitedBy(
      MemberState members, Map<DocumentId, List<Tip>> tips) {
    TransactionClosure listing = newAcceptance(members);
    tips.forEach(
        (document, own) ->
            local
                .name(document)
                .ifPresent(name -> own.forEach(tip -> listing.addRevoked(name, tip))));
    return listing.close(List.of(), Optional.empty()).awaited();
  }

  /** Returns the payload of the amendment that {@link IncompleteTransactions} describes, if any. */
  public Optional<byte[]> withdrawIncomplete(
      MemberState members, List<ScopeId> scopes, OpenDecision decision, AwaitedParts parts) {
    return new IncompleteTransactions(local, histories, decision, parts).withdraw(members, scopes);
  }

  private TransactionClosure newAcceptance(MemberState members) {
    return new TransactionClosure(
        local, histories, members, (author, scope) -> !members.counting(author, scope).isAll());
  }

  private void addChains(
      DocumentId document,
      Set<AuthorId> authors,
      MemberState members,
      boolean keepsAll,
      Consumer<Chain> keep) {
    for (Tip tip : local.rows().tips(document)) {
      if (authors.contains(tip.author())) {
        Chain chain = new Chain(local.name(document).orElseThrow(), tip);
        Seen inEffect = members.counting(tip.author(), chain.name.scope());
        while (chain.last.filter(block -> !inEffect.names(block.cid())).isPresent()) {
          chain.removeLast();
        }
        Set<Cid> hidden =
            partialScopes.isEmpty() && !keepsAll
                ? gate.hiddenTransactionBlocks(document, tip.author())
                : Set.of();
        while (chain.last.filter(block -> hidden.contains(block.cid())).isPresent()) {
          chain.removeLast();
        }
        if (chain.marker.isPresent() && !keepsAll) {
          chains.add(chain);
        } else {
          keep.accept(chain);
        }
      }
    }
  }

  /** Shortens the chains that end with a part of an incomplete transaction. */
  private boolean removeIncompleteTransactions(
      BiPredicate<Chain, TransactionMarker.Part> isLacking) {
    Set<Long> incomplete = new HashSet<>();
    for (Chain chain : chains) {
      chain
          .marker
          .filter(marker -> marker.parts().stream().anyMatch(part -> isLacking.test(chain, part)))
          .ifPresent(marker -> incomplete.add(marker.nonce()));
    }
    chains.stream()
        .filter(chain -> chain.marker.filter(one -> incomplete.contains(one.nonce())).isPresent())
        .forEach(Chain::removeLast);
    return !incomplete.isEmpty();
  }

  private boolean isMissing(Chain chain, TransactionMarker.Part part) {
    Block last = chain.last.orElseThrow();
    AuthorId author = last.author();
    var dependency = new TransactionMarker.Dependency(part, author);
    return (!partialScopes.contains(part.scope())
            && (gate.waiting().isMissing(dependency)
                || gate.waiting().isReplaced(dependency, last)))
        || limits.getOrDefault(part.document(), Map.of()).getOrDefault(author, Long.MAX_VALUE)
            < part.seq();
  }
}
