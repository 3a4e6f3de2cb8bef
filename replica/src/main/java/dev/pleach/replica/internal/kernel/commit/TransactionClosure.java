package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.member.internal.AwaitedParts;
import dev.pleach.dag.member.internal.AwaitedParts.Chain;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.dag.member.internal.ReceivedBlocks;
import dev.pleach.dag.member.internal.Seen;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.kernel.commit.TransactionMarker.Marker;
import dev.pleach.replica.internal.kernel.commit.TransactionMarker.Part;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Extends the list of blocks that a removal keeps, so that the list contains whole transactions.
 *
 * <p>When an admin removes a member, the entry in the member log lists the member's blocks that
 * stay in effect. For example, Bob has closed a job and lowered the stock in one transaction, and
 * the list contains the block of the job. This class adds the block of the stock if this device
 * stores that block and may list its collection. Otherwise the class records the block as
 * <i>awaited</i>, so that an admin device accepts the block when the block arrives.
 *
 * <p>Must be used only on the engine thread, and for one list.
 */
final class TransactionClosure {
  /** Listed blocks whose markers are unread: a block and its chain down to a sequence number. */
  private record Range(DocumentName name, Cid last, long afterSeq) {}

  private final LocalStore local;
  private final HistoryReader histories;
  private final StoredParts parts;
  private final MemberState members;
  private final BiPredicate<AuthorId, ScopeId> mayList;
  private final Map<ScopeId, List<Cid>> tips = new TreeMap<>();
  private final Map<Chain, Long> listedSeqs = new HashMap<>();
  private final Map<Chain, Long> awaited = new HashMap<>();
  private final Set<ScopeId> unreadable = new HashSet<>();
  private final Deque<Range> unread = new ArrayDeque<>();

  /**
   * Creates an empty listing.
   *
   * @param members the state before the listing
   * @param mayList tests whether the listing may contain an author's blocks in a collection
   */
  TransactionClosure(
      LocalStore local,
      HistoryReader histories,
      MemberState members,
      BiPredicate<AuthorId, ScopeId> mayList) {
    this.local = local;
    this.histories = histories;
    this.parts = new StoredParts(local, histories);
    this.members = members;
    this.mayList = mayList;
  }

  /** Lists a block, and with that block its earlier chain. */
  void add(DocumentName name, Tip tip) {
    add(name, tip, 0);
  }

  private void add(DocumentName name, Tip tip, long afterSeq) {
    tips.computeIfAbsent(name.scope(), _ -> new ArrayList<>()).add(tip.cid());
    listedSeqs.merge(Chain.of(name.documentId(), name.scope(), tip.author()), tip.seq(), Math::max);
    unread.add(new Range(name, tip.cid(), afterSeq));
  }

  /** Lists the revoked blocks of a chain. */
  void addRevoked(DocumentName name, Tip tip) {
    Seen inEffect = members.counting(tip.author(), name.scope());
    add(name, tip, parts.lastListedSeq(name.documentId(), tip.author(), inEffect));
  }

  /**
   * Lists the stored parts that earlier listings await.
   *
   * @return the collections that the listing may contain, and that still lack such a part
   */
  Set<ScopeId> addAwaited(AwaitedParts awaitedParts, List<ScopeId> scopes) {
    Map<Chain, Long> seqs = awaitedParts.seqs();
    BiPredicate<Chain, Long> transactions = awaitedParts.transactions();
    Set<ScopeId> lacking = new TreeSet<>();
    for (ScopeId scope : scopes) {
      for (AuthorId author : awaitedParts.authors()) {
        seqs.forEach(
            (chain, seq) -> {
              if (chain.matches(scope, author)
                  && mayList.test(author, scope)
                  && !extend(
                      scope,
                      chain.document(),
                      seq,
                      author,
                      nonce -> transactions.test(chain, nonce))) {
                lacking.add(scope);
              }
            });
      }
    }
    return lacking;
  }

