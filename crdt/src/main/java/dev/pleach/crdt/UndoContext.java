package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Relates the current state of a document to the step that is being undone. A step is a run of
 * consecutive blocks by one author.
 */
final class UndoContext {
  private static final int TYPED_MAX = 1_024;

  /** Maps the ops of the undo edit that restore something to the fingerprints of the originals. */
  final Map<OpWriter.OpId, Long> copied = new HashMap<>();

  /** The increments of a redo edit that restore a removed number. */
  final List<OpWriter.OpId> restoredIncrements = new ArrayList<>();

  private final Reversible.Copies copies;
  private final DocumentState state;
  private final Node root;
  private final Events<?> events;
  final int first;
  final int last;

  /** The paths of all texts, strings and numbers, which are computed on first use. */
  private final Map<Node, Path> paths = new IdentityHashMap<>();

  /**
   * True for an undo. Otherwise the author's later edits are preserved like those of other authors.
   */
  private final boolean areLaterEditsReverted;

  /** Computed on first use. */
  private @Nullable Boolean mayHaveHiddenContent;

  UndoContext(
      DocumentState state,
      int first,
      int last,
      Reversible.Copies copies,
      boolean areLaterEditsReverted) {
    this.areLaterEditsReverted = areLaterEditsReverted;
    this.copies = copies;
    this.state = state;
    this.root = state.snapshot().root();
    this.events = state.causality().events();
    this.first = first;
    this.last = last;
  }

  /** Returns true if the op is in the causal past of the step. */
  boolean isBeforeStep(long op) {
    return Causality.event(op) != first && events.isAncestor(Causality.event(op), first);
  }

  /** Returns true if the op is part of the step or in its causal past. */
  boolean isInOrBeforeStep(long op) {
    return Causality.event(op) == last || events.isAncestor(Causality.event(op), last);
  }

  /** Returns true if the op is not in the causal past of the step, and must be preserved. */
  boolean isUnseenRemoteOp(long op) {
    return !isInOrBeforeStep(op)
        && !(areLaterEditsReverted && copies.isLocalAuthor(events.author(Causality.event(op))));
  }

  /** Returns the fingerprint of the original of a copy, or the argument if it is not a copy. */
  long original(long copy) {
    return copies.original(copy);
  }

  void recordCopy(OpWriter.OpId op, long originalFingerprint) {
    copied.put(op, original(originalFingerprint));
  }

  /**
   * Returns true if an increment of the step, or a copy of the increment, is a part of a currently
   * visible number. A delete removes the increments that its author has seen. Returns empty if the
   * number has no path.
   */
  Optional<Boolean> hasIncrementOfStep(Node number) {
    return pathOf(number)
        .flatMap(state::visibleContainer)
        .filter(container -> container.node().isNumber())
        .map(
            container ->
                container.hasIncrement(this::isIncrementOfStep)
                    || hasDecimalIncrement(number, this::isIncrementOfStep));
  }

  /** Returns true if a currently visible number includes a decimal increment whose op matches. */
  boolean hasDecimalIncrement(Node number, LongPredicate ops) {
    return number.hasDecimalIncrements()
        && pathOf(number)
            .flatMap(
                path ->
                    state
                        .visibleContainer(path.parent())
                        .flatMap(parent -> parent.visibleSlot(path.last())))
            .filter(slot -> slot.hasDecimalIncrement(ops))
            .isPresent();
  }

  boolean mayHaveHiddenContent() {
    if (mayHaveHiddenContent == null) {
      mayHaveHiddenContent = HiddenNumbers.mayExist(state.causality());
    }
    return mayHaveHiddenContent;
  }

  /** Returns true if a currently visible number also has {@linkplain HiddenNumbers hidden ops}. */
  boolean hasHiddenOps(Node number) {
    return mayHaveHiddenContent()
        && pathOf(number)
            .filter(path -> HiddenNumbers.existAt(state.causality(), path))
            .isPresent();
  }

  private boolean isIncrementOfStep(long op) {
    int event = Causality.event(op);
    return event >= first
        && events.author(event).equals(events.author(last))
        && (event <= last
            || copies.restoresIncrementsAt(
                state.causality().fingerprint(op), events.lamport(first)));
  }

  private Optional<Path> pathOf(Node node) {
    if (paths.isEmpty()) {
      collectPaths(Path.ROOT, root);
    }
    return Optional.ofNullable(paths.get(node));
  }

  /** Returns the characters of a currently visible text or string. */
  Optional<TextCharacters> characters(Node text) {
    // An edit that spans several blocks has advanced the state, so the path may have another value
    // now.
    return pathOf(text)
        .flatMap(path -> TextCharacters.at(state, path))
        .filter(characters -> characters.value().equals(text.value()));
  }

  private void collectPaths(Path path, Node node) {
    if (node instanceof Node.OfNumber) {
      paths.put(node, path);
    } else if (node instanceof Node.OfText || node instanceof Node.OfRegister) {
      if (node.value() instanceof Value.Text) {
        paths.put(node, path);
      }
    } else if (path.steps().size() < Path.STEPS_MAX) {
      collectChildPaths(path, node);
    }
  }

  private void collectChildPaths(Path path, Node node) {
    if (node instanceof Node.OfMap map) {
      map.slots().forEach((key, slot) -> collectPaths(path.key(key), slot.visible()));
    } else if (node instanceof Node.OfList list) {
      for (int i = 0; i < list.slots().size(); i++) {
        collectPaths(path.index(i), list.slots().get(i).visible());
      }
    } else if (node instanceof Node.OfTree tree) {
      tree.items().forEach(item -> collectPaths(path.key(item.id), item.fields));
    }
  }

  boolean isConcurrent(long op) {
    return !isInOrBeforeStep(op) && !events.isAncestor(last, Causality.event(op));
  }

  /**
   * Returns the ops of the characters that the step has inserted, or none if the step is long, or
   * has other edits.
   */
  List<Long> typedOps() {
    List<Long> typed = new ArrayList<>();
    for (int event = first; event <= last; event++) {
      long op = Causality.op(event, 0);
      for (Op run :
          isInOrBeforeStep(op) && !isBeforeStep(op)
              ? ((Payload) events.op(event)).ops()
              : List.<Op>of()) {
        if (run.kind() == OpKind.INSERT_TEXT && typed.size() + run.length() <= TYPED_MAX) {
          for (int i = 0; i < run.length(); i++) {
            typed.add(op + i);
          }
        } else if (run.kind() != OpKind.TIME && !Blanker.isNonce(run)) {
          return List.of();
        }
        op += run.opCount();
      }
    }
    return typed;
  }
}
