package dev.pleach.dag.member.internal;

import static dev.pleach.dag.member.internal.TestDevice.digest;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Builds every history of a few member log entries after a common base, in every causal order. An
 * actor always knows its own earlier entries. Not thread-safe.
 */
final class SignInHistories {
  private static final DocumentId DOCUMENT = DocumentId.of(digest("members"));
  private static final Comparator<Block> LOG_ORDER =
      Comparator.comparingLong(Block::height).thenComparing(Block::cid);

  /** The number of steps up to which the log is rebuilt, which limits the memory. */
  private static final int REBUILD_STEPS_MAX = 2;

  /**
   * An entry that an actor may write.
   *
   * @param entry returns empty, or throws an {@link IllegalStateException}, if the product would
   *     not write the entry in a state
   * @param isLast true if the actor writes nothing afterwards
   */
  record Action(
      String actor,
      String name,
      TestDevice device,
      Function<MemberState, Optional<byte[]>> entry,
      boolean isLast) {}

  /** An entry of a history, with all earlier steps that its author has seen. */
  static final class Step {
    final Action action;
    final Block block;
    final List<Step> seen;

    Step(Action action, Block block, List<Step> seen) {
      this.action = action;
      this.block = block;
      this.seen = seen;
    }

    boolean is(String actor, String name) {
      return action.actor().equals(actor) && action.name().equals(name);
    }
  }

  private final TestDevice base;
  private final List<Action> actions;
  private MemberLog log;

  /** Creates the histories that follow the log of a device. That log must have one head. */
  SignInHistories(TestDevice base, List<Action> actions) {
    this.base = base;
    this.actions = actions;
    this.log = copyOfBase();
  }

  /** Visits each history of at most a number of valid entries, in a fixed order. */
  void forEach(int entriesMax, Consumer<List<Step>> visitor) {
    extend(List.of(), entriesMax, visitor);
  }

  /** Returns the merged state of some steps of the visited history, with all their ancestors. */
  MemberState stateOf(List<Step> steps) {
    return log.at(headsOf(steps).stream().map(Block::cid).toList());
  }

  /** Describes a history, with the numbers of the steps that each step has seen. */
  static String describe(List<Step> steps) {
    return steps.stream()
        .map(
            step ->
                step.action.actor()
                    + " "
                    + step.action.name()
                    + " after "
                    + step.seen.stream().map(one -> steps.indexOf(one) + 1).toList())
        .collect(Collectors.joining("; "));
  }

  private void extend(List<Step> steps, int remaining, Consumer<List<Step>> visitor) {
    visitor.accept(steps);
    if (remaining == 0) {
      return;
    }
    if (steps.size() <= REBUILD_STEPS_MAX) {
      log = copyOfBase();
      steps.forEach(step -> log.add(step.block));
    }
    for (List<Step> seen : causalPasts(steps)) {
      MemberState state = stateOf(seen);
      for (Action action : actions) {
        Optional<Block> block = validBlock(action, steps, seen, state);
        if (block.isPresent()) {
          log.add(block.get());
          List<Step> next = new ArrayList<>(steps);
          next.add(new Step(action, block.get(), seen));
          extend(next, remaining - 1, visitor);
        }
      }
    }
  }

  /** Returns the subsets of steps that contain the ancestors of each of their steps. */
  private static List<List<Step>> causalPasts(List<Step> steps) {
    List<List<Step>> pasts = new ArrayList<>();
    for (int bits = 0; bits < 1 << steps.size(); bits++) {
      List<Step> seen = new ArrayList<>();
      for (int i = 0; i < steps.size(); i++) {
        if ((bits >> i & 1) == 1) {
          seen.add(steps.get(i));
        }
      }
      if (seen.stream().allMatch(step -> seen.containsAll(step.seen))) {
        pasts.add(seen);
      }
    }
    return pasts;
  }

  /** Requires the order of the log, so that each history is built only once. */
  private Optional<Block> validBlock(
      Action action, List<Step> steps, List<Step> seen, MemberState state) {
    if (steps.stream()
        .filter(step -> step.action.actor().equals(action.actor()))
        .anyMatch(step -> step.action.isLast() || !seen.contains(step))) {
      return Optional.empty();
    }
    Optional<byte[]> entry;
    try {
      entry = action.entry().apply(state);
    } catch (IllegalStateException e) {
      return Optional.empty();
    }
    return entry
        .map(
            payload ->
                Block.append(
                    action.device().author,
                    DOCUMENT,
                    Optional.empty(),
                    headsOf(seen),
                    Block.TYPE_MEMBERS,
                    1,
                    payload))
        .filter(block -> steps.stream().allMatch(step -> LOG_ORDER.compare(block, step.block) > 0))
        .filter(block -> log.refusal(block).isEmpty());
  }

  private List<Block> headsOf(List<Step> steps) {
    if (steps.isEmpty()) {
      List<Cid> heads = base.log.heads();
      return base.blocks().stream().filter(block -> heads.contains(block.cid())).toList();
    }
    return steps.stream()
        .filter(step -> steps.stream().noneMatch(other -> other.seen.contains(step)))
        .map(step -> step.block)
        .sorted(Comparator.comparing(Block::cid))
        .toList();
  }

  private MemberLog copyOfBase() {
    MemberLog copy = new MemberLog(base.log.database());
    base.blocks().forEach(copy::add);
    return copy;
  }
}
