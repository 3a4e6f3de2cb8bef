package dev.pleach.port;

/**
 * An open connection to one authenticated peer. All methods are thread-safe and never block. After
 * the connection has ended, they do nothing.
 */
public interface Connection {
  /** Returns the peer at the other end. */
  PeerId remote();

  /**
   * Returns true if this side dialled the connection. The result is true at exactly one of the two
   * ends.
   */
  boolean isDialler();

  /**
   * Returns the route that the frames currently take. A connection may switch to a better route
   * while it is open.
   */
  default Route route() {
    return Route.UNKNOWN;
  }

  /**
   * Returns true if frames may be lost or reordered, which only a simulation of faults may do. The
   * engine then repeats an overdue request at once, without checking whether the answer is still in
   * transit.
   */
  default boolean isLossy() {
    return false;
  }

  /** Returns the length of the longest frame that can be sent, which is at most 65,536 bytes. */
  int frameBytesMax();

  /**
   * Queues a complete frame for sending. The connection takes ownership of the array.
   *
   * @return false if the connection is now blocked, in which case the frame is still accepted. The
   *     caller must then wait for {@link ConnectionListener#writable} before sending more than a
   *     few control frames. If the caller does not wait, the transport closes the connection when
   *     its buffer limit is reached.
   * @throws IllegalArgumentException if the frame is empty or longer than {@link #frameBytesMax()}
   */
  boolean send(byte[] frame);

  /**
   * Acknowledges that the given number of bytes of received frames have been processed, which
   * allows the other end to send that many more bytes. A receiver applies back-pressure to the
   * sender by delaying this call.
   */
  void consumed(int frameBytes);

  /**
   * Closes the connection. The reason is only for the local log and is not sent to the other end.
   */
  void close(String reason);
}
