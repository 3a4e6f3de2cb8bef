package dev.pleach.verification.architecture.broken.testkitsignatures.testkit;

import org.mockito.stubbing.Answer;

/** A testkit class that violates the rules by exposing a library other than JUnit and jqwik. */
public final class ExposesMockito {
  public Answer<String> answer() {
    return invocation -> "";
  }
}
