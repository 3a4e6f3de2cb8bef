package dev.pleach.replica.internal.turns;

/**
 * Collects the outcome of one peer's time slice, which determines what the peer is charged. Must be
 * used only on the engine thread.
 */
public final class TurnResult {
  private long blocksJudged;
  private long blocksAdded;
  private long agreements;
  private long faults;
  private long bytesSent;
  private long givingNanos;

  /**
   * Counts the peer's blocks that were validated, and the blocks that became durable, including
   * blocks that were buffered earlier.
   */
  public void delivered(int judged, int added) {
    blocksJudged += judged;
    blocksAdded += added;
  }

  /** Counts a state on which both sides newly agree. */
  public void agreed() {
    agreements++;
  }

  /** Counts a protocol violation. */
  public void fault() {
    faults++;
  }

  /** Counts bytes sent to the peer, which use up the peer's flow control credit. */
  public void sent(int bytes) {
    bytesSent += bytes;
  }

  /** Counts the nanoseconds spent on preparing blocks that the peer lacks. */
  public void gave(long nanos) {
    givingNanos += nanos;
  }

  long givingNanos() {
    return givingNanos;
  }

  public boolean isGain() {
    return blocksAdded > 0 || agreements > 0;
  }

  /**
   * Returns true if the time slice delivered blocks, which may be useful together with earlier or
   * later deliveries.
   */
  public boolean isDelivery() {
    return blocksJudged > 0;
  }

  long faults() {
    return faults;
  }

  public long bytesSent() {
    return bytesSent;
  }

  /**
   * Returns the useful fraction of the time slice. The fraction is 1 if all blocks were new, more
   * than 1 if buffered blocks were stored too, and 0 if nothing was new.
   */
  double share() {
    if (blocksAdded == 0) {
      return agreements > 0 ? 1 : 0;
    }
    return (double) blocksAdded / Math.max(1, blocksJudged);
  }

  /** Starts a time slice. Bytes that were sent earlier are not counted. */
  void begin() {
    bytesSent = 0;
  }

  void clear() {
    blocksJudged = 0;
    blocksAdded = 0;
    agreements = 0;
    faults = 0;
    bytesSent = 0;
    givingNanos = 0;
  }
}
