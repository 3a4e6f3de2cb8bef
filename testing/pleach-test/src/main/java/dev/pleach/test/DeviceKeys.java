package dev.pleach.test;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;

/** Derives a device's keys from the seed, and lets a snapshot restore the author key. */
final class DeviceKeys implements KeyStore {
  private static final int SEED_BYTES = 32;

  private final Entropy entropy;
  private final SigningKey peerKey;
  private SigningKey authorKey;

  DeviceKeys(Entropy entropy) {
    this.entropy = entropy;
    peerKey = generate(entropy);
    authorKey = generate(entropy);
  }

  private static SigningKey generate(Entropy entropy) {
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
  public SigningKey renewAuthorKey() {
    authorKey = generate(entropy);
    return authorKey;
  }

  void restore(SigningKey formerAuthorKey) {
    authorKey = formerAuthorKey;
  }
}
