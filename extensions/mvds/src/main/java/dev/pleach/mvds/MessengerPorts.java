package dev.pleach.mvds;

import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import dev.pleach.port.WallClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The external dependencies of a messenger. The messenger starts and closes the transport, and
 * closes nothing else.
 *
 * @param store stores the messages; a replica may use the store at the same time, but another
 *     messenger may not
 * @param keys provides the peer key, with which the transport must have been created
 * @param transport connects to peers; must not be shared with a replica, because a transport has
 *     only one listener
 * @param scheduler the serial executor on which listeners are called
 * @param ticker measures elapsed time
 * @param wallClock provides the timestamps of messages
 * @param entropy provides unpredictable bytes
 */
public record MessengerPorts(
    Store store,
    KeyStore keys,
    Transport transport,
    Scheduler scheduler,
    Ticker ticker,
    WallClock wallClock,
    Entropy entropy) {
  private static final Logger LOG = LoggerFactory.getLogger(MessengerPorts.class);

  /** Returns ports that use the system's clocks and randomness, and a dedicated daemon thread. */
  public static MessengerPorts of(Store store, KeyStore keys, Transport transport) {
    return new MessengerPorts(
        store,
        keys,
        transport,
        Scheduler.onOwnThread("pleach-mvds", e -> LOG.error("a task failed", e)),
        Ticker.system(),
        WallClock.system(),
        Entropy.system());
  }
}
