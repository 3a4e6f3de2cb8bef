package dev.pleach.testkit.laws;

import java.util.function.Supplier;

/** Asserts a law, and reports a violation with the law, a counterexample and a remedy. */
final class Broken {
  private Broken() {}

  @SafeVarargs
  static void unless(boolean holds, String law, String remedy, Supplier<String>... example) {
    if (!holds) {
      StringBuilder text = new StringBuilder(law);
      for (Supplier<String> line : example) {
        text.append("\n  ").append(line.get());
      }
      throw new AssertionError(text + "\nWhat to do: " + remedy);
    }
  }
}
