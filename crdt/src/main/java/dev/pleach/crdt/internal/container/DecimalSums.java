package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.Decimals;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Reads a slot with decimals by the current rules, which give the same results as for integers:
 * each written number gets the increments that its author had not replaced.
 */
final class DecimalSums {
  /** A value of the slot, with the op that determines its rank. */
  private record Candidate(Node node, long op) {}

  private final Causality causality;
  private final List<Container> ranked;
  private final Optional<DecimalIncrements> decimals;
  private final Optional<NumberContainer> numbers;

  private DecimalSums(List<Container> ranked) {
    this.causality = ranked.get(0).causality;
    this.ranked = ranked;
    decimals = find(DecimalIncrements.class);
    numbers = find(NumberContainer.class);
  }

  private <T> Optional<T> find(Class<T> type) {
    return ranked.stream().filter(type::isInstance).map(type::cast).findFirst();
  }

  /**
   * Returns the nodes of a slot, or empty if the former rules apply or no written number needs
   * decimal arithmetic.
   *
   * @param ranked the visible containers, with the winner first
   */
  static Optional<List<Node>> read(List<Container> ranked) {
    DecimalSums sums = new DecimalSums(ranked);
    return sums.applies() ? Optional.of(sums.nodes()) : Optional.empty();
  }

  private boolean applies() {
    return !(causality.purges().marksValues()
            && ranked.stream().anyMatch(DecimalSums::lacksPurgedContent))
        && ranked.stream().anyMatch(one -> causality.followsCurrentRules(one.greatest()))
        && ranked.stream()
            .anyMatch(
                one ->
                    !basesOf(one).isEmpty()
                        && (decimals.isPresent() || one instanceof RegisterContainer));
  }

  private static boolean lacksPurgedContent(Container container) {
    LiveContent live = new LiveContent();
    container.collectLive(live);
    return live.lacksPurgedContent();
  }

  /** Returns the written numbers of a container by their ops. */
  private Map<Long, Value> basesOf(Container container) {
    if (container instanceof RegisterContainer register) {
      return register.valuesMatching(
          decimals.isPresent() ? Decimals::isNumber : Decimals::isDecimal);
    }
    return container instanceof NumberContainer number ? number.totals() : Map.of();
  }

  private List<Node> nodes() {
    List<Candidate> all = new ArrayList<>();
    for (Container container : ranked) {
      Map<Long, Value> bases = basesOf(container);
      if (!bases.isEmpty()) {
        all.add(sumOf(container, bases));
        if (container instanceof RegisterContainer register) {
          LongPredicate isOther = op -> !bases.containsKey(op);
          register
              .greatestOf(isOther)
              .ifPresent(op -> all.add(new Candidate(register.nodeOf(isOther), op)));
        }
      } else if (!container.hasOnlyIncrements()) {
        all.add(new Candidate(container.node(), container.greatest()));
      }
    }
    all.sort(
        (left, right) ->
            left.op < 0 || right.op < 0
                ? Long.compare(right.op, left.op)
                : causality.compare(right.op, left.op));
    return all.stream().map(Candidate::node).toList();
  }

  private Candidate sumOf(Container container, Map<Long, Value> bases) {
    Map<Long, Value> totals = new HashMap<>(bases);
    totals.replaceAll(
        (op, base) ->
            incrementsOn(container, op)
                .map(sum -> Decimals.toValue(operand(base).add(sum)))
                .orElse(base));
    LiveWrites<?> writes =
        container instanceof RegisterContainer register
            ? register.writes()
            : ((NumberContainer) container).writes();
    Function<Integer, Value> totalOf =
        index -> Objects.requireNonNull(totals.get(writes.op(index)));
    List<Integer> outcomes =
        writes.outcomes(
            Comparator.comparing(index -> operand(totalOf.apply(index))),
            causality,
            index -> bases.containsKey(writes.op(index)));
    long visible = writes.op(outcomes.get(0));
    Value base = Objects.requireNonNull(bases.get(visible));
    BigDecimal exact =
        decimals.flatMap(all -> all.sumOn(visible)).map(operand(base)::add).orElse(operand(base));
    Node node =
        new Node.OfNumber(
            List.of(exact),
            causality.fingerprint(visible),
            new Node.DecimalSum(container.type(), base, outcomes.stream().map(totalOf).toList()));
    long greatest =
        bases.keySet().stream()
            .reduce(decimals.map(Container::greatest).orElse(-1L), container::maxOp);
    boolean isAlone = ranked.stream().filter(one -> !basesOf(one).isEmpty()).count() == 1;
    if (bases.keySet().stream().allMatch(op -> incrementsOn(container, op).isEmpty())) {
      node =
          container instanceof RegisterContainer register
              ? register.nodeOf(bases::containsKey)
              : container.node();
    }
    // Of two written numbers of different types, the later write wins, because all increments count
    // for both.
    return new Candidate(
        node,
        isAlone
            ? container.maxOp(greatest, numbers.map(Container::greatest).orElse(-1L))
            : bases.keySet().stream().reduce(-1L, container::maxOp));
  }

  /** The totals of a number container already include its own increments. */
  private Optional<BigDecimal> incrementsOn(Container base, long write) {
    Optional<BigDecimal> plain =
        numbers
            .filter(_ -> base instanceof RegisterContainer)
            .flatMap(number -> number.incrementsNotDominatedBy(write))
            .map(DecimalSums::operand);
    return Stream.concat(decimals.flatMap(all -> all.sumOn(write)).stream(), plain.stream())
        .reduce(BigDecimal::add);
  }

  private static BigDecimal operand(Value number) {
    return Decimals.toOperand(number).orElseThrow();
  }
}
