package dev.pleach.adapter.webrtc.internal.jvm;

import dev.onvoid.webrtc.CreateSessionDescriptionObserver;
import dev.onvoid.webrtc.PeerConnectionObserver;
import dev.onvoid.webrtc.RTCAnswerOptions;
import dev.onvoid.webrtc.RTCConfiguration;
import dev.onvoid.webrtc.RTCDataChannel;
import dev.onvoid.webrtc.RTCDataChannelBuffer;
import dev.onvoid.webrtc.RTCDataChannelInit;
import dev.onvoid.webrtc.RTCDataChannelObserver;
import dev.onvoid.webrtc.RTCDataChannelState;
import dev.onvoid.webrtc.RTCIceCandidate;
import dev.onvoid.webrtc.RTCOfferOptions;
import dev.onvoid.webrtc.RTCPeerConnection;
import dev.onvoid.webrtc.RTCPeerConnectionState;
import dev.onvoid.webrtc.RTCSdpType;
import dev.onvoid.webrtc.RTCSessionDescription;
import dev.onvoid.webrtc.SetSessionDescriptionObserver;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnection;
import dev.pleach.adapter.webrtc.internal.signal.ProtocolViolationException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements a peer connection and its single data channel with the native WebRTC library.
 *
 * <p>Any thread may call {@link #send} and {@link #buffered}. All other methods must be called on
 * the event loop. Events are forwarded to the event loop, but messages are handled on the native
 * thread that delivers them, which must not be blocked for long. The library has one such thread,
 * its signalling thread, for all connections of the process, and a second thread for the network.
 * Sending waits only for the network thread, which never waits for Java code, so any thread may
 * send, even while it handles a message. All other native calls may wait for the signalling thread.
 * The event loop makes those calls without holding the lock that senders need.
 */
public final class NativePeerConnection implements PeerConnection {
  private static final Logger LOG = LoggerFactory.getLogger(NativePeerConnection.class);

  private final Executor loop;
  private final Executor messages;
  private final Listener listener;
  private final Object lock = new Object();
  private final RTCPeerConnection connection;
  private @Nullable RTCDataChannel channel;
  private boolean open;
  private boolean closed;

  /**
   * True once the only channel, which the offering side creates, exists. Guarded by {@link #lock}.
   */
  private boolean hasChannel;

  /**
   * The unwanted channels that the other side created. Guarded by {@link #lock} until the
   * connection is closed, and then owned by the thread that closed it.
   */
  private final List<RTCDataChannel> rejectedChannels = new ArrayList<>();

  /**
   * Creates the connection, and also the channel if this side makes the offer.
   *
   * @param messages immediately runs each task that passes a message to the listener
   */
  public NativePeerConnection(
      RTCConfiguration configuration,
      boolean offers,
      Executor loop,
      Executor messages,
      Listener listener) {
    this.loop = loop;
    this.messages = messages;
    this.listener = listener;
    hasChannel = offers;
    connection = NativeLibrary.acquireFactory().createPeerConnection(configuration, new Observer());
    if (offers) {
      RTCDataChannelInit init = new RTCDataChannelInit();
      init.ordered = true;
      init.protocol = PROTOCOL;
      adopt(connection.createDataChannel(LABEL, init));
    }
  }

  // ---- descriptions and candidates

  @Override
  public void offer(boolean restart, Consumer<String> created) {
    RTCOfferOptions options = new RTCOfferOptions();
    options.iceRestart = restart;
    connection.createOffer(options, new CreateObserver(created));
  }

  @Override
  public void answer(String offer, Consumer<String> created) throws ProtocolViolationException {
    setRemoteDescription(
        RTCSdpType.OFFER,
        offer,
        () -> connection.createAnswer(new RTCAnswerOptions(), new CreateObserver(created)));
  }

  @Override
  public void accept(String answer, Runnable onApplied) throws ProtocolViolationException {
    setRemoteDescription(RTCSdpType.ANSWER, answer, onApplied);
  }

  private void setRemoteDescription(RTCSdpType type, String sdp, Runnable callback)
      throws ProtocolViolationException {
    try {
      connection.setRemoteDescription(
          new RTCSessionDescription(type, sdp), new SetObserver(callback));
    } catch (Error e) {
      throw unreadable("a description", e);
    }
  }

  /**
   * Converts a parse failure to an exception. The library throws a plain {@link Error} when it
   * cannot parse input from an untrusted peer.
   */
  private static ProtocolViolationException unreadable(String subject, Error e) {
    if (e.getClass() != Error.class) {
      throw e;
    }
    return new ProtocolViolationException(subject + " that cannot be read: " + e.getMessage());
  }

  /**
   * Adds a remote candidate. A candidate that cannot be parsed is ignored, which only removes one
   * possible path.
   */
  @Override
  public void candidate(String mid, int line, String text) {
    try {
      connection.addIceCandidate(new RTCIceCandidate(mid, line, text));
    } catch (RuntimeException e) {
      LOG.debug("a candidate was rejected", e);
    } catch (Error e) {
      LOG.debug("a candidate was ignored", unreadable("a candidate", e));
    }
  }

  /** Sets a newly created local description and then passes it to a callback. */
  private final class CreateObserver implements CreateSessionDescriptionObserver {
    private final Consumer<String> callback;

    CreateObserver(Consumer<String> callback) {
      this.callback = callback;
    }

    @Override
    public void onSuccess(RTCSessionDescription description) {
      post(() -> set(description));
    }

    private void set(RTCSessionDescription description) {
      try {
        connection.setLocalDescription(
            description, new SetObserver(() -> callback.accept(description.sdp)));
      } catch (Error e) { // An unusual offer can produce an invalid answer.
        listener.ended(unreadable("a local description", e).reason());
      }
    }

    @Override
    public void onFailure(String error) {
      post(() -> listener.ended("no description could be created: " + error));
    }
  }

  private final class SetObserver implements SetSessionDescriptionObserver {
    private final Runnable callback;

    SetObserver(Runnable callback) {
      this.callback = callback;
    }

    @Override
    public void onSuccess() {
      post(callback);
    }

    @Override
    public void onFailure(String error) {
      post(() -> listener.ended("the description cannot be applied: " + error));
    }
  }

  // ---- the channel

  private void adopt(RTCDataChannel created) {
    synchronized (lock) {
      if (closed) {
        dispose(created);
        return;
      }
      channel = created;
    }
    created.registerObserver(
        new ChannelObserver(
            created)); // Register only once, because each registration leaks memory permanently.
    if (created.getState() == RTCDataChannelState.OPEN) {
      post(this::reportOpen);
    }
  }

  /** Handles a data channel that the other side created. */
  public void onRemoteChannel(RTCDataChannel created) {
    boolean isExpected = LABEL.equals(created.getLabel()) && PROTOCOL.equals(created.getProtocol());
    boolean isFirst;
    synchronized (lock) {
      isFirst = !hasChannel;
      hasChannel = true;
    }
    if (isExpected && isFirst) {
      adopt(created);
    } else {
      reject(created);
      post(
          () ->
              listener.ended(
                  "a channel other than the single expected channel '"
                      + LABEL
                      + "', '"
                      + PROTOCOL
                      + "'"));
    }
  }

  /**
   * Rejects a channel. The channel is freed when the connection closes, or immediately if the
   * connection is already closing or closed.
   */
  private void reject(RTCDataChannel created) {
    synchronized (lock) {
      if (!closed) {
        rejectedChannels.add(created);
        return;
      }
    }
    dispose(created);
  }

  private void reportOpen() {
    if (!open) {
      open = true;
      listener.channelOpen();
    }
  }

  @Override
  public boolean send(byte[] message) {
    synchronized (lock) {
      if (closed || channel == null) {
        return false;
      }
      try {
        // The library sends the entire backing array of a buffer, so the array has the exact
        // length.
        channel.send(new RTCDataChannelBuffer(ByteBuffer.wrap(message), true));
        return channel.getState() == RTCDataChannelState.OPEN;
      } catch (Exception _) {
        return false;
      }
    }
  }

  @Override
  public long buffered() {
    synchronized (lock) {
      return closed || channel == null ? 0 : channel.getBufferedAmount();
    }
  }

  /** Closes and frees the native objects in the order that the library requires. */
  @Override
  public void close() {
    RTCDataChannel inUse;
    synchronized (lock) {
      if (closed) {
        return;
      }
      closed = true;
      inUse = channel;
      channel = null;
    }
    // Any send in progress has finished, and no other thread can obtain the channel now.
    if (inUse != null) {
      inUse.unregisterObserver();
      inUse.close();
    }
    connection.close();
    if (inUse != null) {
      dispose(inUse);
    }
    rejectedChannels.forEach(
        NativePeerConnection::dispose); // Nothing is added to this list any more.
    rejectedChannels.clear();
    NativeLibrary.releaseFactory();
  }

  /**
   * Frees a channel. The library throws an error if its own threads still reference the channel,
   * and the channel then leaks.
   */
  private static void dispose(RTCDataChannel channel) {
    try {
      channel.dispose();
    } catch (VirtualMachineError fatal) {
      throw fatal;
    } catch (Error inUse) {
      LOG.debug("a data channel could not be freed", inUse);
    }
  }

  private void post(Runnable task) {
    loop.execute(
        () -> {
          if (!closed) {
            task.run();
          }
        });
  }

  // ---- on native threads

  private final class ChannelObserver implements RTCDataChannelObserver {
    private final RTCDataChannel observed;

    ChannelObserver(RTCDataChannel observed) {
      this.observed = observed;
    }

    @Override
    public void onBufferedAmountChange(
        long previous) {} // This release of the library never calls this method.

    @Override
    public void onStateChange() {
      RTCDataChannelState state = observed.getState();
      if (state == RTCDataChannelState.OPEN) {
        post(NativePeerConnection.this::reportOpen);
      } else if (state == RTCDataChannelState.CLOSING || state == RTCDataChannelState.CLOSED) {
        post(() -> listener.ended("the channel closed"));
      }
    }

    @Override
    public void onMessage(RTCDataChannelBuffer buffer) {
      byte[] copy =
          new byte[buffer.data.remaining()]; // The buffer is freed when this method returns.
      buffer.data.get(copy);
      messages.execute(() -> listener.message(copy));
    }
  }

  private final class Observer implements PeerConnectionObserver {
    @Override
    public void onIceCandidate(RTCIceCandidate candidate) {
      post(() -> listener.candidate(candidate.sdpMid, candidate.sdpMLineIndex, candidate.sdp));
    }

    @Override
    public void onConnectionChange(RTCPeerConnectionState state) {
      switch (state) {
        case CONNECTED -> post(listener::connected);
        case DISCONNECTED, FAILED -> post(listener::disconnected);
        case CLOSED -> post(() -> listener.ended("the connection closed"));
        default -> {}
      }
    }

    @Override
    public void onDataChannel(RTCDataChannel offered) {
      NativePeerConnection.this.onRemoteChannel(offered);
    }
  }
}
