package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.ExchangeRun.Fault;
import dev.pleach.dag.sync.internal.ExchangeRun.Input;
import dev.pleach.dag.sync.internal.ExchangeRun.Start;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the laws of {@link ExchangeRun} for every pair of small graphs, in every order of the
 * inputs, and with a fault at every point.
 *
 * <p>Inputs of different sides commute, so the search uses sleep sets to run only one of the orders
 * in which each side has the same sequence of inputs.
 */
class ExhaustiveExchangeTest {
  private static final String CASE = "pleach.exchange.case";

  /** The inputs that begin a run, and the inputs that other runs have already tried next. */
  private record Branch(List<Input> prefix, List<Input> sleepSet) {}

  @Test
  void graphPairs_ofFewBlocks_areAllEnumerated() {
    assertThat(GraphPair.all(1)).hasSize(2 * 3);
    // Two unrelated blocks are an unordered pair of the six single blocks. A linked block has one
    // of five placements, and is the author's next block or a first block of either author.
    assertThat(GraphPair.all(2)).hasSize(6 * 7 / 2 + 2 * 5 * 3);
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = "REORDERING", mode = EnumSource.Mode.EXCLUDE)
  void sync_twoBlocks_obeysLaws(Fault fault) {
    checkAll(2, fault);
  }

  @Tag("long")
  @Tag("extended")
  @ParameterizedTest
  @CsvSource({"3, NONE", "2, REORDERING"})
  void sync_threeBlocksOrReordering_obeysLaws(int blocks, Fault fault) {
    checkAll(blocks, fault);
  }

  @Tag("soak")
  @ParameterizedTest
  @EnumSource(names = "REORDERING", mode = EnumSource.Mode.EXCLUDE)
  void sync_largerBound_obeysLaws(Fault fault) {
    checkAll(Integer.getInteger("pleach.soak.blocks", 3), fault);
  }

  @ParameterizedTest
  @MethodSource("selectedCases")
  void sync_selectedCase_obeysLaws(String text) {
    String[] fields = text.split("/", -1);
    check(GraphPair.parse(fields[0]), Start.valueOf(fields[1]), Fault.valueOf(fields[2]));
  }

  /** Returns the case that a failure has printed, or else examples with larger graphs. */
  static List<String> selectedCases() {
    String printed = System.getProperty(CASE);
    return printed != null
        ? List.of(printed)
        : List.of(
            "x...AB/A_OPENS/NONE",
            "x...AB,x.0..B,y..1.B/A_OPENS/NONE",
            "x...AB,x.0..A,y..0.B/BOTH_OPEN/NONE",
            "x...AB,x.0..A,x.0..B/A_OPENS/B_REFUSES",
            "x...AB,x.0..A,x.1..A,x.0..B,y..3.B/A_OPENS/NONE",
            "x...AB,x.0..A,y..0.B/A_OPENS/A_REMOVES",
            "x...AB,x.0..A/A_OPENS/LOST_CONNECTION",
            // The receiver used to forget a refused pack when the next pack was stored.
            "x...B,y...B/HANDSHAKE/A_REFUSES");
  }

  private static void checkAll(int blocksMax, Fault fault) {
    long runs = 0;
    int pairs = 0;
    for (int blocks = 1; blocks <= blocksMax; blocks++) {
      for (GraphPair graphs : GraphPair.all(blocks)) {
        pairs++;
        for (Start start : Start.values()) {
          // Only the comparison after the handshake transfers a document that one side lacks.
          if (start == Start.HANDSHAKE || (graphs.hasDocument("A") && graphs.hasDocument("B"))) {
            runs += check(graphs, start, fault);
          }
        }
      }
    }
    System.out.println(fault + ": " + pairs + " pairs of graphs, " + runs + " complete runs");
  }

  /** Runs all orders of one case, and returns the number of complete runs. */
  private static int check(GraphPair graphs, Start start, Fault fault) {
    List<SignedBlock> blocks = graphs.blocks(ExchangeRun.DOCUMENT, ExchangeRun.PAYLOAD_BYTES);
    Deque<Branch> branches = new ArrayDeque<>(List.of(new Branch(List.of(), List.of())));
    int runs = 0;
    while (!branches.isEmpty()) {
      ExchangeRun run = new ExchangeRun(graphs, blocks, start, fault);
      try {
        runs += explore(run, branches.pop(), branches) ? 1 : 0;
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            String.format(
                "%s%nRepeat with: ./mvnw -pl dag-core -am test"
                    + " -Dtest='ExhaustiveExchangeTest#sync_selectedCase*' -D%s=%s/%s/%s%n"
                    + "Inputs: %s%nMessages:%n%s",
                e, CASE, graphs, start, fault, run.inputs(), run.messages()),
            e);
      }
    }
    assertThat(runs).isPositive();
    return runs;
  }

  /**
   * Continues a branch with the first possible input at each point, and adds a branch for each
   * other input. Returns false if other runs cover all continuations.
   */
  private static boolean explore(ExchangeRun run, Branch branch, Deque<Branch> branches) {
    branch.prefix().forEach(run::apply);
    List<Input> sleepSet = branch.sleepSet();
    for (List<Input> next = run.nextInputs(); !next.isEmpty(); next = run.nextInputs()) {
      List<Input> untried = new ArrayList<>(next);
      untried.removeAll(sleepSet);
      if (untried.isEmpty()) {
        return false;
      }
      List<Input> tried = new ArrayList<>(sleepSet);
      for (int i = 1; i < untried.size(); i++) {
        tried.add(untried.get(i - 1));
        List<Input> prefix = new ArrayList<>(run.inputs());
        prefix.add(untried.get(i));
        branches.push(new Branch(prefix, commuting(tried, untried.get(i))));
      }
      sleepSet = commuting(sleepSet, untried.get(0));
      run.apply(untried.get(0));
    }
    run.checkResult();
    return true;
  }

  private static List<Input> commuting(List<Input> inputs, Input with) {
    return inputs.stream().filter(with::commutesWith).toList();
  }
}
