package dev.pleach.replica.internal.kernel.scheduling;

import dev.pleach.port.PeerId;
import java.util.Iterator;
import java.util.LinkedHashMap;

/**
 * Stores the budgets of peers by id, so that a peer cannot clear its penalty by reconnecting. Of
 * the disconnected peers, only the most recent ones are retained. Must be used only on the engine
 * thread.
 */
final class PeerBudgets {
  /**
   * The maximum number of retained budgets of disconnected peers. An untrusted peer can generate
   * keys cheaply.
   */
  static final int DISCONNECTED_MAX = 1_024;

  private final LinkedHashMap<PeerId, PeerBudget> byPeer = new LinkedHashMap<>();
  private int connectedCount;

  /** Records a new connection of a peer, and returns the peer's budget. */
  PeerBudget connected(PeerId peer, long nowNanos) {
    PeerBudget budget = byPeer.remove(peer);
    PeerBudget found = budget == null ? new PeerBudget(nowNanos) : budget;
    byPeer.put(peer, found);
    connectedCount += found.isConnected() ? 0 : 1;
    found.onConnected();
    return found;
  }

  /** Records that one of a peer's connections has ended. */
  void disconnected(PeerId peer, long nowNanos) {
    PeerBudget budget = byPeer.remove(peer);
    if (budget == null) {
      return;
    }
    byPeer.put(peer, budget);
    budget.onDisconnected();
    connectedCount -= budget.isConnected() ? 0 : 1;
    if (budget.isIdle(nowNanos)) {
      byPeer.remove(peer);
    }
    Iterator<PeerBudget> oldest = byPeer.values().iterator();
    while (byPeer.size() - connectedCount > DISCONNECTED_MAX && oldest.hasNext()) {
      if (!oldest.next().isConnected()) {
        oldest.remove();
      }
    }
  }

  /** Returns the number of connected peers. */
  int connected() {
    return connectedCount;
  }

  int size() {
    return byPeer.size();
  }
}
