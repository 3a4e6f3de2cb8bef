package dev.pleach.replica.internal.turns;

import dev.pleach.port.PeerId;
import java.util.Iterator;
import java.util.LinkedHashMap;

/**
 * How peers stand, by their ids: who comes back owes what it owed. Of those that are not connected
 * the last ones are remembered. For the engine's lane alone.
 */
final class PeerAccounts {
  /** Peers that are remembered besides those connected; so many keys cost a stranger little. */
  static final int AWAY_MAX = 1_024;

  private final LinkedHashMap<PeerId, PeerAccount> byPeer = new LinkedHashMap<>();
  private int connected;

  /** A connection of the peer begins; returns how the peer stands. */
  PeerAccount connected(PeerId peer, long nowNanos) {
    PeerAccount account = byPeer.remove(peer);
    PeerAccount found = account == null ? new PeerAccount(nowNanos) : account;
    byPeer.put(peer, found);
    connected += found.isConnected() ? 0 : 1;
    found.connected();
    return found;
  }

  /** One of its connections has ended. */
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

  /** Returns how many peers are connected. */
  int connected() {
    return connected;
  }

  int size() {
    return byPeer.size();
  }
}
