package dev.pleach.port;

/** Receives the events of one connection. Calls are serial and must return quickly. */
public interface ConnectionListener {
  /**
   * Receives a frame. The listener takes ownership of the array, and must call {@link
   * Connection#consumed} after processing the frame.
   */
  void frame(byte[] frame);

  /** Reports that a blocked connection accepts frames again. */
  void writable();

  /**
   * Reports that the connection has ended, with a reason that is suitable for a log line. No method
   * is called afterwards.
   */
  void closed(String reason);
}
