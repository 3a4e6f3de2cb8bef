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
 * Whose turn it is on the engine's lane. What connections report waits in an {@link Inbox} of each,
 * and the lane is given one event at a time, so that nothing of our own waits for more than one.
 * Frames that bring blocks share a turn, and a disk sync, for as long as a task may take.
 *
 * <p>Among peers it is the turn of the one that has had the least of the lane's time (start-time
 * fair queueing: Goyal, Vin, Cheng 1996). Peers in debt ({@link PeerAccount}) together get a small
 * part of it while there are others, even where these have nothing waiting for a moment: between
 * two frames of an honest peer one that costs a lot would hold it up each time. In a crowd they get
 * what the others leave: there one pause of the machine puts an honest peer in debt, and many of
 * them would share that small part.
 *
 * <p>For the engine's lane alone, except for inboxes as listeners.
 */
public final class Turns {
  /** Rest of all peers in debt after a turn of one, in times of that turn. */
  static final int REST_TIMES = 31;

  /**
   * Pause without other peers after which those in debt have the lane to themselves, nanoseconds.
   */
  static final long OTHERS_AWAITED = 10_000_000L;

  /** Peers without debt beyond which there is no such pause, and none is awaited. */
  static final int FEW_MAX = 64;

  /**
   * In a crowd nobody is further ahead of the others, nanoseconds: whom a pause of the machine was
   * charged to would wait until each of them has had as much.
   */
  static final long LEAD_MAX = 10_000_000L;

  /** Of those who wait so many are compared for a turn, the others after them. */
  static final int COMPARED_MAX = 32;

  /** The longest that one turn counts, nanoseconds: a machine may sleep in the midst of one. */
  static final long TURN_MAX = 1_000_000_000L;

  /** Frames that share a turn at most. */
  static final int FRAMES_MAX = 64;

  /** Cost of an event besides its time, which stands still in a simulation; nanoseconds. */
  static final long EVENT_COSTS = 10_000L;

  /** Cost of each byte of a frame, nanoseconds. */
  static final long BYTE_COSTS = 2L;

  private final Scheduler scheduler;
  private final Ticker ticker;
  private final PeerAccounts accounts = new PeerAccounts();

  /** Guards what inboxes hold and the three that follow. */
  private final Object lock = new Object();

  private final Set<Inbox> ready = new LinkedHashSet<>();

  /** Ready too, and found to be of peers in debt. */
  private final Set<Inbox> owing = new LinkedHashSet<>();

  private boolean isAsked;

  private boolean isWakeDue;
  private long had;
  private long hadInDebt;
  private long othersSeen;

  /** The peer whose turn ran last; null after a local commit. */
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

  /** Something can be done for an inbox; by any thread, under the lock. */
  void isReady(Inbox inbox) {
    ready.add(inbox);
  }

  void isReadyNoMore(Inbox inbox) {
    ready.remove(inbox);
    owing.remove(inbox);
  }

  /** Asks the lane for a turn, unless that has been done; by any thread. */
  void ask() {
    synchronized (lock) {
      if (isAsked || (ready.isEmpty() && owing.isEmpty())) {
        return;
      }
      isAsked = true;
    }
    scheduler.run(this::turn);
  }

  /** The replica's own user is at work: peers in debt rest meanwhile. */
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

  // ---- a turn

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

  /** Under the lock. */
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

  /** Lets those go who owe nothing any more. */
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
      account.catchUp(had); // the time that it rests is not kept for it either
    }
    return account.isInDebt() && !inbox.isEnding();
  }

  /** True if no other peer was seen of late, or so many are there that one always was. */
  private boolean isAlone(Inbox debtor, long now) {
    return lastSeen == debtor.account() || now - othersSeen >= OTHERS_AWAITED || isCrowded();
  }

  private boolean isCrowded() {
    return accounts.connected() - owing.size() > FEW_MAX;
  }

  /** In a crowd each who is in debt has the small part, and all together half at most. */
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
      ready.add(inbox); // behind those who were not compared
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

  /** Runs an event at the cost of a peer; returns what it cost. */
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
   * Runs the frames that follow one that brought blocks, so that all their blocks share a disk
   * sync.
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
