package dev.pleach.dag.sync.internal.compare;

import dev.pleach.dag.sketch.internal.SketchDecoder;
import dev.pleach.dag.sketch.internal.SketchDifference;
import dev.pleach.dag.sketch.internal.SketchKey;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.DocumentState;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.ScopeSketches;
import dev.pleach.dag.sync.internal.ScopeView;
import dev.pleach.dag.sync.internal.StateKey;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Receives the symbols of a scope sketch and decodes the difference from the local documents. If
 * the local documents change between two batches of symbols, all symbols are decoded again against
 * the current documents.
 */
final class ScopeSketchReceiver extends ScopeComparison {
  private final Optional<Sum128> freshKey;
  private final long claimed;
  private final List<Symbols> received = new ArrayList<>();
  private List<LocalDocumentSet> localSets = List.of();
  private List<Sum128> digests = List.of();
  private Symbols cachedSymbols = Symbols.none(SketchKind.DOCUMENTS, 0, 0);
  private SketchDecoder decoder;
  private int receivedCount;
  private int requested;
  private boolean hasRequested;

  /**
   * Creates a receiver for a comparison that the peer initiated.
   *
   * @param claimed the number of documents that the peer reports
   * @param unrequestedMax the number of symbols that may arrive without a request
   */
  ScopeSketchReceiver(
      SessionContext context,
      long xid,
      List<SharedScope> scopes,
      Optional<Sum128> freshKey,
      long claimed,
      int unrequestedMax) {
    super(context, xid, scopes);
    this.freshKey = freshKey;
    this.claimed = claimed;
    this.requested = unrequestedMax;
    this.decoder = newDecoder();
  }

  private SketchDecoder newDecoder() {
    localSets = new ArrayList<>();
    if (freshKey.isPresent()) {
      SketchKey key = SketchKey.of(freshKey.get().bytes());
      localSets.add(new LocalDocumentSet(scopes, key, StateKey.of(freshKey.get())));
    } else {
      for (SharedScope scope : scopes) {
        scope.view().ifPresent(view -> localSets.add(localSetOf(scope, view)));
      }
    }
    digests = ScopeSketchSender.digestsOf(scopes);
    return new SketchDecoder(SketchKind.DOCUMENTS, localSets);
  }

  private static LocalDocumentSet localSetOf(SharedScope scope, ScopeView view) {
    return new LocalDocumentSet(List.of(scope), ScopeSketches.key(view.secret()), StateKey.PLAIN);
  }

  /** The result of receiving the symbols of a message. */
  enum Result {
    /** The symbols were decoded as far as possible. */
    ACCEPTED,
    /**
     * The symbols are not the next ones, because the message is a duplicate or another one was
     * lost.
     */
    NOT_NEXT,
    /** The symbols are malformed or were not requested. */
    INVALID
  }

  /** Receives the symbols of a message. */
  Result receive(Message.ScopeSketch message) {
    if (message.from() != receivedCount) {
      return Result.NOT_NEXT;
    }
    Optional<Symbols> symbols =
        Symbols.parse(SketchKind.DOCUMENTS, receivedCount, message.documents(), message.symbols());
    boolean isSameClaim = message.documents() == claimed;
    if (symbols.isEmpty() || !isSameClaim || symbols.get().end() > requested) {
      return Result.INVALID;
    }
    extendDeadline();
    received.add(symbols.get());
    receivedCount = symbols.get().end();
    decode(symbols.get());
    return Result.ACCEPTED;
  }

  private void decode(Symbols next) {
    if (ScopeSketchSender.digestsOf(scopes).equals(digests)) {
      decoder.add(next, localSymbols(next));
      return;
    }
    decoder = newDecoder();
    cachedSymbols = Symbols.none(SketchKind.DOCUMENTS, 0, 0);
    for (Symbols symbols : received) {
      decoder.add(symbols, localSymbols(symbols));
    }
  }

  /**
   * Returns the matching local symbols. They are computed once for the entire requested range, even
   * if the range arrives in several messages.
   */
  private Symbols localSymbols(Symbols theirs) {
    if (theirs.end() > cachedSymbols.end()) {
      int count = Math.max(theirs.end(), hasRequested ? requested : 0) - theirs.from();
      cachedSymbols = ScopeSketchSender.sum(scopes, freshKey, theirs.from(), count);
    }
    return cachedSymbols.run(theirs.from(), theirs.count());
  }

  SketchDecoder.State state() {
    return decoder.state();
  }

  double estimate() {
    return decoder.estimate();
  }

  int receivedCount() {
    return receivedCount;
  }

  /** Returns true if all requested symbols have arrived, or if nothing has been requested yet. */
  boolean isComplete() {
    return !hasRequested || receivedCount >= requested;
  }

  /** Returns the total number of symbols that the peer may send. */
  int requestedCount() {
    return requested;
  }

  /** Records the total number of symbols that have now been requested. */
  void setRequested(int total) {
    requested = total;
    hasRequested = true;
  }

  long documents() {
    return ScopeSketchSender.documentsOf(scopes);
  }

  long claimed() {
    return claimed;
  }

  /** Returns the total number of differing items. */
  long differenceCount() {
    return decoder.differences().size();
  }

  /** Returns the number of differing items in each scope that differs. */
  Map<SharedScope, Long> countByScope() {
    Map<SharedScope, Long> counts = new LinkedHashMap<>();
    if (freshKey.isEmpty() && localSets.size() == scopes.size()) {
      decoder
          .differences()
          .forEach(difference -> counts.merge(scopes.get(difference.set()), 1L, Long::sum));
    }
    return counts;
  }

  /**
   * Passes all differences to the handler. Decoding must be complete. The differences of a scope
   * are ordered by document id, as after a list, so that a purge record is pushed before its
   * target.
   */
  void reportDifferences(ScopeDiffHandler diffHandler) {
    StateKey key = freshKey.map(StateKey::of).orElse(StateKey.PLAIN);
    List<Map<Long, DifferingStates>> bySet = new ArrayList<>();
    localSets.forEach(_ -> bySet.add(new TreeMap<>(Long::compareUnsigned)));
    for (SketchDifference difference : decoder.differences()) {
      DifferingStates differing =
          bySet
              .get(difference.set())
              .computeIfAbsent(
                  difference.item().first(),
                  _ -> new DifferingStates(new ArrayList<>(1), new ArrayList<>(1)));
      (difference.isRemote() ? differing.theirs() : differing.ours())
          .add(difference.item().second());
    }
    for (int set = 0; set < localSets.size(); set++) {
      LocalDocumentSet documents = localSets.get(set);
      bySet
          .get(set)
          .forEach(
              (doc8, differing) -> reportDifference(diffHandler, documents, doc8, differing, key));
    }
  }

  /** The states of one doc8 that only one of the sides has. */
  private record DifferingStates(List<Long> theirs, List<Long> ours) {}

  private void reportDifference(
      ScopeDiffHandler diffHandler,
      LocalDocumentSet documents,
      long doc8,
      DifferingStates differing,
      StateKey key) {
    Map<SharedScope, List<DocumentState>> byScope = new LinkedHashMap<>();
    for (LocalDocumentSet.ScopedDocument found : documents.find(doc8)) {
      if (differing.ours().contains(found.state().state8())) {
        byScope.computeIfAbsent(found.scope(), _ -> new ArrayList<>()).add(found.state());
      }
    }
    if (byScope.isEmpty()) {
      diffHandler.addUnknown(scopes, doc8);
    }
    byScope.forEach(
        (scope, states) -> diffHandler.addDifference(scope, doc8, differing.theirs(), states, key));
  }
}
