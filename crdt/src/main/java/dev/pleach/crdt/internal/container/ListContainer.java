package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.IntList;
import dev.pleach.crdt.internal.sequence.PersistentList;
import dev.pleach.crdt.internal.sequence.SequenceLog;
import dev.pleach.crdt.internal.sequence.SequenceWalker;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Merges a list. List elements have an identity, because they can be written, moved and contain
 * containers, so the walker and its ids are retained permanently. The register of an element is its
 * child of type register, which insert and set ops write. Deleting an element is final: a
 * concurrent write or move does not restore the element (delete wins).
 *
 * <p>A walker id identifies a position. Moving an element gives the element a new id, and the move
 * with the greatest order key determines its position. Former positions of moved elements, and
 * elements that lost a conflict, are hidden but still occupy an index. Resolving an index therefore
 * needs only the order of the positions.
 */
public final class ListContainer extends SequenceContainer {
  private final SequenceWalker walker;

  /** The elements by walker id. The entry of a deleted element is null. */
  private final List<@Nullable ListElement> elements = new ArrayList<>();

  private final ListEntries entries;
  private int count;

  /** The most recent op that started an atomic write of the list, or -1 if there is none. */
  private long atomicWrite = -1;

  /** The live atomic writes under the current rules, which compete even without elements. */
  private final Antichain<Boolean> atomicWrites;

  /** The latest ops on containers inside the elements. */
  private final Antichain<Boolean> nestedOps;

  /** Null until an insertion is undone. */
  private @Nullable RedoneInsertions redone;

  private boolean hasInsertOnce;

  /**
   * The lowest id that may be concurrent with another insertion. Elements with lower ids are in the
   * causal past of all later insertions.
   */
  private int firstConcurrentId = Integer.MAX_VALUE;

  ListContainer(Causality causality) {
    super(ContainerType.LIST, causality);
    walker = new SequenceWalker(log, causality, 0, 0);
    nestedOps = new Antichain<>();
    entries = new ListEntries();
    atomicWrites = new Antichain<>();
  }

  private ListContainer(ListContainer original, Causality causality) {
    super(original, causality);
    walker = new SequenceWalker(original.walker, log, causality);
    Map<ListElement, ListElement> copies =
        new IdentityHashMap<>(); // a moved element occurs more than once
    for (ListElement element : original.elements) {
      elements.add(
          element == null
              ? null
              : copies.computeIfAbsent(element, one -> new ListElement(one, this)));
    }
    count = original.count;
    redone = original.redone == null ? null : new RedoneInsertions(original.redone, causality);
    entries = original.entries.copy();
    atomicWrites = original.atomicWrites.copy();
    atomicWrite = original.atomicWrite;
    nestedOps = original.nestedOps.copy();
    hasInsertOnce = original.hasInsertOnce;
    firstConcurrentId = original.firstConcurrentId;
  }

  @Override
  public Container copy(Causality newCausality) {
    return new ListContainer(this, newCausality);
  }

