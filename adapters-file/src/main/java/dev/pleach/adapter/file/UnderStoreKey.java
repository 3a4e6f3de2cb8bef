package dev.pleach.adapter.file;

import dev.pleach.dag.SealingKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.StoreKey;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/** Encrypts a key with the store key, in the layout nonce(12) ciphertext(32) tag(16). */
record UnderStoreKey(StoreKey key, Entropy entropy) implements SecretForm {
  @Override
  public String word() {
    return "encrypted";
  }

  @Override
  public int bytes() {
    return SealingKey.NONCE_BYTES + SEED_BYTES + SealingKey.TAG_BYTES;
  }

  @Override
  public byte[] write(KeyRole role, byte[] seed) {
    byte[] nonce = new byte[SealingKey.NONCE_BYTES];
    entropy.fill(nonce);
    byte[] sealed = SealingKey.of(key.bytes()).seal(nonce, seed, role.context());
    return ByteBuffer.allocate(bytes()).put(nonce).put(sealed).array();
  }

  @Override
  public byte[] read(KeyRole role, byte[] written) {
    byte[] nonce = Arrays.copyOf(written, SealingKey.NONCE_BYTES);
    byte[] sealed = Arrays.copyOfRange(written, SealingKey.NONCE_BYTES, written.length);
    Optional<byte[]> seed = SealingKey.of(key.bytes()).open(nonce, sealed, role.context());
    return seed.orElseThrow(
        () -> new IllegalArgumentException("it was encrypted with a key other than store.key"));
  }
}
