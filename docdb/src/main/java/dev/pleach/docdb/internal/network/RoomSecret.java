package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.docdb.Pleach;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;

/** Leads from a secret that people share to the database of {@link Pleach#room(String)}. */
public final class RoomSecret {
  static final int CHARS_MIN = 20;

  private RoomSecret() {}

  /** Keyboards write an accent in two ways, and what is pasted brings line breaks along. */
  public static DatabaseId database(String secret) {
    String text = Normalizer.normalize(secret.strip(), Normalizer.Form.NFC);
    int length = text.codePointCount(0, text.length());
    if (length < CHARS_MIN) {
      throw new IllegalArgumentException(
          "the secret of a room has at least "
              + CHARS_MIN
              + " characters, got "
              + length
              + ": whoever guesses it may read and write, so take a random one, such as"
              + " UUID.randomUUID().toString()");
    }
    byte[] bytes = ("pleach room 1\n" + text).getBytes(StandardCharsets.UTF_8);
    return DatabaseId.of(Digest.sha256(bytes).bytes());
  }
}
