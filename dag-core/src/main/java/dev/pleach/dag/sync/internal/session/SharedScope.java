package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.sync.DocumentState;
import dev.pleach.dag.sync.DocumentView;
import dev.pleach.dag.sync.Flow;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.ReplicaView;
import dev.pleach.dag.sync.ScopeDigest;
import dev.pleach.dag.sync.ScopeView;
import dev.pleach.dag.sync.Sum128;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

/** One scope that both sides have joined, as a session knows it. */
public final class SharedScope {
  private static final long LIST_DELAY_FIRST = ExchangeTimers.SECOND;
  private static final long LIST_DELAY_MAX = 60 * ExchangeTimers.SECOND;

  private static final long SAY_DELAY_FIRST = 2 * ExchangeTimers.SECOND;
  private static final long SAY_DELAY_MAX = 6 * ExchangeTimers.SECOND;

  /** Longest pause before the next listing if blocks have moved since the last. */
  private static final long LIST_DELAY_MOVING = 4 * ExchangeTimers.SECOND;

  private static final long LIVE_NANOS = ExchangeTimers.SECOND / 2;
  private static final long SETTLING_NANOS = ExchangeTimers.SECOND / 10;
  private static final int DEFERRALS_MAX = 4;

  /** Pushes of the same document before they are spaced out. */
  private static final int PUSHES_FREE = 8;

  /** Pushes that are remembered. */
  private static final int PUSHED_MAX = 16_384;

  private static final long PUSHES_KEPT_NANOS = 120 * ExchangeTimers.SECOND;

  private record Pushed(DocumentId document, long state8) {}

  private final ReplicaView replica;
  private final ScopeId id;
  private final Sum128 ownTag;

  /** The peer's last claim about the scope, as the peer sent it. */
  private Message.ScopeClaim received;

  /** The peer's last claim, updated with the changes that document exchanges have shown since. */
  private Message.ScopeClaim theirs;

  /** The digest that this side said last. */
  private Optional<Sum128> said = Optional.empty();

  /** What compares the scope, begun by either side. */
  private Optional<Exchange> comparison = Optional.empty();

  /** Comparisons by sketch that failed since the scope was last found equal. */
  private int failures;

  /** Rounds of anti-entropy since the last comparison whatever the digests said. */
  private int rounds;

  /** End of the wait for a sketch that the peer has announced. */
  private long awaitsSketchUntil = Long.MIN_VALUE;

  /** Documents of this scope with a wish, an exchange, a push or a delivery under way. */
  private int work;

  /** True if something has moved since the scope was last compared. */
  private boolean isMoved;

  /** True if something moved here of which the peer cannot know what became of it. */
  private boolean isUnheard;

  /** When the scope is compared again, if that was put off. */
  private long compareAt = Long.MAX_VALUE;

  /** Documents that were pushed whole lately, if any were. */
  private Optional<Repeats<Pushed>> pushed = Optional.empty();

  private long pushedAt;

  private long lastLive = Long.MIN_VALUE;
  private int deferrals;
  private long noListBefore = Long.MIN_VALUE;
  private long noSettlingBefore = Long.MIN_VALUE;
  private long listDelay;
  private long sayDelay;

  /** True until the peer says something of a scope that was joined after its last claim. */
  private boolean isClaimOld;

  private final Consumer<SharedScope> stirred;
  private final Coverage coverage;

  /**
   * Begins with a claim of the peer.
   *
   * @param stirred told whenever the scope may have become {@linkplain #isActive active}
   */
  public SharedScope(
      ReplicaView replica,
      ScopeId id,
      Sum128 ownTag,
      Message.ScopeClaim theirs,
      Consumer<SharedScope> stirred) {
    this(replica, id, ownTag, theirs, stirred, Coverage.twoWay());
  }

  SharedScope(
      ReplicaView replica,
      ScopeId id,
      Sum128 ownTag,
      Message.ScopeClaim theirs,
      Consumer<SharedScope> stirred,
      Coverage coverage) {
    this.coverage = coverage;
    this.stirred = stirred;
    this.replica = replica;
    this.id = id;
    this.ownTag = ownTag;
    this.received = theirs;
    this.theirs = theirs;
  }

  public ScopeId id() {
    return id;
  }

  public Optional<ScopeView> view() {
    return replica.scope(id);
  }

  /** Returns the documents here whose doc8 begins with these bits. */
  public List<DocumentState> named(long prefix, int shift) {
    List<DocumentState> found = new ArrayList<>();
    Iterator<DocumentState> states =
        view().map(view -> view.documents(prefix << shift)).orElse(Collections.emptyIterator());
    while (states.hasNext()) {
      DocumentState state = states.next();
      if (state.doc8() >>> shift != prefix) {
        return found;
      }
      found.add(state);
    }
    return found;
  }

  public Sum128 ownTag() {
    return ownTag;
  }

  public Message.ScopeClaim theirs() {
    return theirs;
  }

  void claimed(Message.ScopeClaim claim) {
    received = claim;
    theirs = claim;
    isClaimOld = false;
  }

