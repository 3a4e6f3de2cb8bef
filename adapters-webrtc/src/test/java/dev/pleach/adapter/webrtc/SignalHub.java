package dev.pleach.adapter.webrtc;

import dev.pleach.adapter.webrtc.internal.signal.SignalFault;
import dev.pleach.adapter.webrtc.internal.signal.SignalJson;
import dev.pleach.adapter.webrtc.internal.signal.Signals;
import dev.pleach.adapter.webrtc.internal.signal.Signals.Envelope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** An in-process signalling server that lets a test modify, drop and inject messages. */
final class SignalHub {
  /** A signalling message with its envelope. */
  record Said(Envelope envelope, SignalJson data) {
    /** Returns a copy of the data, which the caller may modify. */
    SignalJson copy() {
      try {
        return SignalJson.parse(data.toString());
      } catch (SignalFault e) {
        throw new AssertionError(e);
      }
    }

    /** Returns a message that reaches no member, to substitute for a dropped or delayed message. */
    static Said toNobody() {
      return new Said(new Envelope("elsewhere", "", "", ""), new SignalJson());
    }
  }

  private static final Executor THREAD =
      Executors.newSingleThreadExecutor(
          task -> {
            Thread made = new Thread(task, "hub");
            made.setDaemon(true);
            return made;
          });
  private final Map<String, Map<String, Seat>> rooms = new HashMap<>();
  private final List<Seat> seats = new ArrayList<>();
  private volatile UnaryOperator<Said> tamper = UnaryOperator.identity();
  private boolean up = true;
  private int numbered;
  private Optional<Seat> newest = Optional.empty();

  /** Returns a new client of this server, which calls its listener on the given event loop. */
  synchronized Signals client(Executor loop) {
    Seat made = new Seat(loop);
    newest = Optional.of(made);
    return made;
  }

  /**
   * Returns the most recently created client. The creation order is deterministic, unlike the order
   * in which clients connect.
   */
  private synchronized Seat newest() {
    return newest.orElseThrow();
  }

  /** Sets a function that transforms all later messages. */
  void tamper(UnaryOperator<Said> change) {
    tamper = change;
  }

  /** Stops or restarts the server. */
  void setUp(boolean isUp) {
    THREAD.execute(
        () -> {
          up = isUp;
          rooms.clear();
          for (Seat seat : List.copyOf(seats)) {
            if (isUp) {
              seat.enterAll();
            } else {
              seat.tell(heard -> heard.down("the server is away"));
            }
          }
        });
  }

  /**
   * Simulates the death of the newest client. The server removes the client and notifies the other
   * members.
   */
  void killNewest() {
    Seat seat = newest();
    CompletableFuture.runAsync(
            () -> {
              seats.remove(seat);
              List.copyOf(seat.wanted.keySet()).forEach(seat::goneFrom);
            },
            THREAD)
        .join();
  }

  /**
   * Makes the newest client reconnect without the server noticing the disconnect, which leaves a
   * stale member behind.
   */
  void leaveGhost() {
    Seat seat = newest();
    THREAD.execute(
        () -> {
          seat.tell(heard -> heard.down("lost for a moment"));
          seat.enterAll();
        });
  }

  /**
   * Sends a message in the name of a member, as a malicious server or a member that replays an old
   * message could.
   */
  void inject(Envelope envelope, SignalJson data) {
    THREAD.execute(() -> deliver(envelope, data));
  }

  private void deliver(Envelope envelope, SignalJson data) {
    Seat target = rooms.getOrDefault(envelope.room(), Map.of()).get(envelope.to());
    if (target != null) {
      target.tell(heard -> heard.signal(envelope, data));
    }
  }

  private final class Seat implements Signals {
    private final Map<String, String> wanted = new LinkedHashMap<>();
    private final Executor loop;
    private Optional<Listener> listener = Optional.empty();

    Seat(Executor loop) {
      this.loop = loop;
    }

    void tell(Consumer<Listener> call) {
      loop.execute(() -> call.accept(listener.orElseThrow()));
    }

    @Override
    public void start(Listener heard) {
      THREAD.execute(
          () -> {
            listener = Optional.of(heard);
            seats.add(this);
            enterAll();
          });
    }

    private void enterAll() {
      if (up) {
        tell(heard -> heard.up(List.of()));
        List.copyOf(wanted.keySet()).forEach(this::enter);
      }
    }

    @Override
    public void join(String room, Optional<String> token) {
      THREAD.execute(
          () -> {
            wanted.put(room, "");
            if (up) {
              enter(room);
            }
          });
    }

    private void enter(String room) {
      String id = "member-" + numbered++;
      wanted.put(room, id);
      Map<String, Seat> members = rooms.computeIfAbsent(room, name -> new LinkedHashMap<>());
      List<String> others = List.copyOf(members.keySet());
      tell(heard -> heard.joined(room, id, others));
      members.values().forEach(seat -> seat.tell(heard -> heard.came(room, id)));
      members.put(id, this);
    }

    @Override
    public void leave(String room) {
      THREAD.execute(() -> goneFrom(room));
    }

    private void goneFrom(String room) {
      String id = wanted.remove(room);
      Map<String, Seat> members = rooms.getOrDefault(room, new HashMap<>());
      if (id != null && members.remove(id) != null) {
        members.values().forEach(seat -> seat.tell(heard -> heard.left(room, id)));
      }
    }

    @Override
    public void send(Envelope envelope, SignalJson data) {
      THREAD.execute(
          () -> {
            Said said = tamper.apply(new Said(envelope, data));
            if (up) {
              deliver(said.envelope(), said.data());
            }
          });
    }

    @Override
    public void greet(Envelope envelope, Supplier<SignalJson> hello) {
      send(envelope, hello.get());
    }

    @Override
    public void close() {
      THREAD.execute(
          () -> {
            seats.remove(this);
            List.copyOf(wanted.keySet()).forEach(this::goneFrom);
          });
    }
  }
}
