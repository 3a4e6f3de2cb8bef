package dev.pleach.adapter.webrtc.internal.room;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import dev.pleach.adapter.webrtc.WebRtcOptions.Limit;
import dev.pleach.adapter.webrtc.internal.address.JoinTokens;
import dev.pleach.adapter.webrtc.internal.signal.ProtocolViolationException;
import dev.pleach.adapter.webrtc.internal.signal.SignalJson;
import dev.pleach.adapter.webrtc.internal.signal.SignallingClient;
import dev.pleach.adapter.webrtc.internal.signal.SignaturePayload;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tracks which peers are in which rooms on which signalling servers. Members identify themselves
 * with a signed hello as soon as they see each other, and can then be looked up by peer id.
 * Confined to the event loop.
 */
public final class RoomTracker {
  public static final String HELLO = "hello";
  private static final int PEER_CHARS_MAX = 128;

  /**
   * A member of a room on one server, which identifies a signalling route.
   *
   * @param server the index of the server
   * @param room the name of the room
   * @param self the id of this node in the room
   * @param member the id of the member in the room
   */
  record Presence(int server, String room, String self, String member) {
    SignallingClient.Envelope to(String connection) {
      return new SignallingClient.Envelope(room, self, member, connection);
    }

    SignallingClient.Envelope from(String connection) {
      return new SignallingClient.Envelope(room, member, self, connection);
    }
  }

  /** Receives the events of all rooms. */
  interface Listener {
    /** Reports that a peer is reachable through this presence, and possibly through others. */
    void appeared(Presence presence, PeerId peer);

    /**
     * Reports that a peer is no longer reachable through this presence.
     *
     * @param isLast true if the peer is not reachable in this room on any server
     */
    void vanished(Presence presence, PeerId peer, boolean isLast);

    /**
     * Reports a change in whether a room is reachable on any server, or in the reason why it is
     * not.
     */
    void reachable(String room, boolean isReachable, String reason);

    /** Delivers a signalling message from a member about a connection. */
    void signal(Presence from, String connection, SignalJson data);

    /** Reports the STUN and TURN servers that a signalling server announced. */
    void iceServers(int server, List<IceServer> servers);

    /** Reports a protocol violation by an untrusted peer. */
    void fault(String line);
  }

  private final SigningKey identity;
  private final WebRtcOptions options;
  private final Listener listener;
  private final List<Server> servers = new ArrayList<>();
  private final RoomSelection selection;
  private final Set<String> entered = new LinkedHashSet<>();

  RoomTracker(SigningKey identity, WebRtcOptions options, Listener listener) {
    this.identity = identity;
    this.options = options;
    this.listener = listener;
    this.selection = new RoomSelection(options.limit(Limit.ROOMS_MAX));
  }

  void start(List<SignallingClient> signals) {
    for (SignallingClient item : signals) {
      Server server = new Server(servers.size(), item);
      servers.add(server);
      item.start(server);
    }
  }

  void close() {
    servers.forEach(server -> server.signals.close());
  }

  /**
   * Joins a room, or increments its reference count if the room is already joined. Returns false if
   * the limit on rooms is reached.
   */
  boolean enter(String room) {
    return enter(room, false);
  }

  /** Joins a room. The room of a database waits for a free place instead of returning false. */
  boolean enter(String room, boolean isOfDatabase) {
    boolean isAdded = selection.add(room, isOfDatabase);
    applySelection();
    return isAdded;
  }

  /** Leaves a room once this method has been called as often as {@link #enter}. */
  void leave(String room) {
    leave(room, false);
  }

  void leave(String room, boolean isOfDatabase) {
    selection.remove(room, isOfDatabase);
    applySelection();
  }

  /** Leaves rooms before joining others, because a server has the same limit on rooms. */
  private void applySelection() {
    Set<String> unselected = new LinkedHashSet<>(entered);
    unselected.removeAll(selection.selected());
    entered.removeAll(unselected);
    for (String room : unselected) {
      servers.forEach(server -> server.leave(room));
      if (isWaitingForPlace(room)) {
        listener.reachable(room, false, reason(room));
      }
    }
    for (String room : selection.selected()) {
      if (entered.add(room)) {
        Optional<String> token = JoinTokens.select(options.tokens(), room);
        servers.forEach(server -> server.signals.join(room, token));
      }
    }
  }

  private boolean isWaitingForPlace(String room) {
    return selection.isOfDatabase(room) && !entered.contains(room);
  }

