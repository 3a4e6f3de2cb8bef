package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.Ints;
import dev.pleach.crdt.internal.sequence.SequenceLog;
import dev.pleach.crdt.internal.sequence.SequenceWalker;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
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
final class ListContainer extends SequenceContainer {
  private final SequenceWalker walker;

  /** The elements by walker id. The entry of a deleted element is null. */
  private final List<@Nullable Element> elements = new ArrayList<>();

  private int count;

  /** The most recent op that started an atomic write of the list, or -1 if there is none. */
  private long whole = -1;

  /** The latest ops on containers inside the elements. */
  private final Antichain<Boolean> visits;

  private boolean hasOnce;

  /**
   * The lowest id that may be concurrent with another insertion. Elements with lower ids are in the
   * causal past of all later insertions.
   */
  private int apartFrom = Integer.MAX_VALUE;

  ListContainer(Causality causality) {
    super(ContainerType.LIST, causality);
    walker = new SequenceWalker(log, causality, 0, 0);
    visits = new Antichain<>();
  }

  private ListContainer(ListContainer original, Causality causality) {
    super(original, causality);
    walker = new SequenceWalker(original.walker, log, causality);
    Map<Element, Element> copies = new IdentityHashMap<>(); // a moved element occurs more than once
    for (Element element : original.elements) {
      elements.add(
          element == null ? null : copies.computeIfAbsent(element, one -> new Element(one, this)));
    }
    count = original.count;
    whole = original.whole;
    visits = original.visits.copy();
    hasOnce = original.hasOnce;
    apartFrom = original.apartFrom;
  }

  @Override
  public Container copy(Causality ofCopy) {
    return new ListContainer(this, ofCopy);
  }

  @Override
  boolean applyContent(long first, Op run) {
    switch (run.kind()) {
      case OpKind.INSERT, OpKind.INSERT_ONCE -> insert(first, run);
      case OpKind.SET_AT -> {
        Element element = elementAt(first, run.position());
        if (element != null) {
          element.write(first, Op.value(OpKind.SET, ContainerRef.ROOT, run.values().get(0)));
        }
      }
      case OpKind.MOVE -> move(first, run);
      default -> {
        return false;
      }
    }
    return true;
  }

  private @Nullable Element elementAt(long op, int position) {
    int id = walker.idAt(op, position);
    return id < 0 ? null : elements.get(id);
  }

  /** Treats all further insertions by the block of the op as one atomic array. */
  void beginWhole(long make) {
    whole = make;
  }

  private void insert(long first, Op run) {
    boolean counts = causality.counts(first);
    boolean isWhole = whole >= 0 && Causality.event(whole) == Causality.event(first);
    boolean isOnce = run.kind() == OpKind.INSERT_ONCE;
    hasOnce |= isOnce;
    int beside = log.firstBeside(first, log.size());
    if (beside < log.size()) {
      apartFrom = Math.min(apartFrom, walker.idOf(beside, 0));
    }
    long fingerprint = causality.fingerprint(first);
    for (int i = 0; i < run.length(); i++) {
      Element element = null;
      if (counts) {
        element = new Element(this, elements.size(), first + i, isWhole ? whole : -1, isOnce);
        element.fingerprint = fingerprint + i;
        element.write(first + i, Op.value(OpKind.SET, ContainerRef.ROOT, run.values().get(i)));
        count++;
      }
      elements.add(element);
    }
    enter(SequenceLog.Kind.INSERT, first, run.position(), run.length(), "");
  }

  private void move(long op, Op run) {
    int id = walker.idAt(op, run.position());
    boolean isIndex =
        run.values().get(0) instanceof Value.Int to
            && to.isInt64()
            && to.int64() >= 0
            && to.int64() <= Integer.MAX_VALUE;
    if (id >= 0 && isIndex) {
      Element element = elements.get(id);
      if (element != null && causality.counts(op)) {
        element.place = later(element.place, op);
      }
      elements.add(element);
      int to = (int) ((Value.Int) run.values().get(0)).int64();
      enter(SequenceLog.Kind.MOVE_FROM, op, run.position(), 1, "");
      enter(SequenceLog.Kind.MOVE_TO, op, to, 1, "");
    }
  }

