package account;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs random histories. The property {@code seeds} selects a seed, or a range such as 1-50. */
class HistoryTest {
  private static final int ACTIONS = 30;
  private static final Map<String, Integer> COUNTS = new TreeMap<>();

  static LongStream seeds() {
    String[] range = System.getProperty("seeds", "1-2").split("-");
    return LongStream.rangeClosed(
        Long.parseLong(range[0]), Long.parseLong(range[range.length - 1]));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void account_randomHistory_keepsItsPromises(long seed) {
    History history = new History(seed);
    try (history) {
      history.run(ACTIONS);
      history.counts.forEach((event, count) -> COUNTS.merge(event, count, Integer::sum));
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(
          e
              + "\nRepeat in examples/account with: mvn test -Dtest=HistoryTest -Dseeds="
              + seed
              + "\n"
              + String.join("\n", history.steps),
          e);
    }
  }

  @Test
  void account_sameSeed_repeatsExactly() {
    try (History first = new History(1);
        History second = new History(1)) {
      first.run(2);
      second.run(2);
      assertEquals(first.phones.network.traceHash(), second.phones.network.traceHash());
    }
  }

  @AfterAll
  static void printCounts() {
    COUNTS.forEach((event, count) -> System.out.println(event + ": " + count));
  }
}