  @Override
  boolean applyContent(long first, Op run) {
    switch (run.kind()) {
      case OpKind.INSERT, OpKind.INSERT_ONCE -> insert(first, run);
      case OpKind.SET_AT -> {
        int id = editedIdAt(first, run.position());
        ListElement element = id < 0 ? null : elements.get(id);
        if (element != null) {
          entries.markChanged(element.placedAt);
          element.write(first, Op.value(OpKind.SET, ContainerRef.ROOT, run.values().get(0)));
        }
      }
      case OpKind.MOVE -> move(first, run);
      case OpKind.UNDO_INSERT, OpKind.REDO_INSERT -> {
        redone = redoneInsertions();
        redone.apply(first, run, this::markChanged);
        return false; // The list has the same order key as on a peer that ignores the op.
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Returns the id at the position that an op writes or moves, or -1, and records the edit. */
  private int editedIdAt(long op, int position) {
    int id = walker.idAt(op, position);
    if (id >= 0 && redone != null) {
      redone.onEdited(walker.opOf(id), op, this::markChanged);
    }
    return id;
  }

  public RedoneInsertions redoneInsertions() {
    return redone == null ? new RedoneInsertions(causality) : redone;
  }

  private void markChanged(long insertion) {
    element(insertion).ifPresent(element -> entries.markChanged(element.placedAt));
  }

  private boolean isCancelled(ListElement element) {
    return redone != null && redone.isHidden(element.op);
  }

  /** Treats all further insertions by the block of the op as one atomic array. */
  void beginAtomicWrite(long make) {
    atomicWrite = make;
    entries.reset(null);
    if (causality.takesEffect(make) && causality.followsCurrentRules(make)) {
      atomicWrites.add(make, true, causality);
    }
  }

  @Override
  void onCleared(long op) {
    entries.reset(null);
    atomicWrites.removePast(op, causality);
  }

  private void insert(long first, Op run) {
    boolean takesEffect = causality.takesEffect(first);
    boolean isAtomic = atomicWrite >= 0 && Causality.event(atomicWrite) == Causality.event(first);
    boolean isInsertOnce = run.kind() == OpKind.INSERT_ONCE;
    hasInsertOnce |= isInsertOnce;
    int firstConcurrent = log.firstNotInPast(first, log.size());
    if (firstConcurrent < log.size()) {
      firstConcurrentId = Math.min(firstConcurrentId, walker.idOf(firstConcurrent, 0));
    }
    long fingerprint = causality.fingerprint(first);
    for (int i = 0; i < run.length(); i++) {
      ListElement element = null;
      if (takesEffect) {
        element =
            new ListElement(
                this, elements.size(), first + i, isAtomic ? atomicWrite : -1, isInsertOnce);
        element.fingerprint = fingerprint + i;
        element.write(first + i, Op.value(OpKind.SET, ContainerRef.ROOT, run.values().get(i)));
        count++;
      }
      elements.add(element);
    }
    appendRun(SequenceLog.Kind.INSERT, first, run.position(), run.length(), "");
    if (redone != null) {
      redone.onInserted(first, this::markChanged);
    }
  }

  private void move(long op, Op run) {
    int id = editedIdAt(op, run.position());
    boolean isIndex =
        run.values().get(0) instanceof Value.Int to
            && to.isInt64()
            && to.int64() >= 0
            && to.int64() <= Integer.MAX_VALUE;
    if (id >= 0 && isIndex) {
      ListElement element = elements.get(id);
      if (element != null && causality.takesEffect(op)) {
        entries.markChanged(element.placedAt);
        element.placedBy = maxOp(element.placedBy, op);
        element.placedAt = element.placedBy == op ? elements.size() : element.placedAt;
      }
      elements.add(element);
      int to = (int) ((Value.Int) run.values().get(0)).int64();
      appendRun(SequenceLog.Kind.MOVE_FROM, op, run.position(), 1, "");
      appendRun(SequenceLog.Kind.MOVE_TO, op, to, 1, "");
    }
  }

  @Override
  void appendRun(SequenceLog.Kind kind, long first, int position, int length, String text) {
    int entry = log.add(kind, first, position, length);
    walker.applyUntil(entry + 1, entries);
    if (kind.deletes() && log.takesEffect(entry)) {
      int[] targets = walker.targetsOf(entry);
      for (int i = 0; i < targets.length; i += 2) {
        delete(targets[i], targets[i + 1]);
      }
    }
  }

  private void delete(int firstId, int length) {
    for (int id = firstId; id < firstId + length; id++) {
      ListElement element = elements.get(id);
      if (element != null && !element.isDeleted) {
        entries.markChanged(element.placedAt);
        element.delete();
        count--;
      }
      elements.set(id, null);
    }
  }

  @Override
  boolean hasContent() {
    return count > 0;
  }

  @Override
  long greatestBelow() {
    long greatest = -1;
    for (ListElement element : elements) {
      if (element != null) {
        greatest = maxOp(greatest, element.slot.greatest());
      }
    }
    return greatest;
  }

  /**
   * Builds the snapshot node. Among concurrently written atomic arrays, only the elements of the
   * array with the greatest order key are visible. Individually inserted elements are visible,
   * except for insert-once elements that are duplicates.
   */
  @Override
  Node build() {
    PersistentList<ListEntry> updated =
        mayHaveDuplicates() ? null : entries.update(walker, this::entryOf);
    return updated == null ? buildFromAllElements() : new Node.OfList(updated, List.of());
  }

  private Node buildFromAllElements() {
    IntList ids = walker.visibleIds();
    Set<Long> losingArrays = competingArrays(ids);
    boolean isSettled =
        losingArrays.size() < 2
            && (atomicWrites.isEmpty()
                || losingArrays.stream().allMatch(causality::followsCurrentRules));
    long visible = losingArrays.stream().reduce(-1L, this::maxOp);
    losingArrays.removeIf(one -> one == visible || areCombined(one, visible));
    DuplicateFinder duplicates = collectDuplicates(losingArrays);
    List<ListEntry> all = new ArrayList<>(ids.size());
    SortedMap<Long, List<Node.Slot>> lost =
        new TreeMap<>((left, right) -> causality.compare(right, left));
    losingArrays.forEach(array -> lost.put(array, new ArrayList<>()));
    for (int i = 0; i < ids.size(); i++) {
      ListElement element = elementPlacedAt(ids.get(i));
      if (element != null && losingArrays.contains(element.atomicWrite)) {
        all.add(ListEntry.LOST);
        lost.computeIfAbsent(element.atomicWrite, _ -> new ArrayList<>()).add(element.node());
      } else {
        boolean isDuplicate =
            element != null
                && element.isInsertOnce
                && !isCancelled(element)
                && mayBeDuplicate(element.id)
                && duplicates.isDuplicate(element.value(), element.op);
        all.add(isDuplicate ? ListEntry.LOST : entryOf(ids.get(i)));
      }
    }
    PersistentList<ListEntry> built = PersistentList.from(all);
    entries.reset(isSettled && !mayHaveDuplicates() ? built : null);
    return new Node.OfList(built, List.copyOf(lost.values()));
  }

  private ListEntry entryOf(int id) {
    ListElement element = elementPlacedAt(id);
    return element == null
        ? ListEntry.MOVED_OR_DELETED
        : new ListEntry(
            element.node(),
            element.op,
            element.fingerprint,
            element.placedBy,
            element.atomicWrite < 0,
            element.isInsertOnce,
            isCancelled(element) ? Node.Hidden.CANCELLED : null);
  }

  private boolean mayHaveDuplicates() {
    return hasInsertOnce && mayBeDuplicate(elements.size());
  }

  private @Nullable ListElement elementPlacedAt(int id) {
    ListElement element = elements.get(id);
    boolean isPlacedHere =
        element != null
            && !element.isDeleted
            && (element.placedBy == element.op || element.placedBy == walker.opOf(id));
    return isPlacedHere ? element : null;
  }

  /** Returns the ops that started the atomic arrays that are visible or in conflict. */
  private Set<Long> competingArrays(IntList ids) {
    Set<Long> arrays = new HashSet<>();
    long last = -1;
    for (int i = 0; i < ids.size(); i++) {
      ListElement element = elementPlacedAt(ids.get(i));
      if (element != null && element.atomicWrite >= 0 && element.atomicWrite != last) {
        last = element.atomicWrite;
        arrays.add(last);
      }
    }
    Set<Long> filled = Set.copyOf(arrays);
    for (int i = 0; i < atomicWrites.size(); i++) {
      arrays.add(atomicWrites.op(i));
    }
    if (arrays.size() > 1) {
      List<Long> all = List.copyOf(arrays);
      // An array that an editor has emptied after it had lost is no longer a conflict.
      arrays.removeIf(
          one ->
              !filled.contains(one)
                  && all.stream()
                      .anyMatch(
                          other -> causality.compare(other, one) > 0 && isEditedAfter(one, other)));
    }
    return arrays;
  }

  /**
   * Returns true if a later edit depends on both of two concurrently written arrays. An editor
   * first deletes the elements that lost, so the editor of that edit saw both arrays, and the
   * combined result is preserved. This reasoning fails if a delete of the document was overridden,
   * because one of the arrays may then have been absent for that editor.
   */
  private boolean areCombined(long one, long other) {
    boolean areConcurrent = !causality.isPast(one, other) && !causality.isPast(other, one);
    return areConcurrent
        && !causality.deletes().anyOverriddenIgnoringSkipped()
        && isEditedAfter(one, other);
  }

  private boolean isEditedAfter(long one, long other) {
    return touches.anyDominatesBoth(one, other, causality)
        || nestedOps.anyDominatesBoth(one, other, causality);
  }

  /**
   * Collects the elements that may be duplicates. There are none unless elements were inserted
   * concurrently.
   */
  private DuplicateFinder collectDuplicates(Set<Long> losingArrays) {
    DuplicateFinder duplicates = new DuplicateFinder(causality, this::mayHaveMissed);
    for (int id = 0; hasInsertOnce && id < elements.size(); id++) {
      ListElement element = elements.get(id);
      boolean isCandidate = element != null && !element.isDeleted && mayBeDuplicate(element.id);
      if (isCandidate
          && !isCancelled(element)
          && element.op == walker.opOf(id)
          && !losingArrays.contains(element.atomicWrite)) {
        duplicates.add(element.value(), element.op, element.isInsertOnce);
      }
    }
    return duplicates;
  }

  private boolean mayBeDuplicate(int id) {
    return id >= firstConcurrentId
        || causality.deletes().anyOverriddenIgnoringSkipped()
        || log.skipped().size() > 0;
  }

  /**
   * Returns true if elements that exist in the merged state may have been deleted in the version
   * that the author of the op saw.
   */
  private boolean mayHaveMissed(long op) {
    return causality.deletes().anyOverriddenIgnoringSkipped()
        || log.skipped()
            .anyMatch(
                entry ->
                    log.kind(entry).deletes()
                        && walker.targetsOf(entry).length > 0
                        && log.isPast(entry, op));
  }

  @Override
  public void collectLive(LiveContent live) {
    for (int id = 0; id < elements.size(); id++) {
      ListElement element = elements.get(id);
      if (element != null && element.id == id) { // a moved element occurs more than once
        element.slot.collectLive(live);
      }
    }
  }

  @Override
  public Optional<Slot> visibleSlot(String step) {
    OptionalInt index = Node.OfList.index(step);
    Node.OfList visible = (Node.OfList) node();
    return index.isPresent() && index.getAsInt() < visible.slots().size()
        ? element(visible.id(index.getAsInt())).map(element -> element.slot)
        : Optional.empty();
  }

  @Override
  Optional<Container> child(ContainerRef ref, long op) {
    if (causality.takesEffect(op)) {
      nestedOps.add(op, true, causality);
    }
    invalidate(); // even a failed lookup may change which arrays are combined
    Optional<Long> insertion = ref.element().flatMap(element -> causality.resolve(element, op));
    if (redone != null && insertion.isPresent()) {
      redone.onEdited(insertion.get(), op, this::markChanged);
    }
    return insertion
        .flatMap(this::element)
        .filter(_ -> Slot.supports(ref.type()))
        .map(
            element -> {
              entries.markChanged(element.placedAt);
              return element.slot.child(ref.type(), this);
            });
  }

  /** Returns the containers of the element that an op has inserted. The element must exist. */
  public Slot slotOf(long insertion) {
    return element(insertion).orElseThrow().slot;
  }

  /**
   * Returns the position of the element that an op has inserted, or -1 if the element does not
   * exist.
   */
  public int positionOf(long insertion) {
    return element(insertion)
        .map(element -> walker.visibleBefore(element.placedAt, false))
        .orElse(-1);
  }

  /**
   * Returns the indexes among all visible and deleted elements of those that some events have
   * deleted, by final fingerprint.
   */
  public Map<Long, Integer> tombstonesOf(List<Integer> events) {
    Map<Long, Integer> indexes = new HashMap<>();
    for (int event : events) {
      log.forEachOf(
          event,
          entry -> {
            int[] runs = log.kind(entry).deletes() ? walker.targetsOf(entry) : new int[0];
            for (int i = 0; i < runs.length; i += 2) {
              for (int id = runs[i]; id < runs[i] + runs[i + 1]; id++) {
                indexes.put(causality.finalFingerprint(walker.opOf(id)), walker.indexAmongAll(id));
              }
            }
          });
    }
    return indexes;
  }

  /** Returns the ops that have inserted the existing elements. */
  public Map<Long, Long> opsByFingerprint() {
    Map<Long, Long> ops = new HashMap<>();
    elements.stream()
        .filter(Objects::nonNull)
        .forEach(element -> ops.put(element.fingerprint, element.op));
    return ops;
  }

  private Optional<ListElement> element(long insertion) {
    int entry = log.atOrBefore(insertion);
    if (entry < 0 || log.kind(entry) != SequenceLog.Kind.INSERT) {
      return Optional.empty();
    }
    long k = insertion - log.op(entry);
    return k < log.length(entry)
        ? Optional.ofNullable(elements.get(walker.idOf(entry, (int) k)))
            .filter(element -> !element.isDeleted)
        : Optional.empty();
  }

  @Override
  void transferOwn(StateCodec codec) {
    log.transfer(codec);
    walker.transfer(codec);
    for (Antichain<Boolean> ops : List.of(touches, atomicWrites, nestedOps)) {
      Antichain.transferOps(codec, ops);
    }
    count = codec.transfer(count);
    redone = codec.optional(redone, this::redoneInsertions, known -> known.transfer(codec));
    atomicWrite = codec.transfer(atomicWrite);
    hasInsertOnce = codec.transfer(hasInsertOnce);
    firstConcurrentId = codec.transfer(firstConcurrentId);
    int[] liveIds =
        codec.transfer(
            IntStream.range(0, elements.size())
                .filter(
                    id ->
                        Optional.ofNullable(elements.get(id))
                            .filter(element -> !element.isDeleted)
                            .isPresent())
                .toArray(),
            1);
    elements.addAll(Collections.nCopies(codec.transfer(elements.size()) - elements.size(), null));
    ListElement blank = new ListElement(this, 0, 0, -1, false);
    for (int id : liveIds) {
      ListElement element = Optional.ofNullable(elements.get(id)).orElse(blank);
      int distance = codec.transfer(id - element.id); // A moved element occurs more than once.
      elements.set(id, distance == 0 ? element.transfer(codec, id) : elements.get(id - distance));
    }
  }
}
