package dev.pleach.transport;

import dev.pleach.port.PeerId;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Carries messages of up to 1,024 bytes over a byte stream between two devices, such as a serial
 * link or a Bluetooth socket. The stream may lose or corrupt bytes. One daemon thread reads the
 * stream. If the stream ends or fails, the transport opens a new stream.
 */
public final class StreamCarrier implements MessageCarrier {
  /**
   * The two directions of an open link. The carrier closes both streams.
   *
   * @param in the incoming bytes; closing the stream should end a blocked read
   * @param out the outgoing bytes; the carrier flushes the stream after each message
   */
  public record Streams(InputStream in, OutputStream out) {}

  private final Callable<Streams> opener;
  private volatile Optional<Streams> streams = Optional.empty();

  private StreamCarrier(Callable<Streams> opener) {
    this.opener = opener;
  }

  /**
   * Creates a carrier.
   *
   * @param opener opens the link, and may block. If the opener waits at a server socket, the
   *     application must close that socket to end the wait
   */
  public static MessageCarrier of(Callable<Streams> opener) {
    return new StreamCarrier(opener);
  }

  @Override
  public void open(PeerId self, Receiver receiver) throws Exception {
    Streams opened = opener.call();
    streams = Optional.of(opened);
    Thread reader = new Thread(() -> read(opened, receiver), "pleach-stream-reader");
    reader.setDaemon(true);
    reader.start();
  }

  private static void read(Streams opened, Receiver receiver) {
    SlipCodec codec = new SlipCodec();
    byte[] bytes = new byte[8_192];
    try {
      for (int count = opened.in().read(bytes); count >= 0; count = opened.in().read(bytes)) {
        codec.decode(bytes, count, receiver::receive);
      }
      receiver.fail(new EOFException("the stream has ended"));
    } catch (IOException | RuntimeException e) {
      receiver.fail(e);
    }
  }

  @Override
  public void send(PeerId to, byte[] message) throws IOException {
    OutputStream out = streams.orElseThrow(() -> new IOException("the stream is closed")).out();
    out.write(SlipCodec.encode(message));
    out.flush();
  }

  @Override
  public void close() throws IOException {
    Optional<Streams> opened = streams;
    streams = Optional.empty();
    if (opened.isPresent()) {
      Streams link = opened.get();
      try {
        link.in().close();
      } finally {
        link.out().close();
      }
    }
  }

  @Override
  public int messageBytesMax() {
    return 1_024;
  }
}
