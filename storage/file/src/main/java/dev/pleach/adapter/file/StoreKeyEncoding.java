package dev.pleach.adapter.file;

import dev.pleach.dag.SealingKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.StoreKey;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/** Encrypts a key with the store key, in the layout nonce(12) ciphertext(32) tag(16). */
record StoreKeyEncoding(StoreKey key, Entropy entropy) implements KeyEncoding {
  @Override
  public String label() {
    return "encrypted";
  }

  @Override
  public int encodedLength() {
    return SealingKey.NONCE_BYTES + SEED_BYTES + SealingKey.TAG_BYTES;
  }

  @Override
  public byte[] encode(KeyRole role, byte[] seed) {
    byte[] nonce = new byte[SealingKey.NONCE_BYTES];
    entropy.fill(nonce);
    byte[] ciphertext = SealingKey.of(key.bytes()).seal(nonce, seed, role.associatedData());
    return ByteBuffer.allocate(encodedLength()).put(nonce).put(ciphertext).array();
  }

  @Override
  public byte[] decode(KeyRole role, byte[] encoded) {
    byte[] nonce = Arrays.copyOf(encoded, SealingKey.NONCE_BYTES);
    byte[] ciphertext = Arrays.copyOfRange(encoded, SealingKey.NONCE_BYTES, encoded.length);
    Optional<byte[]> seed =
        SealingKey.of(key.bytes()).open(nonce, ciphertext, role.associatedData());
    return seed.orElseThrow(
        () -> new IllegalArgumentException("it was encrypted with a key other than store.key"));
  }
}
