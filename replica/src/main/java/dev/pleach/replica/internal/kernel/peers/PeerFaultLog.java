package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.dag.FaultCause;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Offender;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the protocol violations of peers across connections, because a disconnected peer may
 * reconnect. The first fault of each peer is logged, and later faults are logged at a decreasing
 * rate, so that a peer cannot fill the disk. Must be used only on the engine thread.
 */
public final class PeerFaultLog {
  private static final Logger LOG = LoggerFactory.getLogger(PeerFaultLog.class);

  /**
   * The number of most recently misbehaving peers that are remembered. A limit is needed because an
   * untrusted peer can create keys at no cost.
   */
  private static final int PEERS_MAX = 256;

  private final LinkedHashMap<PeerId, Offender> byPeer = new LinkedHashMap<>();

  public void recordFault(PeerId peer, FaultCause cause, String fault) {
    Offender before = byPeer.remove(peer);
    long faults = before == null ? 1 : before.faults() + 1;
    Map<FaultCause, Long> causes = new EnumMap<>(FaultCause.class);
    if (before != null) {
      causes.putAll(before.causes());
    }
    causes.merge(cause, 1L, Long::sum);
    byPeer.put(peer, new Offender(peer, faults, fault, causes));
    if (byPeer.size() > PEERS_MAX) {
      byPeer.remove(byPeer.keySet().iterator().next());
    }
    if (cause == FaultCause.STALLING) {
      LOG.debug("peer {} is slow: {}", peer, fault);
    } else if (Long.bitCount(faults - causes.getOrDefault(FaultCause.STALLING, 0L)) == 1) {
      LOG.warn("peer {}, fault {}, {}: {}", peer, faults, cause, fault);
    }
  }

  boolean contains(PeerId peer) {
    return byPeer.containsKey(peer);
  }

  public List<Offender> list() {
    return List.copyOf(byPeer.values());
  }
}