  private boolean extend(
      ScopeId scope, long documentPrefix, long seq, AuthorId author, Predicate<Long> isKept) {
    byte[] from = ByteBuffer.allocate(Long.BYTES).putLong(documentPrefix).array();
    return local.rows().pageOfScope(scope, from, 1).stream()
            .filter(document -> document.prefix64() == documentPrefix)
            .anyMatch(document -> extend(new Part(scope, document, seq), author, isKept))
        || local.tombstones().hasIdPrefix(scope, documentPrefix);
  }

  /**
   * Adds what the listed blocks need, and returns the listing.
   *
   * @param decided the collections that get a row even without blocks
   */
  ReceivedBlocks close(Collection<ScopeId> decided, Optional<Set<ScopeId>> undecided) {
    while (!unread.isEmpty()) {
      readMarkers(unread.remove(), decided);
    }
    Set<ScopeId> searched = new HashSet<>(tips(decided).keySet());
    // The marker of an erased part is gone, although the other parts must stay.
    searched.removeIf(
        scope -> unreadable.contains(scope) || local.tombstones().removals(scope).erasures() > 0);
    return new ReceivedBlocks(
        tips, undecided, awaited, undecided.filter(Set::isEmpty).isPresent() ? Set.of() : searched);
  }

  /** Returns the blocks that were listed so far, with a row for each of the collections. */
  Map<ScopeId, List<Cid>> tips(Collection<ScopeId> decided) {
    decided.forEach(scope -> tips.putIfAbsent(scope, new ArrayList<>()));
    return tips;
  }

  private void readMarkers(Range range, Collection<ScopeId> decided) {
    Optional<Block> next = read(range.name(), range.last());
    while (next.isPresent()) {
      Block block = next.orElseThrow();
      for (Part part : TransactionMarker.partsIn(block)) {
        // Another listing may contain the part now, and lose the part by a withdrawal.
        boolean isElsewhere =
            !part.scope().equals(range.name().scope()) && !decided.contains(part.scope());
        Long nonce = nonceOf(block).orElseThrow();
        if (part.seq() <= Block.SEQ_MAX
            && !local.tombstones().isErased(part.scope(), part.document())
            && (!extend(part, block.author(), nonce::equals) || isElsewhere)) {
          Chain chain = Chain.of(part.document(), part.scope(), block.author());
          awaited.merge(chain, part.seq(), Math::max);
          awaited.putIfAbsent(chain.withNonce(nonce), 0L);
        }
      }
      next =
          block
              .back()
              .filter(_ -> block.seq() - 1 > range.afterSeq())
              .flatMap(cid -> read(range.name(), cid));
    }
  }

  private Optional<Block> read(DocumentName name, Cid cid) {
    try {
      Block block = histories.read(name, cid);
      // A block of the maximum size has no space for its marker.
      if (block.payloadType() == Block.TYPE_SEALED
          || block.payloadType() == Block.TYPE_STUB
          || block.payload().length > TransactionMarker.FULL_BYTES_MIN) {
        unreadable.add(name.scope());
      }
      return Optional.of(block);
    } catch (CorruptDataException _) {
      unreadable.add(name.scope());
      return Optional.empty();
    }
  }

  /**
   * Lists the stored blocks of a part. Returns false if the part still needs a listing.
   *
   * @param isKept tests whether the transaction with a nonce stays in effect
   */
  private boolean extend(Part part, AuthorId author, Predicate<Long> isKept) {
    Chain chain = Chain.of(part.document(), part.scope(), author);
    if (listedSeqs.getOrDefault(chain, 0L) >= part.seq()) {
      return true;
    }
    Optional<DocumentName> name =
        local.name(part.document()).filter(one -> one.scope().equals(part.scope()));
    if (name.isEmpty()) {
      return false;
    }
    Seen inEffect = members.counting(author, part.scope());
    long listed = inEffect.isAll() ? 0 : parts.lastListedSeq(part.document(), author, inEffect);
    listed = listedSeqs.merge(chain, listed, Math::max);
    if (listed < part.seq() && mayList.test(author, part.scope())) {
      addBlocks(name.orElseThrow(), author, listed, part.seq(), isKept);
    }
    return listedSeqs.getOrDefault(chain, 0L) >= part.seq();
  }

