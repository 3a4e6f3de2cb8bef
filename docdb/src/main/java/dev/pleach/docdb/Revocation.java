package dev.pleach.docdb;

import java.util.function.Function;

/**
 * A change of rights that was prepared before its sync, and is written after the sync.
 *
 * @param need what the sync must achieve
 * @param write receives whether the sync has met the need, writes the change, and returns the
 *     result for a complete sync; blocks
 */
record Revocation(Need need, Function<Boolean, RevocationResult> write) {
  /** What a change needs from its sync. */
  enum Need {
    /** The change can neither hide a write nor leave a write unsent. */
    NOTHING,
    /** This device gives up a right, so other holders must get its writes. */
    SEND,
    /** The change revokes the writes of other devices that this device has not received. */
    RECEIVE
  }
}
