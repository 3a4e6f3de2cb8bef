package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.port.PeerId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Detects two devices with the same peer key, such as a copied folder and its original. A transport
 * has one connection for each peer, so such devices displace each other again and again. Must be
 * used only on the engine thread.
 */
final class DuplicatePeerDetector {
  /** A connection that opens within this time after the old one ended has displaced the old one. */
  private static final long DISPLACEMENT_NANOS = Duration.ofMillis(20).toNanos();

  private static final long WINDOW_NANOS = Duration.ofMinutes(2).toNanos();
  private static final int DISPLACEMENTS_MAX = 8;
  private static final int PEERS_MAX = 256;

  private static final class History {
    long endedNanos;
    long windowNanos;
    int displacements;
  }

  private final Map<PeerId, History> histories = new LinkedHashMap<>();

  void onDisconnected(PeerId peer, long nowNanos) {
    histories.computeIfAbsent(peer, _ -> new History()).endedNanos = nowNanos;
    if (histories.size() > PEERS_MAX) {
      histories.remove(histories.keySet().iterator().next());
    }
  }

  /** Returns true if the new connection shows a duplicate. Does so at most once in two minutes. */
  boolean onConnected(PeerId peer, long nowNanos) {
    History history = histories.get(peer);
    if (history == null || nowNanos - history.endedNanos > DISPLACEMENT_NANOS) {
      return false;
    }
    if (history.displacements == 0 || nowNanos - history.windowNanos > WINDOW_NANOS) {
      history.windowNanos = nowNanos;
      history.displacements = 0;
    }
    return ++history.displacements == DISPLACEMENTS_MAX;
  }
}