  /**
   * Lists a chain up to a part. The list ends with a block of a kept transaction, because an author
   * who has discarded a part can write other blocks with the same sequence numbers.
   */
  private void addBlocks(
      DocumentName name, AuthorId author, long listed, long partSeq, Predicate<Long> isKept) {
    Set<Long> nonces = new HashSet<>();
    Optional<Block> last = Optional.empty();
    // The sequence number in a marker counts one block for each edit of an earlier build, whose
    // large edits have no continued blocks.
    long further = 0;
    boolean isExact = false;
    Optional<Block> lastKept = Optional.empty();
    boolean isInKeptPart = false;
    for (long seq = Math.max(1, listed); ; seq++) {
      Block block = readAt(name, author, seq).orElse(null);
      if (block == null) {
        break;
      }
      Optional<Long> nonce = nonceOf(block);
      if (nonce
          .map(nonces::contains)
          .orElse(!isExact && last.filter(before -> continuesEdit(before, block)).isPresent())) {
        further++;
      } else if (seq > partSeq + further || (seq > partSeq && nonce.isPresent())) {
        break;
      } else if (nonce.isPresent()) {
        nonces.add(nonce.orElseThrow());
        further = 0;
        isExact = false;
      }
      if (TransactionMarker.isContinued(block)) {
        further = 0;
        isExact = true;
      }
      // Each block of a large edit outside a transaction has its own nonce.
      if (!isInKeptPart || last.filter(TransactionMarker::isContinued).isEmpty()) {
        isInKeptPart = nonce.map(isKept::test).orElse(isInKeptPart);
      }
      last = Optional.of(block);
      // A block of the maximum size has no space for its marker.
      if (isInKeptPart
          || (nonce.isEmpty() && block.payload().length > TransactionMarker.FULL_BYTES_MIN)) {
        lastKept = last;
      }
    }
    if (lastKept.filter(block -> block.seq() > listed).isPresent()) {
      add(name, lastKept.orElseThrow().tip(), listed);
      addDeleteOverrides(name, author, nonces);
    }
  }

  /** Lists the blocks with which transactions undo a delete, because each has its own chain. */
  private void addDeleteOverrides(DocumentName name, AuthorId author, Set<Long> nonces) {
    long longest = local.rows().seq(name.documentId(), author);
    for (Tip tip : local.rows().tips(name.documentId())) {
      if (tip.author().equals(author)
          && tip.seq() < longest
          && read(name, tip.cid()).flatMap(this::nonceOf).filter(nonces::contains).isPresent()) {
        add(name, tip, tip.seq() - 1);
      }
    }
  }

  /** Reads only an edit or its stub, because no transaction contains an erasure or a purge. */
  private Optional<Block> readAt(DocumentName name, AuthorId author, long seq) {
    List<Cid> blocks = histories.editsAt(name, author, seq);
    return blocks.size() == 1
        ? read(name, blocks.get(0))
            .filter(
                block -> block.isStub() ? block.isOpened() : block.payloadType() == Block.TYPE_OPS)
        : Optional.empty();
  }

  private Optional<Long> nonceOf(Block block) {
    return TransactionMarker.read(block).map(Marker::nonce);
  }

  private static boolean continuesEdit(Block before, Block block) {
    return before.opCount() + block.opCount() > TransactionMarker.FULL_OPS_MIN
        || before.payload().length + block.payload().length > TransactionMarker.FULL_BYTES_MIN;
  }
}
