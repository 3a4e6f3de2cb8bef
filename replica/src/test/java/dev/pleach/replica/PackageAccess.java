package dev.pleach.replica;

import dev.pleach.replica.internal.engine.Engine;

/** Gives the tests of internal packages the package-private engine of a replica. */
public final class PackageAccess {
  private PackageAccess() {}

  public static Engine engine(Replica replica) {
    return replica.engine;
  }
}
