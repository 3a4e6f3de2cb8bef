package dev.pleach.transport;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import dev.pleach.transport.noise.NoiseException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Stores the incomplete handshakes that other peers have started, and limits their number, age and
 * rate. The peers are not authenticated yet. Not thread-safe.
 */
final class InboundHandshakes {
  static final int PENDING_MAX = 1_024;
  static final int PER_SECOND_MAX = 200;

  private static final long SECOND_NANOS = 1_000_000_000L;

  private record Pending(Handshake handshake, long startNanos) {}

  private final SigningKey key;
  private final MessageTransportOptions options;
  private final Map<Long, Pending> pending = new LinkedHashMap<>();
  private long intervalStartNanos;
  private int startedInInterval;

  InboundHandshakes(SigningKey key, MessageTransportOptions options) {
    this.key = key;
    this.options = options;
    this.intervalStartNanos = options.ticker().nanos();
  }

  /** Returns the handshake for a HELLO packet, or an empty optional if the packet is ignored. */
  Optional<Handshake> findOrStart(Packet hello) throws NoiseException {
    if (!Handshake.isHelloFor(key.publicKey(), hello)) {
      return Optional.empty();
    }
    long now = options.ticker().nanos();
    if (now - intervalStartNanos >= SECOND_NANOS) {
      intervalStartNanos = now;
      startedInInterval = 0;
    }
    if (find(hello.id()).isEmpty() && startedInInterval < PER_SECOND_MAX) {
      startedInInterval++;
      pending.put(hello.id(), new Pending(Handshake.respond(key, hello, options.entropy()), now));
      if (pending.size() > PENDING_MAX) {
        pending.remove(pending.keySet().iterator().next());
      }
    }
    return find(hello.id());
  }

  Optional<Handshake> find(long id) {
    long now = options.ticker().nanos();
    return Optional.ofNullable(pending.get(id))
        .filter(entry -> now - entry.startNanos() < options.dialTimeout().toNanos())
        .map(Pending::handshake);
  }

  void removeAll(PeerId peer) {
    pending.values().removeIf(entry -> entry.handshake().remote().equals(peer));
  }
}