  /** The claim is from before this side joined, and the peer has not kept it up. */
  void claimIsOld() {
    isClaimOld = true;
  }

  boolean isClaimOld() {
    return isClaimOld;
  }

  /** True if something is to be done about the scope once its work has ended, or at some time. */
  boolean isActive() {
    return isMoved || compareAt != Long.MAX_VALUE;
  }

  /**
   * A document has moved at the peer, as an exchange shows: its digest is a sum, so what it would
   * say of the scope now is known without a word.
   */
  public void peerMoved(DocumentId document, Digest before, Frontier after) {
    Optional<ScopeDigest> digests = view().map(scope -> new ScopeDigest(scope.secret()));
    if (digests.isPresent()) {
      DocumentState old = new DocumentState(document, before.prefix64());
      Sum128 without = theirs.digest().minus(digests.get().of(old));
      Sum128 moved = without.plus(digests.get().of(DocumentState.of(document, after)));
      theirs = new Message.ScopeClaim(theirs.tag(), theirs.documents(), moved);
    }
  }

  public Sum128 digest() {
    return view().map(ScopeView::digest).orElse(Sum128.ZERO);
  }

  public long documents() {
    return view().map(ScopeView::documentCount).orElse(0L);
  }

  public Coverage coverage() {
    return coverage;
  }

  /** True if blocks of the scope go to the peer. */
  public boolean sends() {
    return coverage.flow().sends();
  }

  /** True if blocks of the scope are taken from the peer. */
  public boolean takes() {
    return coverage.flow().takes();
  }

  /** True if nothing is to move: both have the same, or the receiver all that the sender has. */
  public boolean isEqual() {
    if (!coverage.leads()) {
      return coverage.flow() == Flow.NONE || theirs.digest().equals(digest());
    }
    return sends()
        ? coverage.isCovered(digest(), theirs.digest(), theirs.documents())
        : coverage.isCovered(theirs.digest(), digest(), documents());
  }

  /** Returns the digest of the side that sends, in a scope that flows one way. */
  public Sum128 sendersDigest() {
    return sends() ? digest() : theirs.digest();
  }

  /**
   * A comparison that began when the sender had this digest has left nothing to move.
   *
   * @param isWhole false if the receiver does without some of the sender's documents
   */
  public void covered(Sum128 sent, boolean isWhole) {
    if (sends()) {
      coverage.found(sent, theirs.digest(), theirs.documents(), isWhole);
    } else {
      coverage.found(sent, digest(), documents(), isWhole);
    }
  }

  /**
   * Returns what is to be said of the scope. Who leads claims no fewer documents than the peer has,
   * so that the peer begins to compare.
   */
  Message.ScopeClaim toSay() {
    if (!coverage.leads()) {
      return new Message.ScopeClaim(ownTag, documents(), digest());
    }
    return takes() && isEqual() && coverage.isWhole()
        ? new Message.ScopeClaim(ownTag, theirs.documents(), theirs.digest())
        : new Message.ScopeClaim(ownTag, Math.max(documents(), theirs.documents()), digest());
  }

  /** True if the digest may be said for what has just been settled; not again for a moment then. */
  public boolean maySettle(long now) {
    boolean may = now >= noSettlingBefore;
    noSettlingBefore = may ? now + SETTLING_NANOS : noSettlingBefore;
    return may;
  }

  public long noSettlingBefore() {
    return noSettlingBefore;
  }

  /** Returns what is to be said of the scope, and notes that it is. */
  Message.ScopeClaim claim() {
    Message.ScopeClaim claim = toSay();
    said(claim.digest());
    return claim;
  }

  void said(Sum128 digest) {
    said = Optional.of(digest);
    isUnheard = false;
  }

  /** True if the peer has been told the present digest. */
  public boolean isSaid() {
    return said.equals(Optional.of(toSay().digest()));
  }

  public boolean isBusy() {
    return isCompared() || work > 0;
  }

  /** True while either side compares the scope. */
  public boolean isCompared() {
    return comparison.isPresent();
  }

  /** Returns what compares the scope, begun by either side. */
  public Optional<Exchange> comparison() {
    return comparison;
  }

  public void comparisonBegins(Exchange own) {
    comparison = Optional.of(own);
  }

  public void comparisonEnds(Exchange own) {
    comparison = comparison.filter(one -> one != own);
  }

  /** Returns how many comparisons by sketch have failed in a row, this one included. */
  public int comparisonFails() {
    failures++;
    return failures;
  }

  public void forgetFailures() {
    failures = 0;
  }

  /** Returns how many rounds of anti-entropy have passed since the last audit, with this one. */
  public int roundPasses() {
    rounds++;
    return rounds;
  }

  /** The scope is compared whatever the digests say. */
  public void auditBegins() {
    rounds = 0;
  }

  /** The peer has announced a sketch, which is waited for until then. */
  public void awaitSketch(long until) {
    awaitsSketchUntil = until;
  }