  @Override
  void enter(SequenceLog.Kind kind, long first, int position, int length, String text) {
    int entry = log.add(kind, first, position, length);
    walker.applyUntil(entry + 1, SequenceWalker.Effect.NONE);
    if (kind.deletes() && log.counts(entry)) {
      int[] targets = walker.targetsOf(entry);
      for (int i = 0; i < targets.length; i += 2) {
        delete(targets[i], targets[i + 1]);
      }
    }
  }

  private void delete(int firstId, int length) {
    for (int id = firstId; id < firstId + length; id++) {
      Element element = elements.get(id);
      if (element != null && !element.isDeleted) {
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
    for (Element element : elements) {
      if (element != null) {
        for (Container container : element.slot.ranked(causality)) {
          greatest = later(greatest, container.greatest());
        }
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
    Ints ids = walker.visibleIds();
    Set<Long> lostWholes = lostWholes(ids);
    boolean mayHaveLost = !lostWholes.isEmpty();
    Twins twins = twins(lostWholes);
    List<Node.Slot> slots = new ArrayList<>(ids.size());
    long[] ops = new long[ids.size()];
    long[] fingerprints = new long[ids.size()];
    boolean[] alone = new boolean[ids.size()];
    SortedMap<Integer, Node.Hidden> hidden = new TreeMap<>();
    SortedMap<Long, List<Node.Slot>> lost =
        new TreeMap<>((left, right) -> causality.compare(right, left));
    for (int i = 0; i < ids.size(); i++) {
      Element element = standingAt(ids.get(i));
      if (element == null) {
        hidden.put(i, Node.Hidden.GONE);
      } else if (mayHaveLost && lostWholes.contains(element.whole)) {
        hidden.put(i, Node.Hidden.LOST);
        lost.computeIfAbsent(element.whole, whole -> new ArrayList<>()).add(element.node());
      } else if (mayBeTwin(element)
          && element.isOnce
          && twins.hasTwin(element.value(), element.op)) {
        hidden.put(i, Node.Hidden.LOST);
      } else {
        ops[slots.size()] = element.op;
        fingerprints[slots.size()] = element.fingerprint;
        alone[slots.size()] = element.whole < 0;
        slots.add(element.node());
      }
    }
    return new Node.OfList(slots, ops, fingerprints, alone, hidden, List.copyOf(lost.values()));
  }

  private @Nullable Element standingAt(int id) {
    Element element = elements.get(id);
    boolean stands =
        element != null
            && !element.isDeleted
            && (element.place == element.op || element.place == walker.opOf(id));
    return stands ? element : null;
  }

  /** Returns the ops that started the atomic arrays that lost a conflict. */
  private Set<Long> lostWholes(Ints ids) {
    if (whole < 0) {
      return Set.of();
    }
    Set<Long> wholes = new HashSet<>();
    long last = -1;
    for (int i = 0; i < ids.size(); i++) {
      Element element = standingAt(ids.get(i));
      if (element != null && element.whole >= 0 && element.whole != last) {
        last = element.whole;
        wholes.add(last);
      }
    }
    if (wholes.size() > 1) {
      long shown = wholes.stream().reduce(-1L, this::later);
      wholes.removeIf(one -> one == shown || areJoined(one, shown));
      return wholes;
    }
    return Set.of();
  }

  /**
   * Returns true if a later edit depends on both of two concurrently written arrays. An editor
   * first deletes the elements that lost, so the editor of that edit saw both arrays, and the
   * combined result is preserved. This reasoning fails if a delete of the document was overridden,
   * because one of the arrays may then have been absent for that editor.
   */
  private boolean areJoined(long one, long other) {
    boolean isApart = !causality.isPast(one, other) && !causality.isPast(other, one);
    return isApart
        && !causality.deletes().wereContested()
        && (touches.anyAfter(one, other, causality) || visits.anyAfter(one, other, causality));
  }

  /**
   * Collects the elements that may be duplicates. There are none unless elements were inserted
   * concurrently.
   */
  private Twins twins(Set<Long> lostWholes) {
    Twins twins = new Twins(causality, this::mayHaveMissed);
    for (int id = 0; hasOnce && id < elements.size(); id++) {
      Element element = elements.get(id);
      boolean isThere = element != null && !element.isDeleted && mayBeTwin(element);
      if (isThere && element.op == walker.opOf(id) && !lostWholes.contains(element.whole)) {
        twins.add(element.value(), element.op, element.isOnce);
      }
    }
    return twins;
  }

  private boolean mayBeTwin(Element element) {
    return element.id >= apartFrom
        || causality.deletes().wereContested()
        || log.skipped().size() > 0;
  }

  /**
   * Returns true if elements that exist in the merged state may have been deleted in the version
   * that the author of the op saw.
   */
  private boolean mayHaveMissed(long op) {
    return causality.deletes().wereContested()
        || log.skipped()
            .anyMatch(
                entry ->
                    log.kind(entry).deletes()
                        && walker.targetsOf(entry).length > 0
                        && log.isPast(entry, op));
  }

  @Override
  public Optional<Container> shown(String step) {
    OptionalInt index = Node.OfList.index(step);
    Node.OfList shown = (Node.OfList) node();
    return index.isPresent() && index.getAsInt() < shown.slots().size()
        ? element(shown.id(index.getAsInt())).flatMap(element -> element.slot.first(causality))
        : Optional.empty();
  }

  @Override
  Optional<Container> child(ContainerRef ref, long op) {
    if (causality.counts(op)) {
      visits.add(op, true, causality);
    }
    changed(); // even a failed lookup may change which arrays are combined
    return ref.element()
        .flatMap(element -> causality.referred(element, op))
        .flatMap(this::element)
        .flatMap(
            element -> ContainerType.of(ref.type()).map(type -> element.slot.child(type, this)));
  }

  private Optional<Element> element(long insertion) {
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

  /** One list element, with its register and its nested containers. */
  private static final class Element {
    private static final Node.Slot EMPTY =
        new Node.Slot(List.of(Node.empty(ContainerType.REGISTER)));

    private final ListContainer list;
    private Slot slot;
    private final int id;

    /** The op that inserted the element, which is also the identity of the element. */
    private final long op;

    private long fingerprint;

    /**
     * The op that started the atomic array of the element, or -1 if the element was inserted
     * individually.
     */
    private final long whole;

    private final boolean isOnce;

    /** The op that determines the current position of the element. */
    private long place;

    private boolean isDeleted;

    Element(ListContainer list, int id, long op, long whole, boolean isOnce) {
      this.list = list;
      this.id = id;
      this.op = op;
      this.whole = whole;
      this.isOnce = isOnce;
      this.place = op;
      slot = new Slot();
    }

    Element(Element original, ListContainer list) {
      this.list = list;
      id = original.id;
      op = original.op;
      fingerprint = original.fingerprint;
      whole = original.whole;
      isOnce = original.isOnce;
      place = original.place;
      isDeleted = original.isDeleted;
      slot = original.slot.copy(list.causality, list);
    }

    void write(long by, Op set) {
      if (!isDeleted) {
        slot.child(ContainerType.REGISTER, list).apply(by, set);
      }
    }

    /** Frees the content of the element. Its former positions still refer to the element. */
    void delete() {
      isDeleted = true;
      slot = new Slot();
    }

    /**
     * Returns the snapshot of the element. If an op has cleared the register itself, the element
     * exists but is empty.
     */
    Node.Slot node() {
      return slot.node(list.causality).orElse(EMPTY);
    }

    Value value() {
      return node().shown().value();
    }
  }
}
