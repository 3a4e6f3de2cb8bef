package dev.pleach.node.internal.text;

import java.io.Console;
import java.util.Objects;

/** Whether a person looks at what the command prints. */
public final class Terminal {
  /** What terminals have unless they say otherwise. */
  private static final int COLUMNS = 80;

  private Terminal() {}

  /** Returns true if standard input and output are a terminal. */
  public static boolean isThere() {
    Console console = System.console();
    if (console == null) {
      return false;
    }
    try {
      // From JDK 22 on there may be a console without a terminal, which it tells itself.
      return Boolean.TRUE.equals(Console.class.getMethod("isTerminal").invoke(console));
    } catch (ReflectiveOperationException e) {
      return true; // an older JDK, which has a console on a terminal only
    }
  }

  /** Asks a question on the terminal, which has to be there; true if the answer is yes. */
  public static boolean agrees(String question) {
    String answer = Objects.requireNonNull(System.console()).readLine("%s [y/N] ", question);
    return answer != null && answer.strip().matches("(?i)y|yes");
  }

  /**
   * True if there is a terminal with so many columns, which it says in {@code COLUMNS} if the shell
   * passes that on.
   */
  public static boolean hasColumns(int columns) {
    String known = System.getenv().getOrDefault("COLUMNS", "");
    int wide = known.matches("\\d{1,6}") ? Integer.parseInt(known) : COLUMNS;
    return columns <= wide && isThere();
  }
}
