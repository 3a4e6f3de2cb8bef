package dev.pleach.replica.internal.kernel.pool;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.PublicKey;
import dev.pleach.port.PeerId;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Tests the topology that {@link MeshTopology} computes for any number of peers. */
class MeshTopologyTest {
  @Property
  void toDial_anyNumberOfPeers_givesConnectedGraphWithBoundedDegree(
      @ForAll @IntRange(min = 2, max = 100) int peers,
      @ForAll @IntRange(min = 2, max = 12) int neighbours,
      @ForAll long seed) {
    Random random = new Random(seed);
    List<PeerId> all =
        random
            .ints(peers)
            .mapToObj(n -> new PeerId(PublicKey.of(bytes(random))))
            .collect(Collectors.toList());
    Map<PeerId, Set<PeerId>> neighboursByPeer = new HashMap<>();
    all.forEach(peer -> neighboursByPeer.put(peer, new HashSet<>()));
    for (PeerId peer : all) {
      for (PeerId other : MeshTopology.toDial(peer, all, neighbours)) {
        assertThat(other).isNotEqualTo(peer);
        neighboursByPeer.get(peer).add(other);
        neighboursByPeer.get(other).add(peer);
      }
    }
    boolean isFull = peers - 1 <= neighbours;
    for (PeerId peer : all) {
      assertThat(neighboursByPeer.get(peer).size())
          .isLessThanOrEqualTo(isFull ? peers - 1 : 2 * (neighbours / 2))
          .isGreaterThanOrEqualTo(isFull ? peers - 1 : 1);
    }
    assertThat(reachable(all.get(0), neighboursByPeer)).hasSize(peers);
  }

  @Property
  void toDial_fullMesh_exactlyOnePeerOfEachPairDials(
      @ForAll @IntRange(min = 2, max = 9) int peers, @ForAll long seed) {
    Random random = new Random(seed);
    TreeSet<PeerId> all = new TreeSet<>();
    while (all.size() < peers) {
      all.add(new PeerId(PublicKey.of(bytes(random))));
    }
    for (PeerId one : all) {
      for (PeerId other : all) {
        if (!one.equals(other)) {
          assertThat(MeshTopology.toDial(one, all, 8).contains(other))
              .isNotEqualTo(MeshTopology.toDial(other, all, 8).contains(one));
        }
      }
    }
  }

  private static byte[] bytes(Random random) {
    byte[] bytes = new byte[32];
    random.nextBytes(bytes);
    return bytes;
  }

  private static Set<PeerId> reachable(PeerId from, Map<PeerId, Set<PeerId>> neighboursByPeer) {
    Set<PeerId> seen = new HashSet<>(Set.of(from));
    ArrayDeque<PeerId> next = new ArrayDeque<>(seen);
    while (!next.isEmpty()) {
      for (PeerId peer : neighboursByPeer.get(next.remove())) {
        if (seen.add(peer)) {
          next.add(peer);
        }
      }
    }
    return seen;
  }
}
