package dev.pleach.adapter.webrtc;

import dev.pleach.adapter.webrtc.internal.signal.ProtocolViolationException;
import dev.pleach.adapter.webrtc.internal.signal.SignalJson;
import dev.pleach.adapter.webrtc.internal.signal.SignallingClient;
import dev.pleach.adapter.webrtc.internal.signal.SignallingClient.Envelope;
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
final class FakeSignallingServer {
  /** A signalling message with its envelope. */
  record Message(Envelope envelope, SignalJson data) {
    /** Returns a copy of the data, which the caller may modify. */
    SignalJson copy() {
      try {
        return SignalJson.parse(data.toString());
      } catch (ProtocolViolationException e) {
        throw new AssertionError(e);
      }
    }

    /** Returns a message that reaches no member, to substitute for a dropped or delayed message. */
    static Message undeliverable() {
      return new Message(new Envelope("elsewhere", "", "", ""), new SignalJson());
    }
  }

  private static final Executor THREAD =
      Executors.newSingleThreadExecutor(
          task -> {
            Thread created = new Thread(task, "hub");
            created.setDaemon(true);
            return created;
          });
  private final Map<String, Map<String, Client>> rooms = new HashMap<>();
  private final List<Client> clients = new ArrayList<>();
  private volatile UnaryOperator<Message> tamper = UnaryOperator.identity();
  private boolean up = true;
  private int nextMemberNumber;
  private Optional<Client> newest = Optional.empty();

  /** Returns a new client of this server, which calls its listener on the given event loop. */
  synchronized SignallingClient client(Executor loop) {
    Client created = new Client(loop);
    newest = Optional.of(created);
    return created;
  }

  /**
   * Returns the most recently created client. The creation order is deterministic, unlike the order
   * in which clients connect.
   */
  private synchronized Client newest() {
    return newest.orElseThrow();
  }

  /** Sets a function that transforms all later messages. */
  void tamper(UnaryOperator<Message> change) {
    tamper = change;
  }

  /** Stops or restarts the server. */
  void setUp(boolean isUp) {
    THREAD.execute(
        () -> {
          up = isUp;
          rooms.clear();
          for (Client client : List.copyOf(clients)) {
            if (isUp) {
              client.enterAll();
            } else {
              client.notifyListener(receiver -> receiver.down("the server is away"));
            }
          }
        });
  }

  /**
   * Simulates the death of the newest client. The server removes the client and notifies the other
   * members.
   */
  void killNewest() {
    Client client = newest();
    CompletableFuture.runAsync(
            () -> {
              clients.remove(client);
              List.copyOf(client.memberIdByRoom.keySet()).forEach(client::removeFromRoom);
            },
            THREAD)
        .join();
  }

  /**
   * Makes the newest client reconnect without the server noticing the disconnect, which leaves a
   * stale member behind.
   */
  void reconnectLeavingStaleMember() {
    Client client = newest();
    THREAD.execute(
        () -> {
          client.notifyListener(receiver -> receiver.down("lost for a moment"));
          client.enterAll();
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
    Client target = rooms.getOrDefault(envelope.room(), Map.of()).get(envelope.to());
    if (target != null) {
      target.notifyListener(receiver -> receiver.signal(envelope, data));
    }
  }

  private final class Client implements SignallingClient {
    private final Map<String, String> memberIdByRoom = new LinkedHashMap<>();
    private final Executor loop;
    private Optional<Listener> listener = Optional.empty();

    Client(Executor loop) {
      this.loop = loop;
    }

    void notifyListener(Consumer<Listener> callback) {
      loop.execute(() -> callback.accept(listener.orElseThrow()));
    }

    @Override
    public void start(Listener receiver) {
      THREAD.execute(
          () -> {
            listener = Optional.of(receiver);
            clients.add(this);
            enterAll();
          });
    }

    private void enterAll() {
      if (up) {
        notifyListener(receiver -> receiver.up(List.of()));
        List.copyOf(memberIdByRoom.keySet()).forEach(this::enter);
      }
    }

    @Override
    public void join(String room, Optional<String> token) {
      THREAD.execute(
          () -> {
            memberIdByRoom.put(room, "");
            if (up) {
              enter(room);
            }
          });
    }

    private void enter(String room) {
      String id = "member-" + nextMemberNumber++;
      memberIdByRoom.put(room, id);
      Map<String, Client> members = rooms.computeIfAbsent(room, name -> new LinkedHashMap<>());
      List<String> others = List.copyOf(members.keySet());
      notifyListener(receiver -> receiver.joined(room, id, others));
      members
          .values()
          .forEach(client -> client.notifyListener(receiver -> receiver.memberJoined(room, id)));
      members.put(id, this);
    }

    @Override
    public void redialNow() {}

    @Override
    public void leave(String room) {
      THREAD.execute(() -> removeFromRoom(room));
    }

    private void removeFromRoom(String room) {
      String id = memberIdByRoom.remove(room);
      Map<String, Client> members = rooms.getOrDefault(room, new HashMap<>());
      if (id != null && members.remove(id) != null) {
        members
            .values()
            .forEach(client -> client.notifyListener(receiver -> receiver.memberLeft(room, id)));
      }
    }

    @Override
    public void send(Envelope envelope, SignalJson data) {
      THREAD.execute(
          () -> {
            Message message = tamper.apply(new Message(envelope, data));
            if (up) {
              deliver(message.envelope(), message.data());
            }
          });
    }

    @Override
    public void sendHello(Envelope envelope, Supplier<SignalJson> hello) {
      send(envelope, hello.get());
    }

    @Override
    public void close() {
      THREAD.execute(
          () -> {
            clients.remove(this);
            List.copyOf(memberIdByRoom.keySet()).forEach(this::removeFromRoom);
          });
    }
  }
}
