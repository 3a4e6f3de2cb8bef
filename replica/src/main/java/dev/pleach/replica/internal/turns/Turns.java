package dev.pleach.replica.internal.turns;

import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Ticker;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Shares the engine thread fairly among peers. The events of each connection wait in an {@link
 * Inbox}. The scheduler submits one event at a time, so a local task waits for at most one event.
 * Consecutive frames that deliver blocks share one time slice and one disk sync, up to the time
 * limit of a task.
 *
 * <p>The next time slice goes to the peer that has used the least engine time (start-time fair
 * queueing: Goyal, Vin, Cheng 1996). While other peers are active, all penalized peers ({@link
 * PeerAccount}) together get only a small share of the time. This applies even if the other peers
 * briefly have nothing queued, because an expensive peer would otherwise delay an honest peer
 * between any two of its frames.
 *
 * <p>With many connected peers, penalized peers get all the time that the others leave unused.
 * Under that load a single pause of the machine can penalize an honest peer, and many honest peers
 * would have to divide the small share.
 *
 * <p>Must be used only on the engine thread, except for the listener methods of the inboxes.
 */
public final class Turns {
  /**
   * After a penalized peer's time slice, all penalized peers pause for this multiple of the slice's
   * duration.
   */
  static final int REST_TIMES = 31;

  /**
   * Penalized peers run without pauses once no other peer has been active for this many
   * nanoseconds.
   */
  static final long OTHERS_AWAITED = 10_000_000L;

  /**
   * With more unpenalized peers than this, the others are never all inactive, so penalized peers do
   * not wait for that.
   */
  static final int FEW_MAX = 64;

  /**
   * The maximum lead of a peer's virtual time when many peers are connected, in nanoseconds.
   * Without a limit, a peer that was charged for a pause of the machine would wait until every
   * other peer had used as much time.
   */
  static final long LEAD_MAX = 10_000_000L;

  /**
   * The maximum number of ready inboxes that are compared for one time slice. The others are
   * compared later.
   */
  static final int COMPARED_MAX = 32;

  /**
   * The maximum charge for one time slice, in nanoseconds. The machine may sleep during a slice.
   */
  static final long TURN_MAX = 1_000_000_000L;

  /** The maximum number of frames that share one time slice. */
  static final int FRAMES_MAX = 64;

  /**
   * The fixed charge per event, in nanoseconds. It is added to the measured time, which is zero in
   * a simulation.
   */
  static final long EVENT_COSTS = 10_000L;

  /** The charge per byte of a frame, in nanoseconds. */
  static final long BYTE_COSTS = 2L;

  private final Scheduler scheduler;
  private final Ticker ticker;
  private final PeerAccounts accounts = new PeerAccounts();

  /** Guards the contents of the inboxes and the next three fields. */
  private final Object lock = new Object();

  private final Set<Inbox> ready = new LinkedHashSet<>();

  /** The ready inboxes whose peers were found to be penalized. */
  private final Set<Inbox> owing = new LinkedHashSet<>();

  private boolean isAsked;

  private boolean isWakeDue;
  private long had;
  private long hadInDebt;
  private long othersSeen;

  /** The peer whose time slice ran last; null after a local commit. */
  private @Nullable PeerAccount lastSeen;

  private long restUntil;

  public Turns(Scheduler scheduler, Ticker ticker) {
    this.scheduler = scheduler;
    this.ticker = ticker;
    othersSeen = ticker.nanos() - OTHERS_AWAITED;
    restUntil = ticker.nanos();
  }

  Object lock() {
    return lock;
  }

  /** Records that an inbox has an event. May be called from any thread, with the lock held. */
  void isReady(Inbox inbox) {
    ready.add(inbox);
  }

  void isReadyNoMore(Inbox inbox) {
    ready.remove(inbox);
    owing.remove(inbox);
  }

  /**
   * Submits a task for the next time slice, unless one is already submitted. May be called from any
   * thread.
   */
  void ask() {
    synchronized (lock) {
      if (isAsked || (ready.isEmpty() && owing.isEmpty())) {
        return;
      }
      isAsked = true;
    }
    scheduler.run(this::turn);
  }

  /** Records local activity, during which penalized peers pause. */
  public void ownWork() {
    seen(null);
  }

  private void seen(@Nullable PeerAccount who) {
    othersSeen = ticker.nanos();
    lastSeen = who;
  }

  PeerAccount begin(PeerId peer) {
    PeerAccount account = accounts.connected(peer, ticker.nanos());
    account.catchUp(had);
    return account;
  }

  void end(PeerId peer) {
    accounts.disconnected(peer, ticker.nanos());
  }

  // ---- time slices

  private record Turn(Inbox inbox, Inbox.Event event, boolean isOfDebtor) {}

  private void turn() {
    Optional<Turn> next;
    synchronized (lock) {
      isAsked = false;
      next = choose(ticker.nanos());
    }
    try {
      next.ifPresent(this::perform);
    } finally {
      if (next.isPresent()) {
        ask();
      }
    }
  }

  /** Selects the next time slice. The caller must hold the lock. */
  private Optional<Turn> choose(long now) {
    if (isCrowded()) {
      restUntil = Math.min(restUntil, now + REST_TIMES * LEAD_MAX);
    }
    int debtors = owing.size();
    lookAtOwing(now, debtors);
    Inbox first = firstOfReady(now, debtors);
    Inbox debtor = firstOfOwing();
    if (debtor != null && ((first == null && isAlone(debtor, now)) || now >= restUntil)) {
      return Optional.of(take(debtor, true));
    }
    if (first != null) {
      return Optional.of(take(first, false));
    }
    if (debtor != null) {
      wakeAt(Math.min(restUntil, othersSeen + OTHERS_AWAITED), now);
    }
    return Optional.empty();
  }

