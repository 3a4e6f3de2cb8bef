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
import dev.onvoid.webrtc.RTCStats;
import dev.onvoid.webrtc.RTCStatsType;
import dev.onvoid.webrtc.SetSessionDescriptionObserver;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnection;
import dev.pleach.adapter.webrtc.internal.signal.SignalFault;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
public final class NativePeer implements PeerConnection {
  private static final Logger LOG = LoggerFactory.getLogger(NativePeer.class);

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
  private final List<RTCDataChannel> refused = new ArrayList<>();

  /**
   * Creates the connection, and also the channel if this side makes the offer.
   *
   * @param messages immediately runs each task that passes a message to the listener
   */
  public NativePeer(
      RTCConfiguration configuration,
      boolean offers,
      Executor loop,
      Executor messages,
      Listener listener) {
    this.loop = loop;
    this.messages = messages;
    this.listener = listener;
    hasChannel = offers;
    connection = Natives.hold().createPeerConnection(configuration, new Observer());
    if (offers) {
      RTCDataChannelInit init = new RTCDataChannelInit();
      init.ordered = true;
      init.protocol = PROTOCOL;
      adopt(connection.createDataChannel(LABEL, init));
    }
  }

  // ---- descriptions and candidates

  @Override
  public void offer(boolean restart, Consumer<String> made) {
    RTCOfferOptions options = new RTCOfferOptions();
    options.iceRestart = restart;
    connection.createOffer(options, new Made(made));
  }

  @Override
  public void answer(String offer, Consumer<String> made) throws SignalFault {
    take(
        RTCSdpType.OFFER,
        offer,
        () -> connection.createAnswer(new RTCAnswerOptions(), new Made(made)));
  }

  @Override
  public void accept(String answer, Runnable taken) throws SignalFault {
    take(RTCSdpType.ANSWER, answer, taken);
  }

  private void take(RTCSdpType type, String sdp, Runnable then) throws SignalFault {
    try {
      connection.setRemoteDescription(new RTCSessionDescription(type, sdp), new Done(then));
    } catch (Error e) {
      throw unreadable("a description", e);
    }
  }

  /**
   * Converts a parse failure to an exception. The library throws a plain {@link Error} when it
   * cannot parse input from an untrusted peer.
   */
  private static SignalFault unreadable(String what, Error e) {
    if (e.getClass() != Error.class) {
      throw e;
    }
    return new SignalFault(what + " that cannot be read: " + e.getMessage());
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
  private final class Made implements CreateSessionDescriptionObserver {
    private final Consumer<String> then;

    Made(Consumer<String> then) {
      this.then = then;
    }

    @Override
    public void onSuccess(RTCSessionDescription description) {
      post(() -> set(description));
    }

    private void set(RTCSessionDescription description) {
      try {
        connection.setLocalDescription(description, new Done(() -> then.accept(description.sdp)));
      } catch (Error e) { // An unusual offer can produce an invalid answer.
        listener.ended(unreadable("a local description", e).reason());
      }
    }

    @Override
    public void onFailure(String error) {
      post(() -> listener.ended("no description could be created: " + error));
    }
  }

  private final class Done implements SetSessionDescriptionObserver {
    private final Runnable then;

    Done(Runnable then) {
      this.then = then;
    }

    @Override
    public void onSuccess() {
      post(then);
    }

    @Override
    public void onFailure(String error) {
      post(() -> listener.ended("the description cannot be applied: " + error));
    }
  }

  // ---- the channel

  private void adopt(RTCDataChannel made) {
    synchronized (lock) {
      if (closed) {
        dispose(made);
        return;
      }
      channel = made;
    }
    made.registerObserver(
        new ChannelObserver(
            made)); // Register only once, because each registration leaks memory permanently.
    if (made.getState() == RTCDataChannelState.OPEN) {
      post(this::opened);
    }
  }

  /** Handles a data channel that the other side created. */
  public void offered(RTCDataChannel made) {
    boolean isOurs = LABEL.equals(made.getLabel()) && PROTOCOL.equals(made.getProtocol());
    boolean isFirst;
    synchronized (lock) {
      isFirst = !hasChannel;
      hasChannel = true;
    }
    if (isOurs && isFirst) {
      adopt(made);
    } else {
      refuse(made);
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
  private void refuse(RTCDataChannel made) {
    synchronized (lock) {
      if (!closed) {
        refused.add(made);
        return;
      }
    }
    dispose(made);
  }

  private void opened() {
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
      } catch (Exception e) {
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

  /**
   * Reports the types of the selected candidate pair with the local type first, such as {@code
   * host-host} or {@code relay-srflx}. Reports an empty string if the ends are not connected.
   */
  public void path(Consumer<String> then) {
    connection.getStats(report -> post(() -> then.accept(path(report.getStats()))));
  }

  private static String path(Map<String, RTCStats> all) {
    return all.values().stream()
        .filter(one -> one.getType() == RTCStatsType.TRANSPORT)
        .map(transport -> referred(all, transport, "selectedCandidatePairId"))
        .flatMap(Optional::stream)
        .map(
            pair ->
                kind(all, pair, "localCandidateId") + "-" + kind(all, pair, "remoteCandidateId"))
        .findFirst()
        .orElse("");
  }

  private static String kind(Map<String, RTCStats> all, RTCStats pair, String attribute) {
    return referred(all, pair, attribute)
        .map(candidate -> String.valueOf(candidate.getAttributes().get("candidateType")))
        .orElse("");
  }

  private static Optional<RTCStats> referred(
      Map<String, RTCStats> all, RTCStats from, String attribute) {
    return Optional.ofNullable(from.getAttributes().get(attribute))
        .flatMap(id -> Optional.ofNullable(all.get(String.valueOf(id))));
  }

  /** Closes and frees the native objects in the order that the library requires. */
  @Override
  public void close() {
    RTCDataChannel held;
    synchronized (lock) {
      if (closed) {
        return;
      }
      closed = true;
      held = channel;
      channel = null;
    }
    // Any send in progress has finished, and no other thread can obtain the channel now.
    if (held != null) {
      held.unregisterObserver();
      held.close();
    }
    connection.close();
    if (held != null) {
      dispose(held);
    }
    refused.forEach(NativePeer::dispose); // Nothing is added to this list any more.
    refused.clear();
    Natives.letGo();
  }

  /**
   * Frees a channel. The library throws an error if its own threads still reference the channel,
   * and the channel then leaks.
   */
  private static void dispose(RTCDataChannel channel) {
    try {
      channel.dispose();
    } catch (VirtualMachineError ours) {
      throw ours;
    } catch (Error held) {
      LOG.debug("a data channel could not be freed", held);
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
        post(NativePeer.this::opened);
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
      NativePeer.this.offered(offered);
    }
  }
}
