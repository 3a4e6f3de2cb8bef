package dev.pleach.adapter.libp2p.internal.host;

import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.bytes.VarintMessageDecoder;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.MuxedStream;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Sends and receives the frames of {@code /pleach/sync/1}. Frames have the form {@code uvarint
 * length ‖ body} and flow in both directions for the lifetime of the connection. The dialer of the
 * connection opens the stream.
 *
 * <p>A frame has a body of at least one byte, and at most {@value #FRAME_BYTES_MAX} bytes including
 * its prefix. A longer frame is rejected as soon as its prefix arrives. A fault on this stream
 * closes the entire connection, because frames were lost and only a new connection restarts the
 * protocol.
 */
public final class SyncStream implements StreamHandler {
  public static final String ID = "/pleach/sync/1";

  /** The maximum size of a frame, including its prefix. */
  public static final int FRAME_BYTES_MAX = 65_536;

  /** The maximum size of a body. A frame of this size needs a prefix of three bytes. */
  public static final int BODY_BYTES_MAX = FRAME_BYTES_MAX - 3;

  /** Receives the frames of one stream, on the thread of the connection. */
  interface Receiver {
    void opened(SyncStream stream);

    /**
     * Returns whether the receiver accepts another frame now. After returning false, the receiver
     * calls {@link SyncStream#resume} when it is ready.
     */
    boolean wantsFrame();

    void frame(byte[] body);

    void writable();

    void ended(String reason);
  }

  private final MuxedStream stream;
  private final Receiver receiver;
  private final VarintMessageDecoder frames = new VarintMessageDecoder("frame", FRAME_BYTES_MAX);
  private boolean remoteClosed;

  SyncStream(MuxedStream stream, Receiver receiver) {
    this.stream = stream;
    this.receiver = receiver;
  }

  @Override
  public void opened() {
    receiver.opened(this);
  }

  /**
   * Queues one frame. The array must not be changed afterwards.
   *
   * @return false if the send buffer is full; {@link Receiver#writable} is then called later
   */
  boolean send(byte[] body) {
    ByteBuffer prefix = ByteBuffer.allocate(Varint.size(body.length));
    Varint.write(body.length, prefix);
    stream.write(prefix.flip());
    return stream.write(ByteBuffer.wrap(body));
  }

  /** Reports that the receiver has consumed this many bytes of frame bodies. */
  void consumed(int bytes) {
    stream.consumed(bytes);
  }

  /** Delivers buffered frames for as long as the receiver accepts them. */
  void resume() throws WireFault {
    while (receiver.wantsFrame()) {
      long before = frames.size();
      Optional<byte[]> body = frames.next();
      if (body.isEmpty()) {
        return;
      }
      if (body.get().length == 0) {
        throw WireFault.malformed("empty frame");
      }
      stream.consumed((int) (before - frames.size()) - body.get().length);
      receiver.frame(body.get());
    }
  }

  @Override
  public void data(ByteBuffer bytes) throws WireFault {
    frames.add(bytes);
    resume();
  }

  @Override
  public void remoteClosed() {
    remoteClosed = true;
    stream.closeWrite();
    receiver.ended("the peer closed the stream");
  }

  @Override
  public void writable() {
    receiver.writable();
  }

  @Override
  public void ended(String reason) {
    frames.clear();
    if (!remoteClosed) {
      receiver.ended(reason);
    }
  }
}
