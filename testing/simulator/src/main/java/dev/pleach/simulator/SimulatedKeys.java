package dev.pleach.simulator;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;

/**
 * The two keys of a simulated device.
 *
 * @param peerKey identifies the device on the network
 * @param authorKey signs the blocks of the device
 */
public record SimulatedKeys(SigningKey peerKey, SigningKey authorKey) implements KeyStore {
  private static final int SEED_BYTES = 32;

  /** Generates both keys from the given entropy. */
  public static SimulatedKeys draw(Entropy entropy) {
    return new SimulatedKeys(generateKey(entropy), generateKey(entropy));
  }

  /** Generates one key from the given entropy. */
  static SigningKey generateKey(Entropy entropy) {
    byte[] seed = new byte[SEED_BYTES];
    entropy.fill(seed);
    return SigningKey.ofSeed(seed);
  }

  /** Returns the id of the device on the network. */
  public PeerId peer() {
    return new PeerId(peerKey.publicKey());
  }
}
