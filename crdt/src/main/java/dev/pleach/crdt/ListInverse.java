package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.OpId;
import dev.pleach.crdt.ThreeWayMerge.Location;
import dev.pleach.crdt.internal.container.ListContainer;
import dev.pleach.crdt.internal.container.ListEntry;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.RedoneInsertions;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.sequence.PersistentList;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reverts what a step has done to one list. An element is identified by the op that inserted it,
 * never by its value.
 */
final class ListInverse {
  private final Inverse inverse;
  private final OtherEdits others;
  private final EditedValue value;
  private final PersistentList<ListEntry> before;
  private final PersistentList<ListEntry> now;
  private final @Nullable ListContainer container;
  private final ListWriter writer;
  private final InsertionInverse insertions;
  private final Map<List<Integer>, Map<Long, Integer>> tombstones = new HashMap<>();

  /**
   * The ops of the current elements by fingerprint. Null until an op of a snapshot turns out to
   * have another number now.
   */
  private @Nullable Map<Long, Long> opsByFingerprint;

  /** The ops of the visible values. Null until a unique value is restored. */
  private @Nullable Map<Value, Long> opsByValue;

  /**
   * The index in {@link #before} of the last placed element. The next field contains its target
   * position.
   */
  private int lastPlaced = -1;

  private int lastGap;

  ListInverse(Inverse inverse, EditedValue value) {
    this.inverse = inverse;
    this.others = inverse.others;
    this.value = value;
    Node.OfList current = (Node.OfList) value.contentNow(ContainerType.LIST);
    before = ((Node.OfList) value.contentBefore(ContainerType.LIST)).entries();
    now = current.entries();
    container = (ListContainer) value.container(ContainerType.LIST).orElse(null);
    writer =
        new ListWriter(
            value.now().target(ContainerType.LIST), current, inverse.out, inverse.copier);
    insertions =
        new InsertionInverse(
            others,
            value.ops(),
            container == null
                ? new RedoneInsertions(others.causality)
                : container.redoneInsertions(),
            writer);
  }

  private PersistentList<ListEntry> after() {
    return ((Node.OfList) value.contentAfter(ContainerType.LIST)).entries();
  }

  void revert() {
    if (container != null && others.isRewrite(container.greatestMake())) {
      others.matchRewritten(
          (Node.OfList) value.contentAfter(ContainerType.LIST),
          (Node.OfList) value.contentNow(ContainerType.LIST));
    }
    revertTo(after());
  }

  /** Deletes only the elements that the step has inserted individually. */
  void revertPushes() {
    after().stream()
        .filter(entry -> entry.isIndividual() && insertions.insertionOf(entry) >= 0)
        .forEach(this::delete);
    insertions.cancelRemaining();
    writer.write();
  }

  /** Reverts a step that has deleted elements, and then the whole document. */
  void revertDeletions() {
    PersistentList<ListEntry> rest = before;
    for (StepOps.Run run : value.ops().runsOn(ContainerType.LIST)) {
      Op op = run.op();
      if (op.kind() == OpKind.DELETE || op.kind() == OpKind.DELETE_BACKWARD) {
        int from = Math.min(rest.size(), op.lowestPosition());
        rest = rest.splice(from, Math.min(rest.size(), from + op.length()), List.of());
      }
    }
    revertTo(rest);
  }

  /**
   * The entries record the ops that have inserted, moved and set them, and the snapshots share all
   * other entries.
   */
  private void revertTo(PersistentList<ListEntry> after) {
    List<PersistentList.Difference> differences = after.differences(before);
    Map<Long, ListEntry> changed = new LinkedHashMap<>();
    for (PersistentList.Difference range : differences) {
      after.subList(range.from(), range.to()).stream()
          .filter(ListEntry::hasElement)
          .forEach(entry -> changed.put(entry.fingerprint(), entry));
    }
    boolean restores = !inverse.isSuperseded(value, ContainerType.LIST);
    List<EditedValue> edited = new ArrayList<>();
    for (PersistentList.Difference range : differences) {
      for (int index = range.earlierFrom(); index < range.earlierTo(); index++) {
        ListEntry old = before.get(index);
        ListEntry result = changed.remove(old.fingerprint());
        if (result != null) {
          revertMove(index, result);
          contentOf(old, result).ifPresent(edited::add);
        } else if (restores && old.hasElement()) {
          restore(index, old);
        }
      }
    }
    changed.values().forEach(this::delete);
    edited.forEach(inverse::revert);
    if (restores) {
      insertions.cancelRemaining();
    }
    writer.write();
  }

