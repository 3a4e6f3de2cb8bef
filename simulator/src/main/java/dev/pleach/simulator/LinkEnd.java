package dev.pleach.simulator;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One end of a simulated connection, which sends frames to the other end and tracks the bytes in
 * flight.
 *
 * <p>The flow-control window also works when frames are lost inside the connection. A lost frame
 * releases its bytes at the time when the frame would have been consumed, and a duplicated frame is
 * not counted twice.
 */
final class LinkEnd implements Connection {
  static final int FRAME_BYTES_MAX = 65_536;

  /**
   * The maximum bytes queued beyond the window. A sender that exceeds this limit is disconnected.
   */
  static final long WAITING_BYTES_MAX = 4L << 20;

  private static final int SECOND_NANOS = 1_000_000_000;

  private final SimulatedNetwork network;
  private final SimulatedTransport owner;
  private final PeerId remote;
  private final boolean isDialler;
  private final ArrayDeque<byte[]> waiting = new ArrayDeque<>();
  private final long begunNanos;
  private @Nullable LinkEnd other;

  /**
   * The connection end that this end replaces. The replaced end stays open until this end is
   * reported to the listener.
   */
  private Optional<LinkEnd> older = Optional.empty();

  private @Nullable ConnectionListener listener;
  private boolean open = true;
  private boolean blocked;
  private long underWayBytes;
  private long waitingBytes;
  private long lineFreeNanos;
  private long lastArrivalNanos;

  private LinkEnd(
      SimulatedNetwork network, SimulatedTransport owner, PeerId remote, boolean isDialler) {
    this.network = network;
    this.owner = owner;
    this.remote = remote;
    this.isDialler = isDialler;
    this.begunNanos = network.timeline().nanos();
  }

  /** Opens a connection after the dial has reached the acceptor. */
  static void connect(
      SimulatedNetwork network, SimulatedTransport dialler, SimulatedTransport acceptor) {
    LinkEnd near = new LinkEnd(network, dialler, acceptor.self(), true);
    LinkEnd far = new LinkEnd(network, acceptor, dialler.self(), false);
    near.other = far;
    far.other = near;
    near.older = dialler.add(near);
    far.older = acceptor.add(far);
    long nearOpens = network.timeline().nanos() + network.handshakePassage().toNanos();
    long farOpens = nearOpens + network.handshakePassage().toNanos();
    near.lastArrivalNanos = farOpens; // no frame arrives before its end is open
    far.lastArrivalNanos = nearOpens;
    network.timeline().at(nearOpens, near::report);
    network.timeline().at(farOpens, far::report);
  }

  private void report() {
    if (open) {
      endOlder("a newer connection to this peer stays");
      owner.report(this);
    }
  }

  private void endOlder(String reason) {
    older.ifPresent(end -> end.endHere(reason));
    older = Optional.empty();
  }

  boolean isYoungerThan(Duration age) {
    return network.timeline().nanos() - begunNanos < age.toNanos();
  }

  void hearWith(ConnectionListener heard) {
    listener = heard;
  }

  /** Returns true if this end has been reported to the transport listener. */
  boolean isReported() {
    return listener != null;
  }

  boolean isUpAtBothEnds() {
    return open && isReported() && peer().open && peer().isReported();
  }

  private LinkEnd peer() {
    LinkEnd end = other;
    if (end == null) {
      throw new IllegalStateException("the other end of the connection has not been set");
    }
    return end;
  }

  PeerId self() {
    return owner.self();
  }

  @Override
  public PeerId remote() {
    return remote;
  }

  @Override
  public boolean isDialler() {
    return isDialler;
  }

  @Override
  public int frameBytesMax() {
    return FRAME_BYTES_MAX;
  }

  @Override
  public boolean send(byte[] frame) {
    if (frame.length == 0 || frame.length > FRAME_BYTES_MAX) {
      throw new IllegalArgumentException("invalid frame length: " + frame.length + " bytes");
    }
    if (!open) {
      return true;
    }
    waiting.add(frame);
    waitingBytes += frame.length;
    drain();
    if (waitingBytes > WAITING_BYTES_MAX) {
      close("more than " + WAITING_BYTES_MAX + " bytes wait: the sender does not heed blocking");
    }
    blocked |= !waiting.isEmpty();
    return !blocked;
  }

