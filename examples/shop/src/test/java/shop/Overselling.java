package shop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pleach.test.Step;
import dev.pleach.test.TestNetwork;
import java.util.List;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;

/**
 * States a property that fails, because two tills can sell the last spade before they sync. The
 * class runs only with {@code -Dtest=Overselling}, because its name does not end in "Test".
 */
class Overselling {
  @Property(shrinking = ShrinkingMode.FULL)
  void stock_isNeverNegative(@ForAll long seed, @ForAll("steps") List<Step> steps) {
    TestNetwork.run(
        seed,
        network -> {
          long stock = Scenarios.run(network, steps).stock();
          assertTrue(stock >= 0, "the stock is " + stock);
        });
  }

  @Provide
  Arbitrary<List<Step>> steps() {
    return Scenarios.steps();
  }
}