  /** Moves the inboxes whose penalty has ended back to the ready set. */
  private void lookAtOwing(long now, int debtors) {
    for (int i = Math.min(debtors, COMPARED_MAX); i > 0; i--) {
      Inbox inbox = owing.iterator().next();
      boolean stays = isOwing(inbox, now, debtors);
      owing.remove(inbox);
      (stays ? owing : ready).add(inbox);
    }
  }

  private @Nullable Inbox firstOfReady(long now, int debtors) {
    @Nullable Inbox first = null;
    int compared = 0;
    for (Iterator<Inbox> all = ready.iterator(); all.hasNext() && compared < COMPARED_MAX; ) {
      Inbox inbox = all.next();
      if (isOwing(inbox, now, debtors)) {
        all.remove();
        owing.add(inbox);
      } else {
        first = earlier(first, inbox, PeerAccount::taken);
        compared++;
      }
    }
    return first;
  }

  private @Nullable Inbox firstOfOwing() {
    @Nullable Inbox first = null;
    Iterator<Inbox> all = owing.iterator();
    for (int i = 0; i < COMPARED_MAX && all.hasNext(); i++) {
      Inbox inbox = all.next();
      inbox.account().catchUpInDebt(hadInDebt);
      first = earlier(first, inbox, PeerAccount::takenInDebt);
    }
    return first;
  }

  private boolean isOwing(Inbox inbox, long now, int debtors) {
    PeerAccount account = inbox.arrived(had);
    account.forget(now, debtors);
    if (isCrowded()) {
      account.fallBack(had + LEAD_MAX, hadInDebt + LEAD_MAX);
    }
    if (account.isInDebt() || owing.contains(inbox)) {
      account.catchUp(had); // The peer cannot save up the paused time either.
    }
    return account.isInDebt() && !inbox.isEnding();
  }

  /**
   * Returns true if no other peer was active recently, or if so many peers are connected that one
   * always is.
   */
  private boolean isAlone(Inbox debtor, long now) {
    return lastSeen == debtor.account() || now - othersSeen >= OTHERS_AWAITED || isCrowded();
  }

  private boolean isCrowded() {
    return accounts.connected() - owing.size() > FEW_MAX;
  }

  /**
   * Returns the pause factor. With many peers, each penalized peer gets the small share, and all
   * together get at most half of the time.
   */
  private int restTimes() {
    synchronized (lock) {
      return isCrowded() ? Math.max(1, REST_TIMES / Math.max(1, owing.size())) : REST_TIMES;
    }
  }

  private static Inbox earlier(
      @Nullable Inbox one, Inbox other, ToLongFunction<PeerAccount> taken) {
    boolean isFirst =
        one == null || taken.applyAsLong(other.account()) < taken.applyAsLong(one.account());
    return isFirst ? other : Objects.requireNonNull(one);
  }

  private Turn take(Inbox inbox, boolean isOfDebtor) {
    Inbox.Event event = inbox.take();
    if (inbox.isEmpty()) {
      isReadyNoMore(inbox);
    } else if (ready.size() > COMPARED_MAX && ready.remove(inbox)) {
      ready.add(inbox); // Move behind the inboxes that were not compared.
    }
    return new Turn(inbox, event, isOfDebtor);
  }

  private void wakeAt(long when, long now) {
    if (!isWakeDue) {
      isWakeDue = true;
      var unused = scheduler.runAfter(Duration.ofNanos(Math.max(1, when - now)), this::wake);
    }
  }

  private void wake() {
    isWakeDue = false;
    ask();
  }

  private void perform(Turn turn) {
    PeerAccount account = turn.inbox().account();
    long spent = spend(turn.inbox(), turn.event());
    if (turn.isOfDebtor()) {
      restUntil = ticker.nanos() + restTimes() * spent;
      hadInDebt = Math.max(hadInDebt, account.takenInDebt() - spent);
    } else {
      had = Math.max(had, account.taken() - spent);
      if (!account.isInDebt()) {
        seen(account);
      }
    }
  }

  /** Runs an event, charges the peer, and returns the charged nanoseconds. */
  long spend(Inbox inbox, Inbox.Event event) {
    long began = ticker.nanos();
    long spent = costOf(event);
    inbox.turnResult().begin();
    try {
      event.action().run();
      spent += gather(inbox);
      inbox.turnEnds();
    } finally {
      spent += Math.min(TURN_MAX, Math.max(0, ticker.nanos() - began));
      inbox.account().charge(spent, inbox.turnResult());
      inbox.turnResult().clear();
    }
    return spent;
  }

  private static long costOf(Inbox.Event event) {
    return EVENT_COSTS + BYTE_COSTS * event.frameBytes();
  }

  /**
   * Runs the frames that follow a frame with blocks, so that all their blocks share one disk sync.
   */
  private long gather(Inbox inbox) {
    long spent = 0;
    int most = inbox.account().isInDebt() ? 1 : FRAMES_MAX;
    for (int i = 1; i < most && inbox.isGathering(); i++) {
      Optional<Inbox.Event> next = nextFrame(inbox);
      if (next.isEmpty()) {
        break;
      }
      spent += costOf(next.get());
      next.get().action().run();
    }
    return spent;
  }

  private Optional<Inbox.Event> nextFrame(Inbox inbox) {
    synchronized (lock) {
      Optional<Inbox.Event> next = inbox.takeFrame();
      if (next.isPresent() && inbox.isEmpty()) {
        isReadyNoMore(inbox);
      }
      return next;
    }
  }
}
