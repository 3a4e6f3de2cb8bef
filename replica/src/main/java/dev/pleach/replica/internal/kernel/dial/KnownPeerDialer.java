package dev.pleach.replica.internal.kernel.dial;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.internal.kernel.discovery.AddressBook;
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
public final class KnownPeerDialer {
  /** The number of connections at which no further peers are dialled. */
  private static final int ENOUGH_CONNECTIONS = 8;

  private static final Duration DIAL_INTERVAL = Duration.ofMillis(250);

  /** The delay before the first round, which gives replicators and incoming connections time. */
  private static final Duration FIRST_ROUND_DELAY = Duration.ofSeconds(1);

  private static final Duration MAX_ROUND_DELAY = Duration.ofMinutes(10);

  private final ReplicaPorts ports;
  private final AddressBook book;
  private final Set<PeerId> connected;
  private final Predicate<PeerAddress> isReplicatorAddress;
  private final Queue<AddressBook.Entry> round = new ArrayDeque<>();
  private final RedialTimer nextRound;
  private Scheduler.Cancellation step = () -> {};
  private boolean isPaused;

  /**
   * The time since which at least one peer has been connected. Valid only while a peer is
   * connected.
   */
  private long connectedSinceNanos;

  /**
   * Creates the dialer and schedules its first round.
   *
   * @param connected a live view of the connected peers
   * @param isReplicatorAddress tests whether a replicator dials an address anyway
   */
  public KnownPeerDialer(
      ReplicaPorts ports, Set<PeerId> connected, Predicate<PeerAddress> isReplicatorAddress) {
    this.ports = ports;
    this.book = new AddressBook(ports.store(), ports.wallClock());
    this.connected = connected;
    this.isReplicatorAddress = isReplicatorAddress;
    this.nextRound = new RedialTimer(ports, FIRST_ROUND_DELAY, MAX_ROUND_DELAY, this::startRound);
    nextRound.failed();
  }

  /** Records that a peer has answered at an address. */
  public void recordAddress(PeerId peer, PeerAddress address) {
    String text = address.text();
    PeerAddress withPeerId =
        new PeerAddress(text.endsWith("/" + peer) ? text : text + "/p2p/" + peer);
    boolean isDialable = DialAttempt.transportFor(ports, withPeerId).isPresent();
    book.recordAddress(peer, isDialable ? withPeerId : address);
  }

  /** Records that a connection was opened. */
  public void onConnected() {
    if (connected.size() == 1) {
      connectedSinceNanos = ports.ticker().nanos();
    }
  }

  /** Records that a connection has ended. */
  public void onDisconnected(PeerId peer) {
    book.recordSeen(peer);
    if (connected.isEmpty()) {
      stop();
      nextRound.ended(false, ports.ticker().nanos() - connectedSinceNanos);
    }
  }

  /** Returns true if this dialer would dial one of the matching peers. */
  public boolean knowsAny(Predicate<PeerId> peers) {
    return !isPaused && book.latest().stream().map(AddressBook.Entry::peer).anyMatch(peers);
  }

  public void remove(PeerId peer) {
    book.remove(peer);
    round.removeIf(entry -> entry.peer().equals(peer));
  }

  /** Pauses or resumes dialling. */
  public void setPaused(boolean paused) {
    boolean isResumed = isPaused && !paused;
    isPaused = paused;
    if (paused) {
      stop();
    } else if (isResumed) {
      nextRound.failed();
    }
  }

  /**
   * Starts a new round immediately, because peers that did not answer on the previous network may
   * answer on the new one.
   */
  public void networkChanged() {
    step.cancel();
    nextRound.reset();
    startRound();
  }

  /**
   * Shortens the wait for the next round after a local write, unless a connected peer can forward
   * the write.
   */
  public void expedite() {
    if (connected.isEmpty()) {
      nextRound.expedite();
    }
  }

  public void stop() {
    nextRound.stop();
    step.cancel();
  }

  private void startRound() {
    round.clear();
    round.addAll(book.latest());
    dialNext();
  }

  private void dialNext() {
    AddressBook.Entry entry = round.poll();
    while (entry != null && !shouldDial(entry)) {
      entry = round.poll();
    }
    if (entry != null) {
      Stages.ignore(DialAttempt.start(ports, entry.addresses(), this::recordAddress));
      step = ports.scheduler().runAfter(DIAL_INTERVAL, this::dialNext);
    } else if (!isPaused) {
      nextRound.failed();
    }
  }

  private boolean shouldDial(AddressBook.Entry entry) {
    return !isPaused
        && connected.size() < ENOUGH_CONNECTIONS
        && !connected.contains(entry.peer())
        && entry.addresses().stream().noneMatch(isReplicatorAddress);
  }
}
