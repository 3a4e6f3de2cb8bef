package dev.pleach.replica.internal.kernel.scheduling;

/**
 * Collects the outcome of one peer's time slice, which determines what the peer is charged. Must be
 * used only on the engine thread.
 */
public final class TimeSliceResult {
  private long blocksValidated;
  private long blocksAdded;
  private long agreements;
  private long violations;
  private long bytesSent;
  private long servingNanos;

  /**
   * Counts the peer's blocks that were validated, and the blocks that became durable, including
   * blocks that were buffered earlier.
   */
  public void recordDelivery(int validated, int added) {
    blocksValidated += validated;
    blocksAdded += added;
  }

  /** Counts a state on which both sides newly agree. */
  public void recordAgreement() {
    agreements++;
  }

  /** Counts a protocol violation. */
  public void recordViolation() {
    violations++;
  }

  /** Counts bytes sent to the peer, which use up the peer's flow control credit. */
  public void recordSent(int bytes) {
    bytesSent += bytes;
  }

  /** Counts the nanoseconds spent on preparing blocks that the peer lacks. */
  public void recordServingTime(long nanos) {
    servingNanos += nanos;
  }

  long servingNanos() {
    return servingNanos;
  }

  public boolean madeProgress() {
    return blocksAdded > 0 || agreements > 0;
  }

  /**
   * Returns true if the time slice delivered blocks, which may be useful together with earlier or
   * later deliveries.
   */
  public boolean isDelivery() {
    return blocksValidated > 0;
  }

  long violations() {
    return violations;
  }

  public long bytesSent() {
    return bytesSent;
  }

  /**
   * Returns the useful fraction of the time slice. The fraction is 1 if all blocks were new, more
   * than 1 if buffered blocks were stored too, and 0 if nothing was new.
   */
  double usefulFraction() {
    if (blocksAdded == 0) {
      return agreements > 0 ? 1 : 0;
    }
    return (double) blocksAdded / Math.max(1, blocksValidated);
  }

  /** Starts a time slice. Bytes that were sent earlier are not counted. */
  void begin() {
    bytesSent = 0;
  }

  void clear() {
    blocksValidated = 0;
    blocksAdded = 0;
    agreements = 0;
    violations = 0;
    bytesSent = 0;
    servingNanos = 0;
  }
}
