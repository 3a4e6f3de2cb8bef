package dev.pleach.adapter.libp2p.internal.host;

import dev.pleach.port.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One connection per peer. When the peer dials again, the newer one stays: who dials again has lost
 * the older, as by a change of its network. Only connections that may have been dialled at once are
 * weighed, and both sides come to the same without a word: a direct one stays rather than a relayed
 * one, and of two alike that whose dialer has the smaller PeerId. When we dial again by mistake (an
 * address may not say whose it is), the older one stays; the dialer gives the newer up before the
 * peer could take it for one. For many threads.
 *
 * @param <L> the connections
 */
public final class LinkTable<L> {
  private record Entry<L>(L link, boolean weDialled, boolean relayed, long sinceMillis) {}

  private final PeerId self;
  private final int max;
  private final int simultaneousMillisMax;
  private final Map<PeerId, Entry<L>> links = new HashMap<>();

  /**
   * Makes an empty one.
   *
   * @param simultaneousMillisMax how far apart two connections may come that were dialled at once
   */
  public LinkTable(PeerId self, int max, int simultaneousMillisMax) {
    this.self = self;
    this.max = max;
    this.simultaneousMillisMax = simultaneousMillisMax;
  }

  /**
   * What becomes of a connection whose peer was proven.
   *
   * @param stays whether it stays
   * @param other the other connection to that peer: the one that goes if this stays, and the one
   *     that stays if this goes; none if this goes because the table is full
   */
  public record Verdict<L>(boolean stays, Optional<L> other) {}

  /** Decides about a new connection and keeps it if it stays. */
  public synchronized Verdict<L> admit(
      PeerId peer, L link, boolean weDialled, boolean relayed, long nowMillis) {
    Entry<L> old = links.get(peer);
    if (old == null && !weDialled && links.size() >= max) {
      return new Verdict<>(false, Optional.empty());
    }
    boolean isLost =
        old != null && !weDialled && nowMillis - old.sinceMillis > simultaneousMillisMax;
    boolean stays =
        old == null
            || isLost
            || (old.relayed == relayed ? replaces(peer, old.weDialled, weDialled) : old.relayed);
    if (old != null && !stays) {
      return new Verdict<>(false, Optional.of(old.link));
    }
    links.put(peer, new Entry<>(link, weDialled, relayed, nowMillis));
    return new Verdict<>(true, Optional.ofNullable(old).map(Entry::link));
  }

  private boolean replaces(PeerId peer, boolean oldIsOurs, boolean newIsOurs) {
    boolean weAreSmaller = self.compareTo(peer) < 0;
    return oldIsOurs == newIsOurs ? !newIsOurs : newIsOurs == weAreSmaller;
  }

  /** Forgets a connection, if it is still the one to its peer. */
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