  private void drain() {
    while (!waiting.isEmpty() && underWayBytes < network.conditions().windowBytes()) {
      byte[] frame = waiting.remove();
      waitingBytes -= frame.length;
      underWayBytes += frame.length;
      transmit(frame);
    }
  }

  private void transmit(byte[] frame) {
    network.count(self(), remote, frame);
    long arrival = departureNanos(frame) + network.passage().toNanos();
    NetworkConditions conditions = network.conditions();
    if (network.loses(self(), remote, frame)) {
      lose(frame, arrival);
      return;
    }
    if (network.chance().chance(conditions.reordering())) {
      network.countReordered();
      Duration delay = network.chance().between(Duration.ZERO, conditions.reorderDelayMax());
      arrival = Math.max(arrival, lastArrivalNanos) + delay.toNanos();
    } else {
      arrival = Math.max(arrival, lastArrivalNanos);
      lastArrivalNanos = arrival;
    }
    long once = arrival;
    network.timeline().at(once, () -> arrive(frame));
    if (network.chance().chance(conditions.duplication())) {
      network.countDuplicated();
      byte[] copy = frame.clone(); // the receiver owns each array it receives
      network.timeline().at(once + network.passage().toNanos(), () -> arrive(copy));
    }
  }

  private long departureNanos(byte[] frame) {
    long now = network.timeline().nanos();
    long rate = network.conditions().bytesPerSecond();
    if (rate == NetworkConditions.UNLIMITED) {
      return now;
    }
    long begin = Math.max(now, lineFreeNanos);
    lineFreeNanos = begin + (long) Traffic.bytesOf(frame.length) * SECOND_NANOS / rate;
    return lineFreeNanos;
  }

  private void lose(byte[] frame, long arrival) {
    network.countLost();
    long heardOf = arrival + network.passage().toNanos();
    network.timeline().at(heardOf, () -> giveBack(frame.length));
  }

  /** Delivers a frame from this end to the other end, unless the peers are partitioned. */
  private void arrive(byte[] frame) {
    if (network.isSeparated(self(), remote)) {
      lose(frame, network.timeline().nanos());
      return;
    }
    peer().hear(frame);
  }

  private void hear(byte[] frame) {
    ConnectionListener heard = listener;
    if (open && heard != null) {
      owner.enter(() -> heard.frame(frame));
    }
  }

  @Override
  public void consumed(int frameBytes) {
    if (open) {
      network.timeline().after(network.passage(), () -> peer().giveBack(frameBytes));
    }
  }

  private void giveBack(int bytes) {
    underWayBytes = Math.max(0, underWayBytes - bytes);
    if (!open) {
      return;
    }
    drain();
    ConnectionListener heard = listener;
    if (blocked && waiting.isEmpty() && heard != null) {
      blocked = false;
      owner.enter(heard::writable);
    }
  }

  @Override
  public void close(String reason) {
    if (open) {
      leave();
      network.timeline().after(Duration.ZERO, () -> tell("closed here: " + reason));
    }
  }

  /**
   * Closes only this end, immediately. The other end has already been notified or no longer exists.
   */
  void endHere(String reason) {
    endOlder(reason);
    if (open) {
      open = false;
      owner.remove(this);
      tell(reason);
    }
  }

  /**
   * Closes this end immediately and the other end after a delay. No further frames are delivered.
   */
  void tear(String reason, Duration later) {
    endHere(reason);
    network.timeline().after(later, () -> peer().endHere(reason));
  }

  /**
   * Closes this end after a power failure. The local listener is not notified, and the other end
   * detects the failure later.
   */
  void vanish() {
    if (open) {
      leave();
    }
  }

  private void leave() {
    older.ifPresent(LinkEnd::vanish);
    open = false;
    owner.remove(this);
    long arrival = network.timeline().nanos() + network.passage().toNanos();
    network.timeline().at(Math.max(arrival, lastArrivalNanos), this::sendEnd);
  }

  private void sendEnd() {
    if (network.isSeparated(self(), remote)) {
      network
          .timeline()
          .after(
              SimulatedNetwork.SILENCE_MAX,
              () -> peer().endHere("nothing was heard for a long time"));
    } else {
      peer().endHere("closed by the other side");
    }
  }

  private void tell(String reason) {
    ConnectionListener heard = listener;
    if (heard != null) {
      network.trace().closed(network.timeline().nanos(), self(), remote, reason);
      owner.enter(() -> heard.closed(reason));
    }
  }
}
