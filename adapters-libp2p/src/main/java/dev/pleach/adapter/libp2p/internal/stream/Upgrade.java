package dev.pleach.adapter.libp2p.internal.stream;

import dev.pleach.adapter.libp2p.internal.bytes.Uint16FrameDecoder;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.noise.NoiseHandshake;
import dev.pleach.adapter.libp2p.internal.noise.NoiseTransport;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.internal.Backports;
import dev.pleach.port.PeerId;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Upgrades a raw connection to an encrypted and multiplexed connection. First, multistream-select
 * negotiates {@code /noise}. Noise then authenticates both identities. The muxer is negotiated
 * inside the handshake or, if the peer offers none there, by a second multistream-select
 * negotiation.
 *
 * <p>The upgrade reads at most {@link #bytesMax} bytes, and leaves the following bytes in the
 * input. A dialer that expects a specific peer sends its own identity only after it has verified
 * that peer's identity. Not thread-safe.
 */
public final class Upgrade {
  static final String NOISE = "/noise";
  static final String YAMUX = "/yamux/1.0.0";

  private enum Phase {
    SECURITY,
    HANDSHAKE,
    MUXER,
    DONE
  }

  private final boolean dialer;
  private final PublicKey self;
  private final Optional<PeerId> expected;
  private final NoiseHandshake handshake;
  private final int bytesMax;
  private final Uint16FrameDecoder frames = new Uint16FrameDecoder();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private Phase phase = Phase.SECURITY;
  private Negotiation negotiation;
  private Optional<NoiseTransport> transport = Optional.empty();
  private ByteBuffer remainingPlaintext = ByteBuffer.allocate(0);
  private int received;

  /**
   * Starts an upgrade.
   *
   * @param expected the peer that the dialer wants to reach; empty to accept any peer
   * @param secrets 64 random bytes, used only for this connection
   * @param inlineMuxer whether to offer the muxer inside the handshake
   * @param bytesMax the maximum number of bytes to read before the connection is set up
   */
  public Upgrade(
      boolean dialer,
      SigningKey identity,
      Optional<PeerId> expected,
      byte[] secrets,
      boolean inlineMuxer,
      int bytesMax) {
    this.dialer = dialer;
    this.self = identity.publicKey();
    this.expected = expected;
    List<String> muxers = inlineMuxer ? List.of(YAMUX) : List.of();
    this.handshake = new NoiseHandshake(dialer, identity, secrets, muxers);
    this.bytesMax = bytesMax;
    this.negotiation = negotiate(NOISE);
    Backports.writeBytes(out, negotiation.poll());
  }

  private Negotiation negotiate(String protocol) {
    return dialer ? Negotiation.dialer(List.of(protocol)) : Negotiation.listener(protocol::equals);
  }

  boolean isDone() {
    return phase == Phase.DONE;
  }

  /** Returns the authenticated peer. Requires {@link #isDone}. */
  PeerId remote() {
    return new PeerId(handshake.remote().orElseThrow());
  }

  /** Returns the encrypted channel of the connection. Requires {@link #isDone}. */
  NoiseTransport transport() {
    return transport.orElseThrow();
  }

  /** Returns the plaintext that followed the end of the set-up in the same encrypted message. */
  ByteBuffer remainingPlaintext() {
    return remainingPlaintext;
  }

  /** Returns the bytes to send now. */
  byte[] poll() {
    byte[] bytes = out.toByteArray();
    out.reset();
    return bytes;
  }

  void receive(ByteBuffer in) throws WireFault {
    int before = in.remaining();
    boolean progress = true;
    while (progress && phase != Phase.DONE) {
      progress =
          switch (phase) {
            case SECURITY -> negotiateSecurity(in);
            case HANDSHAKE -> continueHandshake(in);
            default -> negotiateMuxer(in);
          };
    }
    received += before - in.remaining();
    if (received > bytesMax) {
      throw WireFault.tooLarge("connection set-up size", received, bytesMax);
    }
  }

  private boolean negotiateSecurity(ByteBuffer in) throws WireFault {
    negotiation.receive(in);
    Backports.writeBytes(out, negotiation.poll());
    if (negotiation.agreed().isEmpty()) {
      return false;
    }
    phase = Phase.HANDSHAKE;
    sendHandshakeMessage();
    return true;
  }

  private boolean continueHandshake(ByteBuffer in) throws WireFault {
    Optional<ByteBuffer> frame = frames.next(in, NoiseHandshake.MESSAGE_BYTES_MAX);
    if (frame.isEmpty()) {
      return false;
    }
    byte[] message = new byte[frame.get().remaining()];
    frame.get().get(message);
    handshake.receive(message);
    checkRemote();
    sendHandshakeMessage();
    if (handshake.isDone()) {
      transport = Optional.of(handshake.transport());
      phase = handshake.muxer().isPresent() ? Phase.DONE : Phase.MUXER;
      if (phase == Phase.MUXER) {
        negotiation = negotiate(YAMUX);
        sendEncrypted(negotiation.poll());
      }
    }
    return true;
  }

  private boolean negotiateMuxer(ByteBuffer in) throws WireFault {
    Optional<ByteBuffer> plain = transport().decrypt(in);
    if (plain.isEmpty()) {
      return false;
    }
    negotiation.receive(plain.get());
    sendEncrypted(negotiation.poll());
    if (negotiation.agreed().isPresent()) {
      remainingPlaintext = plain.get();
      phase = Phase.DONE;
    }
    return true;
  }

  private void checkRemote() throws WireFault {
    if (handshake.remote().isEmpty()) {
      return;
    }
    PublicKey key = handshake.remote().get();
    if (key.equals(self)) {
      throw new WireFault(
          WireFault.Kind.SELF,
          "the other end is this node itself, or a copy of it, which needs its own peer key");
    }
    if (expected.isPresent() && !expected.get().key().equals(key)) {
      throw new WireFault(
          WireFault.Kind.UNAUTHENTICATED,
          "expected peer " + expected.get() + ", but " + new PeerId(key) + " answered");
    }
  }

  private void sendHandshakeMessage() throws WireFault {
    Optional<byte[]> message = handshake.poll();
    if (message.isPresent()) {
      int length = message.get().length;
      out.write(length >> 8);
      out.write(length);
      Backports.writeBytes(out, message.get());
    }
  }

  private void sendEncrypted(byte[] plain) {
    if (plain.length > 0) {
      byte[] ciphertext = new byte[plain.length + NoiseTransport.OVERHEAD_BYTES];
      transport().encrypt(plain, 0, plain.length, ciphertext, 0);
      Backports.writeBytes(out, ciphertext);
    }
  }
}
