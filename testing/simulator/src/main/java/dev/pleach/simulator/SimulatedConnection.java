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
final class SimulatedConnection implements Connection {
  /** The backlog from which a link is congested. Heartbeats alone stay below this size. */
  private static final long CONGESTION_BYTES = 4_096;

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
  private final long createdNanos;
  private @Nullable SimulatedConnection other;

  /**
   * The connection end that this end replaces. The replaced end stays open until this end is
   * reported to the listener.
   */
  private Optional<SimulatedConnection> replaced = Optional.empty();

  private @Nullable ConnectionListener listener;
  private boolean open = true;
  private boolean blocked;
  private long inFlightBytes;
  private long waitingBytes;
  private long linkFreeNanos;
  private long lastArrivalNanos;
  private boolean hasInjectedFault;

  /** The total duration of the pauses so far. */
  private long pausedNanos;

  private SimulatedConnection(
      SimulatedNetwork network, SimulatedTransport owner, PeerId remote, boolean isDialler) {
    this.network = network;
    this.owner = owner;
    this.remote = remote;
    this.isDialler = isDialler;
    this.createdNanos = network.timeline().nanos();
  }

  /** Opens a connection after the dial has reached the acceptor. */
  static void connect(
      SimulatedNetwork network, SimulatedTransport dialler, SimulatedTransport acceptor) {
    SimulatedConnection near = new SimulatedConnection(network, dialler, acceptor.self(), true);
    SimulatedConnection far = new SimulatedConnection(network, acceptor, dialler.self(), false);
    near.other = far;
    far.other = near;
    near.replaced = dialler.add(near);
    far.replaced = acceptor.add(far);
    long nearOpens = network.timeline().nanos() + network.nextHandshakeDelay().toNanos();
    long farOpens = nearOpens + network.nextHandshakeDelay().toNanos();
    near.lastArrivalNanos = farOpens; // no frame arrives before its end is open
    far.lastArrivalNanos = nearOpens;
    network.timeline().at(nearOpens, near::report);
    network.timeline().at(farOpens, far::report);
  }

  private void report() {
    if (open) {
      closeReplaced("a newer connection to this peer stays");
      owner.report(this);
    }
  }

  private void closeReplaced(String reason) {
    replaced.ifPresent(end -> end.closeLocally(reason));
    replaced = Optional.empty();
  }

  boolean isYoungerThan(Duration age) {
    return network.timeline().nanos() - createdNanos < age.toNanos();
  }

  void setListener(ConnectionListener frameListener) {
    listener = frameListener;
  }

  /** Returns true if this end has been reported to the transport listener. */
  boolean isReported() {
    return listener != null;
  }

  boolean isUpAtBothEnds() {
    return open && isReported() && otherEnd().open && otherEnd().isReported();
  }

