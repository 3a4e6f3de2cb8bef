package dev.pleach.verification.architecture.broken.signatures.replica;

import com.google.common.collect.ImmutableList;

/**
 * A public class that violates the rules by exposing a library type in a field of a nested class.
 */
public final class ExposesGuavaInside {
  private ExposesGuavaInside() {}

  /** A public nested class of a public class, which is therefore part of the API. */
  public static final class Inner {
    public ImmutableList<String> names = ImmutableList.of();
  }
}
