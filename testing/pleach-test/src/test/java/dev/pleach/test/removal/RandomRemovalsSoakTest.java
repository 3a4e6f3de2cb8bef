package dev.pleach.test.removal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.test.removal.History.Outcome;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks each {@link Law} in random histories, and continues after a failure. The options are
 * system properties:
 *
 * <ul>
 *   <li>{@code pleach.soak.count}: the number of histories; the default is 1,000.
 *   <li>{@code pleach.soak.from}: the first seed; the default is new in each run.
 *   <li>{@code pleach.soak.brief}: prints one line for a failure, instead of shrinking the history.
 * </ul>
 */
@Tag("soak")
class RandomRemovalsSoakTest {
  private static final int PROGRESS_INTERVAL = 100;

  @Test
  void histories_ofRandomSeeds_violateNoLaw() {
    long from = number("pleach.soak.from").orElse(System.currentTimeMillis());
    long count = number("pleach.soak.count").orElse(1_000L);
    System.out.println("The first seed is " + from);
    Map<Law, List<Long>> failed = new EnumMap<>(Law.class);
    for (long done = 1; done <= count; done++) {
      History history = History.draw(from + done - 1);
      Outcome outcome = Simulation.execute(history);
      for (Law law : outcome.violations().keySet()) {
        failed.computeIfAbsent(law, any -> new ArrayList<>()).add(history.seed());
        System.out.println(
            Boolean.getBoolean("pleach.soak.brief")
                ? history.seed() + " " + law + ": " + outcome.violations().get(law)
                : history.report(law));
      }
      if (done % PROGRESS_INTERVAL == 0 || done == count) {
        System.out.println(done + " histories, with these failing seeds: " + failed);
      }
    }
    assertThat(failed).as("the failing seeds of each law").isEmpty();
  }

  private static Optional<Long> number(String option) {
    Optional<String> text = Optional.ofNullable(System.getProperty(option));
    text.ifPresent(
        one -> assertThat(one).as("-D%s must be a whole number", option).containsOnlyDigits());
    return text.map(Long::valueOf);
  }
}
