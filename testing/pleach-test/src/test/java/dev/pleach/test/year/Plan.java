package dev.pleach.test.year;

import dev.pleach.test.TestNetwork;
import java.util.Arrays;
import java.util.function.Function;

/**
 * Determines one run. Equal plans give equal findings.
 *
 * @param factor multiplies the {@link Rates} of rare events; 1 is ordinary use
 */
record Plan(Application application, long seed, int days, int factor) {
  /** Runs the application on a new network. A run that throws ends with a finding. */
  Findings run() {
    return run(application::routine);
  }

  Findings run(Function<World, Year<?>> routine) {
    Findings findings = new Findings(this);
    try (TestNetwork network = TestNetwork.of(seed)) {
      routine.apply(new World(this, network, findings)).run();
    } catch (RuntimeException | AssertionError e) {
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      // The message of a ScenarioFailure continues with the thousands of steps of the run.
      String message = cause.toString().lines().findFirst().orElseThrow();
      String trace = Arrays.stream(cause.getStackTrace()).limit(12).toList().toString();
      findings.add(Symptom.RUN_STOPPED, "the run", message + " " + trace);
    }
    return findings;
  }

  /** Returns the command that repeats the run, and prints its events. */
  String command() {
    return String.format(
        "./mvnw -Psoak -pl testing/pleach-test -am test -Dtest=YearSoakTest"
            + " -Dpleach.year.applications=%s -Dpleach.soak.from=%d -Dpleach.soak.count=1"
            + " -Dpleach.year.days=%d -Dpleach.year.factor=%d -Dpleach.year.verbose=true",
        application, seed, days, factor);
  }
}
