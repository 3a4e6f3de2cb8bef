package dev.pleach.adapter.libp2p.internal.host;

import dev.pleach.port.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stores one connection per peer and decides which connection survives if there are two.
 *
 * <p>If the peer dials again, the newer connection survives, because the peer must have lost the
 * older one, for example after a network change. Only connections that may have been dialled
 * simultaneously are compared, and both sides reach the same decision without communicating. A
 * direct connection wins over a relayed one. Between two connections of the same kind, the one
 * whose dialer has the smaller PeerId wins.
 *
 * <p>If this node dials again by mistake (an address need not contain a peer id), the older
 * connection survives. The dialer closes the newer connection before the peer can consider it
 * established.
 *
 * <p>Thread-safe.
 *
 * @param <L> the type of the connections
 */
public final class LinkTable<L> {
  private record Entry<L>(L link, boolean isOutbound, boolean relayed, long sinceMillis) {}

  private final PeerId self;
  private final int max;
  private final int simultaneousMillisMax;
  private final Map<PeerId, Entry<L>> links = new HashMap<>();

  /**
   * Creates an empty table.
   *
   * @param simultaneousMillisMax the maximum interval between two connections that are considered
   *     simultaneous
   */
  public LinkTable(PeerId self, int max, int simultaneousMillisMax) {
    this.self = self;
    this.max = max;
    this.simultaneousMillisMax = simultaneousMillisMax;
  }

  /**
   * The decision about a connection whose peer has been authenticated.
   *
   * @param isAccepted whether the connection is accepted
   * @param other the other connection to the same peer. It must be closed if the new connection is
   *     accepted, and it survives otherwise. Empty if the new connection is rejected because the
   *     table is full.
   */
  public record Admission<L>(boolean isAccepted, Optional<L> other) {}

  /** Decides whether to accept a new connection, and stores the connection if it is accepted. */
  public synchronized Admission<L> admit(
      PeerId peer, L link, boolean isOutbound, boolean relayed, long nowMillis) {
    Entry<L> old = links.get(peer);
    if (old == null && !isOutbound && links.size() >= max) {
      return new Admission<>(false, Optional.empty());
    }
    boolean isLost =
        old != null && !isOutbound && nowMillis - old.sinceMillis > simultaneousMillisMax;
    boolean isAccepted =
        old == null
            || isLost
            || (old.relayed == relayed ? replaces(peer, old.isOutbound, isOutbound) : old.relayed);
    if (old != null && !isAccepted) {
      return new Admission<>(false, Optional.of(old.link));
    }
    links.put(peer, new Entry<>(link, isOutbound, relayed, nowMillis));
    return new Admission<>(true, Optional.ofNullable(old).map(Entry::link));
  }

  private boolean replaces(PeerId peer, boolean oldIsOutbound, boolean newIsOutbound) {
    boolean weAreSmaller = self.compareTo(peer) < 0;
    return oldIsOutbound == newIsOutbound ? !newIsOutbound : newIsOutbound == weAreSmaller;
  }

  /** Removes a connection if it is still the current connection to its peer. */
  public synchronized void remove(PeerId peer, L link) {
    Entry<L> entry = links.get(peer);
    if (entry != null && entry.link.equals(link)) {
      links.remove(peer);
    }
  }

  public synchronized Optional<L> get(PeerId peer) {
    return Optional.ofNullable(links.get(peer)).map(Entry::link);
  }

  synchronized List<L> all() {
    List<L> all = new ArrayList<>();
    links.values().forEach(entry -> all.add(entry.link));
    return all;
  }
}
