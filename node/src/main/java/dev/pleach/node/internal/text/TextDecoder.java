package dev.pleach.node.internal.text;

import dev.pleach.files.ByteOrderMark;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.TypeConversionException;

/**
 * Turns what people hand to the command into text: standard input, files, requests, arguments and
 * names of files. All of it is UTF-8, whatever the locale: cron, systemd, containers and plain ssh
 * have none, and Java reads with question marks then. A byte-order mark is obeyed and dropped, so
 * UTF-16 is read where it has one. What is no text is refused with its place, never repaired.
 */
public final class TextDecoder {
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
  private static final String LOCALE_ENCODING = "sun.jnu.encoding";
  private static final char DAMAGED = '\ufffd';
  private static final String REMEDY =
      "save it as UTF-8, or convert it: iconv -f CP1252 -t UTF-8 (CP1250 for Central European"
          + " Windows)";
  private static final String UTF_16_REMEDY =
      "UTF-16 needs a byte-order mark, or convert it: iconv -f UTF-16LE -t UTF-8";
  public static final String LOCALE_REMEDY = "set LC_ALL=C.UTF-8, or use the pleach script";

  private TextDecoder() {}

  /**
   * Reads standard input to its end.
   *
   * @throws Failures.BadInputException if it is longer, or no text
   */
  public static String standardInput(int bytesMax) {
    try {
      byte[] bytes = System.in.readNBytes(bytesMax + 1);
      if (bytes.length > bytesMax) {
        throw new Failures.BadInputException("standard input has more than " + bytesMax + " bytes");
      }
      return decode("standard input", bytes);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read standard input: " + e.getMessage(), e);
    }
  }

  /**
   * Decodes UTF-8, or what a byte-order mark says.
   *
   * @param what names the text in messages
   * @throws Failures.BadInputException naming the first byte that is not of such text, and where
   */
  public static String decode(String what, byte[] bytes) {
    return decode(what, bytes, StandardCharsets.UTF_8);
  }

  /**
   * As {@link #decode(String, byte[])}, in a declared charset unless a byte-order mark is there.
   */
  public static String decode(String what, byte[] bytes, Charset declared) {
    Optional<ByteOrderMark> mark = ByteOrderMark.of(bytes);
    Charset charset = mark.map(ByteOrderMark::charset).orElse(declared);
    ByteBuffer in = ByteBuffer.wrap(bytes);
    in.position(mark.map(ByteOrderMark::length).orElse(0));
    CharBuffer out = CharBuffer.allocate(bytes.length + 1);
    CoderResult result = charset.newDecoder().decode(in, out, true);
    String text = out.flip().toString();
    int nul = text.indexOf('\0'); // no text of ours has one, but UTF-16 without its mark has many
    if (nul >= 0 || result.isError()) {
      String wrong =
          nul >= 0
              ? "byte 0x00 at " + end(text.substring(0, nul)) + "; " + UTF_16_REMEDY
              : String.format("byte 0x%02x at %s; ", bytes[in.position()], end(text)) + REMEDY;
      throw new Failures.BadInputException(what + " is not " + charset + ": " + wrong);
    }
    return text;
  }

  /** Returns the place behind a text, counted from 1. */
  private static String end(String text) {
    long line = 1 + text.chars().filter(c -> c == '\n').count();
    int column = text.codePointCount(text.lastIndexOf('\n') + 1, text.length()) + 1;
    return "line " + line + ", column " + column;
  }

  /**
   * Reads lines as they come, for who judges each by itself: a byte that is no text becomes U+FFFD.
   */
  public static BufferedReader lines(InputStream in) throws IOException {
    PushbackInputStream stream = new PushbackInputStream(in, ByteOrderMark.LENGTH_MAX);
    byte[] first = stream.readNBytes(ByteOrderMark.LENGTH_MAX);
    Optional<ByteOrderMark> mark = ByteOrderMark.of(first);
    int marked = mark.map(ByteOrderMark::length).orElse(0);
    stream.unread(first, marked, first.length - marked);
    return new BufferedReader(
        new InputStreamReader(
            stream, mark.map(ByteOrderMark::charset).orElse(StandardCharsets.UTF_8)));
  }

