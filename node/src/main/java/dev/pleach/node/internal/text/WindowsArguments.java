package dev.pleach.node.internal.text;

import dev.pleach.inspector.internal.text.Failures;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Restores the characters that {@code java.exe} replaces in arguments.
 *
 * <p>{@code java.exe} converts its command line to the ANSI code page, so any other character
 * becomes a question mark or a similar letter (JDK-8368853). Java reads the environment as UTF-16,
 * so {@code pleach.cmd} also passes the arguments in an environment variable.
 *
 * @param codePage the name of the ANSI code page
 * @param commandLine the arguments as {@code pleach.cmd} received them, or empty if the process was
 *     started in another way
 */
record WindowsArguments(String codePage, Optional<String> commandLine) {
  private static final String REMEDY = "put the text into a UTF-8 file and pass @FILE instead";

  static WindowsArguments ofThisProcess(String codePage) {
    // A child process inherits the variable but not the property, and has other arguments.
    boolean hasLauncher = "cmd".equals(System.getProperty("pleach.launcher"));
    return new WindowsArguments(
        codePage, Optional.ofNullable(System.getenv("PLEACH_ARGUMENTS")).filter(_ -> hasLauncher));
  }

  /**
   * Returns the arguments as the user typed them.
   *
   * @param received the arguments of the main method
   * @throws Failures.BadInputException if characters were replaced and cannot be restored
   */
  String[] restore(String[] received) {
    if (codePage.equalsIgnoreCase("UTF-8")) {
      return received;
    }
    if (commandLine.isEmpty()) {
      rejectReplacedCharacters(received);
      return received;
    }
    if (TextDecoder.isAscii(commandLine.get())) {
      return received;
    }
    List<String> typed = split(commandLine.get());
    // The lists differ if java.exe has expanded a wildcard, which a replaced character can be.
    boolean isConsistent = typed.size() == received.length;
    for (int i = 0; isConsistent && i < received.length; i++) {
      isConsistent = canBeConversionOf(received[i], typed.get(i));
    }
    if (!isConsistent) {
      throw new Failures.BadInputException(
          "the arguments have characters outside ASCII that cannot be restored on Windows; put"
              + " each argument in double quotes, or "
              + REMEDY);
    }
    return typed.toArray(new String[0]);
  }

  /** Rejects only pairs, because a single question mark is common in text, patterns and URLs. */
  private void rejectReplacedCharacters(String[] received) {
    if (Arrays.stream(received).anyMatch(argument -> argument.contains("??"))) {
      throw new Failures.BadInputException(
          "an argument contains '??', which Windows substitutes for characters outside the code"
              + " page "
              + codePage
              + "; use pleach.cmd, or "
              + REMEDY);
    }
  }

  /** Returns true if the received argument has all ASCII characters of the typed one, in order. */
  private static boolean canBeConversionOf(String received, String typed) {
    if (TextDecoder.isAscii(typed)) {
      return received.equals(typed);
    }
    int position = 0;
    for (char character : typed.replaceAll("\\P{ASCII}", "").toCharArray()) {
      position = received.indexOf(character, position) + 1;
      if (position == 0) {
        return false;
      }
    }
    return true;
  }

  /** Splits a command line by the quoting rules of Microsoft's C runtime. */
  static List<String> split(String line) {
    List<String> arguments = new ArrayList<>();
    int position = 0;
    while (position < line.length()) {
      if (isSeparator(line.charAt(position))) {
        position++;
      } else {
        StringBuilder argument = new StringBuilder();
        position = readArgument(line, position, argument);
        arguments.add(argument.toString());
      }
    }
    return arguments;
  }

  /** Appends the argument that begins at {@code start}, and returns the position after it. */
  private static int readArgument(String line, int start, StringBuilder argument) {
    boolean isQuoted = false;
    int backslashes = 0;
    int position = start;
    while (position < line.length() && (isQuoted || !isSeparator(line.charAt(position)))) {
      char character = line.charAt(position++);
      if (character != '"') {
        argument.append(character);
        backslashes = character == '\\' ? backslashes + 1 : 0;
        continue;
      }
      // Before a quote, two backslashes stand for one, and an odd backslash escapes the quote.
      argument.setLength(argument.length() - (backslashes + 1) / 2);
      if (backslashes % 2 == 1) {
        argument.append('"');
      } else if (isQuoted && line.startsWith("\"", position)) {
        argument.append('"');
        position++;
      } else {
        isQuoted = !isQuoted;
      }
      backslashes = 0;
    }
    return position;
  }

  private static boolean isSeparator(char character) {
    return character == ' ' || character == '\t';
  }
}