  public void sketchCame() {
    awaitsSketchUntil = Long.MIN_VALUE;
  }

  public boolean awaitsSketch(long now) {
    return awaitsSketchUntil > now;
  }

  /** The scope is compared once the announced sketch has stayed away. */
  public void compareWithoutSketch() {
    compareAt = awaitsSketchUntil;
    stirred.accept(this);
  }

  /** The scope is compared at this time at the latest. */
  public void compareBy(long time) {
    compareAt = Math.min(compareAt, time);
    stirred.accept(this);
  }

  /** Returns when the scope is compared again, if that was put off. */
  public long compareAt() {
    return compareAt;
  }

  /** True once when the time has come for a comparison that was put off. */
  public boolean takeDue(long now) {
    boolean isDue = compareAt <= now;
    compareAt = isDue ? Long.MAX_VALUE : compareAt;
    return isDue;
  }

  public void workBegins() {
    work++;
    moved();
  }

  /** Live blocks are being stored: no reason to compare as soon as they are. */
  public void liveWorkBegins() {
    work++;
  }

  public void workEnds() {
    if (work == 0) {
      throw new IllegalStateException("more work ended than began in " + id);
    }
    work--;
  }

  public void moved() {
    isMoved = true;
    stirred.accept(this);
  }

  /** Blocks come in outside of an exchange, so no word of one tells the peer that they are here. */
  public void movesUnheard() {
    isUnheard = true;
  }

  /** True if the peer may believe that the scopes differ although they do not. */
  public boolean isToBeSaid() {
    return isUnheard && !isSaid();
  }

  /** Live blocks went or came: the scope is compared once that has had time to settle. */
  public void live(long now, long delay) {
    lastLive = now;
    compareBy(now + delay);
  }

  /**
   * The scopes differ and nothing is done about it, because what was said last may be lost: it is
   * said again, more and more seldom, until they are equal.
   */
  public void sayAgain(long now, LongUnaryOperator about) {
    sayDelay = Math.min(SAY_DELAY_MAX, Math.max(SAY_DELAY_FIRST, 2 * sayDelay));
    compareBy(now + about.applyAsLong(sayDelay));
  }

  /** True if a difference may be no more than live blocks on their way; not for ever. */
  public boolean mayBeOnItsWay(long now) {
    boolean isRecent = lastLive != Long.MIN_VALUE && now - lastLive < LIVE_NANOS;
    if (!isRecent || deferrals >= DEFERRALS_MAX) {
      deferrals = 0;
      return false;
    }
    deferrals++;
    return true;
  }

  /** True once after the last piece of work has ended. */
  public boolean takeSettled() {
    boolean isSettled = isMoved && !isBusy();
    isMoved &= !isSettled;
    if (isSettled) {
      undoChangesCountedTwice();
    }
    return isSettled;
  }

  /**
   * A claim can overtake the last messages of exchanges whose changes it already includes, and
   * {@link #peerMoved} then adds those changes again. The peer does not repeat its claim, so the
   * scopes would seem to differ until the next round of anti-entropy. An exchange shows only
   * changes that this side also has, so a received claim that equals the digest here includes all
   * of them.
   */
  private void undoChangesCountedTwice() {
    if (!theirs.equals(received) && received.digest().equals(digest())) {
      theirs = received;
    }
  }

  /**
   * True if the scope may be listed now; a listing that did not end in equality delays the next.
   */
  public boolean mayList(long now) {
    return now >= noListBefore;
  }

  public long noListBefore() {
    return noListBefore;
  }

  public void listed(long now) {
    listDelay = Math.min(LIST_DELAY_MAX, Math.max(LIST_DELAY_FIRST, listDelay * 2));
    noListBefore = now + listDelay;
  }

  /** Blocks have moved since the last listing: it was not in vain, nor will the next one be. */
  public void progressed(long now) {
    sayDelay = 0;
    listDelay = Math.min(listDelay, LIST_DELAY_MOVING);
    noListBefore = Math.min(noListBefore, now + listDelay);
  }

  /**
   * Counts a push, if it may be made: a peer that asks for a document on and on cannot take it in.
   */
  public boolean mayPushWhole(DocumentView view, long now) {
    Repeats<Pushed> before = pushed.orElseGet(() -> new Repeats<>(PUSHES_FREE, PUSHED_MAX));
    pushed = Optional.of(before);
    pushedAt = now;
    return before.mayDo(new Pushed(view.id(), view.heads().stateDigest().prefix64()), now);
  }

  /**
   * Frees what counts pushes, for each of thousands of peers. Not soon after one: a peer can say
   * that it is equal, and ask again.
   */
  public void forgetPushes(long now) {
    if (now - pushedAt >= PUSHES_KEPT_NANOS) {
      pushed = Optional.empty();
    }
  }

  public void foundEqual() {
    listDelay = 0;
    sayDelay = 0;
    deferrals = 0;
    failures = 0;
    noListBefore = Long.MIN_VALUE;
    compareAt = Long.MAX_VALUE;
  }
}
