package dev.pleach.adapter.webrtc.internal.signal;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import dev.pleach.adapter.webrtc.WebRtcOptions.Limit;
import dev.pleach.adapter.webrtc.internal.lane.TransportLoop;
import dev.pleach.port.Entropy;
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
public final class WebSocketSignals implements Signals {
  private static final int VERSION = 1;
  private static final int RECONNECT_MILLIS_MAX = 60_000;
  private static final int PEERS_MAX = 1_024;
  private static final int ID_CHARS_MAX = 64;
  private static final int ROOM_CHARS_MAX = 99;

  /** The error codes of refusals that may be temporary, after which the client retries the join. */
  private static final Set<String> PASSING = Set.of("token-in-use", "room-full", "server-full");

  private final URI uri;
  private final WebRtcOptions options;
  private final Entropy entropy;
  private final TransportLoop loop;
  private final Sockets sockets;
  private final Map<String, Optional<String>> rooms = new LinkedHashMap<>();
  private @Nullable Listener listener;
  private @Nullable Line line;
  private int failures;
  private boolean redialling;
  private boolean closed;

  public WebSocketSignals(
      URI uri, WebRtcOptions options, TransportLoop loop, Sockets sockets, Entropy entropy) {
    this.uri = uri;
    this.options = options;
    this.loop = loop;
    this.sockets = sockets;
    this.entropy = entropy;
  }

  @Override
  public void start(Listener heard) {
    listener = heard;
    dialIfWanted();
  }

  @Override
  public void join(String room, Optional<String> token) {
    rooms.put(room, token);
    withLine(open -> open.sendJoin(room, token));
    dialIfWanted();
  }

  @Override
  public void leave(String room) {
    rooms.remove(room);
    SignalJson leave = message("leave");
    leave.put("room", room);
    withLine(
        open -> {
          open.outbox.forget(room);
          open.send(leave);
        });
  }

  @Override
  public void send(Envelope envelope, SignalJson data) {
    withLine(open -> open.send(said(envelope, data)));
  }

  @Override
  public void greet(Envelope envelope, Supplier<SignalJson> hello) {
    withLine(open -> open.greet(envelope, hello));
  }

  private static SignalJson said(Envelope envelope, SignalJson data) {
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
    Line open = line;
    line = null;
    if (open != null) {
      open.socket.close();
    }
  }

  private static SignalJson message(String type) {
    SignalJson message = new SignalJson();
    message.put("type", type);
    return message;
  }

  private void withLine(Consumer<Line> task) {
    Line open = line;
    if (open != null && open.isWelcome) {
      task.accept(open);
    }
  }

  private void tell(Consumer<Listener> call) {
    Listener heard = listener;
    if (heard != null && !closed) {
      call.accept(heard);
    }
  }

  // ---- the connection

  /**
   * Connects if necessary. A server disconnects clients that are in no room, so the client connects
   * only when it has a room to join.
   */
  private void dialIfWanted() {
    if (listener != null && line == null && !redialling) {
      dial();
    }
  }

  private void dial() {
    redialling = false;
    if (closed || rooms.isEmpty()) {
      return;
    }
    Line next = new Line();
    line = next;
    loop.after(
        options.limit(Limit.SIGNAL_SET_UP_MILLIS_MAX),
        () -> {
          if (!next.isWelcome) {
            lost(next, uri + " did not send a welcome message");
          }
        });
  }

  private void lost(Line gone, String reason) {
    if (line == gone) {
      gone.socket.close();
      line = null;
      tell(heard -> heard.down(reason));
      redialling = true;
      loop.after(Math.max(gone.reconnectMillis, backOff()), this::dial);
    }
  }

  /**
   * Returns the next reconnect delay. The delay doubles up to a limit, and is randomly shortened by
   * up to half so that many clients do not reconnect at the same time.
   */
  private int backOff() {
    long first = options.limit(Limit.SIGNAL_REDIAL_MILLIS_FIRST);
    long most = options.limit(Limit.SIGNAL_REDIAL_MILLIS_MAX);
    long wait = Math.min(most, first << Math.min(failures, 20));
    failures++;
    return (int) (wait - random((int) Math.max(1, wait / 2)));
  }

  private int random(int bound) {
    byte[] bytes = new byte[4];
    entropy.fill(bytes);
    return Math.floorMod(ByteBuffer.wrap(bytes).getInt(), bound);
  }

  /** The state of one WebSocket connection to the server. */
  private final class Line implements Sockets.Listener {
    private final Outbox outbox = new Outbox();
    private final Pace pace = new Pace(loop::after);
    private final Sockets.Socket socket = sockets.open(uri, this);
    private boolean sending;
    private boolean isWelcome;
    private boolean heardLately = true;

    /** The rooms for which a retry of the join is scheduled. */
    private final Set<String> waiting = new HashSet<>();

    private String self = "";
    private int reconnectMillis;

    void sendJoin(String room, Optional<String> token) {
      SignalJson join = message("join");
      join.put("room", room);
      token.ifPresent(text -> join.put("token", text));
      send(join);
    }

    void send(SignalJson message) {
      if (outbox.say(message.toString())) {
        sendNext();
      } else {
        loop.execute(
            () ->
                lost(
                    this,
                    uri + " does not accept messages")); // The sender is notified in a later task.
      }
    }

