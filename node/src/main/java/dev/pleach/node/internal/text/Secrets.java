package dev.pleach.node.internal.text;

import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Texts;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Reads passwords from a file, the environment or the terminal. Passwords are normalized, so that
 * passwords that look the same are equal.
 */
public final class Secrets {
  private static final int FILE_BYTES_MAX = 1 << 20;

  /**
   * The minimum size of a key file. A shorter file that is not valid text is assumed to be a
   * password in an unknown encoding.
   */
  private static final int KEY_FILE_BYTES_MIN = 32;

  private Secrets() {}

  /**
   * Reads a password from a file. If the file is not valid text, its bytes are used as a key.
   *
   * @throws Failures.BadInputException if the file cannot be read, is empty, or is neither a
   *     password nor a key
   */
  public static byte[] read(Path file) {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(FILE_BYTES_MAX + 1);
    } catch (NoSuchFileException _) {
      throw new Failures.BadInputException("there is no password file '" + file + "'");
    } catch (IOException e) {
      throw new Failures.BadInputException(
          "the password file '" + file + "' cannot be read: " + e.getClass().getSimpleName());
    }
    if (bytes.length > FILE_BYTES_MAX) {
      throw new Failures.BadInputException(
          "the password file '" + file + "' has more than " + FILE_BYTES_MAX + " bytes");
    }
    String description = "the password file '" + file + "'";
    try {
      String text = Texts.decode(description, bytes, charsetOf(bytes));
      if (text.indexOf('\0') >= 0) {
        throw new Failures.BadInputException(description + " is not text; save the file as UTF-8");
      }
      return password(description, text.replaceFirst("[\r\n]+$", ""));
    } catch (Failures.BadInputException e) {
      if (bytes.length < KEY_FILE_BYTES_MIN) {
        throw e;
      }
      return bytes;
    }
  }

  /**
   * Returns UTF-16 for a file with that byte-order mark. This rule is a part of the key derivation:
   * without the rule, such a file would be taken as a key, and would not open its data.
   */
  private static Charset charsetOf(byte[] bytes) {
    boolean isUtf16 = bytes.length > 1 && (bytes[0] & 0xff) + (bytes[1] & 0xff) == 0xfe + 0xff;
    return isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
  }

  /**
   * Returns the password in an environment variable, or empty if the variable is unset or empty.
   */
  public static Optional<byte[]> ofEnvironment(String name) {
    return isInEnvironment(name)
        ? Optional.of(password(name, System.getenv(name)))
        : Optional.empty();
  }

  public static boolean isInEnvironment(String name) {
    return !System.getenv().getOrDefault(name, "").isEmpty();
  }

  /** Prompts for a password on the terminal without echo. Returns empty if there is no terminal. */
  public static Optional<byte[]> prompt(String question) {
    Console console = System.console();
    if (console == null || !Terminal.isAvailable()) {
      return Optional.empty();
    }
    char[] typed = console.readPassword("%s", question);
    return Optional.of(password("the password", typed == null ? "" : new String(typed)));
  }

  /**
   * Prompts twice for a new password, to detect typing errors.
   *
   * @throws Failures.BadInputException if the two entries differ
   */
  public static Optional<byte[]> promptTwice(String question) {
    Optional<byte[]> first = prompt(question);
    if (first.isPresent()
        && !Arrays.equals(first.get(), prompt("Repeat the password: ").orElseThrow())) {
      throw new Failures.BadInputException("the passwords do not match; nothing was changed");
    }
    return first;
  }

  private static byte[] password(String description, String text) {
    if (text.isEmpty()) {
      throw new Failures.BadInputException(description + " is empty");
    }
    if (Texts.hasReplacementCharacter(text)) {
      throw new Failures.BadInputException(
          description
              + " contains characters that Java cannot read in this locale; "
              + CommandInput.LOCALE_REMEDY);
    }
    return Normalizer.normalize(text, Normalizer.Form.NFC).getBytes(StandardCharsets.UTF_8);
  }
}
