package dev.pleach.adapter.webrtc.internal.signal;

import java.net.URI;

/**
 * Opens WebSockets to signalling servers. All methods return immediately and are called on the
 * event loop. The listener and the callbacks that are passed to a method are also called on the
 * event loop, and never while a method is running.
 */
public interface WebSocketFactory {
  /** A WebSocket to a signalling server. */
  interface Socket {
    /**
     * Sends a text message. The first call happens only after a message has been received, so the
     * socket is open. Each further call happens only after the previous message has been sent.
     *
     * @param onSent runs when the socket can accept another message; a browser accepts any number
     *     of messages, and runs this callback in the next task
     */
    void send(String text, Runnable onSent);

    /**
     * Closes the socket with code 1000, or aborts the opening handshake. Further calls have no
     * effect. Later calls to the listener are ignored.
     */
    void close();
  }

  /** Receives the events of one socket. */
  interface Listener {
    /**
     * Delivers a complete text message from the server. A message of more than {@value
     * SignalJson#MESSAGE_CHARS_MAX} characters is rejected, so an implementation may truncate a
     * message to one character beyond that limit.
     */
    void text(String text);

    /**
     * Reports that the socket could not be opened or was closed by either side. A call of {@link
     * Socket#close} follows.
     *
     * @param reason a short, human-readable reason that includes the address of the server, such as
     *     {@code wss://signal.example closed: 1006}
     */
    void ended(String reason);
  }

  /**
   * Opens a WebSocket without a subprotocol.
   *
   * @param server a {@code ws://} or {@code wss://} URL
   */
  Socket open(URI server, Listener listener);
}
