package dev.pleach.dag.member.internal;

import dev.pleach.dag.PublicKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The user-provided name of a member or device, encrypted with the content key that was current at
 * the time. {@link MemberEntries} decrypts the name. Immutable.
 *
 * <p>The layout is the key id (4 bytes), the synthetic IV (16) and the encrypted UTF-8 name. An
 * absent name is encoded as an empty array. The ciphertext is bound to the public key that the
 * entry refers to.
 */
public final class SealedName {
  /** The maximum length of a name, in UTF-8 bytes. */
  public static final int NAME_BYTES_MAX = 1_024;

  static final int BYTES_MAX = ContentKey.ID_BYTES + SivCipher.IV_BYTES + NAME_BYTES_MAX;

  private final PublicKey subject;
  private final byte[] bytes;

  SealedName(PublicKey subject, byte[] bytes) {
    this.subject = subject;
    this.bytes = bytes.clone();
  }

  static SealedName encrypt(ContentKey key, PublicKey subject, String name) {
    byte[] ciphertext = key.nameCipher().encrypt(subject.bytes(), utf8(name));
    return new SealedName(
        subject,
        ByteBuffer.allocate(ContentKey.ID_BYTES + ciphertext.length)
            .putInt(key.id())
            .put(ciphertext)
            .array());
  }

  static byte[] utf8(String name) {
    byte[] nameBytes = name.getBytes(StandardCharsets.UTF_8);
    if (nameBytes.length > NAME_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a name of " + nameBytes.length + " bytes; at most " + NAME_BYTES_MAX + " are allowed");
    }
    return nameBytes;
  }

  Optional<String> decrypt(Keyring keys) {
    if (bytes.length < ContentKey.ID_BYTES) {
      return Optional.empty();
    }
    return keys.key(ByteBuffer.wrap(bytes).getInt())
        .flatMap(key -> key.nameCipher().decrypt(subject.bytes(), bytes, ContentKey.ID_BYTES))
        .map(nameBytes -> new String(nameBytes, StandardCharsets.UTF_8));
  }

  byte[] bytes() {
    return bytes.clone();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SealedName that
        && subject.equals(that.subject)
        && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return "SealedName(" + bytes.length + " bytes)";
  }
}
