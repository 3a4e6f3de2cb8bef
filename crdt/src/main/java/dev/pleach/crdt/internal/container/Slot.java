package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The containers under one map key or in one list element. A slot has at most one container of each
 * type, and usually only one container in total.
 */
public final class Slot {
  private final List<Container> containers = new ArrayList<>(1);
  private Node.@Nullable Slot cachedSnapshot;

  /** Wraps a container that has no slot of its own: the root, or the fields of a tree node. */
  public static Slot of(Container only) {
    Slot slot = new Slot();
    slot.containers.add(only);
    return slot;
  }

  Slot copy(Causality newCausality, Container newParent) {
    Slot copy = new Slot();
    containers.forEach(container -> copy.containers.add(container.copy(newCausality, newParent)));
    copy.cachedSnapshot = cachedSnapshot;
    return copy;
  }

  /** Returns true if this release knows the container type. */
  public static boolean supports(int type) {
    return type == DecimalIncrements.TYPE || ContainerType.of(type).isPresent();
  }

  Container child(int type, Container parent) {
    for (Container container : containers) {
      if (container.typeNumber() == type) {
        return container;
      }
    }
    Container created =
        type == DecimalIncrements.TYPE
            ? new DecimalIncrements(parent)
            : Container.create(ContainerType.of(type).orElseThrow(), parent.causality, parent);
    containers.add(created);
    return created;
  }

  /**
   * Removes everything that the op dominates, and discards the containers that have no state left.
   */
  void clear(long op) {
    for (Container container : containers) {
      container.clear(op);
    }
    containers.removeIf(Container::isDiscardable);
  }

  void recordIneffectiveClear(long op) {
    containers.forEach(container -> container.clear(op));
  }

  /**
   * Returns the snapshot of the slot, or an empty optional if nothing is visible. The same object
   * is returned until the slot changes.
   */
  public Optional<Node.Slot> node(Causality causality) {
    if (isNestedInElement() && containers.get(0).node().conflicts().equals(List.of(Value.NULL))) {
      List<Node> nodes = List.of(containers.get(1).node(), containers.get(0).node());
      if (cachedSnapshot == null || !cachedSnapshot.candidates().equals(nodes)) {
        cachedSnapshot = new Node.Slot(nodes);
      }
      return cachedSnapshot();
    }
    List<Container> ranked = ranked(causality);
    DecimalIncrements increments = decimalIncrements();
    if (ranked.isEmpty()) {
      cachedSnapshot = null;
    } else if (increments != null
        || ranked.size() > 1
        || (ranked.get(0) instanceof RegisterContainer register && register.writes().size() > 1)) {
      List<Node> nodes = nodesOf(ranked, increments);
      if (cachedSnapshot == null || !cachedSnapshot.candidates().equals(nodes)) {
        cachedSnapshot = new Node.Slot(nodes);
      }
    } else if (cachedSnapshot == null || !isSame(cachedSnapshot.candidates(), ranked)) {
      cachedSnapshot = new Node.Slot(List.of(ranked.get(0).node()));
    }
    return cachedSnapshot();
  }

  @SuppressWarnings("ReferenceEquality")
  private static List<Node> nodesOf(
      List<Container> ranked, @Nullable DecimalIncrements increments) {
    List<Node> nodes =
        new ArrayList<>(
            DecimalSums.read(ranked)
                .orElseGet(
                    () ->
                        increments == null
                            ? ranked.stream().map(Container::node).toList()
                            : increments.addTo(ranked)));
    for (Container container : ranked) {
      if (ReplacedText.isReplaced(container, ranked)) {
        nodes.removeIf(node -> node == container.node());
        nodes.add(ReplacedText.read((TextContainer) container));
      }
    }
    return nodes;
  }

  public Optional<Container> find(int type) {
    return containers.stream().filter(container -> container.typeNumber() == type).findFirst();
  }

  /** Returns the live writes of the register and the number. */
  public LongStream writeOps() {
    return containers.stream().flatMapToLong(Container::writeOps);
  }

  private Stream<IncrementLog> logs() {
    return containers.stream().flatMap(container -> container.incrementLogs().stream());
  }

  /**
   * Returns true for an increment or its cancellation, unless a remove or the visible value has
   * replaced the increment.
   */
  public boolean isCancellable(long op) {
    return logs()
        .filter(log -> log.contains(op))
        .anyMatch(
            log -> {
              Causality causality = containers.get(0).causality;
              long visible = node(causality).map(slot -> slot.visible().write()).orElse(0L);
              return writeOps()
                  .noneMatch(
                      write ->
                          causality.fingerprint(write) == visible
                              && causality.isPast(log.incrementOf(op), write));
            });
  }

  public boolean hasCancelledDecimalIncrements() {
    return find(DecimalIncrements.TYPE).stream()
        .flatMap(one -> one.incrementLogs().stream())
        .anyMatch(IncrementLog::hasCancellations);
  }

  /** Returns true unless an increment or a cancellation is cancelled. */
  public boolean isInEffect(long op) {
    return logs().allMatch(log -> log.isInEffect(op));
  }

