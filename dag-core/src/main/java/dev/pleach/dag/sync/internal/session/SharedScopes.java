package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.ScopeView;
import dev.pleach.dag.sync.SessionOutput;
import dev.pleach.dag.sync.Sum128;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The scopes that the two sides share, and their claims about them.
 *
 * <p>A scope is named by tags that only members can compute or recognise, one for each direction,
 * and what is said of it is {@linkplain ClaimMask masked}, so whoever is not a member learns
 * nothing. Peers of earlier releases read no masks: they are told of a scope once they have named
 * it themselves, which proves that they know it. Of a scope that this side has not joined nothing
 * is kept but the claim itself, for the case that it joins later.
 *
 * <p>A side that has very many scopes names none by itself, and asks for the peer's ({@link
 * ScopeQuestions}).
 */
public final class SharedScopes {
  /** Most scopes of which a peer's claim is kept. */
  static final int CLAIMS_MAX = 8_192;

  /** Scopes in one DIGEST, which then stays below the 4 KiB that cost no credit. */
  private static final int CLAIMS_PER_DIGEST = 80;

  /** Scopes in the greeting; the rest follows in a DIGEST. */
  private static final int CLAIMS_IN_HELLO = 4_096;

  /** Of more shared scopes the driver is not told at each change, but when a sixteenth more are. */
  private static final int TOLD_EACH_MAX = 1_024;

  private final SessionContext context;
  private final Sum128 ownNonce;
  private final ScopeQuestions questions;
  private Optional<Sum128> theirNonce = Optional.empty();

  /** Whether claims are masked, both ways; ours are until the peer has greeted. */
  private boolean isMasked = true;

  private final Map<Sum128, Message.ScopeClaim> claims = new LinkedHashMap<>();
  private final Map<ScopeId, SharedScope> shared = new LinkedHashMap<>();
  private Optional<Set<ScopeId>> sharedIds = Optional.empty();
  private int sharedWhenTold;
  private final Map<Long, SharedScope> byTheirTag8 = new HashMap<>();

  /** Scopes here that the peer has not claimed, by the tag8 that it would name them by. */
  private final Map<Long, ScopeId> unclaimed = new HashMap<>();

  /** Those of the scopes that may be {@linkplain SharedScope#isActive active}. */
  private final Set<SharedScope> stirred = new LinkedHashSet<>();

  /** Scopes whose claims wait for room among the control messages. */
  private final Set<ScopeId> unsaid = new LinkedHashSet<>();

  /** How many scopes the peer had when it last said so. */
  private long theirCount;

  /** Scopes of the peer that were not here when it said so in a sketch, by tag8. */
  private final Set<Long> foreign = new HashSet<>();

  /** Scopes that the peer is expected to claim. */
  private final Map<ScopeId, SharedScope> expected = new HashMap<>();

  /** Scopes of which the peer has been told, shared or not. */
  private Set<ScopeId> told = new HashSet<>();

  /** Digests in the greeting, for scopes that are found to be shared later. */
  private final Map<ScopeId, Sum128> said = new HashMap<>();

  public SharedScopes(SessionContext context, LongSupplier random) {
    this.context = context;
    this.questions = new ScopeQuestions(context);
    this.ownNonce = new Sum128(random.getAsLong(), random.getAsLong());
  }

  public Sum128 ownNonce() {
    return ownNonce;
  }

  public Collection<SharedScope> shared() {
    return shared.values();
  }

  public boolean isShared(SharedScope scope) {
    return shared.get(scope.id()) == scope;
  }

  public Set<ScopeId> sharedIds() {
    if (sharedIds.isEmpty()) {
      sharedIds = Optional.of(Set.copyOf(shared.keySet()));
    }
    return sharedIds.orElseThrow();
  }

  /** Returns the shared scopes' ids as they change. */
  public Set<ScopeId> liveIds() {
    return Collections.unmodifiableSet(shared.keySet());
  }

  /** True if a scope is shared, and the peer has spoken of it since it is. */
  public boolean isConfirmed(ScopeId scope) {
    SharedScope known = shared.get(scope);
    return known != null && !known.isClaimOld();
  }

  /** Returns the shared scopes about which something is to be done: few, however many there are. */
  public List<SharedScope> active() {
    stirred.removeIf(scope -> !scope.isActive() || !isShared(scope));
    return List.copyOf(stirred);
  }

  public Optional<SharedScope> sharedScopeOf(DocumentId document) {
    return context.replica().scopeOf(document).map(scope -> shared.get(scope.id()));
  }

  /** Returns the scope that the peer names so. */
  public Optional<SharedScope> byTheirTag8(long tag8) {
    return Optional.ofNullable(byTheirTag8.get(tag8));
  }

