package dev.pleach.adapter.libp2p.internal.nat;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.bytes.VarintMessageDecoder;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.MuxedStream;
import dev.pleach.adapter.libp2p.internal.stream.SingleMessageHandler;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import dev.pleach.port.Ticker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Implements both ends of {@code /libp2p/dcutr}, the hole punching protocol. Two peers that are
 * connected through a relay exchange their addresses and agree on a moment at which both dial. Each
 * router then treats the incoming packets as responses.
 */
public final class HolePunch {
  public static final String ID = "/libp2p/dcutr";

  private HolePunch() {}

  /** Dials the peer after the agreed delay. */
  public interface Dialer {
    void dial(List<Multiaddr> addresses, long afterMillis);
  }

  /** The behaviour that the initiator and the responder share. */
  private abstract static class Endpoint implements StreamHandler {
    final MuxedStream stream;
    final Supplier<List<Multiaddr>> ownAddresses;
    final Dialer dialer;
    private final VarintMessageDecoder received =
        new VarintMessageDecoder("hole punching message", SingleMessageHandler.BYTES_MAX);

    Endpoint(MuxedStream stream, Supplier<List<Multiaddr>> ownAddresses, Dialer dialer) {
      this.stream = stream;
      this.ownAddresses = ownAddresses;
      this.dialer = dialer;
    }

    abstract void onMessage(HolePunchMessage message) throws WireFault;

    final void send(int type, List<Multiaddr> addresses) {
      byte[] message = new HolePunchMessage(type, addresses).encode();
      stream.write(ByteBuffer.wrap(Varint.prefixed(message)));
    }

    static void expect(int type, HolePunchMessage message) throws WireFault {
      if (message.type() != type) {
        throw WireFault.malformed(
            "hole punching: received message type "
                + message.type()
                + " where type "
                + type
                + " was expected");
      }
    }

    @Override
    public void data(ByteBuffer bytes) throws WireFault {
      stream.consumed(bytes.remaining());
      received.add(bytes);
      Optional<byte[]> message = received.next();
      while (message.isPresent()) {
        onMessage(HolePunchMessage.decode(message.get()));
        message = received.next();
      }
    }

    @Override
    public void remoteClosed() {
      stream.closeWrite();
    }
  }

  /** The side that starts the exchange, which is the peer that was dialled through the relay. */
  public static final class Initiator extends Endpoint {
    private final Ticker ticker;
    private final long millisMax;
    private final long startedNanos;

    /**
     * Creates the handler for one attempt.
     *
     * @param ownAddresses supplies the addresses at which this node may be reachable
     * @param millisMax the timeout for the peer's response
     */
    public Initiator(
        MuxedStream stream,
        Supplier<List<Multiaddr>> ownAddresses,
        Dialer dialer,
        Ticker ticker,
        long millisMax) {
      super(stream, ownAddresses, dialer);
      this.ticker = ticker;
      this.millisMax = millisMax;
      this.startedNanos = ticker.nanos();
    }

    private long elapsedMillis() {
      return (ticker.nanos() - startedNanos) / 1_000_000;
    }

    private long connectSentMillis;

    @Override
    public void opened() {
      connectSentMillis = elapsedMillis();
      send(HolePunchMessage.CONNECT, ownAddresses.get());
    }

    /**
     * Sends SYNC and schedules the dial. The peer dials when SYNC arrives, half a round trip from
     * now, and this node dials at the same time.
     */
    @Override
    void onMessage(HolePunchMessage message) throws WireFault {
      expect(HolePunchMessage.CONNECT, message);
      send(HolePunchMessage.SYNC, List.of());
      stream.closeWrite();
      dialer.dial(message.addresses(), (elapsedMillis() - connectSentMillis) / 2);
    }

    @Override
    public long tickDueMillis() {
      return Long.MIN_VALUE;
    }

    @Override
    public void tick(long nowMillis) throws WireFault {
      if (elapsedMillis() > millisMax) {
        throw WireFault.timeout("hole punching", millisMax);
      }
    }
  }

  /** The side that responds, which is the peer that dialled through the relay. */
  public static final class Responder extends Endpoint {
    private Optional<List<Multiaddr>> addresses = Optional.empty();

    public Responder(MuxedStream stream, Supplier<List<Multiaddr>> ownAddresses, Dialer dialer) {
      super(stream, ownAddresses, dialer);
    }

    @Override
    void onMessage(HolePunchMessage message) throws WireFault {
      if (addresses.isEmpty()) {
        expect(HolePunchMessage.CONNECT, message);
        addresses = Optional.of(message.addresses());
        send(HolePunchMessage.CONNECT, ownAddresses.get());
      } else {
        expect(HolePunchMessage.SYNC, message);
        stream.closeWrite();
        dialer.dial(addresses.get(), 0);
      }
    }
  }
}
