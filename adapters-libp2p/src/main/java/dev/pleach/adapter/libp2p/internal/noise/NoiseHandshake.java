package dev.pleach.adapter.libp2p.internal.noise;

import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import dev.pleach.transport.noise.CipherState;
import dev.pleach.transport.noise.NoiseException;
import dev.pleach.transport.noise.NoiseXx;
import dev.pleach.transport.noise.X25519;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Runs the libp2p variant of the {@link NoiseXx} handshake. The prologue is empty. The payloads
 * bind the static key to the identity key and offer stream muxers. Messages are passed in and out
 * without their length prefix.
 *
 * <p>The identity is trusted only after its signature over the static key has been verified. No
 * other content of a payload is used before that.
 */
public final class NoiseHandshake {
  /** The maximum size of a received handshake message. */
  public static final int MESSAGE_BYTES_MAX = 4_096;

  private static final byte[] SIGNED_PREFIX =
      "noise-libp2p-static-key:".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] EMPTY = {};

  private final NoiseXx noise;
  private final boolean initiator;
  private final byte[] ownPayload;
  private final List<String> ownMuxers;
  private Optional<PublicKey> remote = Optional.empty();
  private List<String> remoteMuxers = List.of();

  /**
   * Starts a handshake.
   *
   * @param secrets 64 fresh random bytes for the static and the ephemeral secret; used only once
   * @param muxers the muxers to offer, in order of preference; empty to negotiate the muxer inside
   *     the encrypted channel
   */
  public NoiseHandshake(
      boolean initiator, SigningKey identity, byte[] secrets, List<String> muxers) {
    X25519 ownStatic = X25519.ofSecret(Arrays.copyOfRange(secrets, 0, 32));
    X25519 ephemeral = X25519.ofSecret(Arrays.copyOfRange(secrets, 32, 64));
    this.noise = new NoiseXx(initiator, EMPTY, ownStatic, ephemeral);
    this.initiator = initiator;
    this.ownMuxers = List.copyOf(muxers);
    byte[] signed = PeerIds.concat(SIGNED_PREFIX, ownStatic.publicKey());
    this.ownPayload =
        new NoisePayload(
                PeerIds.encodeKey(identity.publicKey()), identity.sign(signed).bytes(), ownMuxers)
            .encode();
  }

  /** Returns the next message to send, or an empty optional if this side is not due to write. */
  public Optional<byte[]> poll() throws WireFault {
    if (!noise.isReadyToWrite()) {
      return Optional.empty();
    }
    // The first message contains no identity, because the message is not encrypted.
    boolean first = initiator && remote.isEmpty();
    try {
      return Optional.of(noise.write(first ? EMPTY : ownPayload));
    } catch (NoiseException e) {
      throw NoiseTransport.toFault(e);
    }
  }

  public void receive(byte[] message) throws WireFault {
    if (isDone() || noise.isReadyToWrite()) {
      throw WireFault.malformed("noise: message out of order");
    }
    byte[] payload;
    try {
      payload = noise.read(message);
    } catch (NoiseException e) {
      throw NoiseTransport.toFault(e);
    }
    if (noise.remoteStatic().length > 0) {
      verifyPayload(NoisePayload.decode(payload));
    }
  }

  private void verifyPayload(NoisePayload payload) throws WireFault {
    PublicKey key = PeerIds.decodeKey(payload.identityKey());
    byte[] signed = PeerIds.concat(SIGNED_PREFIX, noise.remoteStatic());
    boolean valid =
        payload.signature().length == Signature.BYTES
            && key.verifies(signed, Signature.of(payload.signature()));
    if (!valid) {
      throw new WireFault(
          WireFault.Kind.UNAUTHENTICATED, "noise: the identity did not sign the static key");
    }
    remote = Optional.of(key);
    remoteMuxers = payload.muxers();
  }

  public boolean isDone() {
    return noise.isDone();
  }

  /**
   * Returns the authenticated identity of the peer. The identity is known when the handshake is
   * complete, and earlier on the dialer's side.
   */
  public Optional<PublicKey> remote() {
    return remote;
  }

  /**
   * Returns the muxer that was negotiated in the handshake: the initiator's first muxer that the
   * responder also supports. Returns an empty optional if one side offered none; multistream-select
   * must then negotiate the muxer.
   */
  public Optional<String> muxer() throws WireFault {
    if (ownMuxers.isEmpty() || remoteMuxers.isEmpty()) {
      return Optional.empty();
    }
    List<String> wanted = initiator ? ownMuxers : remoteMuxers;
    List<String> offered = initiator ? remoteMuxers : ownMuxers;
    return Optional.of(
        wanted.stream()
            .filter(offered::contains)
            .findFirst()
            .orElseThrow(
                () -> new WireFault(WireFault.Kind.UNSUPPORTED, "no stream muxer in common")));
  }

  /** Returns the encrypted channel of the completed handshake. */
  public NoiseTransport transport() {
    CipherState[] keys = noise.split();
    return new NoiseTransport(keys[0], keys[1]);
  }
}
