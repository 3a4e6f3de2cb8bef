package dev.pleach.inspector.internal.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Converts the bytes of requests and small files to strings. Invalid bytes are never replaced. */
public final class Texts {
  private Texts() {}

  /** Decodes UTF-8 like {@link #decode(String, byte[], Charset)}. */
  public static String decode(String description, byte[] bytes) {
    return decode(description, bytes, StandardCharsets.UTF_8);
  }

  /**
   * Decodes bytes, and removes the byte-order mark that editors on Windows write.
   *
   * @param description the name of the input in error messages
   * @throws Failures.BadInputException if the bytes are not valid in the charset
   */
  public static String decode(String description, byte[] bytes, Charset charset) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      String text = charset.newDecoder().decode(in).toString();
      return text.startsWith("\ufeff") ? text.substring(1) : text;
    } catch (CharacterCodingException _) {
      throw new Failures.BadInputException(
          ("%s is not %s at byte %s; save the text as UTF-8, or convert the text with a command such as"
                  + " iconv -f CP1252 -t UTF-8")
              .formatted(description, charset, in.position() + 1));
    }
  }

  /** Returns true if a string contains U+FFFD, which Java inserts for bytes that it cannot read. */
  public static boolean hasReplacementCharacter(String text) {
    return text.indexOf('\ufffd') >= 0;
  }
}
