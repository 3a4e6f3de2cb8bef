package shop;

import dev.pleach.test.FaultSteps;
import dev.pleach.test.Step;
import dev.pleach.test.TestNetwork;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;

/** Generates and runs the steps of both properties. */
final class Scenarios {
  private static final String[] TILLS = {"ann", "bob", "cat"};

  private Scenarios() {}

  static Arbitrary<List<Step>> steps() {
    Arbitrary<Step> sales =
        Arbitraries.of(TILLS)
            .map(till -> Step.of(till + " sells 1", network -> shop(network, till).sell(1)));
    Arbitrary<Step> deliveries =
        Arbitraries.of(TILLS)
            .map(till -> Step.of(till + " receives 1", network -> shop(network, till).deliver(1)));
    return Arbitraries.oneOf(sales, deliveries, FaultSteps.all(TILLS)).list().ofMaxSize(50);
  }

  static Shop shop(TestNetwork network, String till) {
    return new Shop(network.device(till).pleach());
  }

  /** Runs the steps on a shop with one spade, and returns the shop after all tills have synced. */
  static Shop run(TestNetwork network, List<Step> steps) {
    for (String till : TILLS) {
      shop(network, till);
    }
    shop(network, "ann").deliver(1);
    network.settle();
    network.perform(steps);
    network.recover();
    network.assertConverged();
    return shop(network, "ann");
  }
}
