package dev.pleach.node.internal.text;

import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Texts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads and validates the input of a command: standard input, arguments and file names.
 *
 * <p>Java converts arguments and file names with the charset of the locale, and replaces the
 * characters that the charset lacks. Two different ids or folders could then become the same, so
 * such input is refused.
 */
public final class CommandInput {
  public static final String LOCALE_REMEDY = "set LC_ALL=C.UTF-8, or use the pleach script";
  private static final Charset LOCALE_CHARSET =
      Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
  private static final boolean IS_WINDOWS = File.separatorChar == '\\';

  private CommandInput() {}

  /**
   * Reads all of standard input as UTF-8.
   *
   * @throws Failures.BadInputException if the input exceeds the limit or is not UTF-8
   */
  public static String standardInput(int bytesMax) {
    try {
      byte[] bytes = System.in.readNBytes(bytesMax + 1);
      if (bytes.length > bytesMax) {
        throw new Failures.BadInputException("standard input has more than " + bytesMax + " bytes");
      }
      return Texts.decode("standard input", bytes);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read standard input: " + e.getMessage(), e);
    }
  }

  /**
   * Checks the arguments, and the argument files ({@code @FILE}) that picocli will expand.
   *
   * @throws Failures.BadInputException if Java has replaced characters, or picocli would do so
   */
  public static void requireUndamaged(String[] arguments) {
    // A child process inherits the variable but not the property, and has other arguments.
    Optional<String> typed =
        Optional.ofNullable(System.getenv("PLEACH_ARGUMENTS"))
            .filter(_ -> "cmd".equals(System.getProperty("pleach.launcher")));
    if (Texts.hasReplacementCharacter(String.join(" ", arguments))
        || (IS_WINDOWS && isDamagedByCodePage(typed, LOCALE_CHARSET))) {
      throw new Failures.BadInputException(
          "an argument contains characters that Java cannot read as %s; put the text into a UTF-8 file and pass @FILE%s"
              .formatted(LOCALE_CHARSET, IS_WINDOWS ? "" : ", or " + LOCALE_REMEDY));
    }
    for (String argument : arguments) {
      if (argument.startsWith("@") && !argument.startsWith("@@")) {
        requirePlainUtf8(new File(argument.substring(1)));
      }
    }
  }

  /**
   * Returns true if {@code java.exe} has replaced a character that the ANSI code page lacks with a
   * question mark or a similar letter (JDK-8368853).
   *
   * @param typed the arguments as {@code pleach.cmd} received them. Without them, a replacement
   *     cannot be distinguished from a character that the user has typed.
   */
  static boolean isDamagedByCodePage(Optional<String> typed, Charset codePage) {
    return typed.filter(line -> !codePage.newEncoder().canEncode(line)).isPresent();
  }

  /**
   * picocli replaces invalid bytes, and takes a byte-order mark as a part of the first argument.
   */
  private static void requirePlainUtf8(File file) {
    try {
      if (!file.isFile() || !Files.readString(file.toPath()).startsWith("\ufeff")) {
        return;
      }
    } catch (CharacterCodingException _) {
      // The message below has the remedy.
    } catch (IOException _) {
      return; // picocli uses the argument literally, or reports the error.
    }
    throw new Failures.BadInputException("save '" + file + "' as UTF-8 without a byte-order mark");
  }

  /** Converts a file name to a path. Rejects a name that Java cannot encode correctly. */
  public static Path path(String text) {
    if (!isEncodableFileName(text)) {
      throw new TypeConversionException(
          "Java cannot open '" + text + "' in this locale; " + LOCALE_REMEDY);
    }
    return Path.of(text);
  }

  /**
   * Returns the path of an existing, readable file.
   *
   * @throws Failures.BadInputException if the file does not exist or is not readable
   */
  public static Path readable(String name) {
    Path file = path(name);
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw new Failures.BadInputException("cannot read the file '" + name + "'");
    }
    return file;
  }

  /** Returns true if Java can open a file of this name in the current locale. */
  public static boolean isEncodableFileName(String name) {
    return IS_WINDOWS || isAscii(name) || LOCALE_CHARSET.equals(StandardCharsets.UTF_8);
  }

  public static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 0x80);
  }
}
