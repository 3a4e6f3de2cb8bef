package dev.pleach.node.internal.text;

import dev.pleach.files.ByteOrderMark;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.StrictDecoder;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.TypeConversionException;

/**
 * Decodes the input of the command into strings: standard input, files, arguments and file names.
 *
 * <p>All input is UTF-8, regardless of the locale. Cron, systemd, containers and plain ssh set no
 * locale, and Java then replaces characters with question marks. A byte-order mark selects the
 * encoding and is removed, so UTF-16 with a byte-order mark is accepted. Invalid input is rejected
 * with the position of the error, and is never repaired.
 */
public final class TextDecoder {
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
  private static final String LOCALE_ENCODING = "sun.jnu.encoding";
  public static final String LOCALE_REMEDY = "set LC_ALL=C.UTF-8, or use the pleach script";

  private TextDecoder() {}

  /**
   * Reads all of standard input.
   *
   * @throws Failures.BadInputException if the input exceeds the limit or is not valid text
   */
  public static String standardInput(int bytesMax) {
    try {
      byte[] bytes = System.in.readNBytes(bytesMax + 1);
      if (bytes.length > bytesMax) {
        throw new Failures.BadInputException("standard input has more than " + bytesMax + " bytes");
      }
      return StrictDecoder.decode("standard input", bytes);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read standard input: " + e.getMessage(), e);
    }
  }

  /**
   * Returns a streaming reader for callers that validate each line separately. An invalid byte
   * becomes U+FFFD.
   */
  public static BufferedReader lines(InputStream in) throws IOException {
    PushbackInputStream stream = new PushbackInputStream(in, ByteOrderMark.LENGTH_MAX);
    byte[] first = stream.readNBytes(ByteOrderMark.LENGTH_MAX);
    Optional<ByteOrderMark> mark = ByteOrderMark.of(first);
    int markLength = mark.map(ByteOrderMark::length).orElse(0);
    stream.unread(first, markLength, first.length - markLength);
    return new BufferedReader(
        new InputStreamReader(
            stream, mark.map(ByteOrderMark::charset).orElse(StandardCharsets.UTF_8)));
  }

  /**
   * Returns the arguments as the user typed them. Java has decoded the arguments with the locale's
   * charset, which can map two different names to the same string. On Linux, the original bytes are
   * still available. For Windows, see {@link WindowsArguments}.
   *
   * @throws Failures.BadInputException if an argument is not UTF-8 or cannot be recovered
   */
  public static String[] arguments(String[] given) {
    if (File.separatorChar == '\\') {
      return WindowsArguments.ofThisProcess(System.getProperty(LOCALE_ENCODING, "")).restore(given);
    }
    if (Arrays.stream(given).allMatch(TextDecoder::isAscii)) {
      return given;
    }
    return recoverArguments(given);
  }

  /**
   * Checks that picocli can decode the argument files ({@code @file}) that picocli expands.
   *
   * @throws Failures.BadInputException if picocli would decode a file incorrectly
   */
  public static void requireDecodableArgumentFiles(String[] arguments) {
    Arrays.stream(arguments)
        .filter(argument -> argument.startsWith("@") && !argument.startsWith("@@"))
        .forEach(argument -> requireDecodable(argument.substring(1)));
  }

  /**
   * Checks that a file is encoded in Java's default charset, which picocli uses to read the file.
   */
  private static void requireDecodable(String name) {
    File file = new File(name);
    if (!file.isFile() || !file.canRead()) {
      return; // picocli uses the argument literally
    }
    try {
      byte[] bytes = Files.readAllBytes(file.toPath());
      String text = StrictDecoder.decode("'" + name + "'", bytes);
      boolean isUtf8 = Charset.defaultCharset().equals(StandardCharsets.UTF_8);
      if (ByteOrderMark.of(bytes).isPresent() || !(isUtf8 || isAscii(text))) {
        throw new Failures.BadInputException(
            "'" + name + "' must be UTF-8 without a byte-order mark; " + LOCALE_REMEDY);
      }
    } catch (IOException _) {
      // picocli reports the error later.
    }
  }

  private static String[] recoverArguments(String[] decoded) {
    List<byte[]> raw = commandLine();
    int before = raw.size() - decoded.length;
    Charset locale = Charset.forName(System.getProperty(LOCALE_ENCODING, "UTF-8"));
    String[] arguments = new String[decoded.length];
    for (int i = 0; i < decoded.length; i++) {
      String description = "argument " + (i + 1);
      byte[] bytes = before < 0 ? new byte[0] : raw.get(before + i);
      if (new String(bytes, locale).equals(decoded[i])) { // differs if Java read an argument file
        arguments[i] = StrictDecoder.decode(description, bytes);
      } else if (!StrictDecoder.hasReplacementCharacter(decoded[i])) {
        arguments[i] = decoded[i];
      } else {
        throw new Failures.BadInputException(
            description
                + " contains characters that Java cannot read in this locale; "
                + LOCALE_REMEDY);
      }
    }
    return arguments;
  }

  /**
   * Returns the raw command line of this process, starting with the JVM's arguments. Returns an
   * empty list if the command line is unavailable.
   */
  private static List<byte[]> commandLine() {
    List<byte[]> rawArguments = new ArrayList<>();
    try {
      byte[] all = Files.readAllBytes(COMMAND_LINE);
      int from = 0;
      for (int i = 0; i < all.length; i++) {
        if (all[i] == 0) {
          rawArguments.add(Arrays.copyOfRange(all, from, i));
          from = i + 1;
        }
      }
    } catch (IOException _) {
      // The operating system is not Linux.
    }
    return rawArguments;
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

  /**
   * Returns true if Java can open a file of this name. On Unix, Java encodes file names with the
   * charset of the startup locale, and replaces unsupported characters with question marks.
   */
  public static boolean isEncodableFileName(String name) {
    return File.separatorChar != '/'
        || isAscii(name)
        || "UTF-8".equalsIgnoreCase(System.getProperty(LOCALE_ENCODING));
  }

  public static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 0x80);
  }
}
