package dev.pleach.verification.fuzz;

/** The entry point that Jazzer calls. The argument selects the fuzz target. */
public final class FuzzEntry {
  private static FuzzTarget target = FuzzTarget.DAG_CBOR;

  private FuzzEntry() {}

  /** Selects the target. Jazzer calls this method once, by reflection. */
  public static void fuzzerInitialize(String[] args) {
    target = FuzzTarget.valueOf(args[0]);
  }

  /** Runs the target on one input. Jazzer calls this method by reflection. */
  public static void fuzzerTestOneInput(byte[] data) {
    target.run(data);
  }
}
