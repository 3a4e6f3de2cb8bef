package dev.pleach.adapter.libp2p.internal.nat;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.bytes.VarintMessageDecoder;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.OneMessage;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import dev.pleach.adapter.libp2p.internal.stream.WireStream;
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
  public interface Dialling {
    void dial(List<Multiaddr> addresses, long afterMillis);
  }

  /** The behaviour that the initiator and the responder share. */
  private abstract static class End implements StreamHandler {
    final WireStream stream;
    final Supplier<List<Multiaddr>> own;
    final Dialling dialling;
    private final VarintMessageDecoder received =
        new VarintMessageDecoder("hole punching message", OneMessage.BYTES_MAX);

    End(WireStream stream, Supplier<List<Multiaddr>> own, Dialling dialling) {
      this.stream = stream;
      this.own = own;
      this.dialling = dialling;
    }

    abstract void take(PunchMessage message) throws WireFault;

    final void say(int type, List<Multiaddr> addresses) {
      byte[] message = new PunchMessage(type, addresses).encode();
      stream.write(ByteBuffer.wrap(Varint.prefixed(message)));
    }

    static void expect(int type, PunchMessage message) throws WireFault {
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
        take(PunchMessage.decode(message.get()));
        message = received.next();
      }
    }

    @Override
    public void remoteClosed() {
      stream.closeWrite();
    }
  }

  /** The side that starts the exchange, which is the peer that was dialled through the relay. */
  public static final class Asker extends End {
    private final Ticker ticker;
    private final long millisMax;
    private final long startedNanos;

    /**
     * Creates the handler for one attempt.
     *
     * @param own supplies the addresses at which this node may be reachable
     * @param millisMax the timeout for the peer's response
     */
    public Asker(
        WireStream stream,
        Supplier<List<Multiaddr>> own,
        Dialling dialling,
        Ticker ticker,
        long millisMax) {
      super(stream, own, dialling);
      this.ticker = ticker;
      this.millisMax = millisMax;
      this.startedNanos = ticker.nanos();
    }

    private long passedMillis() {
      return (ticker.nanos() - startedNanos) / 1_000_000;
    }

    private long askedMillis;

    @Override
    public void opened() {
      askedMillis = passedMillis();
      say(PunchMessage.CONNECT, own.get());
    }

    /**
     * Sends SYNC and schedules the dial. The peer dials when SYNC arrives, half a round trip from
     * now, and this node dials at the same time.
     */
    @Override
    void take(PunchMessage message) throws WireFault {
      expect(PunchMessage.CONNECT, message);
      say(PunchMessage.SYNC, List.of());
      stream.closeWrite();
      dialling.dial(message.addresses(), (passedMillis() - askedMillis) / 2);
    }

    @Override
    public void tick(long nowMillis) throws WireFault {
      if (passedMillis() > millisMax) {
        throw WireFault.timeout("hole punching", millisMax);
      }
    }
  }

  /** The side that responds, which is the peer that dialled through the relay. */
  public static final class Answerer extends End {
    private Optional<List<Multiaddr>> addresses = Optional.empty();

    public Answerer(WireStream stream, Supplier<List<Multiaddr>> own, Dialling dialling) {
      super(stream, own, dialling);
    }

    @Override
    void take(PunchMessage message) throws WireFault {
      if (addresses.isEmpty()) {
        expect(PunchMessage.CONNECT, message);
        addresses = Optional.of(message.addresses());
        say(PunchMessage.CONNECT, own.get());
      } else {
        expect(PunchMessage.SYNC, message);
        stream.closeWrite();
        dialling.dial(addresses.get(), 0);
      }
    }
  }
}
