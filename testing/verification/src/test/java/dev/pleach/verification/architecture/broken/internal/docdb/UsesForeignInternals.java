package dev.pleach.verification.architecture.broken.internal.docdb;

import dev.pleach.verification.architecture.broken.internal.replica.internal.engine.Secret;

/** A class that violates the rules by using an internal class of another module. */
public final class UsesForeignInternals {
  public Secret secret() {
    return new Secret();
  }
}
