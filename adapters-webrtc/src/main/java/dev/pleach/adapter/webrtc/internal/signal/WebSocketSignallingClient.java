package dev.pleach.adapter.webrtc.internal.signal;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import dev.pleach.adapter.webrtc.WebRtcOptions.Limit;
import dev.pleach.adapter.webrtc.internal.address.JoinTokens;
import dev.pleach.adapter.webrtc.internal.eventloop.TransportLoop;
import dev.pleach.dag.internal.ExponentialBackoff;
import dev.pleach.dag.sync.internal.IdleTick;
import dev.pleach.port.Entropy;
import dev.pleach.port.SignalAddress;
import dev.pleach.port.Ticker;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a signalling server over a WebSocket. The client reconnects automatically with
 * bounded exponential backoff, and then rejoins its rooms.
 */
public final class WebSocketSignallingClient implements SignallingClient {
  private static final int VERSION = 1;
  private static final int RECONNECT_MILLIS_MAX = 60_000;
  private static final int PEERS_MAX = 1_024;
  private static final int ID_CHARS_MAX = 64;
  private static final int ROOM_CHARS_MAX = 99;

  /** The error codes of refusals that may be temporary, after which the client retries the join. */
  private static final Set<String> TRANSIENT_ERRORS =
      Set.of("token-in-use", "room-full", "server-full");

  private final URI uri;

  /**
   * The join token from the server's address. The token is sent in each join instead of in the URL,
   * because proxies and browsers log URLs.
   */
  private final Optional<String> addressToken;

  private final WebRtcOptions options;
  private final Entropy entropy;
  private final Ticker ticker;
  private final TransportLoop loop;
  private final WebSocketFactory sockets;
  private final Map<String, Optional<String>> rooms = new LinkedHashMap<>();
  private @Nullable Listener listener;
  private @Nullable ServerConnection connection;
  private int failures;

  /** The lost connection whose reconnect delay is running. */
  private @Nullable ServerConnection lost;

  private boolean closed;

  public WebSocketSignallingClient(
      URI uri,
      WebRtcOptions options,
      TransportLoop loop,
      WebSocketFactory sockets,
      Entropy entropy,
      Ticker ticker) {
    // A parameter of another form may be meant for a proxy, and therefore stays in the URL.
    this.addressToken = new SignalAddress(uri.toString()).token().filter(JoinTokens::isToken);
    this.uri =
        addressToken.isPresent() ? URI.create(SignalAddress.withoutToken(uri.toString())) : uri;
    this.options = options;
    this.loop = loop;
    this.sockets = sockets;
    this.entropy = entropy;
    this.ticker = ticker;
  }

  @Override
  public void start(Listener callbacks) {
    listener = callbacks;
    dialIfWanted();
  }

  @Override
  public void join(String room, Optional<String> token) {
    rooms.put(room, token);
    withConnection(open -> open.sendJoin(room, token));
    dialIfWanted();
  }

  @Override
  public void redialNow() {
    failures = 0;
    lost = null;
    dialIfWanted();
  }

  @Override
  public void leave(String room) {
    rooms.remove(room);
    SignalJson leave = message("leave");
    leave.put("room", room);
    withConnection(
        open -> {
          open.outbox.dropHellos(room);
          open.send(leave);
        });
  }

  @Override
  public void send(Envelope envelope, SignalJson data) {
    withConnection(open -> open.send(signalMessage(envelope, data)));
  }

  @Override
  public void sendHello(Envelope envelope, Supplier<SignalJson> hello) {
    withConnection(open -> open.sendHello(envelope, hello));
  }

  private static SignalJson signalMessage(Envelope envelope, SignalJson data) {
    SignalJson signal = message("signal");
    signal.put("room", envelope.room());
    signal.put("to", envelope.to());
    signal.put("connection", envelope.connection());
    signal.put("data", data);
    return signal;
  }

  @Override
  public void close() {
    closed = true;
    ServerConnection open = connection;
    connection = null;
    if (open != null) {
      open.socket.close();
    }
  }

  private static SignalJson message(String type) {
    SignalJson message = new SignalJson();
    message.put("type", type);
    return message;
  }

  private void withConnection(Consumer<ServerConnection> task) {
    ServerConnection open = connection;
    if (open != null && open.isWelcomed) {
      task.accept(open);
    }
  }

  private void notifyListener(Consumer<Listener> call) {
    Listener callbacks = listener;
    if (callbacks != null && !closed) {
      call.accept(callbacks);
    }
  }

  // ---- the connection

  /**
   * Connects if necessary. A server disconnects clients that are in no room, so the client connects
   * only when it has a room to join.
   */
  private void dialIfWanted() {
    if (listener != null && connection == null && lost == null) {
      dial();
    }
  }

