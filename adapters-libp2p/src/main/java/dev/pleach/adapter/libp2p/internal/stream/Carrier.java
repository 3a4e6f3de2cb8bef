package dev.pleach.adapter.libp2p.internal.stream;

import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * The byte channel under a {@link Link}: a socket, or a stream through a relay. A carrier reports
 * events to its link by calling {@link Link#receive}, {@link Link#sendPending} (also when the
 * carrier opens), {@link Link#tick} and {@link Link#onCarrierClosed}. Only {@link #execute} may be
 * called from any thread. The other methods must be called on the thread of the link.
 */
public interface Carrier {
  /**
   * Returns the remote address of the underlying socket. The port is 0 if the address is unknown.
   */
  InetSocketAddress socketAddress();

  /**
   * Returns the local address of the underlying socket. The port is 0 if the address is unknown.
   */
  InetSocketAddress localAddress();

  /** Returns the link to the relay, or an empty optional if this carrier is a socket. */
  Optional<Link> relayLink();

  /** Returns whether bytes can be sent and received. */
  boolean isOpen();

  /**
   * Returns whether bytes may be written now. If not, {@link Link#sendPending} is called when the
   * carrier becomes writable.
   */
  boolean isWritable();

  /** Writes the first {@code size} bytes of the array. The caller reuses the array afterwards. */
  void write(byte[] bytes, int size);

  /** Sends the bytes that have been written. */
  void flush();

  /**
   * Closes the carrier after the written bytes have been sent, or earlier if sending takes too
   * long.
   */
  void flushAndClose();

  /** Closes the carrier immediately. */
  void close();

  /**
   * Runs a task on the thread of the link. Returns false and drops the task if that thread has
   * stopped.
   */
  boolean execute(Runnable task);
}
