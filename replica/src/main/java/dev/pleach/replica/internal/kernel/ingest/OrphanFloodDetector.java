package dev.pleach.replica.internal.kernel.ingest;

import dev.pleach.dag.FaultCause;
import dev.pleach.dag.sync.internal.SessionOutput;
import dev.pleach.port.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Detects connected peers that keep sending blocks whose parents never arrive. This fault is
 * visible only across many blocks. Must be used only on the engine thread.
 */
public final class OrphanFloodDetector {
  /**
   * The number of consecutive evicted orphans of a peer, with no parent arriving in between, at
   * which a fault is reported.
   */
  public static final int ORPHANS_MAX = 256;

  /**
   * The unreported faults of one peer, and the eviction count at which the next fault is reported.
   */
  private static final class PeerState {
    private int nextReportAt = ORPHANS_MAX;
    private final List<SessionOutput.PeerFault> faults = new ArrayList<>();
  }

  private final Map<PeerId, PeerState> byPeer = new HashMap<>();

  private PeerState stateOf(PeerId peer) {
    return byPeer.computeIfAbsent(peer, _ -> new PeerState());
  }

  /**
   * Records the number of orphans of a peer that were evicted since one of them last received a
   * parent.
   */
  public void recordEvictions(PeerId peer, int orphans) {
    if (orphans >= ORPHANS_MAX) {
      PeerState state = stateOf(peer);
      if (orphans >= state.nextReportAt) {
        state.nextReportAt *= 2;
        addFault(
            state,
            FaultCause.FLOOD,
            orphans + " blocks evicted because the peer does not send their parents");
      }
    }
  }

  private static void addFault(PeerState state, FaultCause cause, String reason) {
    state.faults.add(new SessionOutput.PeerFault(SessionOutput.Severity.MINOR, cause, reason));
  }

  public List<SessionOutput.PeerFault> drainFaults(PeerId peer) {
    PeerState state = byPeer.get(peer);
    if (state == null || state.faults.isEmpty()) {
      return List.of();
    }
    List<SessionOutput.PeerFault> drained = List.copyOf(state.faults);
    state.faults.clear();
    return drained;
  }

  void removePeer(PeerId peer) {
    byPeer.remove(peer);
  }
}
