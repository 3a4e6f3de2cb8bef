package dev.pleach.adapter.inmem;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import java.util.Optional;

/**
 * Stores the peer key and the author key in memory, for the lifetime of this object. A key store
 * that was created from given keys never renews its author key.
 */
public final class InMemKeyStore implements KeyStore {
  private static final int SEED_BYTES = 32;

  private final SigningKey peerKey;
  private final Optional<Entropy> entropy;
  private volatile SigningKey authorKey;

  private InMemKeyStore(SigningKey peerKey, SigningKey authorKey, Optional<Entropy> entropy) {
    this.peerKey = peerKey;
    this.authorKey = authorKey;
    this.entropy = entropy;
  }

  /** Returns a key store with the two given keys. */
  public static InMemKeyStore of(SigningKey peerKey, SigningKey authorKey) {
    return new InMemKeyStore(peerKey, authorKey, Optional.empty());
  }

  /**
   * Returns a key store with two newly generated keys. The key store generates a new author key on
   * request.
   */
  public static InMemKeyStore create() {
    return create(Entropy.system());
  }

  /**
   * Returns a key store that generates its keys from the given source of randomness, such as a
   * seeded source in a test. Otherwise behaves like {@link #create()}.
   */
  public static InMemKeyStore create(Entropy entropy) {
    return new InMemKeyStore(newKey(entropy), newKey(entropy), Optional.of(entropy));
  }

  private static SigningKey newKey(Entropy entropy) {
    byte[] seed = new byte[SEED_BYTES];
    entropy.fill(seed);
    return SigningKey.ofSeed(seed);
  }

  @Override
  public SigningKey peerKey() {
    return peerKey;
  }

  @Override
  public SigningKey authorKey() {
    return authorKey;
  }

  @Override
  public synchronized SigningKey renewAuthorKey() {
    entropy.ifPresent(source -> authorKey = newKey(source));
    return authorKey;
  }
}
