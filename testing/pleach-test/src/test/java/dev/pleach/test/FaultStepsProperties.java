package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Digest;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

/**
 * Tests that an application converges under the faults that {@link FaultSteps} generates, and that
 * runs are repeatable.
 */
@Tag("long")
class FaultStepsProperties {
  private static final String[] NAMES = {"ann", "bob", "cat"};

  @Property(tries = 20)
  void anySteps_convergeAfterRecovery_andRepeatExactly(
      @ForAll long seed, @ForAll("steps") List<Step> steps) {
    assertThat(run(seed, steps)).isEqualTo(run(seed, steps));
  }

  private static Digest run(long seed, List<Step> steps) {
    try (TestNetwork network = TestNetwork.of(seed)) {
      for (String name : NAMES) {
        TestDevice device = network.device(name);
        device.onStart(pleach -> ShopApp.add(device, 1));
      }
      network.perform(steps);
      network.recover();
      network.assertConverged();
      return network.traceHash();
    }
  }

  @Provide
  Arbitrary<List<Step>> steps() {
    Arbitrary<Step> writes =
        Arbitraries.of(NAMES)
            .map(name -> Step.of(name + " adds", on -> ShopApp.add(on.device(name), 1)));
    return Arbitraries.oneOf(writes, FaultSteps.all(NAMES)).list().ofMinSize(20).ofMaxSize(50);
  }
}
