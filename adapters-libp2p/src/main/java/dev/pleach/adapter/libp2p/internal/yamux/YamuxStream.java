package dev.pleach.adapter.libp2p.internal.yamux;

import dev.pleach.adapter.libp2p.internal.bytes.ByteQueue;

/** The state of one stream in a {@link Yamux} session. Only the session accesses this state. */
final class YamuxStream {
  final int id;

  /** Whether the peer opened the stream. */
  final boolean inbound;

  /** Bytes waiting to be sent. */
  final ByteQueue unsent = new ByteQueue();

  /**
   * The number of bytes that the peer still allows this side to send. The value saturates, so a
   * window update cannot overflow it.
   */
  long sendCredit = Yamux.WINDOW_BYTES;

  /** The number of bytes that the peer is still allowed to send. */
  int receiveWindow = Yamux.WINDOW_BYTES;

  /** The number of bytes that have been received but not consumed. */
  int unread;

  /** The number of bytes that have been consumed but not yet granted to the peer again. */
  int ungranted;

  /** Whether the peer has acknowledged the opening of the stream. */
  boolean acknowledged;

  /** Whether FIN is to be sent once {@link #unsent} is empty. */
  boolean finRequested;

  boolean finSent;
  boolean finReceived;

  /** Whether a write returned false, so that a WRITABLE event is due when the buffer has space. */
  boolean blocked;

  /** Whether the stream is in the session's queue of streams that have data to send. */
  boolean queued;

  YamuxStream(int id, boolean inbound) {
    this.id = id;
    this.inbound = inbound;
  }

  /** Returns whether a frame could be sent now. */
  boolean isReady() {
    return unsent.isEmpty() ? finRequested && !finSent : sendCredit > 0;
  }

  boolean isFinished() {
    return finSent && finReceived && unread == 0;
  }
}
