package dev.pleach.test;

import java.util.List;

/** Reports a failed simulation. The message ends with the seed and the steps that were run. */
public final class ScenarioFailure extends AssertionError {
  private static final long serialVersionUID = 1;

  private final String reason;

  ScenarioFailure(String reason, long seed, List<String> steps) {
    super(
        reason.strip()
            + "\nSeed: "
            + seed
            + (steps.isEmpty() ? "" : "\nSteps:\n" + String.join("\n", steps)));
    this.reason = reason.strip();
  }

  /** Returns the message without the seed and the steps. */
  public String reason() {
    return reason;
  }
}