  private void revertMove(int index, ListEntry result) {
    int position = before.get(index).placedBy() == result.placedBy() ? -1 : positionOf(result);
    if (isInPlace(position)) {
      writer.move(position, gapFor(index));
    }
  }

  /** Returns true for the position of a visible element that no preserved edit has moved. */
  private boolean isInPlace(int position) {
    ListEntry entry = position < 0 ? null : now.get(position);
    return entry != null
        && entry.hidden() == null
        && (entry.placedBy() == entry.op() || !others.isPreserved(entry.placedBy()));
  }

  /**
   * Returns the position after the nearest element that preceded an element before the step. The
   * indexes must ascend.
   */
  private int gapFor(int index) {
    for (int left = index - 1; left > lastPlaced; left--) {
      int position = anyPositionOf(before.get(left));
      if (isInPlace(position)) {
        lastGap = position + 1;
        break;
      }
    }
    lastPlaced = index;
    return lastGap;
  }

  private void restore(int index, ListEntry old) {
    long undo = insertions.undoOf(old);
    insertions.exclude(undo);
    if (undo >= 0 ? !insertions.isInEffect(undo) : old.hidden() != null || isPresent(old)) {
      return;
    }
    long equal = old.isUnique() ? opOfValue(old.slot().visible().value()) : -1;
    boolean hasEqual = equal >= 0 && !insertions.haveSameOriginal(equal, undo);
    if (!hasEqual || !others.isPreserved(equal)) {
      lastGap = skipEarlierCopies(gapFor(index), old);
      writer.insert(old, old.isUnique() && !hasEqual, lastGap, undo);
    }
  }

  private boolean isPresent(ListEntry entry) {
    int position = anyPositionOf(entry);
    return position >= 0 && now.get(position).hidden() != Node.Hidden.CANCELLED;
  }

  /**
   * Moves a gap behind the elements that others have restored, if their originals preceded a
   * deleted element.
   */
  private int skipEarlierCopies(int gap, ListEntry deleted) {
    int result = gap;
    for (int at = gap;
        others.hasPreservedRevert && at < now.size() && others.isUnseen(now.get(at).op());
        at++) {
      long op = now.get(at).op();
      int other =
          tombstone(others.index.targetOf(Causality.event(op)), others.index.originalOf(op));
      if (other > tombstone(others.step, others.finalFingerprint(deleted))) {
        break;
      }
      result = other >= 0 && others.isPreserved(op) ? at + 1 : result;
    }
    return result;
  }

  private int tombstone(List<Integer> deleters, long fingerprint) {
    return container == null
        ? -1
        : tombstones
            .computeIfAbsent(deleters, container::tombstonesOf)
            .getOrDefault(fingerprint, -1);
  }

  private long opOfValue(Value wanted) {
    if (opsByValue == null) {
      opsByValue = visibleOpsBy(entry -> entry.slot().visible().value());
    }
    return opsByValue.getOrDefault(wanted, -1L);
  }

  private <K> Map<K, Long> visibleOpsBy(Function<ListEntry, K> key) {
    return now.stream()
        .filter(entry -> entry.hidden() == null)
        .collect(Collectors.toMap(key, ListEntry::op, (one, _) -> one));
  }