  /** Returns true if no server admits this node to a room, and a server has refused the token. */
  boolean isTokenRefused(String room) {
    return !isReachable(room)
        && !isPending(room)
        && servers.stream()
            .anyMatch(server -> server.refusals.getOrDefault(room, "").startsWith("token-"));
  }

  /** Returns true if the options have join tokens, but only for other rooms. */
  boolean hasOnlyTokensForOtherRooms(String room) {
    return JoinTokens.select(options.tokens(), room).isEmpty()
        && options.tokens().stream().anyMatch(JoinTokens::isToken);
  }

  boolean isReachable(String room) {
    return servers.stream().anyMatch(server -> server.joinedRooms.containsKey(room));
  }

  /** Returns true if a room is unreachable only because the join is still in progress. */
  boolean isPending(String room) {
    return servers.stream().anyMatch(server -> server.isPending(room)) && !isReachable(room);
  }

  /** Returns the reason why a room is unreachable. */
  String reason(String room) {
    if (isWaitingForPlace(room)) {
      return "we are in too many rooms";
    }
    List<String> reasons = servers.stream().map(server -> server.reason(room)).distinct().toList();
    return reasons.isEmpty() ? "no signalling server is configured" : String.join("; ", reasons);
  }

  /**
   * Returns a presence of a peer that has not been tried yet, preferably in the given room. On each
   * server the most recent presence is used, because the peer may have abandoned earlier ones
   * without notice.
   */
  Optional<Presence> find(PeerId peer, String preferred, Set<Presence> tried) {
    Optional<Presence> fallback = Optional.empty();
    for (Server server : servers) {
      for (JoinedRoom joinedRoom : server.joinedRooms.values()) {
        Optional<Presence> candidate = joinedRoom.find(peer).filter(item -> !tried.contains(item));
        if (candidate.isPresent() && joinedRoom.room.equals(preferred)) {
          return candidate;
        }
        fallback = fallback.or(() -> candidate);
      }
    }
    return fallback;
  }

  /** Returns true if a message to the presence may still be delivered. */
  boolean isPresent(Presence presence) {
    JoinedRoom joinedRoom = servers.get(presence.server()).joinedRooms.get(presence.room());
    return joinedRoom != null
        && joinedRoom.self.equals(presence.self())
        && (joinedRoom.isFull() || joinedRoom.members.containsKey(presence.member()));
  }

  /** Returns the peers in a room. */
  List<PeerId> peers(String room) {
    return servers.stream()
        .flatMap(server -> Optional.ofNullable(server.joinedRooms.get(room)).stream())
        .flatMap(joinedRoom -> joinedRoom.members.values().stream().flatMap(Optional::stream))
        .distinct()
        .toList();
  }

  void send(Presence to, String connection, SignalJson data) {
    servers.get(to.server()).signals.send(to.to(connection), data);
  }

  /** The state of one joined room on one server. */
  private final class JoinedRoom {
    private final int server;
    private final String room;
    private final String self;

    /** The peer id of each member, which is empty until the member has identified itself. */
    private final Map<String, Optional<PeerId>> members = new LinkedHashMap<>();

    JoinedRoom(int server, String room, String self) {
      this.server = server;
      this.room = room;
      this.self = self;
    }

    Optional<Presence> find(PeerId peer) {
      return members.entrySet().stream()
          .filter(entry -> entry.getValue().filter(peer::equals).isPresent())
          .map(entry -> presence(entry.getKey()))
          .reduce((_, later) -> later);
    }

    Presence presence(String member) {
      return new Presence(server, room, self, member);
    }

    boolean isFull() {
      return members.size() >= options.limit(Limit.MEMBERS_MAX);
    }

    void memberJoined(String member) {
      if (members.containsKey(member) || isFull()) {
        return;
      }
      members.put(member, Optional.empty());
      servers.get(server).signals.sendHello(presence(member).to(""), () -> helloTo(member));
    }

    private SignalJson helloTo(String member) {
      SignalJson hello = new SignalJson();
      hello.put("kind", HELLO);
      hello.put("peer", new PeerId(identity.publicKey()).toString());
      hello.put("sig", SignaturePayload.hello(room, self, member).sign(identity));
      return hello;
    }

