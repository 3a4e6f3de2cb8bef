package dev.pleach.adapter.libp2p.internal.identify;

import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.bytes.VarintMessageDecoder;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.MuxedStream;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Contains the handlers for the two ends of an identify stream. A push uses the same handlers with
 * the roles swapped.
 */
public final class IdentifyStreams {
  private IdentifyStreams() {}

  /**
   * Sends this node's identify message and closes the stream. Used by the responder of an identify
   * request and by the initiator of a push.
   */
  public static final class Sender implements StreamHandler {
    private final MuxedStream stream;
    private final Supplier<Identify> self;

    public Sender(MuxedStream stream, Supplier<Identify> self) {
      this.stream = stream;
      this.self = self;
    }

    @Override
    public void opened() {
      stream.write(ByteBuffer.wrap(Varint.prefixed(self.get().encode())));
      stream.closeWrite();
    }

    @Override
    public void data(ByteBuffer bytes) throws WireFault {
      throw WireFault.malformed("identify: the receiving side sent data");
    }

    @Override
    public void remoteClosed() {}
  }

  /**
   * Receives the peer's identify messages. Used by the initiator of an identify request and by the
   * receiver of a push.
   */
  public static final class Receiver implements StreamHandler {
    private final MuxedStream stream;
    private final Consumer<Identify> onReceived;
    private final VarintMessageDecoder messages =
        new VarintMessageDecoder("identify message", Identify.MESSAGE_BYTES_MAX);
    private Identify merged = Identify.EMPTY;
    private int count;

    public Receiver(MuxedStream stream, Consumer<Identify> onReceived) {
      this.stream = stream;
      this.onReceived = onReceived;
    }

    @Override
    public void data(ByteBuffer bytes) throws WireFault {
      int size = bytes.remaining();
      messages.add(bytes);
      stream.consumed(size);
      Optional<byte[]> message = messages.next();
      while (message.isPresent()) {
        if (++count > Identify.MESSAGES_MAX) {
          throw WireFault.tooMany("identify messages", Identify.MESSAGES_MAX);
        }
        merged = merged.merge(Identify.decode(message.get()));
        message = messages.next();
      }
    }

    @Override
    public void remoteClosed() throws WireFault {
      if (messages.size() > 0) {
        throw WireFault.malformed("identify: the message is truncated");
      }
      checkKey(stream.remote());
      onReceived.accept(merged);
      stream.closeWrite();
    }

    /**
     * Verifies that the key in the message matches the key of the connection. The key has no other
     * use.
     */
    private void checkKey(PeerId remote) throws WireFault {
      if (merged.publicKey().isPresent()
          && !PeerIds.decodeKey(merged.publicKey().orElseThrow().bytes()).equals(remote.key())) {
        throw new WireFault(
            WireFault.Kind.UNAUTHENTICATED,
            "identify: the key differs from the key of the connection");
      }
    }
  }
}
