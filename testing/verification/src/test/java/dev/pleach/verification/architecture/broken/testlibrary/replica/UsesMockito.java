package dev.pleach.verification.architecture.broken.testlibrary.replica;

import org.mockito.Mockito;

/** A production class that violates the rules by using a test library. */
public final class UsesMockito {
  public Runnable runnable() {
    return Mockito.mock(Runnable.class);
  }
}
