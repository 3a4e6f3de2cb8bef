package dev.pleach.adapter.libp2p.internal.stream;

import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;

/**
 * The operations that a {@link StreamHandler} can perform on its stream. Must be used only on the
 * thread of the connection. After the stream has ended, the operations have no effect.
 */
public interface MuxedStream {
  /** Returns the authenticated peer at the other end. */
  PeerId remote();

  /**
   * Queues bytes. The backing array must not be changed afterwards.
   *
   * @return false if the send buffer is full; {@link StreamHandler#writable} is then called later
   */
  boolean write(ByteBuffer bytes);

  /** Returns the number of bytes that have been written but not yet sent. */
  long unsent();

  /** Reports consumed bytes, which allows the peer to send that many more. */
  void consumed(int count);

  /** Closes the sending direction. Bytes that have already been written are still sent. */
  void closeWrite();

  /** Ends the stream immediately in both directions. */
  void reset();
}
