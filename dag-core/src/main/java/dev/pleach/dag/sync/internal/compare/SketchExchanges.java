package dev.pleach.dag.sync.internal.compare;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sketch.SketchDecoder;
import dev.pleach.dag.sketch.SketchKind;
import dev.pleach.dag.sketch.SketchSizing;
import dev.pleach.dag.sync.ErrorCode;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.ScopeSketches;
import dev.pleach.dag.sync.SessionOutput;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.dag.sync.internal.documents.DocumentExchanges;
import dev.pleach.dag.sync.internal.exchange.TipReading;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import dev.pleach.dag.sync.internal.session.Repeats;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import dev.pleach.dag.sync.internal.session.SharedScopes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Compares large scopes by sketches, with up to 64 scopes in one stream. If a sketch cannot be
 * decoded, the comparison is retried under a fresh key. If the retry also fails, the scope is
 * listed; after that, the scope is not compared for some time. These failures do not occur between
 * honest peers unless messages are lost.
 */
public final class SketchExchanges {
  private static final long MINUTE = 60 * ExchangeTimers.SECOND;

  /** The minimum number of symbols whose estimate is accurate enough to choose a list instead. */
  private static final int SYMBOLS_ROUGH = 32;

  private static final int AUDIT_ROUNDS = 64;
  private static final int FAILURES_MAX = 3;

  /** The number of SCOPE_TRIE requests for a scope that are answered before throttling starts. */
  private static final int TRIES_FREE = 8;

  private final SessionContext context;
  private final SharedScopes scopes;
  private final DocumentExchanges documents;
  private final ScopeComparisons comparisons;
  private final Consumer<SharedScope> list;
  private final SketchMemory memory;

  /** Throttles the listing of scopes for a peer that sends SCOPE_TRIE. */
  private final Repeats<ScopeId> listedForTries = new Repeats<>(TRIES_FREE, Message.SCOPES_MAX);

  /**
   * The earliest times at which this side and the peer may again use a fresh key, which requires
   * hashing all documents.
   */
  private long freshNotBefore = Long.MIN_VALUE;

  private long theirFreshNotBefore = Long.MIN_VALUE;

  SketchExchanges(
      SessionContext context,
      SharedScopes scopes,
      DocumentExchanges documents,
      ScopeComparisons comparisons,
      Consumer<SharedScope> list) {
    this.context = context;
    this.scopes = scopes;
    this.documents = documents;
    this.comparisons = comparisons;
    this.list = list;
    this.memory = new SketchMemory(context.memory());
  }

  SketchMemory memory() {
    return memory;
  }

  // ---- starting comparisons ----

  /** Sends sketches of the given scopes, combining several scopes into one stream. */
  void begin(List<SharedScope> some) {
    for (List<SharedScope> stream : streams(some)) {
      begin(new SketchSource(context, stream, Optional.empty(), memory.firstFlight(stream)));
    }
  }

  private static List<List<SharedScope>> streams(List<SharedScope> some) {
    List<List<SharedScope>> streams = new ArrayList<>();
    for (int from = 0; from < some.size(); from += Message.SCOPES_MAX) {
      streams.add(some.subList(from, Math.min(some.size(), from + Message.SCOPES_MAX)));
    }
    return streams;
  }

  /** Sends sketches together with the HELLO. */
  public void attach(List<SharedScope> some) {
    for (List<SharedScope> stream : streams(some)) {
      SketchSource source =
          new SketchSource(context, stream, Optional.empty(), memory.firstFlight(stream));
      context.outbox().attach(source.nextMessage());
      begin(source);
    }
  }

  private void begin(SketchSource source) {
    comparisons.begin(source);
    source.scopes().forEach(scope -> scope.listed(context.now()));
  }

  /**
   * Compares scopes under a fresh key, regardless of their digests. An attacker cannot have
   * prepared collisions for a fresh key. Returns false if a fresh key was used too recently.
   */
  boolean beginFresh(List<SharedScope> some) {
    if (context.now() < freshNotBefore || some.isEmpty()) {
      return false;
    }
    freshNotBefore = context.now() + MINUTE;
    for (List<SharedScope> stream : streams(some)) {
      int flight = memory.firstFlight(stream);
      begin(new SketchSource(context, stream, Optional.of(freshKey()), flight));
    }
    return true;
  }

