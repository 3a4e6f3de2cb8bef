package dev.pleach.dag.member;

import dev.pleach.dag.PublicKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A name that users gave, sealed under the content key of its time; {@link MemberEntries} reads it.
 * An immutable value.
 *
 * <p>Layout: the key's id (4 bytes), the synthetic IV (16) and the name in UTF-8; no bytes at all
 * for no name. It is bound to the public key that the entry is about.
 */
public final class SealedName {
  /** Longest name, in bytes of UTF-8. */
  public static final int NAME_BYTES_MAX = 1_024;

  static final int BYTES_MAX = ContentKey.ID_BYTES + SyntheticIv.BYTES_MORE + NAME_BYTES_MAX;

  private final PublicKey subject;
  private final byte[] bytes;

  SealedName(PublicKey subject, byte[] bytes) {
    this.subject = subject;
    this.bytes = bytes.clone();
  }

  static SealedName seal(ContentKey key, PublicKey subject, String name) {
    byte[] sealed = key.names().seal(subject.bytes(), utf8(name));
    return new SealedName(
        subject,
        ByteBuffer.allocate(ContentKey.ID_BYTES + sealed.length)
            .putInt(key.id())
            .put(sealed)
            .array());
  }

  static byte[] utf8(String name) {
    byte[] text = name.getBytes(StandardCharsets.UTF_8);
    if (text.length > NAME_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a name of " + text.length + " bytes; at most " + NAME_BYTES_MAX + " are allowed");
    }
    return text;
  }

  Optional<String> open(Keyring keys) {
    if (bytes.length < ContentKey.ID_BYTES) {
      return Optional.empty();
    }
    return keys.key(ByteBuffer.wrap(bytes).getInt())
        .flatMap(key -> key.names().open(subject.bytes(), bytes, ContentKey.ID_BYTES))
        .map(text -> new String(text, StandardCharsets.UTF_8));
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
