package dev.pleach.test.year;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the applications in turn with new seeds, on all cores, and prints the findings per 100
 * device-years after each seed. The options are system properties:
 *
 * <ul>
 *   <li>{@code pleach.year.deviceYears}: the least number of device-years; the default is 100.
 *   <li>{@code pleach.soak.count}: the number of seeds for each application, instead of the years.
 *   <li>{@code pleach.soak.from}: the first seed; the default is new in each run.
 *   <li>{@code pleach.year.applications}: a list such as {@code notes,club}; the default is all.
 *   <li>{@code pleach.year.days}: the length of a run; the default is 365.
 *   <li>{@code pleach.year.factor}: multiplies the rates of rare events; the default is 1.
 *   <li>{@code pleach.year.verbose}: prints each event and each finding.
 * </ul>
 */
@Tag("soak")
class YearSoakTest {
  @Test
  void applications_haveNoUnknownFailure() {
    List<Plan> plans = plans();
    System.out.println(plans.size() + " runs from the seed " + plans.get(0).seed());
    ExecutorService executor =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
    try {
      List<CompletableFuture<Findings>> runs =
          plans.stream()
              .map(plan -> CompletableFuture.supplyAsync(() -> run(plan), executor))
              .toList();
      List<Findings> finished = new ArrayList<>();
      for (CompletableFuture<Findings> run : runs) {
        finished.add(run.join());
        if (finished.size() % applications().size() == 0) {
          System.out.println(new Report(finished).table());
        }
      }
      Report report = new Report(finished);
      assertThat(report.unknownFailures()).as("the runs with unknown failures").isEmpty();
    } finally {
      executor.shutdownNow();
    }
  }

  private static Findings run(Plan plan) {
    Findings findings = plan.run();
    Report report = new Report(List.of(findings));
    System.out.println(
        plan
            + " has met "
            + new TreeSet<>(report.knownFailures())
            + String.join("", report.unknownFailures()));
    return findings;
  }

  private static List<Plan> plans() {
    List<Application> applications = applications();
    int days = Math.toIntExact(positive("pleach.year.days").orElse((long) World.DAYS_PER_YEAR));
    int factor = Math.toIntExact(positive("pleach.year.factor").orElse(1L));
    long deviceDays = positive("pleach.year.deviceYears").orElse(100L) * World.DAYS_PER_YEAR;
    long deviceDaysPerSeed = (long) days * applications.stream().mapToInt(one -> one.devices).sum();
    long seeds =
        positive("pleach.soak.count")
            .orElse((deviceDays + deviceDaysPerSeed - 1) / deviceDaysPerSeed);
    long from = positive("pleach.soak.from").orElse(System.currentTimeMillis());
    List<Plan> plans = new ArrayList<>();
    for (long seed = from; seed < from + seeds; seed++) {
      for (Application application : applications) {
        plans.add(new Plan(application, seed, days, factor));
      }
    }
    return plans;
  }

  private static List<Application> applications() {
    String option = "pleach.year.applications";
    List<String> all = Stream.of(Application.values()).map(Enum::name).toList();
    String text = System.getProperty(option, String.join(",", all)).toUpperCase(Locale.ROOT);
    List<String> names = Stream.of(text.split(",", -1)).map(String::strip).toList();
    assertThat(names).as("-D%s", option).isSubsetOf(all);
    return names.stream().map(Application::valueOf).toList();
  }

  private static Optional<Long> positive(String option) {
    Optional<String> text = Optional.ofNullable(System.getProperty(option));
    text.ifPresent(
        one ->
            assertThat(one).as("-D%s must be a whole number above 0", option).matches("[1-9]\\d*"));
    return text.map(Long::valueOf);
  }
}
