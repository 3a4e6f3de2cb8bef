package dev.pleach.testkit.laws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.pleach.crdt.Crdt;
import dev.pleach.crdt.Joined;
import dev.pleach.testkit.arbitraries.Change;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Tests that {@link JoinLaws} detects common mistakes in join functions, and that each failure
 * message states the violation and a remedy.
 */
@Tag("long")
@Tag("extended")
class JoinLawsTest {
  private static <T> byte[] text(T state) {
    return state.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Runs the laws and returns the failure message of each violated law, by the name of the law. */
  private static Map<String, String> violatedLaws(Class<?> laws) {
    Map<String, String> messages = new TreeMap<>();
    LauncherDiscoveryRequest request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selectClass(laws))
            .configurationParameter("jqwik.database", "")
            .build();
    LauncherFactory.create()
        .execute(
            request,
            new TestExecutionListener() {
              @Override
              public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                result
                    .getThrowable()
                    .ifPresent(thrown -> messages.put(test.getDisplayName(), thrown.getMessage()));
              }
            });
    return messages;
  }

  /** A type whose state is a number that ops add to, with a configurable join. */
  private abstract static class Sums extends JoinLaws<Integer, Integer> {
    private final BinaryOperator<Integer> join;

    Sums(BinaryOperator<Integer> join) {
      this.join = join;
    }

    @Override
    protected Crdt<Joined<Integer>, Integer> crdt() {
      return Crdt.ofJoin(0, (before, op, all, event) -> before + op, join, JoinLawsTest::text);
    }

    @Override
    protected Arbitrary<Change<Joined<Integer>, Integer>> changes() {
      return Arbitraries.integers().between(1, 9).map(Change::of);
    }
  }

  static class AddsUp extends Sums {
    AddsUp() {
      super(Integer::sum);
    }
  }

  static class PrefersTheLeft extends Sums {
    PrefersTheLeft() {
      super((left, right) -> left == 0 ? right : left);
    }
  }

  static class TakesTheMean extends Sums {
    TakesTheMean() {
      super((left, right) -> left == 0 || right == 0 ? left + right : (left + right) / 2);
    }
  }

  /** A shopping cart whose ops are items. An item with a leading minus is a removal. */
  private abstract static class Carts extends JoinLaws<Set<String>, String> {
    @Override
    protected Crdt<Joined<Set<String>>, String> crdt() {
      return Crdt.ofJoin(new TreeSet<>(), this::after, this::join, JoinLawsTest::text);
    }

    Set<String> join(Set<String> left, Set<String> right) {
      Set<String> both = new TreeSet<>(left);
      both.addAll(right);
      return both;
    }

    Set<String> after(Set<String> before, String op, Object all, int event) {
      return join(before, Set.of(op));
    }

    @Override
    protected Arbitrary<Change<Joined<Set<String>>, String>> changes() {
      return Arbitraries.of("milk", "-milk", "bread", "-bread").map(Change::of);
    }
  }

  static class LosesRemovals extends Carts {
    @Override
    Set<String> after(Set<String> before, String op, Object all, int event) {
      Set<String> after = new TreeSet<>(before);
      if (op.startsWith("-")) {
        after.remove(op.substring(1));
      } else {
        after.add(op);
      }
      return after;
    }
  }

  static class ChangesItsArgument extends Carts {
    private final Set<String> empty = new TreeSet<>();

    @Override
    protected Crdt<Joined<Set<String>>, String> crdt() {
      return Crdt.ofJoin(empty, this::after, this::join, JoinLawsTest::text);
    }

    @Override
    Set<String> join(Set<String> left, Set<String> right) {
      left.addAll(right);
      return left;
    }
  }

  static class ValidCart extends Carts {}

  static class StartsWithMilk extends Carts {
    @Override
    protected Crdt<Joined<Set<String>>, String> crdt() {
      return Crdt.ofJoin(Set.of("milk"), this::after, this::join, JoinLawsTest::text);
    }

    @Override
    Set<String> after(Set<String> before, String op, Object all, int event) {
      return new TreeSet<>(Set.of(op));
    }
  }

  @Test
  void validType_satisfiesAllLaws() {
    assertThat(violatedLaws(ValidCart.class)).isEmpty();
  }

  @Test
  void joinThatAdds_failsWithSmallestCounterexample() {
    assertThat(violatedLaws(AddsUp.class))
        .hasEntrySatisfying(
            "joinIsIdempotent",
            message ->
                assertThat(message.replace("bread", "milk"))
                    .startsWith(
                        """
                        The join is not idempotent: join(a, a) is not a.
                          a = 1, after the ops [1]
                          join(a, a) = 2
                        What to do: a join must never add values"""))
        .hasSize(1);
  }

  @Test
  void cartThatLosesRemovals_failsWithSmallestCounterexample() {
    assertThat(violatedLaws(LosesRemovals.class))
        .hasEntrySatisfying(
            "joinLosesNoOp",
            message ->
                assertThat(message.replace("bread", "milk"))
                    .startsWith(
                        """
                        An op is lost: join(before, after) is not after.
                          before = [milk]
                          after = [], after the ops [milk, -milk]
                          join(before, after) = [milk]
                        What to do: the state must record what an op removes"""))
        .hasSize(1);
  }

  @Test
  void otherMistakes_violateTheMatchingLaw() {
    assertThat(violatedLaws(PrefersTheLeft.class)).containsKey("joinIsCommutative");
    assertThat(violatedLaws(TakesTheMean.class)).containsKey("joinIsAssociative");
    assertThat(violatedLaws(StartsWithMilk.class)).containsKey("emptyStateIsNeutral");
    assertThat(violatedLaws(ChangesItsArgument.class).values())
        .isNotEmpty()
        .allMatch(message -> message.startsWith("The function apply modifies a state"));
  }

  @Test
  void violatedLaw_isReproducedBySeed() {
    String first = violatedLaws(TakesTheMean.class).get("joinIsAssociative");
    Matcher seed = Pattern.compile("-D(pleach.laws.seed)=(\\S+)").matcher(first);
    assertThat(seed.find()).isTrue();
    System.setProperty(seed.group(1), seed.group(2));
    try {
      assertThat(violatedLaws(TakesTheMean.class)).containsEntry("joinIsAssociative", first);
    } finally {
      System.clearProperty(seed.group(1));
    }
  }
}
