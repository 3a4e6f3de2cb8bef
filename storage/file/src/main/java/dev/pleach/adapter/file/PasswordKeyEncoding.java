package dev.pleach.adapter.file;

import dev.pleach.dag.SealingKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.WrongPasswordException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

/**
 * Encrypts a key with a password, in the layout salt(16) ciphertext(32) tag(16). The encryption key
 * is derived from the password and the salt by Argon2id with 64 MiB, 3 passes and 4 lanes, as RFC
 * 9106 recommends. The nonce is 0, because each salt is used only once.
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
record PasswordKeyEncoding(Path directory, byte[] password, Entropy entropy)
    implements KeyEncoding {
  private static final int SALT_BYTES = 16;
  private static final int MEMORY_KIB = 1 << 16;
  private static final int PASSES = 3;
  private static final int LANES = 4;
  private static final byte[] NONCE = new byte[SealingKey.NONCE_BYTES];

  @Override
  public String label() {
    return "argon2id";
  }

  @Override
  public int encodedLength() {
    return SALT_BYTES + SEED_BYTES + SealingKey.TAG_BYTES;
  }

  @Override
  public byte[] encode(KeyRole role, byte[] seed) {
    byte[] salt = new byte[SALT_BYTES];
    entropy.fill(salt);
    byte[] ciphertext = deriveKey(salt).seal(NONCE, seed, role.associatedData());
    return ByteBuffer.allocate(encodedLength()).put(salt).put(ciphertext).array();
  }

  /**
   * Decrypts the stored bytes and returns the key. Throws {@link WrongPasswordException} if the
   * password is wrong.
   */
  @Override
  public byte[] decode(KeyRole role, byte[] encoded) {
    return tryDecode(role, encoded)
        .orElseThrow(
            () ->
                new WrongPasswordException(
                    "this is not the password of '" + directory + "'; nothing was changed"));
  }

  /** Returns empty if the password is wrong. */
  Optional<byte[]> tryDecode(KeyRole role, byte[] encoded) {
    byte[] salt = Arrays.copyOf(encoded, SALT_BYTES);
    byte[] ciphertext = Arrays.copyOfRange(encoded, SALT_BYTES, encoded.length);
    return deriveKey(salt).open(NONCE, ciphertext, role.associatedData());
  }

  private SealingKey deriveKey(byte[] salt) {
    Argon2BytesGenerator generator = new Argon2BytesGenerator();
    generator.init(
        new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
            .withVersion(Argon2Parameters.ARGON2_VERSION_13)
            .withMemoryAsKB(MEMORY_KIB)
            .withIterations(PASSES)
            .withParallelism(LANES)
            .withSalt(salt)
            .build());
    byte[] key = new byte[SEED_BYTES];
    generator.generateBytes(password, key);
    return SealingKey.of(key);
  }
}
