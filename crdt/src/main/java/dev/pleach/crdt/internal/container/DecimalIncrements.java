package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Decimals;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Merges the decimal increments of a map key or list element, and adds the increments to the
 * numbers in the other containers of the slot. Only a clear or a remove cancels an increment. A set
 * does not, because the set may come from a release that cannot read the increment.
 * docs/design/0032-decimal-increments.md gives the reasons.
 */
public final class DecimalIncrements extends Container {
  /**
   * The container type in payloads. Readers see a number, so {@link ContainerType} has no constant
   * for this type.
   */
  public static final int TYPE = 14;

  /**
   * The unscaled increments by scale, so that a removed increment does not affect the scale of the
   * sum.
   */
  private final SortedMap<Integer, IncrementLog> byScale = new TreeMap<>();

  /**
   * The clears of skipped blocks, of overridden deletes and of sets that keep the increments, as
   * entries without an amount.
   */
  private final IncrementLog ineffectiveClears;

  DecimalIncrements(Container parent) {
    super(ContainerType.NUMBER, parent.causality);
    setParent(parent);
    ineffectiveClears = new IncrementLog(causality);
  }

  private DecimalIncrements(DecimalIncrements original, Causality causality) {
    super(original, causality);
    original.byScale.forEach((scale, log) -> byScale.put(scale, log.copy(causality)));
    ineffectiveClears = original.ineffectiveClears.copy(causality);
  }

  @Override
  public Container copy(Causality newCausality) {
    return new DecimalIncrements(this, newCausality);
  }

  @Override
  int typeNumber() {
    return TYPE;
  }

  @Override
  void applyOwn(long first, Op run) {
    if (run.kind() == OpKind.ADD && causality.purges().isBlank(first)) {
      logOf(0).addPurged(first);
    } else if (run.kind() == OpKind.ADD && Decimals.isDecimal(run.values().get(0))) {
      BigDecimal delta = Decimals.toOperand(run.values().get(0)).orElseThrow();
      logOf(delta.scale()).add(first, new BigDecimal(delta.unscaledValue()));
    }
  }

  private IncrementLog logOf(int scale) {
    return byScale.computeIfAbsent(scale, _ -> new IncrementLog(causality));
  }

  @Override
  void clearOwn(long op) {
    byScale.values().forEach(log -> log.removePast(op));
    byScale.values().removeIf(log -> !log.hasEntries());
  }

  @Override
  void recordIneffectiveClear(long op) {
    ineffectiveClears.add(op, BigDecimal.ZERO);
  }

  @Override
  boolean hasContent() {
    return !byScale.values().stream().allMatch(IncrementLog::isEmpty);
  }

  @Override
  boolean hasOnlyIncrements() {
    return true;
  }

  @Override
  long greatestOwn() {
    return byScale.values().stream().map(IncrementLog::greatest).reduce(-1L, this::maxOp);
  }

  @Override
  Node build() {
    return withoutBase(sumFor(List.of()).orElse(BigDecimal.ZERO));
  }

  /**
   * Returns the nodes of a slot, with the increments added to each number. If the slot has no
   * number, the sum of the increments is a separate node.
   *
   * @param ranked the visible containers of the slot, including this container, with the winner
   *     first
   */
  List<Node> addTo(List<Container> ranked) {
    List<Container> others =
        ranked.stream().filter(one -> !(one instanceof DecimalIncrements)).toList();
    if (others.isEmpty()) {
      return List.of(node());
    }
    List<Node> nodes = new ArrayList<>();
    boolean includesPlainIncrements = false;
    for (Container other : others) {
      Node base = other.node();
      Optional<BigDecimal> sum =
          base.isNumber() ? sumFor(clearsBefore(other.visibleWrite())) : Optional.empty();
      if (includesPlainIncrements && other.hasOnlyIncrements()) {
        continue; // The increments are a part of the decimal, and are not a conflict.
      }
      Optional<BigDecimal> plain =
          numberBeside(other, others)
              .flatMap(number -> number.incrementsNotDominatedBy(other.visibleWrite()))
              .flatMap(Decimals::toOperand);
      includesPlainIncrements |= sum.isPresent() && plain.isPresent();
      nodes.add(sum.isPresent() ? withBase(base, sum.get(), plain) : base);
    }
    if (others.stream().noneMatch(other -> other.node().isNumber())) {
      sumFor(clearsBefore(others.get(0).greatest()))
          .map(this::withoutBase)
          .ifPresent(sum -> nodes.add(ranked.indexOf(this), sum));
    }
    return Collections.unmodifiableList(nodes);
  }

  /**
   * Returns the number container in the slot of a decimal. An author who has not seen the decimal
   * adds integers and floats to that container.
   */
  private static Optional<NumberContainer> numberBeside(Container base, List<Container> slot) {
    return base instanceof RegisterContainer && base.node().isDecimal()
        ? slot.stream()
            .filter(NumberContainer.class::isInstance)
            .map(NumberContainer.class::cast)
            .findFirst()
        : Optional.empty();
  }

  /**
   * Returns the ineffective clears in the causal past of a write. The author of the write saw no
   * increments to remove, so the write replaces the increments that these clears dominate.
   */
  private List<Long> clearsBefore(long write) {
    return write < 0 ? List.of() : ineffectiveClears.latestBefore(write);
  }

  private Optional<BigDecimal> sumFor(List<Long> clears) {
    List<BigDecimal> sums = new ArrayList<>();
    byScale.forEach(
        (scale, log) ->
            log.totalNotDominatedByAny(clears)
                .ifPresent(total -> sums.add(new BigDecimal(total.toBigInteger(), scale))));
    return sums.stream().reduce(BigDecimal::add);
  }

  private Node withoutBase(BigDecimal sum) {
    return numberOf(
        sum,
        0,
        new Node.DecimalSum(ContainerType.NUMBER, Value.NULL, List.of(Decimals.toValue(sum))));
  }

  private Node withBase(Node base, BigDecimal sum, Optional<BigDecimal> plain) {
    BigDecimal total = plain.map(sum::add).orElse(sum);
    List<Value> stored = base.conflicts().isEmpty() ? List.of(base.value()) : base.conflicts();
    List<Value> results =
        stored.stream()
            .map(
                value ->
                    Decimals.toOperand(value).map(total::add).map(Decimals::toValue).orElse(value))
            .toList();
    BigDecimal exact = Decimals.toOperand(base.value()).orElseThrow().add(sum);
    return numberOf(exact, base.write(), new Node.DecimalSum(base.type(), base.value(), results));
  }

  private Node numberOf(BigDecimal exact, long write, Node.DecimalSum sum) {
    return causality.purges().marksValues() && hasPurged()
        ? Node.purgedValue()
        : new Node.OfNumber(List.of(exact), write, sum);
  }

  private boolean hasPurged() {
    return byScale.values().stream().anyMatch(IncrementLog::hasPurged);
  }

  @Override
  public void collectLive(LiveContent live) {
    byScale.values().forEach(log -> log.forEachOp(live::addOp));
    live.addPurged(hasPurged());
  }

  @Override
  List<IncrementLog> incrementLogs() {
    return List.copyOf(byScale.values());
  }

  /**
   * Returns the sum of the increments that a write has not replaced, or empty if there is no such
   * increment.
   */
  Optional<BigDecimal> sumOn(long write) {
    return sumFor(clearsBefore(write));
  }

  @Override
  void transferOwn(StateCodec codec) {
    ineffectiveClears.transfer(codec);
    codec.entries(
        byScale, 0, codec::transfer, _ -> new IncrementLog(causality), log -> log.transfer(codec));
  }
}
