package dev.pleach.node.internal.cli.console;

import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.node.internal.text.Terminal;
import picocli.CommandLine.Option;

/** Provides the {@code --yes} option, and asks the user to confirm an irreversible operation. */
public final class Confirmation {
  @Option(
      names = {"--yes", "-y"},
      description = "Does not ask for confirmation. Required if there is no terminal.")
  private boolean isConfirmed;

  /**
   * Prints a description of the operation, and returns if the user confirms the operation.
   *
   * @throws Failures.BadInputException if the user declines, or if there is no terminal and {@code
   *     --yes} is missing
   */
  public void require(String description) {
    System.err.println(description);
    if (isConfirmed) {
      return;
    }
    if (!Terminal.isAvailable()) {
      throw new Failures.BadInputException("nothing was done: add --yes to confirm");
    }
    if (!Terminal.confirm("This cannot be undone. Continue?")) {
      throw new Failures.BadInputException("nothing was done");
    }
  }
}
