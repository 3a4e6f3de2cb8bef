package dev.pleach.simulator;

/**
 * Ends a blocking call of a simulated process that has crashed or stopped. A write that ends with
 * this exception was not acknowledged, and may or may not be on the disk.
 */
public final class ProcessEndedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates the exception. */
  public ProcessEndedException() {
    super(
        "the simulated device has crashed or stopped; start the device, and get its Pleach,"
            + " databases and collections again");
  }
}
