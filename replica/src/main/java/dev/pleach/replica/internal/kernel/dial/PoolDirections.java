package dev.pleach.replica.internal.kernel.dial;

import dev.pleach.port.PeerId;
import dev.pleach.replica.Direction;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.internal.kernel.scope.Selection;
import java.util.ArrayList;
import java.util.List;

/** Applies the directions of the one-way pools to peers. Must be used only on the engine thread. */
public final class PoolDirections {
  private final List<PoolOptions> oneWayPools = new ArrayList<>();

  /** Registers a pool. Returns false if the pool limits nothing. */
  public boolean add(PoolOptions pool) {
    return pool.direction() != Direction.BOTH && oneWayPools.add(pool);
  }

  /** Unregisters a pool. Returns false if the pool limited nothing. */
  public boolean remove(PoolOptions pool) {
    return oneWayPools.remove(pool);
  }

  /** Returns the part of a selection that all pools allow for a peer. */
  Selection limit(PeerId peer, Selection selection) {
    Selection limited = selection;
    for (PoolOptions pool : oneWayPools) {
      if (new PeerFilter(pool.isPeerValid()).accepts(peer)) {
        if (limited.direction() != Direction.BOTH && limited.direction() != pool.direction()) {
          return Selection.NOTHING;
        }
        limited = limited.with(pool.direction());
      }
    }
    return limited;
  }
}
