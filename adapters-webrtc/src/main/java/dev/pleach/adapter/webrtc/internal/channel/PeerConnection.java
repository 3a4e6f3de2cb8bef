package dev.pleach.adapter.webrtc.internal.channel;

import dev.pleach.adapter.webrtc.internal.signal.ProtocolViolationException;
import java.util.function.Consumer;

/**
 * A WebRTC peer connection with a single data channel. In a browser this corresponds to an {@code
 * RTCPeerConnection} and an {@code RTCDataChannel}.
 *
 * <p>The offering side creates the channel with the label {@value #LABEL} and the options {@code
 * {ordered: true, protocol: "pleach/1"}}, which make the channel reliable. The other side accepts
 * the first channel that arrives if it has this label and protocol. Messages are binary ({@code
 * binaryType} is {@code arraybuffer}).
 *
 * <p>All methods return immediately and are called on the event loop, except {@link #send} and
 * {@link #buffered}, which any thread may call. The listener and all callbacks that are passed to a
 * method are also called on the event loop, except {@link Listener#message}. They are never called
 * while a method is running. On a single-threaded platform, they must therefore run in a separate
 * task.
 */
public interface PeerConnection {
  String LABEL = "pleach";
  String PROTOCOL = "pleach/1";

  /**
   * Receives the events of a peer connection. After {@link #close}, no event is reported and no
   * callback is run.
   */
  interface Listener {
    /**
     * Reports a local ICE candidate ({@code onicecandidate}), which must be sent to the other side.
     * Called after the description that the candidate belongs to was passed to its callback.
     *
     * @param mid the {@code sdpMid} of the {@code RTCIceCandidate}
     * @param line the {@code sdpMLineIndex} of the candidate
     * @param text the {@code candidate} string, such as {@code candidate:1 1 udp 2122260223
     *     192.168.1.5 50000 typ host}; the end-of-candidates marker, which is null or empty in
     *     browsers, is not reported
     */
    void candidate(String mid, int line, String text);

    /** Reports that a network path exists: {@code connectionState} has become {@code connected}. */
    void connected();

    /**
     * Reports that there is currently no network path: {@code connectionState} has become {@code
     * disconnected} or {@code failed}. The connection has not ended, because an ICE restart may
     * find another path.
     */
    void disconnected();

    /** Reports that the channel is open. Called once, before the first message. */
    void channelOpen();

    /**
     * Delivers a complete message, in order. The listener owns the array. Called either on the
     * event loop or always on the same other thread.
     */
    void message(byte[] message);

    /**
     * Reports that no more events will follow. The channel or the connection has closed, an
     * unexpected channel has arrived, or a description could not be created or applied. A call of
     * {@link #close} follows.
     *
     * @param reason a short, human-readable reason
     */
    void ended(String reason);
  }

  /**
   * Creates an offer and sets it as the local description. The new offer replaces any unanswered
   * offer.
   *
   * @param restart whether to search for a new path ({@code iceRestart})
   * @param onCreated receives the offer as SDP once it is set
   */
  void offer(boolean restart, Consumer<String> onCreated);

  /**
   * Applies an offer from the other side, creates an answer and sets the answer as the local
   * description. The next offer is passed only after the answer has been created.
   *
   * @param offer the offer as SDP
   * @param onCreated receives the answer as SDP once it is set
   * @throws ProtocolViolationException if the offer cannot be parsed. If the problem is detected
   *     later, {@link Listener#ended} is called instead.
   */
  void answer(String offer, Consumer<String> onCreated) throws ProtocolViolationException;

  /**
   * Applies the answer of the other side to the latest offer.
   *
   * @param answer the answer as SDP
   * @param onApplied runs once the answer is set
   * @throws ProtocolViolationException if the answer cannot be parsed, under the same conditions as
   *     in {@link #answer}
   */
  void accept(String answer, Runnable onApplied) throws ProtocolViolationException;

  /**
   * Adds an ICE candidate of the other side, in the format of {@link Listener#candidate}. Called
   * only after both descriptions are set. An unusable candidate is ignored.
   */
  void candidate(String mid, int line, String text);

  /**
   * Sends a message of 1 to 65,536 bytes. The array is not modified afterwards.
   *
   * @return false if the channel is known not to be open and does not accept the message
   */
  boolean send(byte[] message);

  /**
   * Returns the number of bytes that are waiting in the channel to be sent ({@code
   * bufferedAmount}), or 0 after {@link #close}. While the number is high, sending pauses and this
   * method is polled every few milliseconds. If the channel cannot be queried, returns the number
   * of bytes that were sent and are not known to have left.
   */
  long buffered();

  /**
   * Closes and frees the channel and the connection. Data that is waiting to be sent may be lost.
   * Further calls have no effect.
   */
  void close();
}
