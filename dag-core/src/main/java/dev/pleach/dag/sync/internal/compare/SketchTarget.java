package dev.pleach.dag.sync.internal.compare;

import dev.pleach.dag.sketch.SketchDecoder;
import dev.pleach.dag.sketch.SketchDifference;
import dev.pleach.dag.sketch.SketchKey;
import dev.pleach.dag.sketch.SketchKind;
import dev.pleach.dag.sketch.Symbols;
import dev.pleach.dag.sync.DocumentState;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.ScopeSketches;
import dev.pleach.dag.sync.ScopeView;
import dev.pleach.dag.sync.StateKey;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Receives the symbols of a scope sketch and decodes the difference from the local documents. If
 * the local documents change between two batches of symbols, all symbols are decoded again against
 * the current documents.
 */
final class SketchTarget extends ScopeComparison {
  private final Optional<Sum128> fresh;
  private final long claimed;
  private final List<Symbols> taken = new ArrayList<>();
  private List<OwnDocuments> own = List.of();
  private List<Sum128> digests = List.of();
  private Symbols ready = Symbols.none(SketchKind.DOCUMENTS, 0, 0);
  private SketchDecoder decoder;
  private int held;
  private int asked;
  private boolean hasAsked;

  /**
   * Creates a receiver for a comparison that the peer initiated.
   *
   * @param claimed the number of documents that the peer reports
   * @param most the number of symbols that may arrive without a request
   */
  SketchTarget(
      SessionContext context,
      long xid,
      List<SharedScope> scopes,
      Optional<Sum128> fresh,
      long claimed,
      int most) {
    super(context, xid, scopes);
    this.fresh = fresh;
    this.claimed = claimed;
    this.asked = most;
    this.decoder = newDecoder();
    activity();
  }

  private SketchDecoder newDecoder() {
    own = new ArrayList<>();
    if (fresh.isPresent()) {
      SketchKey key = SketchKey.of(fresh.get().bytes());
      own.add(new OwnDocuments(scopes, key, StateKey.of(fresh.get())));
    } else {
      for (SharedScope scope : scopes) {
        scope.view().ifPresent(view -> own.add(ownOf(scope, view)));
      }
    }
    digests = SketchSource.digestsOf(scopes);
    return new SketchDecoder(SketchKind.DOCUMENTS, own);
  }

  private static OwnDocuments ownOf(SharedScope scope, ScopeView view) {
    return new OwnDocuments(List.of(scope), ScopeSketches.key(view.secret()), StateKey.PLAIN);
  }

  /** The result of receiving the symbols of a message. */
  enum Taken {
    /** The symbols were decoded as far as possible. */
    READ,
    /**
     * The symbols are not the next ones, because the message is a duplicate or another one was
     * lost.
     */
    NOT_NEXT,
    /** The symbols are malformed or were not requested. */
    GARBAGE
  }

  /** Receives the symbols of a message. */
  Taken take(Message.ScopeSketch message) {
    if (message.from() != held) {
      return Taken.NOT_NEXT;
    }
    Optional<Symbols> symbols =
        Symbols.parse(SketchKind.DOCUMENTS, held, message.documents(), message.symbols());
    boolean isSameClaim = message.documents() == claimed;
    if (symbols.isEmpty() || !isSameClaim || symbols.get().end() > asked) {
      return Taken.GARBAGE;
    }
    activity();
    taken.add(symbols.get());
    held = symbols.get().end();
    read(symbols.get());
    return Taken.READ;
  }

  private void read(Symbols next) {
    if (SketchSource.digestsOf(scopes).equals(digests)) {
      decoder.add(next, ownSymbols(next));
      return;
    }
    decoder = newDecoder();
    ready = Symbols.none(SketchKind.DOCUMENTS, 0, 0);
    for (Symbols symbols : taken) {
      decoder.add(symbols, ownSymbols(symbols));
    }
  }

  /**
   * Returns the matching local symbols. They are computed once for the entire requested range, even
   * if the range arrives in several messages.
   */
  private Symbols ownSymbols(Symbols theirs) {
    boolean isReady = theirs.from() >= ready.from() && theirs.end() <= ready.end();
    if (!isReady) {
      int count = Math.max(theirs.end(), hasAsked ? asked : 0) - theirs.from();
      ready = SketchSource.sum(scopes, fresh, theirs.from(), count);
    }
    return ready.run(theirs.from(), theirs.count());
  }

  SketchDecoder.State state() {
    return decoder.state();
  }

  double estimate() {
    return decoder.estimate();
  }

  int held() {
    return held;
  }

  /** Returns true if all requested symbols have arrived, or if nothing has been requested yet. */
  boolean isComplete() {
    return !hasAsked || held >= asked;
  }

  /** Returns the total number of symbols that the peer may send. */
  int asked() {
    return asked;
  }

  /** Records the total number of symbols that have now been requested. */
  void ask(int total) {
    asked = total;
    hasAsked = true;
    activity();
  }

  long documents() {
    return SketchSource.documentsOf(scopes);
  }

  long claimed() {
    return claimed;
  }

  /** Returns the total number of differing items. */
  long found() {
    return decoder.differences().size();
  }

  /** Returns the number of differing items in each scope. */
  Map<SharedScope, Long> countByScope() {
    Map<SharedScope, Long> counts = new LinkedHashMap<>();
    if (fresh.isEmpty() && own.size() == scopes.size()) {
      scopes.forEach(scope -> counts.put(scope, 0L));
      decoder.differences().forEach(one -> counts.merge(scopes.get(one.set()), 1L, Long::sum));
    }
    return counts;
  }

  /** Passes all differences to the handler. Decoding must be complete. */
  void findings(ScopeFindings findings) {
    StateKey key = fresh.map(StateKey::of).orElse(StateKey.PLAIN);
    List<Map<Long, Both>> bySet = new ArrayList<>();
    own.forEach(documents -> bySet.add(new LinkedHashMap<>()));
    for (SketchDifference one : decoder.differences()) {
      Both both =
          bySet
              .get(one.set())
              .computeIfAbsent(
                  one.item().first(), doc8 -> new Both(new ArrayList<>(1), new ArrayList<>(1)));
      (one.isRemote() ? both.theirs() : both.ours()).add(one.item().second());
    }
    for (int set = 0; set < own.size(); set++) {
      OwnDocuments documents = own.get(set);
      bySet.get(set).forEach((doc8, both) -> compared(findings, documents, doc8, both, key));
    }
  }

  /** The states of one doc8 that only one of the sides has. */
  private record Both(List<Long> theirs, List<Long> ours) {}

  private void compared(
      ScopeFindings findings, OwnDocuments documents, long doc8, Both both, StateKey key) {
    Map<SharedScope, List<DocumentState>> byScope = new LinkedHashMap<>();
    for (OwnDocuments.Found found : documents.find(doc8)) {
      if (both.ours().contains(found.state().state8())) {
        byScope.computeIfAbsent(found.scope(), scope -> new ArrayList<>()).add(found.state());
      }
    }
    if (byScope.isEmpty()) {
      findings.unknown(scopes, doc8);
    }
    byScope.forEach((scope, states) -> findings.compared(scope, doc8, both.theirs(), states, key));
  }
}
