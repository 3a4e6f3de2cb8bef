package dev.pleach.replica.internal.kernel.pool;

import dev.pleach.port.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which peers of a topic connect to each other. The decision depends only on the peer ids,
 * so all peers agree without communication.
 *
 * <p>Up to a given number of other peers, every peer connects to every other. Above that number,
 * the peers form a ring ordered by id, and each peer dials the peers that are 1, 2, 4, 8… positions
 * ahead. Peers that know the same members compute the same ring. The ring is connected, each peer
 * has a bounded number of neighbours, and all paths are short.
 */
final class MeshTopology {
  private MeshTopology() {}

  /**
   * Returns the peers that this peer should dial. Of two connected peers, exactly one dials the
   * other. If each is ahead of the other in the ring, the transport decides.
   *
   * @param others the other members of the topic
   * @param neighboursMax the number of other peers up to which all peers connect; at least 2
   */
  static Set<PeerId> toDial(PeerId self, Collection<PeerId> others, int neighboursMax) {
    return neighboursAhead(self, new TreeSet<>(others), neighboursMax);
  }

  /** Returns the peers that should dial this peer, by the same rule as {@link #toDial}. */
  static Set<PeerId> toAwait(PeerId self, Collection<PeerId> others, int neighboursMax) {
    TreeSet<PeerId> backwards = new TreeSet<>(Comparator.reverseOrder());
    backwards.addAll(others);
    return neighboursAhead(self, backwards, neighboursMax);
  }

  private static Set<PeerId> neighboursAhead(PeerId self, TreeSet<PeerId> ring, int neighboursMax) {
    ring.remove(self);
    if (ring.size() <= neighboursMax) {
      return new HashSet<>(ring.tailSet(self, false));
    }
    List<PeerId> ahead = new ArrayList<>(ring.tailSet(self, false));
    ahead.addAll(ring.headSet(self, false));
    Set<PeerId> chosen = new HashSet<>();
    int step = 1;
    for (int i = 0; i < neighboursMax / 2 && step <= ahead.size(); i++) {
      chosen.add(ahead.get(step - 1));
      step *= 2;
    }
    return chosen;
  }
}
