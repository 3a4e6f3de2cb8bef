package dev.pleach.adapter.libp2p.internal.host;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import dev.pleach.port.Route;
import dev.pleach.port.TransportException;
import dev.pleach.port.TransportListener;
import dev.pleach.port.support.SendQueue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the {@link Connection} port on one sync stream.
 *
 * <p>Two threads use an instance. On the caller's thread, {@link #send} and {@link #consumed}
 * update counters, queue frames and schedule work on the event loop. The event loop moves frames
 * from the queue to the stream, and from the stream to the listener. Listener calls are serial,
 * because all of them run on the event loop.
 *
 * <p>Outgoing frames are buffered in two places: in the queue of this class and in the muxer. Until
 * the connection is reported, incoming frames are buffered as bytes within the window that was
 * granted to the peer.
 */
final class SyncConnection implements Connection, SyncStream.Receiver {
  /** Receives notifications, on any thread, when the connection opens and closes. */
  interface Owner {
    void opened(SyncConnection connection);

    /**
     * Reports that the connection is closing, before the listener is notified. From this point, the
     * peer can be dialled again.
     */
    void ending(SyncConnection connection);
  }

  private static final Logger LOG = LoggerFactory.getLogger(SyncConnection.class);

  private final Link link;
  private final Owner owner;
  private final CompletableFuture<PeerId> opened = new CompletableFuture<>();

  private final SendQueue unsent;
  private final AtomicBoolean isSendScheduled = new AtomicBoolean();

  private final AtomicLong unconsumedBytes = new AtomicLong();
  private final AtomicLong consumedBytes = new AtomicLong();
  private final AtomicBoolean isGrantScheduled = new AtomicBoolean();

  private final AtomicBoolean ended = new AtomicBoolean();

  /** Set on the event loop when the protocol has been negotiated. */
  private @Nullable SyncStream stream;

  private boolean streamWritable = true;

  /**
   * Accessed only on the event loop. Empty before the connection is reported and after it has
   * closed.
   */
  private Optional<ConnectionListener> listener = Optional.empty();

  private Runnable afterEnd = () -> {};

  SyncConnection(Link link, Owner owner, Libp2pOptions options) {
    this.link = link;
    this.owner = owner;
    this.unsent =
        new SendQueue(
            this,
            0,
            options.limit(Limit.FRAMES_UNSENT_BYTES_HIGH),
            options.limit(Limit.FRAMES_UNSENT_BYTES_MAX));
  }

  Link link() {
    return link;
  }

  /**
   * Returns a future that completes when the connection has been reported to the listener, and
   * fails if it never will be.
   */
  CompletableFuture<PeerId> opened() {
    return opened;
  }

  boolean isEnded() {
    return ended.get();
  }

  // ---- Connection methods

  @Override
  public PeerId remote() {
    return link.remote();
  }

  @Override
  public boolean isDialler() {
    return link.isDialer();
  }

  @Override
  public Route route() {
    return link.isRelayed() ? Route.RELAYED : Route.DIRECT;
  }

  @Override
  public int frameBytesMax() {
    return SyncStream.BODY_BYTES_MAX;
  }

  @Override
  public boolean send(byte[] frame) {
    return unsent.send(
        frame,
        () -> {
          if (isSendScheduled.compareAndSet(false, true)) {
            link.execute(this::sendQueued);
          }
        });
  }

  @Override
  public void consumed(int frameBytes) {
    if (ended.get()) {
      return;
    }
    if (frameBytes < 0 || unconsumedBytes.addAndGet(-frameBytes) < 0) {
      throw new IllegalArgumentException("consumed more than was received: " + frameBytes);
    }
    consumedBytes.addAndGet(frameBytes);
    if (isGrantScheduled.compareAndSet(false, true)) {
      link.execute(this::grantWindow);
    }
  }

  @Override
  public void close(String reason) {
    finish(reason);
    link.close(reason);
  }

  // ---- on the event loop

  @Override
  public void opened(SyncStream opening) {
    stream = opening;
    owner.opened(this);
  }

  /**
   * Reports the connection to the listener, and delivers the frames that have already arrived. The
   * owner calls this method once, on the event loop.
   *
   * @param onClosed runs after the listener has been notified of the close, or when it is certain
   *     that the connection will never be reported
   */
  void report(TransportListener callback, Runnable onClosed) {
    if (ended.get()) {
      onClosed.run();
      return;
    }
    afterEnd = onClosed;
    try {
      listener = Optional.of(callback.connected(this));
      opened.complete(remote());
    } catch (RuntimeException | Error e) {
      logListenerFailure(e);
      close("the listener failed: " + e);
    }
    resume();
  }

  /**
   * Calls the listener, if there is one. An exception from the listener is logged and does not
   * close the connection.
   */
  private void notifyListener(Consumer<ConnectionListener> call) {
    try {
      listener.ifPresent(call);
    } catch (RuntimeException | Error e) {
      logListenerFailure(e);
    }
  }

  private void logListenerFailure(Throwable cause) {
    LOG.error("a listener of the connection with {} failed", remote(), cause);
  }

  private void sendQueued() {
    isSendScheduled.set(false);
    SyncStream open = stream;
    if (open == null) {
      return;
    }
    while (streamWritable) {
      Optional<byte[]> frame = unsent.next(Long.MAX_VALUE);
      if (frame.isEmpty()) {
        break;
      }
      streamWritable = open.send(frame.get());
    }
    if (unsent.isWritableAgain()) {
      notifyListener(ConnectionListener::writable);
    }
  }

  @Override
  public void writable() {
    streamWritable = true;
    sendQueued();
  }

  private void grantWindow() {
    isGrantScheduled.set(false);
    SyncStream open = stream;
    if (open != null) {
      open.consumed((int) consumedBytes.getAndSet(0));
    }
  }

  @Override
  public boolean wantsFrame() {
    return listener.isPresent() && !ended.get();
  }

  @Override
  public void frame(byte[] body) {
    unconsumedBytes.addAndGet(body.length);
    notifyListener(callback -> callback.frame(body));
  }

  private void resume() {
    SyncStream open = stream;
    try {
      if (open != null) {
        open.resume();
      }
    } catch (WireFault fault) {
      link.fail(fault);
    }
  }

  @Override
  public void ended(String reason) {
    finish(reason);
    link.fail(new WireFault(WireFault.Kind.CLOSED, "the sync stream ended: " + reason));
  }

  /**
   * Closes the connection. Further calls have no effect. The listener is notified on the event
   * loop, after any listener call in progress.
   */
  void finish(String reason) {
    if (ended.compareAndSet(false, true)) {
      unsent.end();
      owner.ending(this);
      if (!link.execute(() -> notifyClosed(reason))) {
        notifyClosed(reason); // The event loop has stopped, so no other thread calls the listener.
      }
      opened.completeExceptionally(new TransportException(remote() + ": " + reason));
    }
  }

  private void notifyClosed(String reason) {
    notifyListener(callback -> callback.closed(reason));
    listener = Optional.empty();
    afterEnd.run();
  }
}
