package dev.pleach.adapter.webrtc.internal.room;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.webrtc.RecordingPeer;
import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import dev.pleach.adapter.webrtc.internal.signal.SignalJson;
import dev.pleach.adapter.webrtc.internal.signal.SignallingClient;
import dev.pleach.adapter.webrtc.internal.signal.SignaturePayload;
import dev.pleach.port.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests which events of a signalling server {@link RoomTracker} records. */
class RoomTrackerTest implements RoomTracker.Listener {
  private final RoomTracker rooms =
      new RoomTracker(RecordingPeer.key(1), WebRtcOptions.defaults(), this);
  private final List<String> changes = new ArrayList<>();

  @Test
  void refusal_ofUnrequestedRoom_isIgnored() {
    StubClient server = new StubClient();
    rooms.start(List.of(server));
    rooms.enter("the-room");
    server.capturedListener.refused("the-room", "room-full: later");
    for (int i = 0; i < 100; i++) {
      server.capturedListener.refused("no-room-" + i, "token-wrong: no");
    }
    assertThat(rooms.reason("the-room")).isEqualTo("room-full: later");
    assertThat(rooms.reason("no-room-7")).isEqualTo("not connected yet");
    assertThat(changes).containsExactly("the-room room-full: later");
  }

  @Test
  void reason_serverDownAfterRefusal_reportsTheOutage() {
    StubClient server = new StubClient();
    rooms.start(List.of(server));
    rooms.enter("the-room");
    server.capturedListener.refused("the-room", "room-full: later");
    server.capturedListener.down("cannot reach it");
    assertThat(rooms.reason("the-room")).isEqualTo("cannot reach it");
  }

  @Test
  void hello_fromIdentifiedMember_isIgnored() {
    StubClient server = new StubClient();
    rooms.start(List.of(server));
    rooms.enter("the-room");
    server.capturedListener.joined("the-room", "us", List.of("a"));
    server.capturedListener.signal(from("a"), hello(2, "a"));
    server.capturedListener.signal(from("a"), hello(2, "not a"));
    server.capturedListener.signal(from("b"), hello(2, "not b"));
    assertThat(changes)
        .containsExactly(
            "the-room ",
            "a is there",
            "room the-room, member b: a hello that its peer has not signed");
  }

  @Test
  void enter_limitReachedByDatabases_replacesTheOldestDatabaseUntilTheTopicIsLeft() {
    WebRtcOptions options = WebRtcOptions.defaults().withLimit(WebRtcOptions.Limit.ROOMS_MAX, 2);
    RoomTracker limited = new RoomTracker(RecordingPeer.key(1), options, this);
    StubClient server = new StubClient();
    limited.start(List.of(server));
    List.of("first", "second", "third").forEach(database -> limited.enter(database, true));

    assertThat(limited.enter("topic")).isTrue();
    assertThat(changes)
        .containsExactly("first we are in too many rooms", "second we are in too many rooms");
    limited.leave("topic");
    limited.leave("third", true);

    assertThat(String.join(" ", server.requests))
        .isEqualTo("+first +second -first +third -second +topic -topic +second -third +first");
  }

  @Test
  void isTokenRefused_twoServers_isTrueOnlyIfNeitherCanAdmit() {
    StubClient closed = new StubClient();
    StubClient open = new StubClient();
    rooms.start(List.of(closed, open));
    rooms.enter("the-room");

    closed.capturedListener.refused("the-room", "token-expired: the token has expired");
    assertThat(rooms.isTokenRefused("the-room")).as("one answer is pending").isFalse();
    open.capturedListener.joined("the-room", "us", List.of());
    assertThat(rooms.isTokenRefused("the-room")).as("one server admits").isFalse();
    open.capturedListener.down("cannot reach it");
    assertThat(rooms.isTokenRefused("the-room")).isTrue();
  }

  private static SignallingClient.Envelope from(String member) {
    return new SignallingClient.Envelope("the-room", member, "us", "");
  }

  private static SignalJson hello(int peer, String signedFor) {
    SignalJson hello = new SignalJson();
    hello.put("kind", RoomTracker.HELLO);
    hello.put("peer", RecordingPeer.id(peer).toString());
    SignaturePayload statement = SignaturePayload.hello("the-room", signedFor, "us");
    hello.put("sig", statement.sign(RecordingPeer.key(peer)));
    return hello;
  }

  @Override
  public void appeared(RoomTracker.Presence presence, PeerId peer) {
    changes.add(presence.member() + " is there");
  }

  @Override
  public void vanished(RoomTracker.Presence presence, PeerId peer, boolean isLast) {}

  @Override
  public void reachable(String room, boolean isReachable, String reason) {
    changes.add(room + " " + reason);
  }

  @Override
  public void signal(RoomTracker.Presence from, String connection, SignalJson data) {}

  @Override
  public void iceServers(int server, List<IceServer> servers) {}

  @Override
  public void fault(String line) {
    changes.add(line);
  }

  /** A signalling client that exposes its listener and sends no events of its own. */
  private static final class StubClient implements SignallingClient {
    private final List<String> requests = new ArrayList<>();
    private Listener capturedListener;

    @Override
    public void start(Listener listener) {
      capturedListener = listener;
    }

    @Override
    public void join(String room, Optional<String> token) {
      requests.add("+" + room);
    }

    @Override
    public void redialNow() {}

    @Override
    public void leave(String room) {
      requests.add("-" + room);
    }

    @Override
    public void send(Envelope envelope, SignalJson data) {}

    @Override
    public void sendHello(Envelope envelope, Supplier<SignalJson> hello) {}

    @Override
    public void close() {}
  }
}
