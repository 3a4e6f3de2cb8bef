package dev.pleach.crdt.internal.graph;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class VersionVectorTest {
  private static final int CHAINS = 40;

  @Property(tries = 500)
  void joinAndDifferences_leavesOfAnyLength_matchArrays(@ForAll long seed) {
    Random random = new Random(seed);
    int[] leftCounts = new int[CHAINS];
    int[] rightCounts = new int[CHAINS];
    VersionVector left = randomVector(random, leftCounts);
    VersionVector right = randomVector(random, rightCounts);

    VersionVector joined = left.join(right);
    IntList differences = new IntList();
    left.differences(right, differences);

    for (int chain = 0; chain < CHAINS; chain++) {
      assertThat(left.get(chain)).isEqualTo(leftCounts[chain]);
      assertThat(joined.get(chain)).isEqualTo(Math.max(leftCounts[chain], rightCounts[chain]));
    }
    assertThat(differences.toArray())
        .isEqualTo(
            IntStream.range(0, CHAINS).filter(i -> leftCounts[i] != rightCounts[i]).toArray());
  }

  private static VersionVector randomVector(Random random, int[] counts) {
    VersionVector vector = VersionVector.EMPTY;
    int chains = 1 + random.nextInt(CHAINS);
    for (int left = random.nextInt(10); left > 0; left--) {
      int chain = random.nextInt(chains);
      int count = random.nextInt(4);
      counts[chain] = Math.max(counts[chain], count);
      vector = vector.atLeast(chain, count);
    }
    return vector;
  }
}