  private void dial() {
    lost = null;
    if (closed || rooms.isEmpty()) {
      return;
    }
    ServerConnection next = new ServerConnection();
    connection = next;
    loop.after(
        options.limit(Limit.SIGNAL_SET_UP_MILLIS_MAX),
        () -> {
          if (!next.isWelcomed) {
            onConnectionLost(next, uri + " did not send a welcome message");
          }
        });
  }

  private void onConnectionLost(ServerConnection failed, String reason) {
    if (connection == failed) {
      failed.socket.close();
      connection = null;
      notifyListener(callbacks -> callbacks.down(SignalAddress.withoutToken(reason)));
      lost = failed;
      loop.after(Math.max(failed.reconnectMillis, backOff()), () -> redialAfter(failed));
    }
  }

  /** Ends a reconnect delay, unless {@link #redialNow} has already ended the delay. */
  private void redialAfter(ServerConnection failed) {
    if (lost == failed) {
      dial();
    }
  }

  /**
   * Returns the next reconnect delay. The delay doubles up to a limit, and is randomly shortened by
   * up to half so that many clients do not reconnect at the same time.
   */
  private int backOff() {
    long first = options.limit(Limit.SIGNAL_REDIAL_MILLIS_FIRST);
    long max = options.limit(Limit.SIGNAL_REDIAL_MILLIS_MAX);
    long wait = ExponentialBackoff.delay(first, Math.min(failures, 20), max);
    failures++;
    return (int) (wait - random((int) Math.max(1, wait / 2)));
  }

  private int random(int bound) {
    byte[] bytes = new byte[4];
    entropy.fill(bytes);
    return Math.floorMod(ByteBuffer.wrap(bytes).getInt(), bound);
  }

  /** The state of one WebSocket connection to the server. */
  private final class ServerConnection implements WebSocketFactory.Listener {
    private final Outbox outbox = new Outbox();
    private final SendRateLimiter rateLimiter = new SendRateLimiter(loop::after, ticker);
    private final WebSocketFactory.Socket socket = sockets.open(uri, this);
    private boolean sending;
    private boolean isWelcomed;
    private boolean hasReceivedSincePing = true;

    /** The rooms for which a retry of the join is scheduled. */
    private final Set<String> roomsToRetry = new HashSet<>();

    private String self = "";
    private int reconnectMillis;

    void sendJoin(String room, Optional<String> token) {
      SignalJson join = message("join");
      join.put("room", room);
      token.or(() -> addressToken).ifPresent(text -> join.put("token", text));
      send(join);
    }

    void send(SignalJson message) {
      if (outbox.enqueue(message.toString())) {
        sendNext();
      } else {
        loop.execute(
            () ->
                onConnectionLost(
                    this,
                    uri + " does not accept messages")); // The sender is notified in a later task.
      }
    }

    void sendHello(Envelope envelope, Supplier<SignalJson> hello) {
      outbox.enqueueHello(
          envelope.room(), envelope.to(), () -> signalMessage(envelope, hello.get()).toString());
      sendNext();
    }

    private void sendNext() {
      if (sending || connection != this) {
        return;
      }
      Optional<String> next = outbox.next();
      if (next.isEmpty() || !rateLimiter.tryAcquire(next.get().length(), this::sendNext)) {
        return;
      }
      outbox.markSent();
      sending = true;
      socket.send(
          next.get(),
          () -> {
            sending = false;
            sendNext();
          });
    }

    private void heartbeat() {
      if (connection != this) {
        return;
      }
      if (!hasReceivedSincePing && !rateLimiter.isWaiting()) {
        onTimeout();
        return;
      }
      hasReceivedSincePing = false;
      send(message("ping"));
      int nextMillis = millisUntilPing();
      int answerMillis = options.limit(Limit.SIGNAL_SET_UP_MILLIS_MAX);
      if (answerMillis < nextMillis) { // A later check would judge the answer to the next ping.
        loop.after(answerMillis, this::checkPingAnswered);
      }
      loop.after(nextMillis, this::heartbeat);
    }

    /** Returns the time until the next ping, which leaves together with other periodic messages. */
    private int millisUntilPing() {
      long millis =
          IdleTick.millisUntil(loop.unixMillis(), options.limit(Limit.SIGNAL_PING_MILLIS));
      return (int) Math.min(millis, Integer.MAX_VALUE);
    }

    /**
     * Closes the connection if a ping is unanswered, because a connection can fail without notice.
     * A ping that is still queued does not count as unanswered.
     */
    private void checkPingAnswered() {
      if (connection == this && !hasReceivedSincePing && outbox.isEmpty()) {
        onTimeout();
      }
    }