  /**
   * Counts an anti-entropy round, and periodically compares scopes even though their digests are
   * equal. A member can forge a digest; the audit limits the hidden difference to about an hour.
   */
  public void audit() {
    List<SharedScope> due = new ArrayList<>();
    for (SharedScope scope : scopes.shared()) {
      if (scope.roundPasses() >= AUDIT_ROUNDS && !scope.isBusy() && !scope.coverage().leads()) {
        due.add(scope);
      }
    }
    if (beginFresh(due)) {
      due.forEach(SharedScope::auditBegins);
    }
  }

  private Sum128 freshKey() {
    return new Sum128(context.random().getAsLong(), context.random().getAsLong());
  }

  // ---- incoming messages ----

  /** Records the number of differences that the peer has found in all compared scopes together. */
  void differed(List<SharedScope> compared, long found) {
    if (found > 0) {
      double each = (double) found / compared.size();
      compared.forEach(scope -> memory.differed(scope.id(), each));
    }
  }

  /** Handles the peer's request for more symbols or for the list. */
  void scopeMore(SketchSource source, Message.ScopeMore more) {
    if (more.count() == 0) {
      comparisons.end(source);
      source.scopes().forEach(list);
    } else if (!source.more(more.from(), more.count())) {
      context.resetExchange(more.xid(), ErrorCode.LIMIT);
      comparisons.end(source);
    } else if (more.count() > SketchSizing.SCOPE_SYMBOLS) {
      // Many documents differ, and the peer will send some of them.
      context.expect(Optional.empty(), more.count() * ScopeFindings.DOCUMENT_BYTES);
    }
  }

  public void scopeSketch(Message.ScopeSketch sketch) {
    SketchTarget target = comparisons.find(sketch.xid(), SketchTarget.class).orElse(null);
    if (target == null) {
      target = beginTarget(sketch, SketchSizing.SCOPE_SYMBOLS).orElse(null);
    } else if (sketch.from() == 0 && target.held() > 0) {
      target = beginTarget(sketch, target.asked()).orElse(null); // accept all requested symbols
    }
    if (target == null) {
      return;
    }
    SketchTarget.Taken taken = target.take(sketch);
    if (taken == SketchTarget.Taken.GARBAGE || target.state() == SketchDecoder.State.GARBAGE) {
      failed(target, ErrorCode.GARBAGE);
    } else if (taken == SketchTarget.Taken.READ) {
      advance(target);
    }
  }

  private Optional<SketchTarget> beginTarget(Message.ScopeSketch sketch, int most) {
    if (!context.isPeersXid(sketch.xid()) || sketch.from() != 0) {
      return Optional.empty();
    }
    if (comparisons.isAnsweredAgain(sketch.xid())) {
      return Optional.empty();
    }
    Optional<List<SharedScope>> named = named(sketch);
    if (named.isEmpty() || !mayBegin(sketch.xid(), named.get())) {
      return Optional.empty();
    }
    named.get().forEach(comparisons::end);
    SketchTarget target =
        new SketchTarget(
            context, sketch.xid(), named.get(), sketch.key(), sketch.documents(), most);
    comparisons.begin(target);
    named.get().forEach(SharedScope::sketchCame);
    return Optional.of(target);
  }

  private Optional<List<SharedScope>> named(Message.ScopeSketch sketch) {
    List<SharedScope> named = new ArrayList<>();
    for (long tag8 : sketch.scopeTags().names()) {
      scopes.byTheirTag8(tag8).filter(scope -> !named.contains(scope)).ifPresent(named::add);
    }
    if (named.isEmpty() || named.size() != sketch.scopeTags().size()) {
      context.resetExchange(sketch.xid(), ErrorCode.DENIED);
      return Optional.empty();
    }
    boolean isKeyKnown = sketch.epochs().stream().allMatch(e -> e == ScopeSketches.EPOCH);
    if (sketch.key().isEmpty() && !isKeyKnown) {
      context.resetExchange(sketch.xid(), ErrorCode.UNSUPPORTED);
      return Optional.empty();
    }
    if (sketch.key().isPresent() && !isFreshTaken()) {
      context.resetExchange(sketch.xid(), ErrorCode.BUSY);
      return Optional.empty();
    }
    return Optional.of(named);
  }

