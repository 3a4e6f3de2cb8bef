package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pleach.test.TestDevice;
import dev.pleach.test.TestNetwork;
import org.junit.jupiter.api.Test;

/** Tests the shop on a simulated network with a partition and a restart. */
class ShopTest {
  @Test
  void sales_madeOffline_addUp() {
    TestNetwork.run(
        42,
        network -> {
          TestDevice ann = network.device("ann");
          Shop bobsShop = new Shop(network.device("bob").pleach());
          new Shop(ann.pleach()).deliver(10);
          network.settle();
          network.partition(ann);
          new Shop(ann.pleach()).sell(3);
          bobsShop.sell(4);
          ann.restart();
          network.heal();
          network.assertConverged();
          assertEquals(3, bobsShop.stock());
        });
  }
}
