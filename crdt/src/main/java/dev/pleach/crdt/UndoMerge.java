package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.OpId;
import dev.pleach.crdt.OpWriter.Target;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Performs the three-way merge of {@link Reversible#undo}, which applies the changes from the state
 * {@code after} a step back to the state {@code before} it to the {@code current} state. All later
 * changes by other authors take precedence.
 */
@SuppressWarnings("ReferenceEquality") // snapshots share unchanged nodes
final class UndoMerge extends ThreeWayMerge {
  private final UndoContext context;
  private final IncrementUndo increments;
  private final boolean isRedo;
  private final boolean followsCurrentRules;

  UndoMerge(
      OpWriter out,
      UndoContext context,
      IncrementUndo increments,
      boolean isRedo,
      boolean followsCurrentRules) {
    // A text is restored as a string. Restored characters would otherwise be merged with those that
    // another undo restores, or with the originals if a concurrent edit overrides the delete.
    super(
        out, new SnapshotWriter(out, true, (op, number) -> context.recordCopy(op, number.write())));
    this.context = context;
    this.increments = increments;
    this.isRedo = isRedo;
    this.followsCurrentRules = followsCurrentRules;
  }

  @Override
  boolean prefersRemoteChanges() {
    return true;
  }

  @Override
  void mergeDocument(DocumentSnapshot after, DocumentSnapshot before, DocumentSnapshot current) {
    if (after.exists() != current.exists()) {
      if (isRedo && followsCurrentRules && before.exists() && current.exists()) {
        repeatAdditions(out.root(), (Node.OfMap) before.root(), (Node.OfMap) current.root());
      }
      return;
    }
    if (!after.exists()) {
      if (before.exists()) {
        snapshotWriter
            .forDeletedDocument(isRedo && followsCurrentRules)
            .fill(out.root(), before.root());
      }
    } else if (before.exists()) {
      mergeLocation(
          new Location(type -> out.root(), List.of(current.root()), false),
          after.root(),
          before.root());
    } else {
      if (followsCurrentRules) {
        deleteInsertions(out.root(), (Node.OfMap) after.root(), (Node.OfMap) current.root());
      }
      if (isUnchanged(after.root(), current.root())
          && current.conflicts().isEmpty()
          && current.conflicts(Path.of("_id")).size() < 2) {
        out.root().emitPlain(OpKind.CLEAR);
      }
    }
  }

  /**
   * Deletes the elements that an upsert has pushed, because other authors may keep the document
   * that the upsert has created.
   */
  private void deleteInsertions(Target map, Node.OfMap after, Node.OfMap current) {
    after
        .slots()
        .forEach(
            (key, slot) -> {
              Location place = key(map, current, key);
              Node now = place.nodes().isEmpty() ? null : place.nodes().get(0);
              if (slot.visible() instanceof Node.OfMap fields
                  && now instanceof Node.OfMap currentFields) {
                deleteInsertions(place.target(ContainerType.MAP), fields, currentFields);
              } else if (slot.visible() instanceof Node.OfList list
                  && now instanceof Node.OfList
                  && list.hasOnlyIndividualElements()) {
                revertContent(place, list, Node.empty(ContainerType.LIST), now);
              }
            });
  }

  @Override
  void mergeMap(Target map, Node.OfMap after, Node.OfMap before, Node.OfMap current) {
    before
        .slots()
        .forEach(
            (key, slot) -> {
              Node.Slot afterStep = after.slots().get(key);
              mergeLocation(
                  key(map, current, key),
                  afterStep == null ? null : afterStep.visible(),
                  slot.visible());
            });
    Target emptied =
        before.slots().isEmpty() ? map.withPreparation(() -> map.emitPlain(OpKind.MAKE)) : map;
    after
        .slots()
        .forEach(
            (key, slot) -> {
              if (!before.slots().containsKey(key) && current.slots().containsKey(key)) {
                Runnable remove = () -> emptied.emitValue(OpKind.REMOVE, Value.of(key));
                revertCreatedKey(key(map, current, key), slot.visible(), remove);
              }
            });
  }

  /**
   * Removes a key that the step created. If the key has changed since, removes only what the step
   * added to it.
   */
  private void revertCreatedKey(Location place, Node after, Runnable remove) {
    Node current = place.nodes().get(0);
    boolean isUntouched = isUntouched(after, current);
    if (isSumOfIncrements(after) && increments.isCancelled(place)) {
      return;
    }
    if (isUntouched
        && (isAdditive(after)
            || mayHaveHiddenParts(place, after)
            || (after instanceof Node.OfMap && increments.isCancelledInMap(place)))
        && after.type() == current.type()) {
      // A remove would also delete the content that this device does not show now.
      revertContent(place, after, Node.empty(after.type()), current);
      increments.cancelMakes(place.target(after.type()), context.last);
    } else if (isUntouched && !containsSumWithHiddenOps(current)) {
      runnerUp(place).ifPresentOrElse(other -> replace(place, other), remove);
    } else if (isUntouched && current.isDecimal()) {
      place.addDecimal(decimal(current).negate());
    } else if (isUntouched && current.isNumber()) {
      SnapshotWriter.add(place.target(ContainerType.NUMBER), exact(current).negate(), false);
    } else if (hasParts(after) || (isRedo ? isSumOfIncrements(after) : isSumOrCopyOfSum(after))) {
      revertContent(place, after, Node.empty(after.type()), current);
    }
  }

  /** Returns true if removing a node would also cancel ops that the step has not replaced. */
  private boolean containsSumWithHiddenOps(Node node) {
    return node instanceof Node.OfMap map
        ? map.slots().values().stream().anyMatch(slot -> containsSumWithHiddenOps(slot.visible()))
        : isSumOfIncrements(node) && context.hasHiddenOps(node);
  }

  /** Returns true if a node has only zeros that an undo may have left in place of a removal. */
  private boolean isUndoneSum(Node node) {
    return node instanceof Node.OfMap map
        ? !map.slots().isEmpty()
            && map.slots().values().stream().allMatch(slot -> isUndoneSum(slot.visible()))
        : node.isNumber()
            && isSumOrCopyOfSum(node)
            && visibleDecimal(node).signum() == 0
            && context.mayHaveHiddenContent();
  }

  @Override
  void mergeLocation(Location place, @Nullable Node after, Node before) {
    if (after == before
        || (after == null && isSumOfIncrements(before) && increments.isCancelled(place))) {
      return;
    }
    Node current = place.nodes().isEmpty() ? null : place.nodes().get(0);
    if (after == null && repeatsIncrement(place, before, current)) {
      context.restoredIncrements.add(
          before.isDecimal() || (current != null && current.isDecimal())
              ? place.addDecimal(decimal(before))
              : SnapshotWriter.add(place.target(ContainerType.NUMBER), exact(before), false));
    } else if (current == null) {
      if (isRedo
          && isAdditive(before)
          && (after == null
              || (after.type() == before.type() && isAdditive(after) && !isSame(after, before)))) {
        place.target(before.type()).emitPlain(OpKind.MAKE);
        mergeContent(
            place.target(before.type()),
            after == null ? Node.empty(before.type()) : after,
            before,
            Node.empty(before.type()));
      } else if (after == null) {
        replace(place, before);
      }
    } else if (after == null) {
      // If the value equals the old one, another author who had also removed it has already
      // restored it.
      if (hasParts(before) && before.type() == current.type() && !isSame(before, current)) {
        revertContent(place, Node.empty(before.type()), before, current);
      } else if (isUndoneSum(current) && !(isUndoneSum(before) && isSame(before, current))) {
        replace(place, before);
      }
    } else if (isEdited(place, before, after) && !hasWonArrayConflict(before, after, current)) {
      revertContent(place, after, before, current);
    } else if (before.type() != after.type()
        || !isSame(before, after)
        || isSumOfIncrements(after)) {
      // A sum that has replaced an equal number lacks the increments that earlier steps have made.
      restore(place, after, before, current);
    }
  }

  /**
   * Returns true for the redo of an increment that had created its number. The redo must add,
   * because setting the number would replace the increments of other authors.
   */
  private boolean repeatsIncrement(Location place, Node before, @Nullable Node current) {
    return isRedo
        && !place.isElement()
        && isSumOrCopyOfSum(before)
        && (current == null ? decimal(before).signum() != 0 : isSumOrCopyOfSum(current));
  }

  /** Returns true if no write has set the number, other than a write that has restored a sum. */
  private boolean isSumOrCopyOfSum(Node node) {
    return hasBaseWrite(node) && context.original(node.write()) == 0;
  }

  /**
   * Returns true for a number whose {@link Node#write} identifies the value that increments are
   * added to.
   */
  private static boolean hasBaseWrite(Node node) {
    return node instanceof Node.OfNumber || node.write() != 0;
  }

  private static boolean isSumOfIncrements(Node node) {
    return node instanceof Node.OfNumber number && number.write() == 0;
  }

  /**
   * Returns true for a list that pushes have created, and for a map with such a list or with a sum.
   */
  private boolean isAdditive(Node node) {
    return followsCurrentRules
        && (node instanceof Node.OfMap map
            ? map.slots().values().stream()
                .map(Node.Slot::visible)
                .anyMatch(field -> isSumOfIncrements(field) || isAdditive(field))
            : node instanceof Node.OfList list && list.hasOnlyIndividualElements());
  }

  private boolean mayHaveHiddenParts(Location place, Node node) {
    return followsCurrentRules
        && (node instanceof Node.OfText || node instanceof Node.OfTree)
        && place.nodes().size() == 1
        && context.mayHaveHiddenContent();
  }

  /**
   * Redoes the increments and pushes of an upsert in a document that other authors have kept or
   * created.
   */
  private void repeatAdditions(Target map, Node.OfMap upserted, Node.OfMap current) {
    upserted
        .slots()
        .forEach(
            (key, slot) -> {
              Location place = key(map, current, key);
              Node added = slot.visible();
              Node now = place.nodes().isEmpty() ? Node.empty(added.type()) : place.nodes().get(0);
              if (added instanceof Node.OfMap fields && now instanceof Node.OfMap currentFields) {
                repeatAdditions(place.target(ContainerType.MAP), fields, currentFields);
              } else if (isAdditive(added)) {
                mergeLocation(place, null, added);
              } else if (isSumOfIncrements(added)
                  && now.isNumber()
                  && !increments.isCancelled(place)) {
                OpWriter.OpId unused =
                    added.isDecimal() || now.isDecimal()
                        ? place.addDecimal(decimal(added))
                        : SnapshotWriter.add(
                            place.target(ContainerType.NUMBER), exact(added), false);
              }
            });
  }

  private static boolean hasParts(Node node) {
    return node.type() != ContainerType.REGISTER && node.type() != ContainerType.NUMBER;
  }

  /** Returns true if the step edited the existing value instead of replacing it. */
  private static boolean isEdited(Location place, Node before, Node after) {
    if (after instanceof Node.OfNumber || before.hasDecimalIncrements()) {
      return isIncremented(place, before, after);
    }
    if (before instanceof Node.OfRegister old && after instanceof Node.OfRegister string) {
      return string.text().isPresent() && old.writtenBy() == string.writtenBy();
    }
    // Typing into an empty string converts the string to a text.
    return before.type() == after.type()
        || (after instanceof Node.OfText && before.value().equals(Value.of("")));
  }

  /**
   * Returns true if the step wrote an array that won against a concurrent array, which an in-place
   * edit would discard.
   */
  private static boolean hasWonArrayConflict(Node before, Node after, Node current) {
    return before instanceof Node.OfList old
        && after instanceof Node.OfList list
        && !current.losers().isEmpty()
        && Arrays.stream(ListMerge.matchByFingerprint(list, old)).allMatch(index -> index < 0);
  }

  private void restore(Location place, Node after, Node before, Node current) {
    if (isUntouched(after, current)) {
      replace(place, runnerUp(place).orElse(before));
    } else if (before.isDecimal() || after.isDecimal() || current.isDecimal()) {
      if (before.isNumber() && hasSameBaseWrite(after, current)) {
        Value restored =
            Decimals.toValue(
                visibleDecimal(before)
                    .add(visibleDecimal(current))
                    .subtract(visibleDecimal(after)));
        replace(place, new Node.OfRegister(List.of(restored), -1, Map.of(), before.write()));
        if (current.type() == ContainerType.NUMBER) {
          SnapshotWriter.addZero(place.target(ContainerType.REGISTER), restored);
        }
      }
    } else if (before instanceof Node.OfNumber old && hasSameBaseWrite(after, current)) {
      BigDecimal withRemoteIncrements = exact(old).add(exact(current)).subtract(exact(after));
      replace(place, new Node.OfNumber(List.of(withRemoteIncrements), old.write()));
    }
  }

  private boolean isUntouched(Node after, Node current) {
    if (current instanceof Node.OfRegister value && value.writtenBy() >= 0) {
      return isSame(after, current) && !context.isUnseenRemoteOp(value.writtenBy());
    }
    return isUnchanged(after, current);
  }

  /**
   * Compares like {@link #isSame}, but ignores the zeros and trailing zeros that undone increments
   * leave.
   */
  private boolean isUnchanged(Node after, Node current) {
    if (isSame(after, current)) {
      return true;
    }
    if (after instanceof Node.OfMap old && current instanceof Node.OfMap map) {
      return map.slots().keySet().containsAll(old.slots().keySet())
          && map.slots().entrySet().stream()
              .allMatch(
                  field -> {
                    Node.Slot slot = old.slots().get(field.getKey());
                    Node value = field.getValue().visible();
                    return slot == null ? isUndoneSum(value) : isUnchanged(slot.visible(), value);
                  });
    }
    if (after instanceof Node.OfList old && current instanceof Node.OfList list) {
      return areUnchanged(old.slots(), list.slots());
    }
    return after.isNumber()
        && current.hasDecimalIncrements()
        && visibleDecimal(after).compareTo(visibleDecimal(current)) == 0;
  }

  private boolean areUnchanged(List<Node.Slot> after, List<Node.Slot> current) {
    return after.size() == current.size()
        && IntStream.range(0, after.size())
            .allMatch(i -> isUnchanged(after.get(i).visible(), current.get(i).visible()));
  }

  /**
   * Returns true if the number has not been set since the step. Other authors may have incremented
   * it.
   */
  private boolean hasSameBaseWrite(Node after, Node current) {
    return hasBaseWrite(after)
        && hasBaseWrite(current)
        && context.original(after.write()) == context.original(current.write());
  }

  /**
   * Returns the value that would be visible without the winning write. The register of a list
   * element is ignored.
   */
  private static Optional<Node> runnerUp(Location place) {
    return Stream.<Node>concat(
            place.nodes().get(0).losers().stream(),
            place.isElement() ? Stream.empty() : place.nodes().stream().skip(1))
        .findFirst();
  }

  private void revertContent(Location place, Node after, Node before, Node current) {
    if (after.value() instanceof Value.Text) {
      revertText(place, after, before, current);
    } else if (after.isNumber()) {
      subtract(place, after, before, current);
    } else if (after.type() == current.type()) {
      mergeContent(place.target(current.type()), after, before, current);
    } else if (isSame(after, current) && !isSame(after, before)) {
      replace(place, before);
    }
  }

  private void subtract(Location place, Node after, Node before, Node current) {
    if (increments.isCancelled(place)) {
      return;
    }
    boolean isCounter = after instanceof Node.OfCounter && current instanceof Node.OfCounter;
    boolean isDecimal =
        before.isDecimal()
            || after.isDecimal()
            || (current.isDecimal() && current.type() != after.type());
    Function<Node, BigDecimal> amount = isDecimal ? ThreeWayMerge::decimal : ThreeWayMerge::exact;
    if (hasOnlyDecimalIncrementsOfStep(after, before, current)) {
      place.clearDecimalIncrements(); // A subtraction would not restore the type and the scale.
      return;
    }
    if (amount.apply(before).compareTo(amount.apply(after)) == 0) {
      return;
    }
    // An increment also counts on top of a concurrent write. A restored write contains increments
    // that no longer exist.
    Optional<Boolean> isLive =
        context.hasIncrementOfStep(current).filter(counts -> counts || isSumOfIncrements(current));
    if (isLive.orElseGet(() -> isCounter || hasSameBaseWrite(after, current))) {
      // A restored number has the rounded value that was visible.
      BigDecimal delta =
          amount
              .apply(before)
              .subtract(amount.apply(!isDecimal && isSame(after, current) ? current : after));
      if (isDecimal) {
        place.addDecimal(delta);
      } else {
        SnapshotWriter.add(place.target(current.type()), delta, isCounter);
      }
    } else if (isLive.isEmpty() && isUntouched(after, current)) {
      replace(place, before);
    }
  }

  /** Returns true if removing all decimal increments reverts the step and nothing else. */
  private boolean hasOnlyDecimalIncrementsOfStep(Node after, Node before, Node current) {
    Node.DecimalSum sum = current instanceof Node.OfNumber number ? number.sum() : null;
    return sum != null
        && !before.hasDecimalIncrements()
        && current.write() != 0
        && hasSameBaseWrite(after, current)
        && sum.base().equals(before.value())
        && isUnchanged(after, current)
        && !context.hasDecimalIncrement(current, context::isUnseenRemoteOp)
        && !context.hasHiddenOps(current);
  }

  private void revertText(Location place, Node after, Node before, Node current) {
    if (isSame(after, before) || !(current.value() instanceof Value.Text)) {
      return;
    }
    Target text = place.target(current.type());
    if (current instanceof Node.OfRegister string) {
      if (context.isUnseenRemoteOp(string.writtenBy())) {
        return;
      }
      text = text.child(() -> OpId.of(string.writtenBy()), ContainerType.TEXT);
    }
    if (!TextUndo.tryDeleteTyped(context, after, before, current, text)) {
      new TextUndo(context, after, before, current).write(text);
    }
  }

  /** Matches list elements by identity, and restored elements by content. */
  @Override
  int[] matchElements(Node.OfList after, Node.OfList current) {
    int[] matches = ListMerge.matchByFingerprint(after, current);
    int[] missing = ListMerge.unmatchedIndexes(matches);
    int[] restored =
        Arrays.stream(
                ListMerge.unmatchedIndexes(Alignment.inverse(matches, current.slots().size())))
            .filter(index -> !context.isUnseenRemoteOp(current.id(index)))
            .toArray();
    int[] contentMatches =
        ListMerge.matchBySimilarity(nodes(after, missing), nodes(current, restored));
    for (int i = 0; i < missing.length; i++) {
      matches[missing[i]] = contentMatches[i] < 0 ? -1 : restored[contentMatches[i]];
    }
    return matches;
  }

  private static List<Node> nodes(Node.OfList list, int[] indexes) {
    return Arrays.stream(indexes).mapToObj(index -> list.slots().get(index).visible()).toList();
  }
}
