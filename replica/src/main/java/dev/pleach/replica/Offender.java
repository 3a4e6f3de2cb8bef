package dev.pleach.replica;

import dev.pleach.dag.FaultCause;
import dev.pleach.port.PeerId;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/**
 * A peer that has violated the protocol since this replica was opened. The peer may or may not be
 * connected now.
 *
 * @param peer the misbehaving peer
 * @param faults the number of violations
 * @param lastFault a description of the latest violation
 * @param causes the number of violations of each kind. A kind of event that message loss or bad
 *     luck can also cause is counted only once in many occurrences
 */
public record Offender(PeerId peer, long faults, String lastFault, Map<FaultCause, Long> causes) {
  /** Copies the map. */
  public Offender {
    Map<FaultCause, Long> copy = new EnumMap<>(FaultCause.class);
    copy.putAll(causes);
    causes = Collections.unmodifiableMap(copy);
  }
}
