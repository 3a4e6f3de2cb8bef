package dev.pleach.test.removal;

import dev.pleach.simulator.SeededRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes a simulation completely: the same history always gives the same outcome. */
record History(long seed, List<Operation> operations) {
  private static final int OPERATIONS = 30;

  /** An action with its own seed, so that removing other operations keeps its random numbers. */
  record Operation(Action action, long seed) {}

  /** Contains the first message for each violated law, and a description of each step. */
  record Outcome(Map<Law, String> violations, List<String> steps) {}

  static History draw(long seed) {
    List<Action> weighted = new ArrayList<>();
    for (Action action : Action.values()) {
      weighted.addAll(Collections.nCopies(action.weight, action));
    }
    SeededRandom random = SeededRandom.of(seed).split("operations");
    List<Operation> operations = new ArrayList<>();
    operations.add(new Operation(Action.INSERT, random.nextLong()));
    operations.add(new Operation(Action.ADD_PHOTOS, random.nextLong()));
    while (operations.size() < OPERATIONS) {
      operations.add(new Operation(random.pick(weighted), random.nextLong()));
    }
    return new History(seed, operations);
  }

  /** Returns the report of the first violated law, or empty if the history satisfies all laws. */
  Optional<String> findFailure() {
    return Simulation.execute(this).violations().keySet().stream().findFirst().map(this::report);
  }

  /** Describes a violation with few steps, and with the command that repeats the violation. */
  String report(Law law) {
    Outcome outcome = Simulation.execute(shrink(law));
    return String.format(
        "%s is violated: %s%nSteps, shrunk:%n  %s%nTo repeat this failure: ./mvnw -Psoak -pl"
            + " testing/pleach-test -am test -Dtest=RandomRemovalsSoakTest -Dpleach.soak.from=%d"
            + " -Dpleach.soak.count=1",
        law,
        outcome.violations().get(law),
        String.join(System.lineSeparator() + "  ", outcome.steps()),
        seed);
  }

  private History shrink(Law law) {
    History shortest = this;
    for (int length : List.of(8, 3, 1, 1)) {
      for (int end = shortest.operations.size(); end > 0; end -= length) {
        List<Operation> rest = new ArrayList<>(shortest.operations);
        rest.subList(Math.max(0, end - length), end).clear();
        History shorter = new History(seed, rest);
        if (Simulation.execute(shorter).violations().containsKey(law)) {
          shortest = shorter;
        }
      }
    }
    return shortest;
  }
}