  /** Deletes an inserted element, unless others have changed its content. */
  private void delete(ListEntry inserted) {
    long insertion = insertions.insertionOf(inserted);
    List<Long> copies = insertions.copiesOf(insertion);
    if (copies.stream().anyMatch(copy -> isChanged(inserted, copy))) {
      insertions.exclude(insertion);
      return;
    }
    if (copies.contains(insertion + 1) && positionOfOp(insertion + 1) < 0) {
      insertions.exclude(insertion); // A user has deleted the copy of this redo.
    }
    Stream.concat(
            opsOf(inserted, _ -> true),
            insertions.isOriginal(insertion) ? copies.stream() : Stream.empty())
        .distinct()
        .filter(op -> positionOfOp(op) >= 0 && !isChanged(inserted, op))
        .forEach(op -> insertions.delete(insertion, op, positionOfOp(op)));
  }

  /** Returns true if an element is visible, and differs from the element that the step inserted. */
  private boolean isChanged(ListEntry inserted, long element) {
    int position = positionOfOp(element);
    return position >= 0
        && now.get(position).hidden() == null
        && !EditedValue.areSame(
            inserted.slot().candidates(), now.get(position).slot().candidates());
  }

  private Optional<EditedValue> contentOf(ListEntry old, ListEntry result) {
    StepOps ops = value.ops().elements.getOrDefault(old.fingerprint(), StepOps.NONE);
    boolean isSet =
        value.ops().has(ContainerType.LIST, OpKind.SET_AT) && writeOf(result) != writeOf(old);
    int position = isSet || ops.last >= 0 ? positionOf(old) : -1;
    if (position < 0 || container == null || now.get(position).hidden() != null) {
      return Optional.empty();
    }
    ListEntry entry = now.get(position);
    Location location =
        new Location(
            type -> writer.list.child(() -> OpId.of(entry.op()), type),
            entry.slot().candidates(),
            true);
    return Optional.of(
        new EditedValue(
            ops,
            isSet && ops.replacedAt < 0 ? value.lastOp() : ops.replacedAt,
            old.slot().candidates(),
            result.slot().candidates(),
            location,
            container.slotOf(entry.op()),
            value.replacements().element(old),
            location::clear));
  }

  /**
   * Identifies the op that has set the register of an element, among the two snapshots of the step.
   */
  private static long writeOf(ListEntry entry) {
    return EditedValue.find(entry.slot().candidates(), ContainerType.REGISTER)
        .map(
            node ->
                node instanceof Node.OfRegister register && node.write() == 0
                    ? register.writtenBy()
                    : node.write())
        .orElse(-1L);
  }

  /** Returns the current position of an element or of its copy, or -1. */
  private int positionOf(ListEntry entry) {
    return firstPosition(opsOf(entry, others::mayChange));
  }

  /** Also finds a copy that another user has restored. */
  private int anyPositionOf(ListEntry entry) {
    return firstPosition(opsOf(entry, _ -> true));
  }

  /** Prefers a visible element. */
  private int firstPosition(Stream<Long> elements) {
    return elements
        .map(this::positionOfOp)
        .filter(position -> position >= 0)
        .min(Comparator.comparing(position -> now.get(position).hidden() != null))
        .orElse(-1);
  }

  private int positionOfOp(long element) {
    int position = container == null || element < 0 ? -1 : container.positionOf(element);
    return position < now.size() ? position : -1;
  }

  /** Returns the ops that have inserted an element and its copies. */
  private Stream<Long> opsOf(ListEntry entry, Predicate<Long> isFollowed) {
    return container == null || !entry.hasElement()
        ? Stream.empty()
        : Stream.concat(
            Stream.of(opOf(container, entry)), others.copiesOf(entry).stream().filter(isFollowed));
  }

  private long opOf(ListContainer list, ListEntry entry) {
    if (others.hasValidOp(entry)) {
      return entry.op();
    }
    if (opsByFingerprint == null) {
      opsByFingerprint = list.opsByFingerprint();
    }
    return opsByFingerprint.getOrDefault(entry.fingerprint(), -1L);
  }
}