    private void onTimeout() {
      onConnectionLost(this, uri + " has stopped responding");
    }

    @Override
    public void ended(String reason) {
      onConnectionLost(this, reason);
    }

    @Override
    public void text(String text) {
      if (connection != this) {
        return;
      }
      hasReceivedSincePing = true;
      try {
        handleMessage(SignalJson.parse(text));
      } catch (ProtocolViolationException fault) {
        onConnectionLost(this, uri + " sent " + fault.reason());
      }
    }

    private void handleMessage(SignalJson message) throws ProtocolViolationException {
      String type = message.text("type", 32);
      switch (type) {
        case "welcome" -> handleWelcome(message);
        case "joined" -> {
          String room = message.text("room", ROOM_CHARS_MAX);
          List<String> peers =
              message.list("peers", String.class).stream().limit(PEERS_MAX).toList();
          outbox.dropHellos(room); // This message lists the members again.
          roomsToRetry.remove(room);
          notifyListener(callbacks -> callbacks.joined(room, self, peers));
        }
        case "peer-joined" -> {
          String room = message.text("room", ROOM_CHARS_MAX);
          String id = message.text("id", ID_CHARS_MAX);
          notifyListener(callbacks -> callbacks.memberJoined(room, id));
        }
        case "peer-left" -> {
          String room = message.text("room", ROOM_CHARS_MAX);
          String id = message.text("id", ID_CHARS_MAX);
          outbox.dropHellos(room, id);
          notifyListener(callbacks -> callbacks.memberLeft(room, id));
        }
        case "signal" -> handleSignal(message);
        case "error" -> handleError(message);
        case "bye" -> handleBye(message);
        default -> {} // Ignore pong and the message types of a later protocol version.
      }
    }

    private void handleWelcome(SignalJson message) throws ProtocolViolationException {
      if (message.number("version", 1_000) != VERSION) {
        throw new ProtocolViolationException("a different protocol version");
      }
      self = message.text("id", ID_CHARS_MAX);
      message.object("limits").ifPresent(rateLimiter::setLimits);
      if (!isWelcomed) { // Start the timers only once, however often the server sends a welcome.
        isWelcomed = true;
        loop.after(options.limit(Limit.SIGNAL_REDIAL_MILLIS_MAX), this::resetBackoff);
        loop.after(millisUntilPing(), this::heartbeat);
      }
      List<IceServer> ice = IceServerRegistry.parseAnnounced(message.list("ice", SignalJson.class));
      notifyListener(callbacks -> callbacks.up(ice));
      rooms.forEach(this::sendJoin);
    }

    /**
     * Resets the backoff once the connection has lasted. A server that disconnects right after its
     * welcome is therefore redialled more slowly than a stable server.
     */
    private void resetBackoff() {
      if (connection == this) {
        failures = 0;
      }
    }

    private void handleSignal(SignalJson message) throws ProtocolViolationException {
      Envelope envelope =
          new Envelope(
              message.text("room", ROOM_CHARS_MAX),
              message.text("from", ID_CHARS_MAX),
              self,
              message.text("connection", ID_CHARS_MAX));
      message
          .object("data")
          .ifPresent(data -> notifyListener(callbacks -> callbacks.signal(envelope, data)));
    }

    private void handleError(SignalJson message) throws ProtocolViolationException {
      String code = message.text("code", 64);
      String text = message.text("message");
      if (!message.text("room").isEmpty() && !code.equals("no-such-peer")) {
        String room = message.text("room", ROOM_CHARS_MAX);
        notifyListener(callbacks -> callbacks.refused(room, code + ": " + text));
        // Schedule at most one retry per wanted room, however many refusals the server sends and
        // for whichever rooms.
        if (TRANSIENT_ERRORS.contains(code) && rooms.containsKey(room) && roomsToRetry.add(room)) {
          loop.after(options.limit(Limit.SIGNAL_REDIAL_MILLIS_MAX), () -> retryJoin(room));
        }
      }
    }

    /**
     * Retries a refused join. The cause of the refusal may have been an earlier connection of this
     * client that the server does not yet know is lost.
     */
    private void retryJoin(String room) {
      boolean isRetryPending = roomsToRetry.remove(room);
      Optional<String> token = rooms.get(room);
      if (connection == this && isRetryPending && token != null) {
        sendJoin(room, token);
      }
    }

    /**
     * Handles the message with which a server announces its shutdown and the time to wait before
     * reconnecting.
     */
    private void handleBye(SignalJson message) {
      reconnectMillis = Math.min(message.number("reconnectMillis"), RECONNECT_MILLIS_MAX);
    }
  }
}
