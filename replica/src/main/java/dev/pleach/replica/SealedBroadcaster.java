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
 * Encrypts and authenticates broadcast messages with a shared secret, on top of a broadcaster whose
 * topics are public. Observers can see the sender, the recipients and the length of a message. They
 * can neither read nor forge messages.
 *
 * <p>A topic is sent as the hexadecimal HMAC-SHA-256, keyed with the secret, of "topic" followed by
 * the topic's UTF-8 bytes. A message is sent as a random nonce (12 bytes) followed by the
 * ChaCha20-Poly1305 ciphertext (RFC 8439). The encryption key is the HMAC of "key" followed by the
 * topic's bytes. The sender's public key is the associated data, so a peer cannot resend another
 * peer's message as its own.
 */
public final class SealedBroadcaster implements Broadcaster {
  private static final int NONCE_BYTES = SealingKey.NONCE_BYTES;

  /** The maximum size of a message before encryption, in bytes. */
  public static final int SEALED_BYTES_MAX = MESSAGE_BYTES_MAX - NONCE_BYTES - SealingKey.TAG_BYTES;

  private final Broadcaster delegate;
  private final PeerId self;
  private final byte[] secret;
  private final Entropy entropy;

  /** The topic of the latest message. Most instances publish under only one topic. */
  private volatile Optional<SealedTopic> latest = Optional.empty();

  private record SealedTopic(Topic plain, Topic hashed, SealingKey key) {}

  /**
   * Creates an encrypting wrapper around a broadcaster.
   *
   * @param self this peer's id on the broadcaster
   * @param secret the secret that all authorized peers share; the array is copied
   * @param entropy generates the nonces
   */
  public SealedBroadcaster(Broadcaster delegate, PeerId self, byte[] secret, Entropy entropy) {
    this.delegate = delegate;
    this.self = self;
    this.secret = secret.clone();
    this.entropy = entropy;
  }

  @Override
  public Subscription subscribe(Topic topic, Listener listener) {
    return delegate.subscribe(hashTopic(topic), decryptingListener(topic, listener));
  }

  @Override
  public Subscription subscribeToHints(Topic topic, Listener listener) {
    return delegate.subscribeToHints(hashTopic(topic), decryptingListener(topic, listener));
  }

  private Listener decryptingListener(Topic topic, Listener listener) {
    SealingKey key = key(topic);
    return (from, bytes) ->
        decrypt(key, from, bytes).ifPresent(message -> listener.message(from, message));
  }

  /**
   * Encrypts and publishes a message.
   *
   * @throws IllegalArgumentException if the message is longer than {@link #SEALED_BYTES_MAX}
   */
  @Override
  public void publish(Topic topic, byte[] message) {
    if (message.length > SEALED_BYTES_MAX) {
      throw new IllegalArgumentException(
          "an encrypted message has up to " + SEALED_BYTES_MAX + " bytes, got " + message.length);
    }
    SealedTopic sealed =
        latest
            .filter(known -> known.plain().equals(topic))
            .orElseGet(() -> new SealedTopic(topic, hashTopic(topic), key(topic)));
    latest = Optional.of(sealed);
    delegate.publish(sealed.hashed(), encrypt(sealed.key(), message));
  }

  private Topic hashTopic(Topic topic) {
    return new Topic(Hex.format(hmac("topic", topic)));
  }

  private SealingKey key(Topic topic) {
    return SealingKey.of(hmac("key", topic));
  }

  private byte[] hmac(String purpose, Topic topic) {
    return Digest.hmacSha256(
            secret,
            purpose.getBytes(StandardCharsets.US_ASCII),
            topic.text().getBytes(StandardCharsets.UTF_8))
        .bytes();
  }

  private byte[] encrypt(SealingKey key, byte[] message) {
    byte[] nonce = new byte[NONCE_BYTES];
    entropy.fill(nonce);
    byte[] ciphertext = key.seal(nonce, message, self.key().bytes());
    return ByteBuffer.allocate(NONCE_BYTES + ciphertext.length).put(nonce).put(ciphertext).array();
  }

  /** Decrypts a message. Returns empty if the sender does not know the secret. */
  private static Optional<byte[]> decrypt(SealingKey key, PeerId from, byte[] bytes) {
    if (bytes.length < NONCE_BYTES + SealingKey.TAG_BYTES) {
      return Optional.empty();
    }
    byte[] nonce = Arrays.copyOf(bytes, NONCE_BYTES);
    byte[] ciphertext = Arrays.copyOfRange(bytes, NONCE_BYTES, bytes.length);
    return key.open(nonce, ciphertext, from.key().bytes());
  }
}
