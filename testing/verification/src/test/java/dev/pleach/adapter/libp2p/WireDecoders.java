package dev.pleach.adapter.libp2p;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.Uint16FrameDecoder;
import dev.pleach.adapter.libp2p.internal.bytes.VarintMessageDecoder;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.identify.Identify;
import dev.pleach.adapter.libp2p.internal.noise.NoisePayload;
import dev.pleach.adapter.libp2p.internal.stream.Negotiation;
import dev.pleach.adapter.libp2p.internal.yamux.Yamux;
import dev.pleach.adapter.libp2p.internal.yamux.YamuxEvent;
import dev.pleach.transport.noise.NoiseException;
import dev.pleach.transport.noise.NoiseXx;
import dev.pleach.transport.noise.X25519;
import dev.pleach.verification.fuzz.ByteSource;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Fuzzes the decoders of the libp2p adapter. The decoders must reject invalid input with a {@link
 * WireFault}.
 */
public final class WireDecoders {
  private WireDecoders() {}

  private interface Action {
    void run() throws WireFault, NoiseException;
  }

  private static void allowRejection(Action action) {
    try {
      action.run();
    } catch (WireFault | NoiseException e) {
      if (e.getMessage().isBlank()) {
        throw new AssertionError("a rejection has no reason", e);
      }
    }
  }

  /**
   * Parses a multiaddr from bytes and from a string. An accepted address must round-trip through
   * its string form.
   */
  public static void multiaddr(byte[] data) {
    allowRejection(
        () -> {
          Multiaddr address = Multiaddr.decode(data);
          if (!Multiaddr.parse(address.toString()).toString().equals(address.toString())) {
            throw new AssertionError(address + " does not round-trip");
          }
        });
    allowRejection(
        () -> {
          Multiaddr address = Multiaddr.parse(new String(data, StandardCharsets.UTF_8));
          if (!Multiaddr.parse(address.toString()).toString().equals(address.toString())) {
            throw new AssertionError(address + " does not round-trip");
          }
        });
  }

  /** Feeds the input in pieces to either side of multistream-select. */
  public static void multistream(byte[] data) {
    ByteSource in = new ByteSource(data);
    Negotiation side =
        in.flag()
            ? Negotiation.dialer(List.of("/noise", "/tls/1.0.0"))
            : Negotiation.listener(id -> id.equals("/noise"));
    allowRejection(
        () -> {
          while (!in.isEmpty() && side.agreed().isEmpty()) {
            side.receive(ByteBuffer.wrap(in.take(1 + in.below(64))));
            byte[] _ = side.poll();
          }
        });
  }

  /** Feeds the input to the decoders of Noise frames, handshake messages and payloads. */
  public static void noise(byte[] data) {
    ByteSource in = new ByteSource(data);
    boolean isInitiator = in.flag();
    allowRejection(() -> NoisePayload.decode(data));
    allowRejection(
        () -> {
          NoiseXx handshake =
              new NoiseXx(isInitiator, new byte[0], secret((byte) 1), secret((byte) 2));
          if (isInitiator) {
            byte[] _ = handshake.write(new byte[0]);
          }
          Uint16FrameDecoder frames = new Uint16FrameDecoder();
          while (!in.isEmpty() && !handshake.isDone()) {
            ByteBuffer piece = ByteBuffer.wrap(in.take(1 + in.below(128)));
            Optional<ByteBuffer> frame = frames.next(piece, 4_096);
            if (frame.isPresent()) {
              byte[] message = new byte[frame.get().remaining()];
              frame.get().get(message);
              byte[] payload = handshake.read(message);
              NoisePayload _ = NoisePayload.decode(payload);
              if (handshake.isReadyToWrite() && !handshake.isDone()) {
                byte[] _ = handshake.write(new byte[0]);
              }
            }
          }
        });
  }

  private static X25519 secret(byte number) {
    byte[] secret = new byte[X25519.BYTES];
    secret[0] = number;
    return X25519.ofSecret(secret);
  }

  /**
   * Feeds the input in pieces to the multiplexer, while the local side opens, writes and reads
   * streams.
   */
  public static void yamux(byte[] data) {
    ByteSource in = new ByteSource(data);
    Yamux yamux = new Yamux(in.flag(), Libp2pOptions.defaults());
    byte[] out = new byte[1_024];
    Map<Integer, Integer> unread = new HashMap<>();
    allowRejection(
        () -> {
          for (long millis = 0; !in.isEmpty(); millis += 100) {
            yamux.tick(millis);
            switch (in.below(6)) {
              case 0 -> yamux.open();
              case 1 -> yamux.write(1 + in.below(6), ByteBuffer.wrap(new byte[in.below(256)]));
              case 2 -> {
                int stream = 1 + in.below(6);
                yamux.consumed(stream, unread.getOrDefault(stream, 0));
                unread.remove(stream);
              }
              case 3 -> yamux.reset(1 + in.below(6));
              default -> yamux.receive(ByteBuffer.wrap(in.take(1 + in.below(40))));
            }
            Optional<YamuxEvent> event = yamux.pollEvent();
            while (event.isPresent()) {
              if (event.get().kind() == YamuxEvent.Kind.DATA) {
                unread.merge(event.get().stream(), event.get().bytes().remaining(), Integer::sum);
              } else if (event.get().kind() == YamuxEvent.Kind.RESET) {
                unread.remove(event.get().stream());
              }
              event = yamux.pollEvent();
            }
            int _ = yamux.poll(out, 0, out.length);
          }
        });
  }

  /** Decodes an identify message and merges it with a later message. */
  public static void identify(byte[] data) {
    allowRejection(
        () -> {
          Identify first = Identify.decode(data);
          Identify reencoded = Identify.decode(first.encode());
          Identify _ = first.merge(reencoded).withPush(reencoded);
        });
  }

  /** Decodes the input as length-prefixed messages. */
  public static void prefixed(byte[] data) {
    VarintMessageDecoder messages = new VarintMessageDecoder("fuzzed", 4_096);
    allowRejection(
        () -> {
          messages.add(ByteBuffer.wrap(data));
          Optional<byte[]> next = messages.next();
          while (next.isPresent()) {
            next = messages.next();
          }
        });
  }
}
