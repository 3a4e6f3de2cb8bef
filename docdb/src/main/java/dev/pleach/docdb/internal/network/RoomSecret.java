package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.docdb.Pleach;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;

/** Derives the database id for {@link Pleach#room(String)} from a secret that the users share. */
public final class RoomSecret {
  static final int CHARS_MIN = 20;

  private RoomSecret() {}

  /**
   * Returns the database id for a secret. The secret is normalized and stripped first, because
   * keyboards encode accents in two ways, and pasted strings often include line breaks.
   */
  public static DatabaseId database(String secret) {
    String text = Normalizer.normalize(secret.strip(), Normalizer.Form.NFC);
    int length = text.codePointCount(0, text.length());
    if (length < CHARS_MIN) {
      throw new IllegalArgumentException(
          "the secret of a room must have at least "
              + CHARS_MIN
              + " characters, got "
              + length
              + ": anyone who guesses the secret can read and write, so use a random one, such"
              + " as UUID.randomUUID().toString()");
    }
    byte[] bytes = ("pleach room 1\n" + text).getBytes(StandardCharsets.UTF_8);
    return DatabaseId.of(Digest.sha256(bytes).bytes());
  }
}
