package dev.pleach.verification.architecture.broken.signatures.replica;

import com.google.common.collect.ImmutableList;

/** A package-private class, which may use a library type in its signatures. */
final class HidesGuava {
  public ImmutableList<String> names() {
    return ImmutableList.of();
  }
}
