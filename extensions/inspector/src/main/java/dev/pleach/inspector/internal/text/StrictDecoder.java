package dev.pleach.inspector.internal.text;

import dev.pleach.files.ByteOrderMark;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Decodes bytes into text, and rejects invalid input with the position of the error. */
public final class StrictDecoder {
  private static final char REPLACEMENT_CHARACTER = '\ufffd';
  private static final String REMEDY =
      "save it as UTF-8, or convert it: iconv -f CP1252 -t UTF-8 (CP1250 for Central European"
          + " Windows)";
  private static final String UTF_16_REMEDY =
      "UTF-16 needs a byte-order mark, or convert it: iconv -f UTF-16LE -t UTF-8";

  private StrictDecoder() {}

  /**
   * Decodes UTF-8, or the encoding that a byte-order mark indicates.
   *
   * @param description the name of the input in error messages
   * @throws Failures.BadInputException if the input is not valid text; the message contains the
   *     first invalid byte and its position
   */
  public static String decode(String description, byte[] bytes) {
    return decode(description, bytes, StandardCharsets.UTF_8);
  }

  /**
   * Decodes like {@link #decode(String, byte[])}, but uses the declared charset if there is no
   * byte-order mark.
   */
  public static String decode(String description, byte[] bytes, Charset declared) {
    Optional<ByteOrderMark> mark = ByteOrderMark.of(bytes);
    Charset charset = mark.map(ByteOrderMark::charset).orElse(declared);
    ByteBuffer in = ByteBuffer.wrap(bytes);
    in.position(mark.map(ByteOrderMark::length).orElse(0));
    CharBuffer out = CharBuffer.allocate(bytes.length + 1);
    CoderResult result = charset.newDecoder().decode(in, out, true);
    String text = out.flip().toString();
    int nul = text.indexOf('\0'); // only UTF-16 without a byte-order mark has NULs
    if (nul >= 0 || result.isError()) {
      String problem =
          nul >= 0
              ? "byte 0x00 at " + positionAfter(text.substring(0, nul)) + "; " + UTF_16_REMEDY
              : String.format("byte 0x%02x at %s; ", bytes[in.position()], positionAfter(text))
                  + REMEDY;
      throw new Failures.BadInputException(description + " is not " + charset + ": " + problem);
    }
    return text;
  }

  /** Returns the line and the column after the end of a string, both counted from 1. */
  private static String positionAfter(String text) {
    long line = 1 + text.chars().filter(c -> c == '\n').count();
    int column = text.codePointCount(text.lastIndexOf('\n') + 1, text.length()) + 1;
    return "line " + line + ", column " + column;
  }

  /**
   * Returns true if a string contains U+FFFD, which Java inserts for characters that the locale
   * does not support.
   */
  public static boolean hasReplacementCharacter(String text) {
    return text.indexOf(REPLACEMENT_CHARACTER) >= 0;
  }
}