  /** Returns true if an op is a cancellation that concerns a matching increment. */
  public boolean cancelsAny(long op, LongPredicate increments) {
    return logs()
        .mapToLong(log -> log.incrementOf(op))
        .anyMatch(increment -> increment != op && increments.test(increment));
  }

  /** Returns true if the slot has an increment, even a cancelled one. */
  boolean hasIncrements() {
    return logs().anyMatch(IncrementLog::hasEntries);
  }

  private @Nullable DecimalIncrements decimalIncrements() {
    for (Container container : containers) {
      if (container instanceof DecimalIncrements increments && increments.isVisible()) {
        return increments;
      }
    }
    return null;
  }

  /**
   * Returns the op of the visible value that has the greatest order key, or -1 if there is none.
   */
  long greatestOfWinner(Causality causality) {
    Optional<Container> winner = first(causality);
    long greatest = winner.map(Container::greatest).orElse(-1L);
    DecimalIncrements increments = decimalIncrements();
    return increments != null && winner.orElseThrow().node().isNumber()
        ? increments.maxOp(greatest, increments.greatest())
        : greatest;
  }

  /** Returns the most recently built snapshot of the slot. */
  public Optional<Node.Slot> cachedSnapshot() {
    return Optional.ofNullable(cachedSnapshot);
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isSame(List<Node> before, List<Container> after) {
    boolean same = before.size() == after.size();
    for (int i = 0; same && i < before.size(); i++) {
      same = before.get(i) == after.get(i).node();
    }
    return same;
  }

  void collectLive(LiveContent live) {
    containers.forEach(container -> container.collectLive(live));
    for (Container container : containers) {
      if (container.isVisible() && ReplacedText.isReplaced(container, containers)) {
        ReplacedText.characterOps((TextContainer) container)
            .forEach(
                op -> {
                  live.addOp(op);
                  live.addPurged(container.causality.purges().isBlank(op));
                });
      }
    }
  }

  boolean isEmpty() {
    return containers.isEmpty();
  }

  boolean isVisible() {
    for (Container container : containers) {
      if (container.isVisible()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the container that wins among the visible containers. */
  Optional<Container> first(Causality causality) {
    return ranked(causality).stream().findFirst();
  }

  /**
   * Returns the visible containers, by descending order key. Strings with purged characters are
   * last, preceded by decimal increments.
   */
  List<Container> ranked(Causality causality) {
    if (containers.size() == 1) {
      return containers.get(0).isVisible() ? containers : List.of();
    }
    if (isNestedInElement()) {
      return List.of(containers.get(1), containers.get(0));
    }
    List<Container> visible =
        new ArrayList<>(containers.stream().filter(Container::isVisible).toList());
    visible.sort((left, right) -> compare(left, right, causality));
    visible.sort(Comparator.comparing(container -> ReplacedText.isReplaced(container, containers)));
    visible.sort(Comparator.comparing(container -> container instanceof DecimalIncrements));
    if (causality.purges().omitsValues() && visible.stream().anyMatch(Slot::isCompleteValue)) {
      visible.sort(Comparator.comparing(Container::hasPurgedCharacters));
    }
    return visible;
  }

  /** A null does not count, because a list element retains a null beside its containers. */
  private static boolean isCompleteValue(Container container) {
    return !container.hasPurgedCharacters()
        && !(container.type() == ContainerType.REGISTER
            && container.node().value().equals(Value.NULL));
  }

  /**
   * Sorts containers by descending order key, but puts a number that has only increments last. For
   * example, if one author decrements a stock of 100 while another author writes "sold out", the
   * result must not be -1. A list or text may have content but no order key. That happens if a
   * delete of the document was overridden and the author of a second delete did not see the
   * remaining content.
   */
  private static int compare(Container left, Container right, Causality causality) {
    if (left.hasOnlyIncrements() != right.hasOnlyIncrements()) {
      return left.hasOnlyIncrements() ? 1 : -1;
    }
    long leftOp = left.greatest();
    long rightOp = right.greatest();
    if (leftOp < 0 && rightOp < 0) {
      return left.type().compareTo(right.type());
    }
    return leftOp < 0 || rightOp < 0
        ? Long.compare(rightOp, leftOp)
        : causality.compare(rightOp, leftOp);
  }

  /**
   * Returns true for an object or array after its placeholder. The result needs no order key of the
   * content, which takes linear time.
   */
  private boolean isNestedInElement() {
    return containers.size() == 2
        && containers.get(0) instanceof RegisterContainer register
        && register.hasContent()
        && (containers.get(1) instanceof MapContainer || containers.get(1) instanceof ListContainer)
        && containers.get(1).isMadeAfter(register.greatest());
  }

  Slot transfer(StateCodec codec, Container parent) {
    int count = codec.transfer(containers.size());
    for (int i = 0; i < count; i++) {
      child(codec.transfer(codec.isReading() ? 0 : containers.get(i).typeNumber()), parent)
          .transfer(codec);
    }
    return this;
  }
}
