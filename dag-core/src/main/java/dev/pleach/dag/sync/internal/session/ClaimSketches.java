package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.sketch.internal.SketchDecoder;
import dev.pleach.dag.sketch.internal.SketchDifference;
import dev.pleach.dag.sketch.internal.SketchItem;
import dev.pleach.dag.sketch.internal.SketchKey;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.SketchSet;
import dev.pleach.dag.sketch.internal.SymbolStream;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.Sum128;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Encodes and decodes a sketch of the claims for many scopes. Each item consists of the first 8
 * bytes of the tag and the first 8 bytes of the digest, and the key is the sender's nonce. The
 * sketch reveals which scopes differ, and equal scopes cost nothing.
 */
final class ClaimSketches {
  /** The minimum number of scopes for which a sketch is shorter than a list. */
  static final int SCOPES_MIN = Message.SCOPES_MAX + 1;

  private static final int SYMBOLS_MIN = 64;
  static final int SYMBOLS_MAX = 1_024;
  private static final int SCOPES_PER_SYMBOL = 8;
  private static final SketchKind KIND = SketchKind.DOCUMENTS;

  /**
   * The difference decoded from a sketch, as the first 8 bytes of scope tags.
   *
   * @param differing the scopes that both sides have, with different digests
   * @param ours the scopes that only this side has
   * @param theirs the scopes that only the peer has
   */
  record ClaimDifference(Set<Long> differing, Set<Long> ours, Set<Long> theirs) {}

  private ClaimSketches() {}

  static Message.ClaimSketch write(List<Message.ScopeClaim> claims, Sum128 nonce) {
    int count = Math.min(SYMBOLS_MAX, Math.max(SYMBOLS_MIN, claims.size() / SCOPES_PER_SYMBOL));
    Symbols symbols = symbols(claims, nonce, count);
    return new Message.ClaimSketch(claims.size(), symbols.bytes(claims.size()));
  }

  private static Symbols symbols(List<Message.ScopeClaim> claims, Sum128 nonce, int count) {
    return new SymbolStream(KIND, key(nonce), items(claims)).next(count);
  }

  private static SketchKey key(Sum128 nonce) {
    return SketchKey.of(nonce.bytes());
  }

  private static List<SketchItem> items(List<Message.ScopeClaim> claims) {
    return claims.stream()
        .map(claim -> SketchItem.of(claim.tag().high(), claim.digest().high()))
        .toList();
  }

  /**
   * Decodes a sketch from an untrusted peer.
   *
   * @param local the claims of the local scopes, computed with the peer's nonce and tags
   * @return the difference, or empty if the sketch cannot be decoded
   */
  static Optional<ClaimDifference> read(
      Message.ClaimSketch sketch, List<Message.ScopeClaim> local, Sum128 nonce) {
    Optional<Symbols> symbols = Symbols.parse(KIND, 0, sketch.scopes(), sketch.symbols());
    if (symbols.isEmpty() || symbols.get().count() > SYMBOLS_MAX) {
      return Optional.empty();
    }
    Set<SketchItem> known = new HashSet<>(items(local));
    SketchDecoder decoder = new SketchDecoder(KIND, List.of(new LocalSet(key(nonce), known)));
    int count = symbols.get().count();
    if (decoder.add(symbols.get(), symbols(local, nonce, count)) != SketchDecoder.State.DONE) {
      return Optional.empty();
    }
    Set<Long> ours = new HashSet<>();
    Set<Long> theirs = new HashSet<>();
    for (SketchDifference difference : decoder.differences()) {
      (difference.isRemote() ? theirs : ours).add(difference.item().first());
    }
    Set<Long> differing = new HashSet<>(ours);
    differing.retainAll(theirs);
    ours.removeAll(differing);
    theirs.removeAll(differing);
    return Optional.of(new ClaimDifference(differing, ours, theirs));
  }

  private record LocalSet(SketchKey key, Set<SketchItem> items) implements SketchSet {
    @Override
    public boolean contains(SketchItem item) {
      return items.contains(item);
    }
  }
}
