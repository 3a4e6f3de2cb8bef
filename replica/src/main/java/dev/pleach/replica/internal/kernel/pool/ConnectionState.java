package dev.pleach.replica.internal.kernel.pool;

import dev.pleach.replica.PoolPeer;

/** The state of a connection, as far as pools depend on that state. */
public interface ConnectionState {
  /** Returns true if this replica has dialled the peer. */
  boolean isDialler();

  /** Returns the state that pools report for the peer. */
  PoolPeer.State poolState();

  /** Returns true if a wait that began at the given time should still wait for the peer. */
  boolean isWorthAwaiting(long sinceNanos);
}
