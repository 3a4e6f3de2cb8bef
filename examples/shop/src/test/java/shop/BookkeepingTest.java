package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pleach.test.Step;
import dev.pleach.test.TestNetwork;
import java.util.List;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** States a property that holds, because transactions are atomic and increments add up. */
class BookkeepingTest {
  @Property(tries = 20)
  void stock_equalsDeliveriesMinusSales(@ForAll long seed, @ForAll("steps") List<Step> steps) {
    TestNetwork.run(
        seed,
        network -> {
          Shop shop = Scenarios.run(network, steps);
          assertEquals(shop.delivered() - shop.sold(), shop.stock());
        });
  }

  @Provide
  Arbitrary<List<Step>> steps() {
    return Scenarios.steps();
  }
}
