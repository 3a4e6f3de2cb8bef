package dev.pleach.crdt.internal.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Compares {@link Cancellations} with the definition of an op that is in effect. */
class CancellationsTest {
  @Property(tries = 500)
  void isInEffect_randomCancellations_matchesTheDefinition(@ForAll long seed) {
    Random random = new Random(seed);
    Cancellations cancellations = new Cancellations();
    int[] targets = new int[1 + random.nextInt(60)];
    for (int op = 1; op < targets.length; op++) {
      targets[op] = random.nextBoolean() ? op - 1 : random.nextInt(op);
      cancellations.add(op, targets[op]);
    }
    boolean[] isCancelled = new boolean[targets.length];
    for (int op = targets.length - 1; op >= 0; op--) {
      assertThat(cancellations.isInEffect(op)).isEqualTo(!isCancelled[op]);
      assertThat(cancellations.originalOf(op)).isZero();
      isCancelled[targets[op]] |= !isCancelled[op];
    }
  }
}