  private SimulatedConnection otherEnd() {
    SimulatedConnection end = other;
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
  public boolean isLossy() {
    NetworkConditions conditions = network.conditions();
    return conditions.loss() > 0
        || conditions.reordering() > 0
        || hasInjectedFault
        || otherEnd().hasInjectedFault;
  }

  /** Delays the frames in transit and all later frames, without losing or reordering a frame. */
  void pause(Duration duration) {
    long now = network.timeline().nanos();
    pausedNanos += duration.toNanos();
    linkFreeNanos = Math.max(now, linkFreeNanos) + duration.toNanos();
    // The additional nanosecond keeps later frames behind the frames that are scheduled again.
    lastArrivalNanos = Math.max(now, lastArrivalNanos) + duration.toNanos() + 1;
    network.recordCongestion(lastArrivalNanos);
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
    while (!waiting.isEmpty() && inFlightBytes < network.conditions().windowBytes()) {
      byte[] frame = waiting.remove();
      waitingBytes -= frame.length;
      inFlightBytes += frame.length;
      transmit(frame);
    }
  }

  private void transmit(byte[] frame) {
    network.recordSent(self(), remote, frame);
    long arrival = departureNanos(frame) + network.nextDelay().toNanos();
    NetworkConditions conditions = network.conditions();
    if (network.shouldDrop(self(), remote, frame)) {
      dropFrame(frame, arrival);
      return;
    }
    if (network.random().chance(conditions.reordering())) {
      network.countReordered();
      hasInjectedFault = true;
      Duration delay = network.random().between(Duration.ZERO, conditions.reorderDelayMax());
      arrival = Math.max(arrival, lastArrivalNanos) + delay.toNanos();
    } else {
      arrival = Math.max(arrival, lastArrivalNanos);
      lastArrivalNanos = arrival;
    }
    deliverAt(arrival, frame);
    if (network.random().chance(conditions.duplication())) {
      network.countDuplicated();
      byte[] copy = frame.clone(); // the receiver owns each array it receives
      deliverAt(arrival + network.nextDelay().toNanos(), copy);
    }
  }

  private void deliverAt(long arrival, byte[] frame) {
    long pausedBefore = pausedNanos;
    network
        .timeline()
        .at(
            arrival,
            () -> {
              if (pausedNanos == pausedBefore) {
                deliver(frame);
              } else {
                deliverAt(arrival + pausedNanos - pausedBefore, frame);
              }
            });
  }

  private long departureNanos(byte[] frame) {
    long now = network.timeline().nanos();
    long rate = network.conditions().bytesPerSecond();
    if (rate == NetworkConditions.UNLIMITED) {
      return now;
    }
    long begin = Math.max(now, linkFreeNanos);
    linkFreeNanos = begin + (long) Traffic.bytesOf(frame.length) * SECOND_NANOS / rate;
    if (linkFreeNanos - now > CONGESTION_BYTES * SECOND_NANOS / rate) {
      network.recordCongestion(linkFreeNanos);
    }
    return linkFreeNanos;
  }

  private void dropFrame(byte[] frame, long arrival) {
    network.countLost();
    hasInjectedFault = true;
    long releaseNanos = arrival + network.nextDelay().toNanos();
    network.timeline().at(releaseNanos, () -> releaseWindow(frame.length));
  }

  /** Delivers a frame from this end to the other end, unless the peers are partitioned. */
  private void deliver(byte[] frame) {
    if (network.isSeparated(self(), remote)) {
      dropFrame(frame, network.timeline().nanos());
      return;
    }
    otherEnd().receive(frame);
  }

  private void receive(byte[] frame) {
    ConnectionListener frameListener = listener;
    if (open && frameListener != null) {
      owner.runIfAlive(() -> frameListener.frame(frame));
    }
  }

  @Override
  public void consumed(int frameBytes) {
    if (open) {
      network.timeline().after(network.nextDelay(), () -> otherEnd().releaseWindow(frameBytes));
    }
  }

  private void releaseWindow(int bytes) {
    inFlightBytes = Math.max(0, inFlightBytes - bytes);
    if (!open) {
      return;
    }
    drain();
    ConnectionListener frameListener = listener;
    if (blocked && waiting.isEmpty() && frameListener != null) {
      blocked = false;
      owner.runIfAlive(frameListener::writable);
    }
  }

  @Override
  public void close(String reason) {
    if (open) {
      disconnect();
      network.timeline().after(Duration.ZERO, () -> notifyClosed("closed here: " + reason));
    }
  }

  /**
   * Closes only this end, immediately. The other end has already been notified or no longer exists.
   */
  void closeLocally(String reason) {
    closeReplaced(reason);
    if (open) {
      open = false;
      owner.remove(this);
      notifyClosed(reason);
    }
  }

  /**
   * Closes this end immediately and the other end after a delay. No further frames are delivered.
   */
  void closeBothEnds(String reason, Duration remoteDelay) {
    closeLocally(reason);
    network.timeline().after(remoteDelay, () -> otherEnd().closeLocally(reason));
  }

  /**
   * Closes this end after a power failure. The local listener is not notified, and the other end
   * detects the failure later.
   */
  void crash() {
    if (open) {
      disconnect();
    }
  }

  private void disconnect() {
    replaced.ifPresent(SimulatedConnection::crash);
    open = false;
    owner.remove(this);
    long arrival = network.timeline().nanos() + network.nextDelay().toNanos();
    network.timeline().at(Math.max(arrival, lastArrivalNanos), this::deliverClose);
  }

  private void deliverClose() {
    if (network.isSeparated(self(), remote)) {
      network
          .timeline()
          .after(
              SimulatedNetwork.SILENCE_MAX,
              () -> otherEnd().closeLocally("nothing was heard for a long time"));
    } else {
      otherEnd().closeLocally("closed by the other side");
    }
  }

  private void notifyClosed(String reason) {
    ConnectionListener frameListener = listener;
    if (frameListener != null) {
      network.trace().closed(network.timeline().nanos(), self(), remote, reason);
      owner.runIfAlive(() -> frameListener.closed(reason));
    }
  }
}
