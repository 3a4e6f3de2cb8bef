package dev.pleach.adapter.libp2p.internal.host;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks the inbound connections whose peer is not yet authenticated, and evicts the oldest if
 * there are too many.
 *
 * <p>New connections are never refused. An honest peer authenticates within a few round trips,
 * however many others connect at the same time. A silent connection eventually becomes the oldest,
 * so it cannot lock other peers out. Thread-safe.
 *
 * @param <L> the type of the connections
 */
public final class PendingLinks<L> {
  private final int max;
  private final Set<L> links = new LinkedHashSet<>();

  public PendingLinks(int max) {
    this.max = max;
  }

  /** Adds a connection, and returns the connection that it evicts, if any. */
  public synchronized Optional<L> add(L link) {
    links.add(link);
    if (links.size() <= max) {
      return Optional.empty();
    }
    Iterator<L> all = links.iterator();
    L oldest = all.next();
    all.remove();
    return Optional.of(oldest);
  }

  /** Removes a connection, if present, after its peer has authenticated or disconnected. */
  public synchronized void remove(L link) {
    links.remove(link);
  }

  public synchronized int size() {
    return links.size();
  }
}
