package dev.pleach.adapter.libp2p.internal.stream;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import java.nio.ByteBuffer;

/**
 * Handles the local end of one stream. A handler is a state machine that receives events and
 * responds through its {@link MuxedStream}. All methods are called on the single thread of the
 * connection and must not block.
 *
 * <p>A {@link WireFault} thrown by a handler resets the stream and does not affect the connection.
 */
public interface StreamHandler {
  /**
   * Reports that bytes may be written. The protocol has been agreed or, if the stream was opened
   * eagerly, is still being negotiated.
   */
  default void opened() throws WireFault {}

  /**
   * Receives bytes, which the handler then owns. The bytes count against the peer's window until
   * the handler calls {@link MuxedStream#consumed}.
   */
  void data(ByteBuffer bytes) throws WireFault;

  /**
   * Reports that the peer will send no more data. A handler that has finished should then close its
   * own side.
   */
  void remoteClosed() throws WireFault;

  /** Reports that writing may continue after a write returned false. */
  default void writable() throws WireFault {}

  /** Reports the current time. Called soon after input or output, and at {@link #tickDueMillis}. */
  default void tick(long nowMillis) throws WireFault {}

  /**
   * Returns the time at which this handler needs a tick without further input. A time in the past
   * requests a tick every {@link Link#TICK_MILLIS}.
   */
  default long tickDueMillis() {
    return Long.MAX_VALUE;
  }

  /** Returns whether this stream needs the connection to stay open. */
  default boolean keepsLinkOpen() {
    return true;
  }

  /**
   * Reports that the stream has ended in any way other than a close by both sides. No method is
   * called afterwards.
   */
  default void ended(String reason) {}

  /**
   * Creates the handler of one stream. The stream accepts writes once {@link #opened} is called.
   */
  interface Factory {
    StreamHandler create(MuxedStream stream);
  }
}
