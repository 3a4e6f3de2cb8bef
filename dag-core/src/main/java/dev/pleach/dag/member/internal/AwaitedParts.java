package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The parts of transactions that listings need but could not list, because the listing device
 * lacked the parts (docs/spec/members.md#transactions). Immutable.
 */
public final class AwaitedParts {
  /**
   * The blocks of one author in one document.
   *
   * @param document the first 8 bytes of the document id
   * @param scope the first 2 bytes of the scope id
   * @param author the first 2 bytes of the author key
   */
  public record Chain(long document, short scope, short author) {
    public static Chain of(DocumentId document, ScopeId scope, AuthorId author) {
      return new Chain(document.prefix64(), start(scope.prefix64()), start(author.prefix64()));
    }

    /**
     * Returns the key under which a listing records the nonce of a transaction that awaits a part
     * of this chain. The sequence number of that key is 0.
     */
    public Chain withNonce(long nonce) {
      return new Chain(nonce, scope, author);
    }

    /** Returns true if the chain may belong to a collection and an author. */
    public boolean matches(ScopeId otherScope, AuthorId otherAuthor) {
      return scope == start(otherScope.prefix64()) && author == start(otherAuthor.prefix64());
    }

    private static short start(long prefix) {
      return (short) (prefix >>> (Long.SIZE - Short.SIZE));
    }
  }

  private final Set<AuthorId> authors;
  private final List<Decision> decisions = new ArrayList<>();
  private final List<Listing> listings = new ArrayList<>();
  private final List<Listing> accepted = new ArrayList<>();

  private AwaitedParts(MemberState state, Set<AuthorId> authors) {
    this.authors = authors;
    Set<Digest> subjects = new TreeSet<>();
    for (AuthorId author : authors) {
      state.memberOf(author).ifPresent(id -> subjects.add(id.digest()));
      state.memberId(author).ifPresent(id -> subjects.add(id.digest()));
      // The removal of a device also applies to its retired keys.
      Optional.ofNullable(state.authors().get(author))
          .ifPresent(key -> subjects.add(Revocations.subjectOf(key)));
    }
    for (Digest subject : subjects) {
      Revocations about = state.adminRecords().about(subject);
      accepted.addAll(about.accepted());
      decisions.addAll(about.decisions());
      about
          .decisions()
          .forEach(one -> one.listings().stream().filter(one::accepts).forEach(listings::add));
    }
    listings.addAll(accepted);
  }

  /** Returns the parts that admins await from the member and the device of an author. */
  public static AwaitedParts of(MemberState state, AuthorId author) {
    return new AwaitedParts(state, Set.of(author));
  }

  /** Returns the parts of each primary or linked member from which a listing awaits parts. */
  public static Map<Cid, AwaitedParts> byMember(MemberState state) {
    List<Listing> all = new ArrayList<>();
    state
        .adminRecords()
        .revocations()
        .forEach(
            about -> {
              all.addAll(about.accepted());
              about.decisions().forEach(decision -> all.addAll(decision.listings()));
            });
    Map<Cid, AwaitedParts> found = new TreeMap<>();
    if (awaitsParts(all)) {
      Map<Cid, Set<AuthorId>> authors = new HashMap<>();
      state.members().stream()
          .flatMap(member -> member.devices().stream())
          .flatMap(device -> device.authors().stream())
          .forEach(
              author ->
                  authors
                      .computeIfAbsent(state.memberOf(author).orElseThrow(), _ -> new HashSet<>())
                      .add(author));
      authors.forEach((member, own) -> found.put(member, new AwaitedParts(state, own)));
      found.values().removeIf(parts -> !awaitsParts(parts.listings));
    }
    return found;
  }

  private static boolean awaitsParts(List<Listing> listings) {
    return listings.stream().anyMatch(listing -> listing.cutoff().has(CutoffMarker.AWAITED));
  }

  List<Decision> decisions() {
    return decisions;
  }

  /** Returns the authors whose listings were read. */
  public Set<AuthorId> authors() {
    return Collections.unmodifiableSet(authors);
  }

  /** Decodes the sequence number of the last awaited part of each chain. */
  public Map<Chain, Long> seqs() {
    Map<Chain, Long> seqs = new HashMap<>();
    listings.forEach(one -> decode(one).forEach((chain, seq) -> seqs.merge(chain, seq, Math::max)));
    seqs.values().removeIf(seq -> seq == 0);
    return seqs;
  }

  /**
   * Returns a test of whether a chain awaits a part of the transaction with a nonce. A listing
   * without nonces awaits a part of any transaction.
   */
  public BiPredicate<Chain, Long> transactions() {
    Set<Chain> nonces = new HashSet<>();
    Set<Chain> unchecked = new HashSet<>();
    for (Listing listing : listings) {
      Map<Chain, Long> items = decode(listing);
      (items.containsValue(0L) ? nonces : unchecked).addAll(items.keySet());
    }
    return (chain, nonce) -> unchecked.contains(chain) || nonces.contains(chain.withNonce(nonce));
  }

  private static Map<Chain, Long> decode(Listing listing) {
    Map<Chain, Long> items = new HashMap<>();
    ByteBuffer in =
        ByteBuffer.wrap(listing.cutoff().items(CutoffMarker.AWAITED).orElse(new byte[0]));
    while (in.hasRemaining()) {
      items.merge(
          new Chain(in.getLong(), in.getShort(), in.getShort()),
          Integer.toUnsignedLong(in.getInt()),
          Math::max);
    }
    return items;
  }

  /** Returns the number of acceptances that a device has written since the last other listing. */
  public long acceptancesBy(PublicKey device) {
    List<Listing> others = listings.subList(0, listings.size() - accepted.size());
    return accepted.stream()
        .filter(
            one ->
                !one.cutoff().has(CutoffMarker.CONTINUED)
                    && one.node().authorization().orElseThrow().device().equals(device)
                    && others.stream().allMatch(other -> other.node().compareTo(one.node()) < 0))
        .count();
  }

  /**
   * Returns true if each listing that decides a collection, but not another one, awaits all parts
   * that its transactions have in the other collection.
   */
  public boolean isCompleteFor(ScopeId scope, ScopeId other) {
    byte[] item = Arrays.copyOf(scope.bytes(), Seen.PREFIX_BYTES);
    return listings.stream()
        .filter(listing -> listing.decides(scope) && !listing.decides(other))
        .allMatch(
            listing ->
                Seen.containsPrefix(
                    listing.cutoff().items(CutoffMarker.SEARCHED).orElse(new byte[0]), item));
  }

  /** Returns true if both were read from the same entries. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof AwaitedParts parts && entries().equals(parts.entries());
  }

  @Override
  public int hashCode() {
    return entries().hashCode();
  }

  private List<Cid> entries() {
    return listings.stream().map(listing -> listing.node().cid()).toList();
  }

  static byte[] encode(Chain chain, long seq) {
    return ByteBuffer.allocate(Seen.PREFIX_BYTES)
        .putLong(chain.document())
        .putShort(chain.scope())
        .putShort(chain.author())
        .putInt((int) seq)
        .array();
  }
}
