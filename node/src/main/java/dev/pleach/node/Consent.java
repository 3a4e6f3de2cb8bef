package dev.pleach.node;

import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Terminal;
import picocli.CommandLine.Option;

/** The option by which people agree beforehand to what cannot be undone. */
final class Consent {
  @Option(
      names = {"--yes", "-y"},
      description = "Does not ask. Without a terminal nothing is done unless this is given.")
  private boolean isGiven;

  /**
   * Says what is about to happen, and returns if people agree.
   *
   * @throws Failures.BadInputException if they do not, or nobody can be asked
   */
  void require(String what) {
    System.err.println(what);
    if (isGiven) {
      return;
    }
    if (!Terminal.isThere()) {
      throw new Failures.BadInputException("nothing was done: add --yes if that is what you want");
    }
    if (!Terminal.agrees("This cannot be undone. Go on?")) {
      throw new Failures.BadInputException("nothing was done");
    }
  }
}
