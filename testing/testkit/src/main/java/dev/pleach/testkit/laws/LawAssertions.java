package dev.pleach.testkit.laws;

import java.util.function.Supplier;

/** Asserts a law, and reports a violation with the law, a counterexample and a remedy. */
final class LawAssertions {
  private LawAssertions() {}

  @SafeVarargs
  static void assertLaw(
      boolean isSatisfied, String law, String remedy, Supplier<String>... example) {
    if (!isSatisfied) {
      StringBuilder text = new StringBuilder(law);
      for (Supplier<String> line : example) {
        text.append("\n  ").append(line.get());
      }
      throw new AssertionError(text + "\nWhat to do: " + remedy);
    }
  }
}