    void greet(Envelope envelope, Supplier<SignalJson> hello) {
      outbox.greet(envelope.room(), envelope.to(), () -> said(envelope, hello.get()).toString());
      sendNext();
    }

    private void sendNext() {
      if (sending || line != this) {
        return;
      }
      Optional<String> next = outbox.next();
      if (next.isEmpty() || !pace.allows(next.get().length(), this::sendNext)) {
        return;
      }
      outbox.sent();
      sending = true;
      socket.send(
          next.get(),
          () -> {
            sending = false;
            sendNext();
          });
    }

    private void beat() {
      if (line != this) {
        return;
      }
      if (!heardLately) {
        gone();
        return;
      }
      heardLately = false;
      send(message("ping"));
      loop.after(options.limit(Limit.SIGNAL_SET_UP_MILLIS_MAX), this::expectAnswer);
      loop.after(options.limit(Limit.SIGNAL_PING_MILLIS), this::beat);
    }

    /**
     * Closes the connection if a ping is unanswered, because a connection can fail without notice.
     * A ping that is still queued does not count as unanswered.
     */
    private void expectAnswer() {
      if (line == this && !heardLately && outbox.isEmpty()) {
        gone();
      }
    }

    private void gone() {
      lost(this, uri + " has stopped responding");
    }

    @Override
    public void ended(String reason) {
      lost(this, reason);
    }

    @Override
    public void text(String text) {
      if (line != this) {
        return;
      }
      heardLately = true;
      try {
        take(SignalJson.parse(text));
      } catch (SignalFault fault) {
        lost(this, uri + " sent " + fault.reason());
      }
    }

    private void take(SignalJson message) throws SignalFault {
      String type = message.text("type", 32);
      switch (type) {
        case "welcome" -> welcome(message);
        case "joined" -> {
          String room = message.text("room", ROOM_CHARS_MAX);
          List<String> peers =
              message.list("peers", String.class).stream().limit(PEERS_MAX).toList();
          outbox.forget(room); // This message lists the members again.
          waiting.remove(room);
          tell(heard -> heard.joined(room, self, peers));
        }
        case "peer-joined" -> {
          String room = message.text("room", ROOM_CHARS_MAX);
          String id = message.text("id", ID_CHARS_MAX);
          tell(heard -> heard.came(room, id));
        }
        case "peer-left" -> {
          String room = message.text("room", ROOM_CHARS_MAX);
          String id = message.text("id", ID_CHARS_MAX);
          outbox.forget(room, id);
          tell(heard -> heard.memberLeft(room, id));
        }
        case "signal" -> signal(message);
        case "error" -> error(message);
        case "bye" -> bye(message);
        default -> {} // Ignore pong and the message types of a later protocol version.
      }
    }

    private void welcome(SignalJson message) throws SignalFault {
      if (message.number("version", 1_000) != VERSION) {
        throw new SignalFault("a different protocol version");
      }
      self = message.text("id", ID_CHARS_MAX);
      message.object("limits").ifPresent(pace::limits);
      if (!isWelcome) { // Start the timers only once, however often the server sends a welcome.
        isWelcome = true;
        loop.after(options.limit(Limit.SIGNAL_REDIAL_MILLIS_MAX), this::isGood);
        loop.after(options.limit(Limit.SIGNAL_PING_MILLIS), this::beat);
      }
      List<IceServer> ice = IceSettings.named(message.list("ice", SignalJson.class));
      tell(heard -> heard.up(ice));
      rooms.forEach(this::sendJoin);
    }

    /**
     * Resets the backoff once the connection has lasted. A server that disconnects right after its
     * welcome is therefore redialled more slowly than a stable server.
     */
    private void isGood() {
      if (line == this) {
        failures = 0;
      }
    }

    private void signal(SignalJson message) throws SignalFault {
      Envelope envelope =
          new Envelope(
              message.text("room", ROOM_CHARS_MAX),
              message.text("from", ID_CHARS_MAX),
              self,
              message.text("connection", ID_CHARS_MAX));
      message.object("data").ifPresent(data -> tell(heard -> heard.signal(envelope, data)));
    }

    private void error(SignalJson message) throws SignalFault {
      String code = message.text("code", 64);
      String text = message.text("message");
      if (!message.text("room").isEmpty() && !code.equals("no-such-peer")) {
        String room = message.text("room", ROOM_CHARS_MAX);
        tell(heard -> heard.refused(room, code + ": " + text));
        // Schedule at most one retry per wanted room, however many refusals the server sends and
        // for whichever rooms.
        if (PASSING.contains(code) && rooms.containsKey(room) && waiting.add(room)) {
          loop.after(options.limit(Limit.SIGNAL_REDIAL_MILLIS_MAX), () -> joinAgain(room));
        }
      }
    }

    /**
     * Retries a refused join. The cause of the refusal may have been an earlier connection of this
     * client that the server does not yet know is lost.
     */
    private void joinAgain(String room) {
      boolean isOut = waiting.remove(room);
      Optional<String> token = rooms.get(room);
      if (line == this && isOut && token != null) {
        sendJoin(room, token);
      }
    }

    /**
     * Handles the message with which a server announces its shutdown and the time to wait before
     * reconnecting.
     */
    private void bye(SignalJson message) {
      reconnectMillis = Math.min(message.number("reconnectMillis"), RECONNECT_MILLIS_MAX);
    }
  }
}
