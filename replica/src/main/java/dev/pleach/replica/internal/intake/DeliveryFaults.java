package dev.pleach.replica.internal.intake;

import dev.pleach.dag.sync.SessionOutput;
import dev.pleach.port.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Detects connected peers that keep sending blocks whose parents never arrive. This fault is
 * visible only across many blocks. Must be used only on the engine thread.
 */
public final class DeliveryFaults {
  /**
   * The number of consecutive evicted orphans of a peer, with no parent arriving in between, at
   * which a fault is reported.
   */
  public static final int ORPHANS_MAX = 256;

  /**
   * The unreported faults of one peer, and the eviction count at which the next fault is reported.
   */
  private static final class Counts {
    private int orphansTold = ORPHANS_MAX;
    private final List<SessionOutput.PeerFault> faults = new ArrayList<>();
  }

  private final Map<PeerId, Counts> byPeer = new HashMap<>();

  private Counts of(PeerId peer) {
    return byPeer.computeIfAbsent(peer, any -> new Counts());
  }

  /**
   * Records the number of orphans of a peer that were evicted since one of them last received a
   * parent.
   */
  public void thrownOut(PeerId peer, int orphans) {
    if (orphans >= ORPHANS_MAX) {
      Counts counts = of(peer);
      if (orphans >= counts.orphansTold) {
        counts.orphansTold *= 2;
        add(
            counts,
            SessionOutput.Cause.FLOOD,
            orphans + " blocks evicted because the peer does not send their parents");
      }
    }
  }

  private static void add(Counts counts, SessionOutput.Cause cause, String reason) {
    counts.faults.add(new SessionOutput.PeerFault(SessionOutput.Severity.MINOR, cause, reason));
  }

  public List<SessionOutput.PeerFault> take(PeerId peer) {
    Counts counts = byPeer.get(peer);
    if (counts == null || counts.faults.isEmpty()) {
      return List.of();
    }
    List<SessionOutput.PeerFault> taken = List.copyOf(counts.faults);
    counts.faults.clear();
    return taken;
  }

  void forget(PeerId peer) {
    byPeer.remove(peer);
  }
}
