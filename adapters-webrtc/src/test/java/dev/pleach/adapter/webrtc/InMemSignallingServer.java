package dev.pleach.adapter.webrtc;

import dev.pleach.adapter.webrtc.internal.eventloop.TransportLoop;
import dev.pleach.adapter.webrtc.internal.signal.ProtocolViolationException;
import dev.pleach.adapter.webrtc.internal.signal.SignalJson;
import dev.pleach.adapter.webrtc.internal.signal.WebSocketFactory;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** An in-memory signalling server that implements the protocol in docs/spec/signalling.md. */
final class InMemSignallingServer {
  private final Map<String, Map<String, Client>> rooms = new HashMap<>();
  private int nextMemberNumber;

  /**
   * Returns a socket factory for one transport. Every socket connects to this server, whatever the
   * address.
   */
  WebSocketFactory sockets(TransportLoop loop) {
    return (uri, listener) -> {
      Client client = new Client(loop, listener);
      client.welcome();
      return client;
    };
  }

  private static SignalJson message(String type, String room) {
    SignalJson message = new SignalJson();
    message.put("type", type);
    message.put("room", room);
    return message;
  }

  private final class Client implements WebSocketFactory.Socket {
    private final TransportLoop loop;
    private final WebSocketFactory.Listener listener;
    private final String id;

    Client(TransportLoop loop, WebSocketFactory.Listener listener) {
      this.loop = loop;
      this.listener = listener;
      synchronized (InMemSignallingServer.this) {
        id = "member-" + nextMemberNumber++;
      }
    }

    private void deliver(String text) {
      loop.execute(() -> listener.text(text));
    }

    void welcome() {
      deliver(
          "{\"type\":\"welcome\",\"version\":1,\"id\":\""
              + id
              + "\",\"limits\":{\"messagesPerSecond\":1000000,\"bytesPerMinute\":1000000000}}");
    }

    @Override
    public void send(String text, Runnable onSent) {
      try {
        SignalJson message = SignalJson.parse(text);
        synchronized (InMemSignallingServer.this) {
          handleMessage(message, message.text("room"));
        }
      } catch (ProtocolViolationException e) {
        throw new AssertionError(text, e);
      }
      loop.execute(onSent);
    }

    private void handleMessage(SignalJson message, String room) {
      switch (message.text("type")) {
        case "join" -> join(room);
        case "leave" -> leave(room);
        case "signal" -> signal(message, room);
        case "ping" -> deliver("{\"type\":\"pong\"}");
        default -> throw new AssertionError(message);
      }
    }

    private void join(String room) {
      Map<String, Client> members = rooms.computeIfAbsent(room, name -> new LinkedHashMap<>());
      String others = String.join("\",\"", members.keySet());
      deliver(
          "{\"type\":\"joined\",\"room\":\""
              + room
              + "\",\"peers\":["
              + (others.isEmpty() ? "" : "\"" + others + "\"")
              + "]}");
      SignalJson joined = message("peer-joined", room);
      joined.put("id", id);
      members.values().forEach(other -> other.deliver(joined.toString()));
      members.put(id, this);
    }

    private void leave(String room) {
      Map<String, Client> members = rooms.getOrDefault(room, new HashMap<>());
      if (members.remove(id) != null) {
        SignalJson left = message("peer-left", room);
        left.put("id", id);
        members.values().forEach(other -> other.deliver(left.toString()));
      }
    }

    private void signal(SignalJson message, String room) {
      Client to = rooms.getOrDefault(room, Map.of()).get(message.text("to"));
      if (to != null) {
        message.put("from", id);
        to.deliver(message.toString());
      }
    }

    @Override
    public void close() {
      synchronized (InMemSignallingServer.this) {
        rooms.keySet().forEach(this::leave);
      }
    }
  }
}
