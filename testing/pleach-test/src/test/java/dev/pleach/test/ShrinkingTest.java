package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Tests the failure message that a user reads after jqwik has shrunk a false property. */
@Tag("long")
@Tag("extended")
class ShrinkingTest {
  @Test
  void falseProperty_withAllFaults_shrinksToTheTwoStepsThatMatter() {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();

    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(Overselling.class))
                .build(),
            listener);

    assertThat(listener.getSummary().getFailures()).hasSize(1);
    assertThat(listener.getSummary().getFailures().get(0).getException().getMessage())
        .containsPattern(
            "Steps:\n +1. settle\n +2. (ann|bob) sells\n +3. (ann|bob) sells\n +4. end all faults$");
  }

  /**
   * A false property that only the enclosing test runs. Surefire does not run nested classes
   * automatically.
   */
  static class Overselling {
    @Property(seed = "1", shrinking = ShrinkingMode.FULL)
    void stock_isNeverNegative(@ForAll("steps") List<Step> steps) {
      TestNetwork.run(
          1,
          network -> {
            ShopApp.add(network.device("ann"), 1);
            ShopApp.stock(network.device("bob"));
            network.settle();
            network.perform(steps);
            network.recover();
            network.assertConverged();
            assertThat(ShopApp.count(network.device("ann"))).isNotNegative();
          });
    }

    @Provide
    Arbitrary<List<Step>> steps() {
      Arbitrary<Step> sales =
          Arbitraries.of("ann", "bob")
              .map(name -> Step.of(name + " sells", on -> sell(on.device(name))));
      return Arbitraries.oneOf(sales, FaultSteps.all("ann", "bob"))
          .list()
          .ofMaxSize(30)
          .withSizeDistribution(RandomDistribution.uniform());
    }

    private static void sell(TestDevice device) {
      if (ShopApp.count(device) > 0) {
        ShopApp.add(device, -1);
      }
    }
  }
}
