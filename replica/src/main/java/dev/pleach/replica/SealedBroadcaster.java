package dev.pleach.replica;

import dev.pleach.dag.Digest;
import dev.pleach.dag.Hex;
import dev.pleach.dag.SealingKey;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Messages among those who know a secret, over a broadcaster that shows topics to everybody. Others
 * see that somebody says something, to whom, and how long it is; they cannot read it, nor say
 * anything themselves.
 *
 * <p>A topic goes over the network as the hexadecimal HMAC-SHA-256 of "topic" and its UTF-8 bytes
 * under the secret; a message as a random nonce (12 bytes) and the bytes sealed by
 * ChaCha20-Poly1305 (RFC 8439), whose key is the HMAC of "key" and those bytes, with the sender's
 * public key as associated data: nobody passes another's message off as his own.
 */
public final class SealedBroadcaster implements Broadcaster {
  private static final int NONCE_BYTES = SealingKey.NONCE_BYTES;

  /** Longest message that can be sealed. */
  public static final int SEALED_BYTES_MAX = MESSAGE_BYTES_MAX - NONCE_BYTES - SealingKey.TAG_BYTES;

  private final Broadcaster open;
  private final PeerId self;
  private final byte[] secret;
  private final Entropy entropy;

  /**
   * Seals what goes over a broadcaster.
   *
   * @param self who we are there
   * @param secret what all who may listen know; copied
   * @param entropy draws the nonces
   */
  public SealedBroadcaster(Broadcaster open, PeerId self, byte[] secret, Entropy entropy) {
    this.open = open;
    this.self = self;
    this.secret = secret.clone();
    this.entropy = entropy;
  }

  @Override
  public Subscription subscribe(Topic topic, Listener listener) {
    return open.subscribe(blind(topic), unsealing(topic, listener));
  }

  @Override
  public Subscription subscribeToHints(Topic topic, Listener listener) {
    return open.subscribeToHints(blind(topic), unsealing(topic, listener));
  }

  private Listener unsealing(Topic topic, Listener listener) {
    SealingKey key = key(topic);
    return (from, bytes) ->
        unseal(key, from, bytes).ifPresent(message -> listener.message(from, message));
  }

  /**
   * As in the port.
   *
   * @throws IllegalArgumentException if the message is longer than {@link #SEALED_BYTES_MAX}
   */
  @Override
  public void publish(Topic topic, byte[] message) {
    if (message.length > SEALED_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a sealed message has up to " + SEALED_BYTES_MAX + " bytes, got " + message.length);
    }
    open.publish(blind(topic), seal(key(topic), message));
  }

  private Topic blind(Topic topic) {
    return new Topic(Hex.format(hmac("topic", topic)));
  }

  private SealingKey key(Topic topic) {
    return SealingKey.of(hmac("key", topic));
  }

  private byte[] hmac(String use, Topic topic) {
    return Digest.hmacSha256(
            secret,
            use.getBytes(StandardCharsets.US_ASCII),
            topic.text().getBytes(StandardCharsets.UTF_8))
        .bytes();
  }

  private byte[] seal(SealingKey key, byte[] message) {
    byte[] nonce = new byte[NONCE_BYTES];
    entropy.fill(nonce);
    byte[] closed = key.seal(nonce, message, self.key().bytes());
    return ByteBuffer.allocate(NONCE_BYTES + closed.length).put(nonce).put(closed).array();
  }

  /** Returns nothing if somebody said it who does not know the secret. */
  private static Optional<byte[]> unseal(SealingKey key, PeerId from, byte[] bytes) {
    if (bytes.length < NONCE_BYTES + SealingKey.TAG_BYTES) {
      return Optional.empty();
    }
    byte[] nonce = Arrays.copyOf(bytes, NONCE_BYTES);
    byte[] closed = Arrays.copyOfRange(bytes, NONCE_BYTES, bytes.length);
    return key.open(nonce, closed, from.key().bytes());
  }
}
