package dev.pleach.adapter.inmem;

import dev.pleach.port.Entropy;
import dev.pleach.port.Ticker;
import dev.pleach.port.WallClock;

/**
 * Provides the system clocks and the system source of randomness. The methods are the original
 * names of {@link Ticker#system}, {@link WallClock#system} and {@link Entropy#system}.
 */
public final class SystemPorts {
  private SystemPorts() {}

  /** Returns the monotonic clock of the system. */
  public static Ticker ticker() {
    return Ticker.system();
  }

  /** Returns the wall clock of the system. */
  public static WallClock wallClock() {
    return WallClock.system();
  }

  /** Returns the cryptographically secure random number generator of the system. */
  public static Entropy entropy() {
    return Entropy.system();
  }
}
