package dev.pleach.adapter.webrtc.internal.signal;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The bytes that a peer signs, in the format that docs/spec/signalling.md specifies. The format is
 * the name of the kind, a zero byte, and then each field prefixed with its length as a big-endian
 * uint32.
 */
public final class SignaturePayload {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  private SignaturePayload(String kind) {
    bytes.writeBytes(kind.getBytes(StandardCharsets.US_ASCII));
    bytes.write(0);
  }

  /**
   * Returns the payload of a hello, with which the signer states to member {@code to} that the
   * signer is member {@code from} of the room.
   */
  public static SignaturePayload hello(String room, String from, String to) {
    return new SignaturePayload("pleach/webrtc/hello/1").with(room).with(from).with(to);
  }

  /**
   * Returns the payload of an offer or an answer, which includes the nonce for the proof on the
   * channel.
   */
  public static SignaturePayload description(
      String kind,
      SignallingClient.Envelope envelope,
      byte[] nonce,
      byte[] offerNonce,
      String sdp) {
    return new SignaturePayload("pleach/webrtc/" + kind + "/1")
        .with(envelope.room())
        .with(envelope.from())
        .with(envelope.to())
        .with(envelope.connection())
        .with(nonce)
        .with(offerNonce)
        .with(sdp);
  }

  /**
   * Returns the payload of a proof, with which the signer states that it owns its key and sees
   * these two fingerprints on the channel.
   */
  public static SignaturePayload proof(
      byte[] ownFingerprint,
      byte[] remoteFingerprint,
      byte[] remoteNonce,
      PeerId own,
      PeerId remote) {
    return new SignaturePayload("pleach/webrtc/proof/1")
        .with(ownFingerprint)
        .with(remoteFingerprint)
        .with(remoteNonce)
        .with(own.key().bytes())
        .with(remote.key().bytes());
  }

  private SignaturePayload with(String field) {
    return with(field.getBytes(StandardCharsets.UTF_8));
  }

  private SignaturePayload with(byte[] field) {
    bytes.writeBytes(ByteBuffer.allocate(4).putInt(field.length).array());
    bytes.writeBytes(field);
    return this;
  }

  public byte[] sign(SigningKey key) {
    return key.sign(bytes.toByteArray()).bytes();
  }

  public boolean isSignedBy(PublicKey key, byte[] signature) {
    return signature.length == Signature.BYTES
        && key.verifies(bytes.toByteArray(), Signature.of(signature));
  }
}
