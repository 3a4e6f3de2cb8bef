package dev.pleach.dag.sync.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Rejection;
import java.util.List;

/**
 * The result of a {@link Delivery}, reported once every block of the delivery that can be stored is
 * durable.
 *
 * <p>Blocks that were already stored are not counted. Blocks that wait for their parents or for a
 * later signature are pending: they are neither rejected nor added.
 *
 * @param number the number of the delivery
 * @param added the number of blocks that became durable, including pending blocks of earlier
 *     deliveries
 * @param missing the blocks that the pending blocks of this delivery depend on, directly or
 *     indirectly, and that are absent locally. They can be requested from the peer that sent the
 *     delivery. The list has at most {@link #MISSING_MAX} entries; further blocks are requested
 *     later.
 * @param rejections the rejections of blocks of this delivery
 * @param isRefused true if this side could not accept the delivery for a local reason (a store
 *     failure or lack of space); the exchange then backs off and does not blame the peer
 */
public record DeliveryResult(
    long number, int added, List<Cid> missing, List<Rejection> rejections, boolean isRefused) {
  /** The maximum number of entries in {@link #missing}. */
  public static final int MISSING_MAX = 1_024;

  /** Checks the bounds. */
  public DeliveryResult {
    missing = List.copyOf(missing);
    rejections = List.copyOf(rejections);
    if (added < 0 || missing.size() > MISSING_MAX) {
      throw new IllegalArgumentException(added + " added, " + missing.size() + " missing");
    }
  }

  /** Returns the result of a successful delivery that added the given number of new blocks. */
  public static DeliveryResult stored(long number, int added) {
    return new DeliveryResult(number, added, List.of(), List.of(), false);
  }

  /** Returns the result of a delivery that this side could not accept. */
  public static DeliveryResult refused(long number) {
    return new DeliveryResult(number, 0, List.of(), List.of(), true);
  }
}
