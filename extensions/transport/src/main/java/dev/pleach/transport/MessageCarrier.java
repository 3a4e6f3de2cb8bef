package dev.pleach.transport;

import dev.pleach.port.PeerId;

/**
 * Carries the messages of a {@link MessageTransport}, for example through a broker.
 *
 * <p>The medium may lose, duplicate, reorder or modify messages, and may deliver a message to other
 * peers as well. The medium does not need to identify the sender.
 *
 * <p>The transport calls the methods serially on a worker thread, so the methods may block. There
 * is one exception: if a call still blocks two seconds after the transport was closed, the
 * transport also calls {@link #close} from another thread.
 */
public interface MessageCarrier {
  /**
   * Connects to the medium, and starts to pass the messages for the local peer to the receiver. If
   * this method throws, the transport calls {@link #close}, and tries again later.
   */
  void open(PeerId self, Receiver receiver) throws Exception;

  /**
   * Sends a message to a peer, which may not exist. The method is called only while the carrier is
   * open, and must not modify the array. An exception counts as the loss of the message.
   */
  void send(PeerId to, byte[] message) throws Exception;

  /** Releases the resources of the last call of {@link #open}, even if that call has failed. */
  void close() throws Exception;

  /**
   * Returns the length of the longest message that the carrier can send, from 256 to 65,535 bytes.
   * The default is 16,384. Peers may use different values, and a connection uses the smaller value
   * of its two sides.
   */
  default int messageBytesMax() {
    return 16_384;
  }

  /** Receives the events of an open carrier. The methods are thread-safe and never block. */
  interface Receiver {
    /** Accepts a message. The carrier must not modify the array afterwards. */
    void receive(byte[] message);

    /**
     * Reports that the carrier has lost its connection to the medium. The transport closes the
     * carrier and opens the carrier again. The method has no effect after the carrier was closed.
     */
    void fail(Throwable cause);
  }
}
