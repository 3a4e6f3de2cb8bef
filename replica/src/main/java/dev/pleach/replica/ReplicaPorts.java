package dev.pleach.replica;

import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import dev.pleach.port.WallClock;
import dev.pleach.replica.internal.ApplicationWarnings;
import java.util.List;

/**
 * The external dependencies of a replica. The replica does not close any of them.
 *
 * @param store stores all data of the replica; no other replica may use the store at the same time
 * @param keys provides the peer key and the author key
 * @param scheduler the engine thread, which runs all tasks of the engine one at a time
 * @param ticker measures elapsed time, for timers
 * @param wallClock provides the time of day; of two concurrently written values, the later one wins
 * @param entropy provides unpredictable bytes
 * @param transports connect to peers; empty for a replica without peers
 */
public record ReplicaPorts(
    Store store,
    KeyStore keys,
    Scheduler scheduler,
    Ticker ticker,
    WallClock wallClock,
    Entropy entropy,
    List<Transport> transports) {
  private static final ApplicationWarnings WARNINGS = ApplicationWarnings.of(ReplicaPorts.class);

  /** Copies the list. */
  public ReplicaPorts {
    transports = List.copyOf(transports);
  }

  /**
   * Returns ports with the system's clocks and random source, and a dedicated engine thread. The
   * thread is a daemon that exits while it is idle, so the caller does not need to close it.
   */
  public static ReplicaPorts of(Store store, KeyStore keys, Transport... transports) {
    return new ReplicaPorts(
        store,
        keys,
        Scheduler.onOwnThread("pleach-replica", e -> WARNINGS.error("a task failed", e)),
        Ticker.system(),
        WallClock.system(),
        Entropy.system(),
        List.of(transports));
  }

  void validateTransportKeys() {
    for (Transport transport : transports) {
      PeerId device = new PeerId(keys.peerKey().publicKey());
      if (!transport.self().equals(device)) {
        throw new IllegalArgumentException(
            "a transport has the peer id "
                + transport.self()
                + ", but this device has the peer id "
                + device
                + "; create the transport with KeyStore.peerKey(), or with"
                + " options.transport(key -> ...)");
      }
    }
  }

  ReplicaPorts with(Store otherStore, Scheduler other) {
    return new ReplicaPorts(otherStore, keys, other, ticker, wallClock, entropy, transports);
  }
}
