package dev.pleach.adapter.webrtc.internal.signal;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A client of one signalling server, which provides rooms, members and messages between members as
 * specified in docs/spec/signalling.md. The client maintains its connection automatically and
 * rejoins its rooms after an interruption. All methods must be called on the event loop, and return
 * immediately.
 */
public interface SignallingClient extends AutoCloseable {
  /**
   * The routing information of a message between two members.
   *
   * @param room the room that contains both members
   * @param from the sender, as stated by the server
   * @param to the recipient
   * @param connection the id of the connection attempt that the message belongs to
   */
  record Envelope(String room, String from, String to, String connection) {}

  /**
   * Receives the events of the server. Called on the event loop, but never during a call to the
   * client.
   */
  interface Listener {
    /** Reports that the client is connected to the server. */
    void up(List<WebRtcOptions.IceServer> iceServers);

    /**
     * Reports that the client is disconnected from the server, and has therefore lost all rooms and
     * members.
     */
    void down(String reason);

    /** Reports that the client has joined a room under the given id. */
    void joined(String room, String self, List<String> members);

    /**
     * Reports that the server refused to admit the client to a room, for a reason that will not
     * resolve itself.
     */
    void refused(String room, String reason);

    /** Reports that a member joined a room. */
    void memberJoined(String room, String member);

    /** Reports that a member left a room. */
    void memberLeft(String room, String member);

    /** Delivers a message from a member. */
    void signal(Envelope envelope, SignalJson data);
  }

  /** Starts the client. Call this method only once. */
  void start(Listener listener);

  /**
   * Joins a room now or as soon as the client is connected, and rejoins the room after an
   * interruption.
   */
  void join(String room, Optional<String> token);

  /** Resets the backoff, and connects immediately if the client is waiting to reconnect. */
  void redialNow();

  /** Leaves a room. */
  void leave(String room);

  /**
   * Sends a message to a member. The message is dropped if the client is disconnected or the member
   * has left.
   */
  void send(Envelope envelope, SignalJson data);

  /**
   * Sends a hello to a member once no other message is queued. Repeated calls before that moment
   * send only one hello. The hello is dropped if the client is disconnected or the member has left.
   *
   * @param hello creates the hello when it is about to be sent
   */
  void sendHello(Envelope envelope, Supplier<SignalJson> hello);

  @Override
  void close();
}