  /** Returns what the greeting says. */
  public List<Message.ScopeClaim> claimsForHello() {
    told = joinedIds();
    return claimsOf(context.replica().scopes()).stream().limit(CLAIMS_IN_HELLO).toList();
  }

  private List<Message.ScopeClaim> claimsOf(Collection<? extends ScopeView> scopes) {
    List<Message.ScopeClaim> made = new ArrayList<>();
    for (ScopeView scope : scopes) {
      if (isMasked || shared.containsKey(scope.id())) {
        said.put(scope.id(), scope.digest());
        made.add(claimOf(scope));
      } else {
        made.add(new Message.ScopeClaim(ownTag(scope), 0, Sum128.ZERO));
      }
    }
    return made;
  }

  /** Returns a claim as the peer is to get it. */
  private Message.ScopeClaim claimOf(ScopeView scope) {
    SharedScope known = shared.get(scope.id());
    return masked(
        scope,
        known != null
            ? known.toSay()
            : new Message.ScopeClaim(ownTag(scope), scope.documentCount(), scope.digest()));
  }

  private Message.ScopeClaim masked(ScopeView scope, Message.ScopeClaim claim) {
    return isMasked ? ClaimMask.apply(scope.secret(), claim) : claim;
  }

  private Sum128 ownTag(ScopeView scope) {
    return Sum128.of(scope.secret().tag(context.self(), context.remote(), ownNonce.bytes()));
  }

  private Sum128 theirTag(ScopeView scope, Sum128 nonce) {
    return Sum128.of(scope.secret().tag(context.remote(), context.self(), nonce.bytes()));
  }

  /** The peer's greeting. Returns the scopes that it claims and that are joined here. */
  public List<SharedScope> greeted(Message.Hello hello) {
    theirNonce = Optional.of(hello.nonce());
    isMasked = hello.form() >= Message.FORMS_MASKED;
    theirCount = hello.scopes().size();
    context
        .replica()
        .scopes()
        .forEach(view -> unclaimed.put(theirTag(view, hello.nonce()).high(), view.id()));
    List<SharedScope> found = take(hello.scopes(), new ArrayList<>());
    if (!isMasked) { // it may not have read the question in our greeting
      tellOfUnknown(new Message.ScopeDigests(Message.FORM_LIST, hello.scopes()));
    }
    return found;
  }

  /** Returns the form of the claims in the greeting. */
  public long form() {
    return (isMasked ? Message.FORMS_MASKED : 0)
        + (areMany() ? Message.FORM_SKETCH : Message.FORM_LIST);
  }

  /**
   * True if there are so many scopes that they are better said in a sketch, to a peer that reads
   * masks: another one might learn of scopes there that it does not know.
   */
  public boolean areMany() {
    return isMasked
        && (questions.isAsking() || context.replica().scopes().size() >= ClaimSketches.SCOPES_MIN);
  }

  /**
   * Returns what the greeting, or a round of anti-entropy, says of all scopes in a sketch. The peer
   * may not be able to read it, so nothing of it counts as said.
   */
  public Message.ClaimSketch claimSketch() {
    if (questions.isAsking()) {
      return questions.question();
    }
    told = joinedIds();
    return ClaimSketches.write(
        context.replica().scopes().stream().map(this::claimOf).toList(), ownNonce);
  }

  /**
   * Claims came in a sketch. Returns the shared scopes that are equal; the digests of the others
   * are said if {@code isToSpeak}, and of all if the sketch cannot be read.
   */
  public List<SharedScope> claimed(Message.ClaimSketch sketch, boolean isToSpeak) {
    if (theirNonce.isEmpty()) {
      return List.of();
    }
    theirCount = sketch.scopes();
    questions.heard(sketch);
    if (questions.isAsking()) {
      return List.of();
    }
    if (sketch.isQuestion()) {
      sayAll();
      return List.of();
    }
    if (Math.abs(surplus()) > ClaimSketches.SYMBOLS_MAX) {
      sayInLists();
      return List.of();
    }
    List<OwnClaim> own = ownClaims(theirNonce.get());
    Optional<ClaimSketches.Read> read =
        ClaimSketches.read(
            sketch,
            own.stream().map(one -> masked(one.view(), one.claim())).toList(),
            theirNonce.get());
    if (read.isEmpty()) {
      sayAll();
      return List.of();
    }
    foreign.clear();
    foreign.addAll(read.get().theirs());
    List<SharedScope> equal = new ArrayList<>();
    List<SharedScope> differing = new ArrayList<>();
    for (OwnClaim one : own) {
      long tag8 = one.claim().tag().high();
      if (read.get().differing().contains(tag8)) {
        differing.add(shared(one.view(), unlike(one.claim())));
      } else if (!read.get().ours().contains(tag8)) {
        equal.add(shared(one.view(), one.claim()));
      }
    }
    tellOfShared();
    if (isToSpeak) {
      say(differing);
    }
    return equal;
  }

