package dev.pleach.simulator;

import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import dev.pleach.port.WallClock;

/**
 * The ports that an engine receives for one run, from a start until a stop or crash. After a crash
 * every port stops working: the store throws, tasks are dropped, and nothing is sent or received.
 *
 * @param store contains the data that was durable at the end of the previous run
 * @param keys the keys, which are the same in every run
 * @param scheduler the single serial executor of this peer
 * @param ticker the virtual time
 * @param wallClock the time of day, with some skew
 * @param entropy randomness derived from the seed, which differs in every run
 * @param transport a transport that has not been started
 */
public record PeerPorts(
    Store store,
    KeyStore keys,
    Scheduler scheduler,
    Ticker ticker,
    WallClock wallClock,
    Entropy entropy,
    Transport transport) {
  /** Returns a copy with the given store. */
  PeerPorts withStore(Store replacement) {
    return new PeerPorts(replacement, keys, scheduler, ticker, wallClock, entropy, transport);
  }
}