  /**
   * Returns the arguments as they were given. Java has decoded them by the locale, in which two
   * names may have become one; Linux still has their bytes. For Windows see {@link
   * WindowsArguments}.
   *
   * @throws Failures.BadInputException if one is not UTF-8, or can no longer be known
   */
  public static String[] arguments(String[] given) {
    if (File.separatorChar == '\\') {
      return WindowsArguments.ofThisProcess(System.getProperty(LOCALE_ENCODING, "")).restore(given);
    }
    if (Arrays.stream(given).allMatch(TextDecoder::isAscii)) {
      return given;
    }
    return decoded(given);
  }

  /**
   * Requires that the files named by {@code @file} can be read by picocli, which puts in their
   * words.
   *
   * @throws Failures.BadInputException if it would read one wrongly
   */
  public static void requirePlainFiles(String[] arguments) {
    Arrays.stream(arguments)
        .filter(argument -> argument.startsWith("@") && !argument.startsWith("@@"))
        .forEach(argument -> requirePlain(argument.substring(1)));
  }

  /** Picocli reads it in Java's own charset: that must be the file's. */
  private static void requirePlain(String name) {
    File file = new File(name);
    if (!file.isFile() || !file.canRead()) {
      return; // picocli takes the argument as it stands
    }
    try {
      byte[] bytes = Files.readAllBytes(file.toPath());
      String text = decode("'" + name + "'", bytes);
      boolean isUtf8 = Charset.defaultCharset().equals(StandardCharsets.UTF_8);
      if (ByteOrderMark.of(bytes).isPresent() || !(isUtf8 || isAscii(text))) {
        throw new Failures.BadInputException(
            "'" + name + "' must be UTF-8 without a byte-order mark; " + LOCALE_REMEDY);
      }
    } catch (IOException e) {
      // picocli will say so
    }
  }

  private static String[] decoded(String[] decoded) {
    List<byte[]> raw = commandLine();
    int before = raw.size() - decoded.length;
    Charset locale = Charset.forName(System.getProperty(LOCALE_ENCODING, "UTF-8"));
    String[] arguments = new String[decoded.length];
    for (int i = 0; i < decoded.length; i++) {
      String what = "argument " + (i + 1);
      byte[] bytes = before < 0 ? new byte[0] : raw.get(before + i);
      if (new String(bytes, locale).equals(decoded[i])) { // not so if Java has it from a file
        arguments[i] = decode(what, bytes);
      } else if (!isDamaged(decoded[i])) {
        arguments[i] = decoded[i];
      } else {
        throw new Failures.BadInputException(
            what + " has letters that Java cannot read in this locale; " + LOCALE_REMEDY);
      }
    }
    return arguments;
  }

  /** Returns the words of this process's command line, those for Java first; none if unknown. */
  private static List<byte[]> commandLine() {
    List<byte[]> words = new ArrayList<>();
    try {
      byte[] all = Files.readAllBytes(COMMAND_LINE);
      int from = 0;
      for (int i = 0; i < all.length; i++) {
        if (all[i] == 0) {
          words.add(Arrays.copyOfRange(all, from, i));
          from = i + 1;
        }
      }
    } catch (IOException e) {
      // Not Linux.
    }
    return words;
  }

  /** Reads the name of a file; one that Java would write otherwise is refused. */
  public static Path path(String text) {
    if (!isNameable(text)) {
      throw new TypeConversionException(
          "Java cannot open '" + text + "' in this locale; " + LOCALE_REMEDY);
    }
    return Path.of(text);
  }

  /**
   * Returns a file that is there.
   *
   * @throws Failures.BadInputException if there is none, or it may not be read
   */
  public static Path readable(String name) {
    Path file = path(name);
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw new Failures.BadInputException("no file '" + name + "' can be read");
    }
    return file;
  }

  /**
   * True if Java opens files of this name: on Unix it writes names in the encoding of the locale
   * that it was started in, and a letter which that lacks as a question mark.
   */
  public static boolean isNameable(String name) {
    return File.separatorChar != '/'
        || isAscii(name)
        || "UTF-8".equalsIgnoreCase(System.getProperty(LOCALE_ENCODING));
  }

  /** True of text that Java has decoded by a locale which lacks its letters. */
  public static boolean isDamaged(String text) {
    return text.indexOf(DAMAGED) >= 0;
  }

  public static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 0x80);
  }
}