  /** Returns how many scopes this side has more than the peer, as far as is known. */
  private long surplus() {
    return context.replica().scopes().size() - Math.max(theirCount, shared.size());
  }

  /**
   * No sketch shows a difference of so many scopes. The side with fewer names all of its own, and
   * the other answers; so the cost follows the smaller number.
   */
  private void sayInLists() {
    if (surplus() > 0) {
      sayShared();
    } else {
      sayAll();
    }
  }

  /** The claim that the peer would make about a scope if it had what is here. */
  private record OwnClaim(ScopeView view, Message.ScopeClaim claim) {}

  private List<OwnClaim> ownClaims(Sum128 nonce) {
    List<OwnClaim> own = new ArrayList<>();
    for (ScopeView view : context.replica().scopes()) {
      Sum128 tag = theirTag(view, nonce);
      SharedScope known = shared.get(view.id());
      Message.ScopeClaim claim =
          known != null && known.coverage().leads() && known.isEqual()
              ? known.theirs()
              : new Message.ScopeClaim(tag, view.documentCount(), view.digest());
      own.add(new OwnClaim(view, claim));
    }
    return own;
  }

  private SharedScope shared(ScopeView view, Message.ScopeClaim claim) {
    SharedScope known = shared.get(view.id());
    if (known == null) {
      return share(view, claim);
    }
    known.claimed(claim);
    return known;
  }

  /** Stands for a claim of which nothing is known but that it differs. */
  private static Message.ScopeClaim unlike(Message.ScopeClaim own) {
    Sum128 digest = new Sum128(~own.digest().high(), own.digest().low());
    return new Message.ScopeClaim(own.tag(), own.documents(), digest);
  }

  /**
   * Claims came. Returns those of scopes that are joined here too. A claim that makes a scope
   * shared is answered: what this side said of it before may be old, or not have been kept.
   */
  public List<SharedScope> claimed(Message.ScopeDigests made) {
    List<SharedScope> news = new ArrayList<>();
    List<SharedScope> found = take(made.scopes(), news);
    tellOfUnknown(made);
    found.stream().filter(SharedScopes::isNewcomers).forEach(news::add);
    say(news);
    return found;
  }

  private void tellOfUnknown(Message.ScopeDigests made) {
    questions.named(theirNonce.orElseThrow(), made, byTheirTag8::containsKey);
  }

  /** The peer may have left the scope and joined it again, and knows no more what was said. */
  private static boolean isNewcomers(SharedScope scope) {
    return scope.theirs().documents() == 0 && scope.documents() > 0;
  }

  private List<SharedScope> take(List<Message.ScopeClaim> made, List<SharedScope> news) {
    List<SharedScope> found = new ArrayList<>();
    for (Message.ScopeClaim claim : made) {
      if (claims.size() < CLAIMS_MAX || claims.containsKey(claim.tag())) {
        claims.put(claim.tag(), claim);
      }
      Optional.ofNullable(unclaimed.get(claim.tag().high()))
          .flatMap(context.replica()::scope)
          .filter(view -> theirTag(view, theirNonce.orElseThrow()).equals(claim.tag()))
          .ifPresent(view -> news.add(share(view, claim)));
      SharedScope scope = byTheirTag8.get(claim.tag().high());
      if (scope != null) {
        scope.view().ifPresent(view -> scope.claimed(masked(view, claim)));
        found.add(scope);
      }
    }
    tellOfNews(news);
    return found;
  }

  /** Finds out anew which scopes are shared; returns those that were not before. */
  public List<SharedScope> match() {
    List.copyOf(shared.keySet()).stream()
        .filter(id -> context.replica().scope(id).isEmpty())
        .forEach(this::left);
    unclaimed.clear();
    questions.askIfNew();
    return match(context.replica().scopes());
  }

  /** Finds out whether scopes that are joined here are shared; returns those that were not. */
  public List<SharedScope> match(Collection<? extends ScopeView> views) {
    List<SharedScope> news = new ArrayList<>();
    for (ScopeView view : views) {
      if (!shared.containsKey(view.id())) {
        Sum128 tag = theirTag(view, theirNonce.orElseThrow());
        unclaimed.put(tag.high(), view.id());
        claimOf(view, tag).ifPresent(claim -> news.add(share(view, claim)));
      }
    }
    news.forEach(SharedScope::claimIsOld);
    tellOfNews(news);
    return news;
  }

