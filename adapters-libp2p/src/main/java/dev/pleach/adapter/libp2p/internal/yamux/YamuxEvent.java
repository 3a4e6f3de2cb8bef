package dev.pleach.adapter.libp2p.internal.yamux;

import java.nio.ByteBuffer;

/**
 * An event of a {@link Yamux} session or of one of its streams.
 *
 * @param kind the type of event
 * @param stream the id of the stream, or 0 for the session
 * @param bytes the data of a {@link Kind#DATA} event, which the receiver owns; otherwise empty
 * @param value the reason code of a {@link Kind#GO_AWAY} event; otherwise 0
 */
public record YamuxEvent(Kind kind, int stream, ByteBuffer bytes, long value) {
  private static final ByteBuffer NONE = ByteBuffer.allocate(0);

  /** The types of event. */
  public enum Kind {
    /** The peer opened the stream. */
    OPENED,
    /** Bytes have arrived. They count against the window until they are consumed. */
    DATA,
    /** The peer will send no more data. */
    REMOTE_CLOSED,
    /** The stream was reset, either by the peer or because it had too many unread bytes. */
    RESET,
    /** The stream accepts bytes again after a write returned false. */
    WRITABLE,
    /** The peer is ending the session. The value 0 means a normal end. */
    GO_AWAY
  }

  static YamuxEvent of(Kind kind, int stream) {
    return new YamuxEvent(kind, stream, NONE, 0);
  }

  static YamuxEvent data(int stream, ByteBuffer bytes) {
    return new YamuxEvent(Kind.DATA, stream, bytes, 0);
  }

  static YamuxEvent goAway(long code) {
    return new YamuxEvent(Kind.GO_AWAY, 0, NONE, code);
  }
}