  /**
   * Returns true, and starts a new interval, if the peer may use a fresh key now. The use is
   * rate-limited because a fresh key requires a scan of all documents.
   */
  private boolean isFreshTaken() {
    if (context.now() < theirFreshNotBefore) {
      return false;
    }
    theirFreshNotBefore = context.now() + MINUTE / 2;
    return true;
  }

  /**
   * Returns true if the peer's comparison may start. If both sides have initiated one, the
   * comparison of the side with the smaller peer key continues.
   */
  private boolean mayBegin(long xid, List<SharedScope> named) {
    if (named.stream().anyMatch(comparisons::isOurs) && context.isSelfSmaller()) {
      context.resetExchange(xid, ErrorCode.SUPERSEDED);
      return false;
    }
    return named.stream()
        .flatMap(scope -> scope.comparison().stream())
        .noneMatch(one -> one instanceof ScopeListing || one instanceof ScopeAnswer);
  }

  private void advance(SketchTarget target) {
    if (target.state() == SketchDecoder.State.DONE) {
      finish(target);
    } else if (target.isComplete()) {
      askMore(target);
    }
  }

  private void finish(SketchTarget target) {
    Map<SharedScope, Long> counts = target.countByScope();
    counts.forEach(
        (scope, count) -> {
          if (count > 0) {
            memory.differed(scope.id(), count);
          }
        });
    ScopeFindings findings = new ScopeFindings(context, documents, target.scopes());
    target.findings(findings);
    findings.found(target.found());
    findings.report(target, true);
    target.scopes().forEach(scope -> scope.listed(context.now()));
    comparisons.end(target);
  }

  private void askMore(SketchTarget target) {
    double estimate = target.estimate();
    long few = Math.min(target.documents(), target.claimed());
    int most = SketchSizing.symbolsMax(target.documents(), target.claimed());
    if (target.held() >= most || TipReading.isOvergrown(target.held(), estimate)) {
      failed(target, ErrorCode.LIMIT);
    } else if (target.held() >= SYMBOLS_ROUGH && SketchSizing.isListBetter(estimate, few)) {
      listInstead(target);
    } else {
      int total = Math.min(most, SketchSizing.next(SketchKind.DOCUMENTS, target.held(), estimate));
      int more = total - target.held();
      target.ask(total);
      context.outbox().control(new Message.ScopeMore(target.xid(), target.held(), more));
      context.expect(Optional.of(target), more * (SketchKind.DOCUMENTS.symbolBytes() + 1L));
    }
  }

  private void listInstead(SketchTarget target) {
    comparisons.end(target);
    boolean leads = target.scopes().stream().anyMatch(scope -> scope.coverage().leads());
    if (!leads && target.documents() < target.claimed()) {
      context.resetExchange(target.xid(), ErrorCode.SUPERSEDED);
      target.scopes().forEach(list);
    } else {
      context.outbox().control(new Message.ScopeMore(target.xid(), 0, 0));
    }
  }

  private void failed(SketchTarget target, ErrorCode code) {
    context.resetExchange(target.xid(), code);
    comparisons.end(target);
    int failures = 0;
    for (SharedScope scope : target.scopes()) {
      failures = Math.max(failures, scope.comparisonFails());
      scope.listed(context.now());
    }
    if (failures >= FAILURES_MAX) {
      target.scopes().forEach(SharedScope::forgetFailures);
      context.fault(
          SessionOutput.Severity.MINOR,
          SessionOutput.Cause.GARBAGE,
          "the sketches of a scope cannot be decoded");
    } else if (failures > 1 || !beginFresh(target.scopes())) {
      target.scopes().forEach(list);
    }
  }

  /** Answers a SCOPE_TRIE with the list. Earlier releases fall back to a trie if sketches fail. */
  public void scopeTrie(Message.ScopeTrie trie) {
    if (!context.isPeersXid(trie.xid()) || comparisons.isAnswered(trie.xid())) {
      return;
    }
    comparisons.answered(trie.xid());
    Optional<SharedScope> scope =
        trie.scopeTags().names().stream().findFirst().flatMap(scopes::byTheirTag8);
    if (scope.isEmpty()) {
      context.resetExchange(trie.xid(), ErrorCode.DENIED);
    } else if (scope.get().isCompared() || !listedForTries.mayDo(scope.get().id(), context.now())) {
      context.resetExchange(trie.xid(), ErrorCode.BUSY);
    } else {
      context.resetExchange(trie.xid(), ErrorCode.SUPERSEDED);
      list.accept(scope.get());
    }
  }
}