    void handleHello(String member, SignalJson data) throws ProtocolViolationException {
      PeerId peer = peer(data);
      byte[] signature = data.bytes("sig", 64);
      Optional<PeerId> known = members.getOrDefault(member, Optional.empty());
      boolean isSelf = peer.key().equals(identity.publicKey());
      if (!members.containsKey(member)
          || known.isPresent()
          || isSelf
          || !options.isPeerValid().test(peer)) {
        return;
      }
      if (!SignaturePayload.hello(room, member, self).isSignedBy(peer.key(), signature)) {
        throw new ProtocolViolationException("a hello that its peer has not signed");
      }
      members.remove(member); // Move the member to the end of the map.
      members.put(member, Optional.of(peer));
      listener.appeared(presence(member), peer);
    }

    void memberLeft(String member) {
      Optional<PeerId> peer = Optional.ofNullable(members.remove(member)).flatMap(found -> found);
      peer.ifPresent(
          departed ->
              listener.vanished(presence(member), departed, !peers(room).contains(departed)));
    }
  }

  static PeerId peer(SignalJson data) throws ProtocolViolationException {
    try {
      return PeerId.parse(data.text("peer", PEER_CHARS_MAX));
    } catch (IllegalArgumentException _) {
      throw new ProtocolViolationException("a message whose 'peer' is not a peer id");
    }
  }

  /** The state of one signalling server. */
  private final class Server implements SignallingClient.Listener {
    private final int number;
    private final SignallingClient signals;
    private final Map<String, JoinedRoom> joinedRooms = new LinkedHashMap<>();
    private final Map<String, String> refusals = new HashMap<>();
    private String downReason = "not connected yet";
    private boolean isDown;

    Server(int number, SignallingClient signals) {
      this.number = number;
      this.signals = signals;
    }

    boolean isPending(String room) {
      return !isDown && !refusals.containsKey(room);
    }

    String reason(String room) {
      return refusals.getOrDefault(room, downReason);
    }

    private void leave(String room) {
      signals.leave(room);
      refusals.remove(room);
      dropRoom(room);
    }

    private void dropRoom(String room) {
      JoinedRoom joinedRoom = joinedRooms.remove(room);
      if (joinedRoom != null) {
        List.copyOf(joinedRoom.members.keySet()).forEach(joinedRoom::memberLeft);
      }
    }

    private void reportReachability(String room) {
      boolean isReachable = isReachable(room);
      listener.reachable(room, isReachable, isReachable ? "" : RoomTracker.this.reason(room));
    }

    @Override
    public void up(List<IceServer> iceServers) {
      isDown = false;
      downReason = "not in the room yet";
      listener.iceServers(number, iceServers);
    }

    @Override
    public void down(String reason) {
      isDown = true;
      downReason = reason;
      refusals.clear();
      List.copyOf(joinedRooms.keySet()).forEach(this::dropRoom);
      List.copyOf(entered).forEach(this::reportReachability);
    }

    @Override
    public void joined(String room, String self, List<String> members) {
      if (entered.contains(room)) {
        dropRoom(room);
        refusals.remove(room);
        JoinedRoom joinedRoom = new JoinedRoom(number, room, self);
        joinedRooms.put(room, joinedRoom);
        members.forEach(joinedRoom::memberJoined);
        reportReachability(room);
      }
    }

    @Override
    public void refused(String room, String reason) {
      if (entered.contains(room)) {
        refusals.put(room, reason);
        dropRoom(room);
        reportReachability(room);
      }
    }

    @Override
    public void memberJoined(String room, String member) {
      withJoinedRoom(room, joinedRoom -> joinedRoom.memberJoined(member));
    }

    @Override
    public void memberLeft(String room, String member) {
      withJoinedRoom(room, joinedRoom -> joinedRoom.memberLeft(member));
    }

    private void withJoinedRoom(String room, Consumer<JoinedRoom> task) {
      Optional.ofNullable(joinedRooms.get(room)).ifPresent(task);
    }

    @Override
    public void signal(SignallingClient.Envelope envelope, SignalJson data) {
      withJoinedRoom(envelope.room(), joinedRoom -> handleSignal(joinedRoom, envelope, data));
    }

    private void handleSignal(
        JoinedRoom joinedRoom, SignallingClient.Envelope envelope, SignalJson data) {
      try {
        if (data.text("kind", 32).equals(HELLO)) {
          joinedRoom.memberJoined(envelope.from());
          joinedRoom.handleHello(envelope.from(), data);
        } else {
          listener.signal(joinedRoom.presence(envelope.from()), envelope.connection(), data);
        }
      } catch (ProtocolViolationException fault) {
        listener.fault(
            "room " + joinedRoom.room + ", member " + envelope.from() + ": " + fault.reason());
      }
    }
  }
}
