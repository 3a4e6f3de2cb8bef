package dev.pleach.replica.internal.peers;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.internal.meeting.AddressBook;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Redials peers that have answered before, as long as only a few peers are connected. The dials
 * start at short intervals without waiting for earlier dials, so that a dead address does not delay
 * a live one. Must be used only on the engine thread.
 */
final class Acquaintances {
  /** The number of connections at which no further peers are dialled. */
  private static final int ENOUGH = 8;

  private static final Duration APART = Duration.ofMillis(250);

  /** The delay before the first round, which gives replicators and incoming connections time. */
  private static final Duration ROUND_FIRST = Duration.ofSeconds(1);

  private static final Duration ROUND_MAX = Duration.ofMinutes(10);

  private final ReplicaPorts ports;
  private final AddressBook book;
  private final Set<PeerId> linked;
  private final Predicate<PeerAddress> isDuty;
  private final Queue<AddressBook.Entry> round = new ArrayDeque<>();
  private final Redial nextRound;
  private Scheduler.Cancellation step = () -> {};
  private boolean isQuiet;

  /**
   * The time since which at least one peer has been connected. Valid only while a peer is
   * connected.
   */
  private long linkedSince;

  /**
   * Creates the dialer and schedules its first round.
   *
   * @param linked a live view of the connected peers
   * @param isDuty tests whether a replicator dials an address anyway
   */
  Acquaintances(ReplicaPorts ports, Set<PeerId> linked, Predicate<PeerAddress> isDuty) {
    this.ports = ports;
    this.book = new AddressBook(ports.store(), ports.wallClock());
    this.linked = linked;
    this.isDuty = isDuty;
    this.nextRound = new Redial(ports, ROUND_FIRST, ROUND_MAX, this::begin);
    nextRound.failed();
  }

  /** Records that a peer has answered at an address. */
  void answered(PeerId peer, PeerAddress address) {
    String text = address.text();
    PeerAddress named = new PeerAddress(text.endsWith("/" + peer) ? text : text + "/p2p/" + peer);
    boolean isForm = Dial.transportFor(ports, named).isPresent();
    book.recordAddress(peer, isForm ? named : address);
  }

  /** Records that a connection was opened. */
  void begun() {
    if (linked.size() == 1) {
      linkedSince = ports.ticker().nanos();
    }
  }

  /** Records that a connection has ended. */
  void ended(PeerId peer) {
    book.recordSeen(peer);
    if (linked.isEmpty()) {
      stop();
      nextRound.ended(false, ports.ticker().nanos() - linkedSince);
    }
  }

  void forget(PeerId peer) {
    book.remove(peer);
    round.removeIf(entry -> entry.peer().equals(peer));
  }

  /** Pauses or resumes dialling. */
  void quiet(boolean isWanted) {
    isQuiet = isWanted;
  }

  /**
   * Starts a new round immediately, because peers that did not answer on the previous network may
   * answer on the new one.
   */
  void networkChanged() {
    step.cancel();
    nextRound.reset();
    begin();
  }

  /**
   * Shortens the wait for the next round after a local write, unless a connected peer can forward
   * the write.
   */
  void hasten() {
    if (linked.isEmpty()) {
      nextRound.hasten();
    }
  }

  void stop() {
    nextRound.stop();
    step.cancel();
  }

  private void begin() {
    round.clear();
    round.addAll(book.latest());
    next();
  }

  private void next() {
    AddressBook.Entry entry = round.poll();
    while (entry != null && !isWanted(entry)) {
      entry = round.poll();
    }
    if (entry != null) {
      var unused = Dial.begin(ports, entry.addresses(), this::answered);
      step = ports.scheduler().runAfter(APART, this::next);
    } else {
      nextRound.failed();
    }
  }

  private boolean isWanted(AddressBook.Entry entry) {
    return !isQuiet
        && linked.size() < ENOUGH
        && !linked.contains(entry.peer())
        && entry.addresses().stream().noneMatch(isDuty);
  }
}
