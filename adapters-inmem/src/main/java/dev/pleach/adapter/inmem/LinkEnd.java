package dev.pleach.adapter.inmem;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import dev.pleach.port.Route;
import dev.pleach.port.support.Lane;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * One end of a {@link Link}, which implements flow control for the frames that it sends.
 *
 * <p>A frame is submitted to the serial executor of the other end as long as the bytes in flight
 * (sent but not yet {@code consumed}) fit in the window. Otherwise the frame is queued here, and
 * the connection is not writable until the queue is empty. A receiver that stops reading therefore
 * has at most one window of frames, and a sender that ignores back-pressure is disconnected when
 * its queue grows too large.
 *
 * <p>The flow control fields are guarded by the lock of the link. The listener is accessed only on
 * the serial executor.
 */
final class LinkEnd implements Connection {
  private static final int FRAME_BYTES_MAX = 65_536;

  private static final ConnectionListener NO_OP_LISTENER =
      new ConnectionListener() {
        @Override
        public void frame(byte[] frame) {}

        @Override
        public void writable() {}

        @Override
        public void closed(String reason) {}
      };

  private final Link link;
  private final InMemTransport transport;
  private final PeerId remote;
  private final boolean isDialler;
  private final Lane serialExecutor;
  private final Queue<byte[]> sendQueue = new ArrayDeque<>();
  private int queuedBytes;
  private int inFlightBytes;
  private volatile boolean isDeliveryStopped;
  private ConnectionListener listener = NO_OP_LISTENER;

  LinkEnd(Link link, InMemTransport transport, PeerId remote, boolean isDialler) {
    this.link = link;
    this.transport = transport;
    this.remote = remote;
    this.isDialler = isDialler;
    this.serialExecutor = transport.serialExecutorFor(remote);
  }

  void reportConnected() {
    serialExecutor.run(
        () -> {
          try {
            listener = transport.listener().connected(this);
          } catch (RuntimeException e) {
            close("the listener refused it");
            throw e;
          }
        });
  }

  void reportClosed(String reason) {
    serialExecutor.run(
        () -> {
          ConnectionListener last = listener;
          listener = NO_OP_LISTENER;
          last.closed(reason);
        });
  }

  void stopDelivery() {
    isDeliveryStopped = true;
  }

  void clearSendQueue() {
    sendQueue.clear();
    queuedBytes = 0;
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
  public Route route() {
    return Route.DIRECT;
  }

  @Override
  public int frameBytesMax() {
    return FRAME_BYTES_MAX;
  }

  @Override
  public boolean send(byte[] frame) {
    if (frame.length == 0 || frame.length > FRAME_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a frame must have 1 to " + FRAME_BYTES_MAX + " bytes, got " + frame.length);
    }
    synchronized (link) {
      if (!link.isOpen()) {
        return false;
      }
      sendQueue.add(frame);
      queuedBytes += frame.length;
      flushSendQueue();
      if (queuedBytes > InMemNetwork.WAITING_BYTES_MAX) {
        link.abort("more than " + InMemNetwork.WAITING_BYTES_MAX + " bytes are waiting to be sent");
      }
      return sendQueue.isEmpty() && link.isOpen();
    }
  }

  private void flushSendQueue() {
    LinkEnd other = link.otherEnd(this);
    while (!sendQueue.isEmpty()
        && inFlightBytes + sendQueue.element().length <= InMemNetwork.WINDOW_BYTES) {
      byte[] frame = sendQueue.remove();
      queuedBytes -= frame.length;
      inFlightBytes += frame.length;
      other.serialExecutor.run(() -> other.deliver(frame));
    }
  }

  private void deliver(byte[] frame) {
    if (!isDeliveryStopped) {
      listener.frame(frame);
    }
  }

  @Override
  public void consumed(int frameBytes) {
    synchronized (link) {
      if (link.isOpen()) {
        link.otherEnd(this).credit(frameBytes);
      }
    }
  }

  private void credit(int frameBytes) {
    if (frameBytes < 0 || frameBytes > inFlightBytes) {
      throw new IllegalArgumentException(
          "consumed " + frameBytes + " bytes, but only " + inFlightBytes + " were received");
    }
    boolean wasBlocked = !sendQueue.isEmpty();
    inFlightBytes -= frameBytes;
    flushSendQueue();
    if (wasBlocked && sendQueue.isEmpty()) {
      serialExecutor.run(this::reportWritable);
    }
  }

  private void reportWritable() {
    if (!isDeliveryStopped) {
      listener.writable();
    }
  }

  @Override
  public void close(String reason) {
    link.closeFrom(this, reason);
  }

  @Override
  public String toString() {
    return "in-memory connection of " + transport.self() + " to " + remote;
  }
}
