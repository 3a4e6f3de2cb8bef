package dev.pleach.test.model;

import java.util.List;

/** Reproduces the known failures that have no seed in {@code known-failures.txt}. */
final class KnownFailureScripts {
  private KnownFailureScripts() {}

  static void perform(Cause cause, Script script) {
    switch (cause) {
      case COPIED_CHARACTER -> revertDeletionTwice(script);
      default -> throw new IllegalArgumentException(cause + " has no script");
    }
    new FinalChecks(script.run).check();
  }

  private static void revertDeletionTwice(Script script) {
    for (boolean replaces : List.of(false, true)) {
      script.update(
          script.owner, (write, seen) -> EditActions.type(script.run, write, seen, 0, replaces));
    }
    List<Edit> deletion = script.lastCall();
    script.meet(script.owner, script.writer);
    UndoActions.revert(script.run, script.owner, deletion);
    UndoActions.revert(script.run, script.writer, deletion);
  }
}
