package dev.pleach.adapter.file;

import dev.pleach.dag.SealingKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.WrongPasswordException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

/**
 * Encrypts a key with a password, in the layout salt(16) ciphertext(32) tag(16). The encryption key
 * is derived from the password and the salt by Argon2id with 64 MiB, 3 passes and 4 lanes, as RFC
 * 9106 recommends. The nonce is 0, because each salt is used only once.
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
record UnderPassword(Path directory, byte[] password, Entropy entropy) implements SecretForm {
  private static final int SALT_BYTES = 16;
  private static final int MEMORY_KIB = 1 << 16;
  private static final int PASSES = 3;
  private static final int LANES = 4;
  private static final byte[] NONCE = new byte[SealingKey.NONCE_BYTES];

  @Override
  public String word() {
    return "argon2id";
  }

  @Override
  public int bytes() {
    return SALT_BYTES + SEED_BYTES + SealingKey.TAG_BYTES;
  }

  @Override
  public byte[] write(KeyRole role, byte[] seed) {
    byte[] salt = new byte[SALT_BYTES];
    entropy.fill(salt);
    byte[] sealed = key(salt).seal(NONCE, seed, role.context());
    return ByteBuffer.allocate(bytes()).put(salt).put(sealed).array();
  }

  /**
   * Decrypts the stored bytes and returns the key. Throws {@link WrongPasswordException} if the
   * password is wrong.
   */
  @Override
  public byte[] read(KeyRole role, byte[] written) {
    byte[] salt = Arrays.copyOf(written, SALT_BYTES);
    byte[] sealed = Arrays.copyOfRange(written, SALT_BYTES, written.length);
    return key(salt)
        .open(NONCE, sealed, role.context())
        .orElseThrow(
            () ->
                new WrongPasswordException(
                    "this is not the password of '" + directory + "'; nothing was changed"));
  }

  private SealingKey key(byte[] salt) {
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
