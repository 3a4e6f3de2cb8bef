package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.port.PeerId;
import dev.pleach.port.Ticker;
import dev.pleach.port.WallClock;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Estimates the time of day as the median of this device's clock and the clocks of its peers. With
 * an even number of clocks, the later of the two middle values is used, because a clock that has
 * lost its time is behind. One wrong clock among several is therefore corrected, and two devices
 * agree regardless of which one is wrong.
 *
 * <p>If this device's clock jumps, because the machine has slept or the clock was set, only the
 * local clock is used until a peer reports its time again. Must be used only on the engine thread.
 */
public final class PeerClocks implements WallClock {
  /** The number of most recently seen peers whose clocks are remembered. */
  private static final int PEERS_MAX = 100;

  private static final long JUMP_MILLIS = 10_000;

  private final WallClock localClock;
  private final Ticker ticker;

  /**
   * The offset of each peer's clock from the local clock, in milliseconds. Negative if the peer's
   * clock is behind.
   */
  private final Map<PeerId, Long> offsets = new LinkedHashMap<>();

  private long correction;

  /** The time of day at which the ticker was 0, as computed when a peer last reported its time. */
  private long tickerOrigin;

  public PeerClocks(WallClock localClock, Ticker ticker) {
    this.localClock = localClock;
    this.ticker = ticker;
  }

  /** Records the time that a peer has reported, in milliseconds since 1970-01-01T00:00Z. */
  void recordPeerTime(PeerId peer, long millis) {
    resetAfterJump();
    tickerOrigin = currentTickerOrigin();
    offsets.remove(peer);
    offsets.put(peer, millis - localClock.millis());
    if (offsets.size() > PEERS_MAX) {
      offsets.remove(offsets.keySet().iterator().next());
    }
    long[] all = new long[offsets.size() + 1]; // one slot is the local clock, with offset 0
    int next = 1;
    for (long one : offsets.values()) {
      all[next++] = one;
    }
    Arrays.sort(all);
    correction = all[all.length / 2];
  }

  private long currentTickerOrigin() {
    return localClock.millis() - ticker.nanos() / 1_000_000;
  }

  private void resetAfterJump() {
    if (!offsets.isEmpty() && Math.abs(currentTickerOrigin() - tickerOrigin) > JUMP_MILLIS) {
      offsets.clear();
      correction = 0;
    }
  }

  @Override
  public long millis() {
    resetAfterJump();
    return localClock.millis() + correction;
  }
}
