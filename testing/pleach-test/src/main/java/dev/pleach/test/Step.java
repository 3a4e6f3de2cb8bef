package dev.pleach.test;

/**
 * Describes one action of a scenario for {@link TestNetwork#perform}. A step refers to its devices
 * by name and is stateless, because jqwik runs the same step on many networks while it shrinks a
 * failure.
 */
public final class Step {
  private final String description;
  private final TestNetwork.Test action;

  private Step(String description, TestNetwork.Test action) {
    this.description = description;
    this.action = action;
  }

  /**
   * Creates a step.
   *
   * @param description the line that a failure prints, such as {@code "ann sells 2 spades"}
   */
  public static Step of(String description, TestNetwork.Test action) {
    return new Step(description, action);
  }

  TestNetwork.Test action() {
    return action;
  }

  /** Returns the description. */
  @Override
  public String toString() {
    return description;
  }
}