  /** A scope is not joined here any more. */
  public void left(ScopeId id) {
    told.remove(id);
    said.remove(id);
    SharedScope scope = shared.remove(id);
    if (scope != null) {
      byTheirTag8.remove(scope.theirs().tag().high());
      sharedIds = Optional.empty();
      tellOfShared();
    }
  }

  private void tellOfNews(List<SharedScope> news) {
    if (!news.isEmpty() || shared.isEmpty()) {
      tellOfShared();
    }
  }

  private void tellOfShared() {
    int count = shared.size();
    if (count <= TOLD_EACH_MAX || Math.abs(count - sharedWhenTold) > count / 16) {
      sharedWhenTold = count;
      context.output(new SessionOutput.PeerScopes(sharedIds()));
    }
  }

  private Optional<Message.ScopeClaim> claimOf(ScopeView view, Sum128 tag) {
    if (foreign.remove(tag.high())) {
      return Optional.of(unlike(new Message.ScopeClaim(tag, view.documentCount(), view.digest())));
    }
    return Optional.ofNullable(claims.get(tag)).map(claim -> masked(view, claim));
  }

  /** Returns a scope that the peer is expected to claim; it is not shared before. */
  public SharedScope expected(ScopeView view) {
    Message.ScopeClaim nothing = new Message.ScopeClaim(Sum128.ZERO, 0, Sum128.ZERO);
    return expected.computeIfAbsent(
        view.id(),
        id ->
            new SharedScope(
                context.replica(), id, ownTag(view), nothing, stirred::add, coverageOf(id)));
  }

  private Coverage coverageOf(ScopeId id) {
    return new Coverage(
        () -> context.flow(id), () -> context.peerHas(Message.CAP_FLOWS), context.memory());
  }

  private SharedScope share(ScopeView view, Message.ScopeClaim claim) {
    SharedScope scope = expected(view);
    expected.remove(view.id());
    scope.claimed(claim);
    Optional.ofNullable(said.remove(view.id())).ifPresent(scope::said);
    shared.put(view.id(), scope);
    sharedIds = Optional.empty();
    stirred.add(scope); // it may have been compared while it was expected
    unclaimed.remove(claim.tag().high());
    byTheirTag8.put(claim.tag().high(), scope);
    return scope;
  }

  /** Says the present digests of shared scopes. */
  public void say(Collection<SharedScope> scopes) {
    scopes.forEach(scope -> unsaid.add(scope.id()));
    sayWaiting();
  }

  /** Sends claims that wait, as far as the outbox would not drop them; the rest waits on. */
  public void sayWaiting() {
    while (!unsaid.isEmpty() && context.outbox().hasRoomForControl()) {
      List<ScopeView> next = new ArrayList<>();
      for (Iterator<ScopeId> ids = unsaid.iterator();
          ids.hasNext() && next.size() < CLAIMS_PER_DIGEST;
          ids.remove()) {
        ScopeId id = ids.next();
        context.replica().scope(id).ifPresent(next::add);
        Optional.ofNullable(shared.get(id)).ifPresent(SharedScope::claim);
      }
      if (!next.isEmpty()) {
        context
            .outbox()
            .control(
                new Message.ScopeDigests(
                    Message.FORM_LIST, claimsOf(next), Optional.empty(), questions.hints(next)));
      }
    }
  }

  /** A round of anti-entropy. */
  public void sayRound() {
    if (questions.isAsking()) {
      sayShared();
      questions.ask();
    } else if (!areMany()) {
      sayShared();
    } else if (Math.abs(surplus()) > ClaimSketches.SYMBOLS_MAX) {
      sayInLists();
    } else {
      Message.ClaimSketch sketch = claimSketch();
      context
          .outbox()
          .control(new Message.ScopeDigests(Message.FORM_SKETCH, List.of(), Optional.of(sketch)));
    }
  }

  private void sayShared() {
    say(shared.values().stream().filter(scope -> !scope.isBusy()).toList());
  }

  /** Says the digests of all scopes that are joined here, shared or not. */
  public void sayAll() {
    told.clear();
    sayNew();
  }

  /** Says the digests of those scopes of which the peer has not been told. */
  public void sayNew() {
    sayNew(context.replica().scopes());
    told = joinedIds();
  }

  /** As above, among some. */
  public void sayNew(Collection<? extends ScopeView> views) {
    views.stream().map(ScopeView::id).filter(told::add).forEach(unsaid::add);
    sayWaiting();
  }

  private Set<ScopeId> joinedIds() {
    Set<ScopeId> ids = new HashSet<>();
    context.replica().scopes().forEach(view -> ids.add(view.id()));
    return ids;
  }

  /**
   * Says the digests of scopes joined since the greeting, or that the peer could not read there.
   */
  public void sayRest() {
    if (!isMasked) {
      said.clear();
      sayAll();
      return;
    }
    sayNew();
  }
}
