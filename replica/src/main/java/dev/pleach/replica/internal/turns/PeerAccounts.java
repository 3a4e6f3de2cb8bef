package dev.pleach.replica.internal.turns;

import dev.pleach.port.PeerId;
import java.util.Iterator;
import java.util.LinkedHashMap;

/**
 * Stores the budgets of peers by id, so that a peer cannot clear its penalty by reconnecting. Of
 * the disconnected peers, only the most recent ones are retained. Must be used only on the engine
 * thread.
 */
final class PeerAccounts {
  /**
   * The maximum number of retained budgets of disconnected peers. An untrusted peer can generate
   * keys cheaply.
   */
  static final int AWAY_MAX = 1_024;

  private final LinkedHashMap<PeerId, PeerAccount> byPeer = new LinkedHashMap<>();
  private int connected;

  /** Records a new connection of a peer, and returns the peer's budget. */
  PeerAccount connected(PeerId peer, long nowNanos) {
    PeerAccount account = byPeer.remove(peer);
    PeerAccount found = account == null ? new PeerAccount(nowNanos) : account;
    byPeer.put(peer, found);
    connected += found.isConnected() ? 0 : 1;
    found.connected();
    return found;
  }

  /** Records that one of a peer's connections has ended. */
  void disconnected(PeerId peer, long nowNanos) {
    PeerAccount account = byPeer.remove(peer);
    if (account == null) {
      return;
    }
    byPeer.put(peer, account);
    account.disconnected();
    connected -= account.isConnected() ? 0 : 1;
    if (account.isIdle(nowNanos)) {
      byPeer.remove(peer);
    }
    Iterator<PeerAccount> oldest = byPeer.values().iterator();
    while (byPeer.size() - connected > AWAY_MAX && oldest.hasNext()) {
      if (!oldest.next().isConnected()) {
        oldest.remove();
      }
    }
  }

  /** Returns the number of connected peers. */
  int connected() {
    return connected;
  }

  int size() {
    return byPeer.size();
  }
}
